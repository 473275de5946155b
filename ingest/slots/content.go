package slots

import (
	"cmp"
	"context"
	"fmt"
	"strings"
	"sync"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/calendar"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// CountsTwice ends the warning of CheckContent if the other delivery is live.
const CountsTwice = "; their rows count twice until one delivery is reverted"

// CheckContent looks for the same bytes in the table's other slots. If they are live in another calendar period of the
// same source, it returns an error unless force is set. In all other cases it returns a warning: two sources may send
// identical reference data, and a free-form period says nothing about the rows. Only visible sources are searched.
func CheckContent(
	snap *catalog.Snapshot, table uint32, slot catalog.Slot, sha schema.Digest, force bool,
	visible func(source string) bool,
) (warning string, err error) {
	_, calendrical := calendar.Parse(slot.Period)
	for _, d := range snap.WithBytes(table, sha) {
		sameSource, reverted := d.Source == slot.Source, d.Removed != 0 && d.Superseded.IsZero()
		if d.RecordsIn == 0 || reverted || !visible(d.Source) || sameSource && calendar.Same(d.Period, slot.Period) {
			continue
		}

		text := fmt.Sprintf("these are the bytes of %s (delivery %s)", describe(d, sameSource), d.ID)
		if d.Removed != 0 {
			warning = cmp.Or(warning, text+", which has since been replaced")
			continue
		}
		if _, ok := calendar.Parse(d.Period); ok && calendrical && sameSource && !force {
			return "",
				errs.New(errs.Conflict, "other-period", "%s, sent again as %s; nothing was loaded", text, slot.Period).
					WithHint(
						"send the right file; if the first period was wrong, revert that delivery; force=1 loads both")
		}
		warning = text + CountsTwice
	}
	return warning, nil
}

func describe(d *catalog.Delivery, sameSource bool) string {
	switch {
	case !d.Named:
		return "a load without source and period"
	case sameSource && d.Period != "":
		return calendar.Canonical(d.Period)
	}
	return fmt.Sprintf("source %q, period %q", d.Source, d.Period)
}

// Locks serializes a node's commits of identical bytes to one table, so that each is checked against the previous one.
// The zero value is ready to use.
type Locks struct {
	active sync.Map // lockKey to a channel that is closed on release
}

type lockKey struct {
	table string
	sha   schema.Digest
}

// Acquire waits for the lock on some content.
func (l *Locks) Acquire(ctx context.Context, table string, sha schema.Digest) (release func(), err error) {
	key, done := lockKey{strings.ToLower(table), sha}, make(chan struct{})
	for {
		other, busy := l.active.LoadOrStore(key, done)
		if !busy {
			return func() {
				l.active.Delete(key)
				close(done)
			}, nil
		}
		select {
		case <-other.(chan struct{}):
		case <-ctx.Done():
			return nil, context.Cause(ctx)
		}
	}
}
