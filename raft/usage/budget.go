package usage

import (
	"context"
	"fmt"
	"hash/crc32"
	"math/rand/v2"
	"strings"
	"time"

	"github.com/assaydb/assay/raft/access"
)

// The names of the budgets that renew, as in access.Limits.
const (
	PerDay   = "scan_bytes_per_day"
	PerMonth = "scan_bytes_per_month"
)

// maxCollisions bounds how often a reservation gives way to those of other nodes.
const maxCollisions = 8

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

	// A user's reservations on one node take turns, so they can collide only with those on other nodes.
	lane := l.lanes[crc32.ChecksumIEEE([]byte(key.Owner))%uint32(len(l.lanes))]
	select {
	case lane <- struct{}{}:
		defer func() { <-lane }()
	case <-ctx.Done():
		return context.Cause(ctx)
	}

	for collisions := 0; ; collisions++ {
		if err := l.checkLatest(ctx, key, limits, bytes); err != nil {
			return err
		}

		l.add(key, Counts{Reserved: bytes})
		if err := l.flush(ctx, commitTimeout); err != nil {
			l.add(key, Counts{Reserved: -bytes})
			return err
		}
		err := l.Check(key, limits, 0)
		if err == nil {
			return nil
		}

		// Another node has reserved meanwhile. It may give way too, so one more try may succeed.
		l.Settle(ctx, key, Counts{}, bytes)
		if collisions == maxCollisions {
			return err
		}
		time.Sleep(rand.N(retryAfter))
	}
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
		for _, body := range records.Prefix(ownerPrefix(key.Owner) + budget.days) {
			row := decodeRow(body)
			e.Left -= row.Scanned + row.Reserved
			e.Withheld = e.Withheld || row.Withheld
		}
		if bytes > e.Left {
			e.User, e.Left = key.User, max(e.Left, 0)
			return &e
		}
	}
	return nil
}
