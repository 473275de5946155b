package usage

import (
	"context"
	"errors"
	"fmt"
	"hash/crc32"
	"math/rand/v2"
	"strings"
	"sync/atomic"
	"time"

	"golang.org/x/sync/semaphore"

	"github.com/assaydb/assay/raft/access"
)

// The names of the budgets that renew, as in access.Limits.
const (
	PerDay   = "scan_bytes_per_day"
	PerMonth = "scan_bytes_per_month"
)

// A reservation gives way to those of other nodes up to maxCollisions times, for up to maxBackoff each.
const (
	maxCollisions = 8
	maxBackoff    = 50 * time.Millisecond
)

// lane orders the reservations of some users on this node. Those that fit side by side share it, and so their commit.
// Near the end of a budget each takes the whole lane, or all would be refused for the sake of each other.
type lane struct {
	turns *semaphore.Weighted
	bytes atomic.Int64 // of the reservations that share it now
}

const wholeLane = 1 << 30

// Exceeded is the error of a reservation that does not fit.
type Exceeded struct {
	Limit       string // PerDay or PerMonth
	Value, Left int64
	User        string
	Renews      time.Time
	Withheld    bool // the user may not learn Left
}

// Error says how much is left, and until when.
func (e *Exceeded) Error() string {
	left := fmt.Sprintf("%d of %d bytes are left", e.Left, e.Value)
	if e.Withheld {
		left = "too little is left"
	}
	return fmt.Sprintf("%s in the budget of user %q (MAX_%s), which renews at %s",
		left, e.User, strings.ToUpper(e.Limit), e.Renews.Format(time.RFC3339))
}

// Reserve charges bytes to the budgets of the key's owner before they are read, or fails with *Exceeded. The caller
// must pass what it has reserved to Settle.
func (l *Ledger) Reserve(ctx context.Context, key Key, limits access.Limits, bytes int64) error {
	if l == nil {
		return nil
	}

	in := &l.lanes[crc32.ChecksumIEEE([]byte(key.Owner))%uint32(len(l.lanes))]
	if err := l.reserveShared(ctx, in, key, limits, bytes); !isExceeded(err) {
		return err
	}
	return l.reserveAlone(ctx, in, key, limits, bytes)
}

func isExceeded(err error) bool {
	_, ok := errors.AsType[*Exceeded](err)
	return ok
}

// reserveShared may refuse what would fit, since it counts the whole lane's reservations, and some of them twice.
func (l *Ledger) reserveShared(ctx context.Context, in *lane, key Key, limits access.Limits, bytes int64) error {
	if in.turns.Acquire(ctx, 1) != nil {
		return context.Cause(ctx)
	}
	defer in.turns.Release(1)

	together := in.bytes.Add(bytes)
	defer in.bytes.Add(-bytes)
	if err := l.Check(key, limits, together); err != nil {
		return err
	}
	return l.commitReservation(ctx, key, limits, bytes)
}

// reserveAlone can collide only with reservations on other nodes.
func (l *Ledger) reserveAlone(ctx context.Context, in *lane, key Key, limits access.Limits, bytes int64) error {
	if in.turns.Acquire(ctx, wholeLane) != nil {
		return context.Cause(ctx)
	}
	defer in.turns.Release(wholeLane)

	for collisions := 0; ; collisions++ {
		if err := l.checkLatest(ctx, key, limits, bytes); err != nil {
			return err
		}
		if err := l.commitReservation(ctx, key, limits, bytes); !isExceeded(err) || collisions == maxCollisions {
			return err
		}
		time.Sleep(rand.N(maxBackoff)) // the other node may give way too, so one more try may succeed
	}
}

// commitReservation reserves bytes, and takes that back if others have reserved too much meanwhile.
func (l *Ledger) commitReservation(ctx context.Context, key Key, limits access.Limits, bytes int64) error {
	l.add(key, Counts{Reserved: bytes})
	if err := l.flush(ctx, commitTimeout); err != nil {
		l.add(key, Counts{Reserved: -bytes})
		return err
	}

	err := l.Check(key, limits, 0)
	if err != nil {
		l.Settle(ctx, key, Counts{}, bytes)
	}
	return err
}

// checkLatest is Check, but does not refuse for lack of a refund that has yet to reach this node.
func (l *Ledger) checkLatest(ctx context.Context, key Key, limits access.Limits, bytes int64) error {
	if l.Check(key, limits, bytes) == nil {
		return nil
	}
	if err := l.synchronize(ctx); err != nil {
		return err
	}
	return l.Check(key, limits, bytes)
}

// Check fails with *Exceeded if bytes do not fit by what this node knows. Of two exceeded budgets it names the month's,
// which renews later.
func (l *Ledger) Check(key Key, limits access.Limits, bytes int64) error {
	if l == nil {
		return nil
	}
	day, err := time.Parse(time.DateOnly, key.Day)
	if err != nil {
		return fmt.Errorf("BUG: usage: %w", err)
	}

	records := l.catalog.Snapshot().Records(RecordKind)
	nextMonth := day.AddDate(0, 1, 1-day.Day())
	for _, budget := range []struct {
		Exceeded
		days string // their common prefix
	}{
		{Exceeded{Limit: PerMonth, Value: limits.ScanBytesPerMonth, Renews: nextMonth}, day.Format("2006-01-")},
		{Exceeded{Limit: PerDay, Value: limits.ScanBytesPerDay, Renews: day.AddDate(0, 0, 1)}, key.Day},
	} {
		e := budget.Exceeded
		if e.Value == 0 {
			continue
		}

		e.Left, e.Withheld = e.Value, key.Withheld
		for name, body := range records.Prefix(ownerPrefix(key.Owner) + budget.days) {
			c, err := l.charges.of(name, body)
			if err != nil {
				return err
			}
			e.Left -= c.bytes
			e.Withheld = e.Withheld || c.withheld
		}
		if bytes > e.Left {
			e.User, e.Left = key.User, max(e.Left, 0)
			return &e
		}
	}
	return nil
}
