package ingest

import (
	"context"
	"iter"
	"slices"
	"strings"

	"github.com/assaydb/assay/ingest/convert"
	"github.com/assaydb/assay/ingest/dialect"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// storedColumns tells what a table's columns hold, in the deliveries that are live or that a revert could restore. It
// reads their receipts, newest first and only as far as a question needs.
type storedColumns struct {
	deliveries iter.Seq[*catalog.Delivery]
	read       func(*catalog.Delivery) (*Receipt, error)
	receipts   int  // read so far
	incomplete bool // there are too many receipts, or one is unreadable
	byID       map[uint32]storedColumn
}

type storedColumn struct {
	whole     int // the most integer digits
	hasValues bool
	untyped   bool // a load made it text for lack of values
}

func (l *Loader) storedColumns(ctx context.Context, snap *catalog.Snapshot, table uint32) *storedColumns {
	return &storedColumns{
		deliveries: snap.Deliveries(table),
		read:       func(d *catalog.Delivery) (*Receipt, error) { return l.readReceipt(ctx, d) },
		byID:       map[uint32]storedColumn{},
	}
}

// readUntil reads further receipts until done returns true, and reports whether it has read all of them.
func (s *storedColumns) readUntil(done func() bool) bool {
	seen := 0
	for d := range s.deliveries {
		if s.incomplete || done() {
			return false
		}
		if d.Purged || d.Rows == 0 {
			continue
		}
		if seen++; seen > s.receipts {
			s.add(d)
		}
	}
	return !s.incomplete
}

// add matches columns by their position in the delivery, because they may have been renamed since.
func (s *storedColumns) add(d *catalog.Delivery) {
	r, err := s.read(d)
	s.receipts++
	if err != nil || s.receipts > maxReceipts || len(r.Columns) != len(d.ColumnBytes) {
		s.incomplete = true
		return
	}

	for i, c := range r.Columns {
		id := d.ColumnBytes[i].Column
		old := s.byID[id]
		s.byID[id] = storedColumn{
			whole:     max(old.whole, c.Whole),
			hasValues: old.hasValues || c.Nulls < d.Rows,
			untyped:   old.untyped || c.isUntyped(),
		}
	}
}

func (s *storedColumns) wholeDigits(id uint32) (digits int, known bool) {
	known = s.readUntil(func() bool { return false })
	return s.byID[id].whole, known
}

// untyped reports whether a column has never held a value, and nobody chose its type.
func (s *storedColumns) untyped(id uint32) bool {
	hasValues := func() bool { return s.byID[id].hasValues }
	return s.readUntil(hasValues) && !hasValues() && s.byID[id].untyped
}

func (c *ReceiptColumn) isUntyped() bool {
	return slices.ContainsFunc(c.Evidence, func(e dialect.Evidence) bool {
		return e.What == "type" && strings.HasSuffix(e.Why, " holds "+convert.NoValues)
	})
}

// checkStillUntyped fails if a definition gives a text column its first type, but a statement has put text there since.
func (l *Loader) checkStillUntyped(ctx context.Context, def *schema.Table) error {
	if def == nil {
		return nil
	}
	snap := l.cfg.Catalog.Snapshot()
	now, exists := snap.TableByID(def.ID)
	if !exists {
		return nil
	}

	stored := l.storedColumns(ctx, snap, def.ID)
	for i, c := range now.Columns[:min(len(now.Columns), len(def.Columns))] {
		next := def.Columns[i]
		if c.Type == schema.TypeVarchar && next.ID == c.ID && next.Type != c.Type && !stored.untyped(c.ID) {
			return errs.New(errs.Conflict, "table-changed", "column %q has received text since the file was read",
				c.Name).WithHint("send the file again")
		}
	}
	return nil
}
