package receipt

import (
	"context"
	"iter"
	"slices"
	"strings"

	"github.com/assaydb/assay/ingest/convert"
	"github.com/assaydb/assay/ingest/dialect"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/errcode"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// maxReceipts bounds the receipts read to learn about a table's values.
const maxReceipts = 10_000

// StoredColumns tells what a table's columns hold, in the deliveries that are live or that a revert could restore. It
// reads their receipts, newest first and only as far as a question needs. It is not safe for concurrent use.
type StoredColumns struct {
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

// Columns returns the StoredColumns of a table. It reads nothing yet.
func (rd Reader) Columns(ctx context.Context, snap *catalog.Snapshot, table uint32) *StoredColumns {
	return &StoredColumns{
		deliveries: snap.Deliveries(table),
		read:       func(d *catalog.Delivery) (*Receipt, error) { return rd.Read(ctx, d) },
		byID:       map[uint32]storedColumn{},
	}
}

// readUntil reads further receipts until done returns true, and reports whether it has read all of them.
func (s *StoredColumns) readUntil(done func() bool) bool {
	seen := 0
	for d := range s.deliveries {
		if s.incomplete || done() {
			return false
		}
		if d.Purged || d.Rows == 0 {
			continue
		}
		seen++
		if seen > s.receipts {
			s.add(d)
		}
	}
	return !s.incomplete
}

// add matches columns by their position in the delivery, because they may have been renamed since.
func (s *StoredColumns) add(d *catalog.Delivery) {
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

// WholeDigits returns the most integer digits of any value in a column. known is false unless every receipt was read.
func (s *StoredColumns) WholeDigits(id uint32) (digits int, known bool) {
	known = s.readUntil(func() bool { return false })
	return s.byID[id].whole, known
}

// Untyped reports whether a column has never held a value, and nobody chose its type.
func (s *StoredColumns) Untyped(id uint32) bool {
	hasValues := func() bool { return s.byID[id].hasValues }
	return s.readUntil(hasValues) && !hasValues() && s.byID[id].untyped
}

func (c *Column) isUntyped() bool {
	return slices.ContainsFunc(c.Evidence, func(e dialect.Evidence) bool {
		return e.What == "type" && strings.HasSuffix(e.Why, " holds "+convert.NoValues)
	})
}

// CheckStillUntyped fails if a new definition gives an empty text column its first type, but a statement has put text
// there since the definition was derived. def may be nil.
func (rd Reader) CheckStillUntyped(ctx context.Context, def *schema.Table) error {
	if def == nil {
		return nil
	}
	snap := rd.Snapshot()
	now, exists := snap.TableByID(def.ID)
	if !exists {
		return nil
	}

	columns := rd.Columns(ctx, snap, def.ID)
	for i, c := range now.Columns[:min(len(now.Columns), len(def.Columns))] {
		next := def.Columns[i]
		getsType := c.Type == schema.TypeVarchar && next.ID == c.ID && next.Type != c.Type
		if getsType && !columns.Untyped(c.ID) {
			return errs.New(errs.Conflict, errcode.TableChanged, "column %q has received text since the file was read",
				c.Name).WithHint("send the file again")
		}
	}
	return nil
}
