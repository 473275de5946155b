package supersede

import (
	"context"
	"slices"

	"github.com/assaydb/assay/storage"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/scan"
	"github.com/assaydb/assay/storage/schema"
)

// cursor reads some columns of an input.
type cursor struct {
	// Of the current batch, and valid until the next:
	columns   []*batch.Vector // by ordinal; nil unless they are read
	lines     *batch.Vector   // nil unless the ordinals include lineOrdinal
	positions []int64         // ascending, and never empty

	in         *input
	ordinals   []int
	readsLines bool
	stream     storage.Stream
	running    scan.Scan      // nil for a spool
	unread     []spooledBatch // of a spool
}

func allColumns(t *schema.Table) []int {
	all := make([]int, len(t.Columns))
	for i := range all {
		all[i] = i
	}
	return all
}

// lineOrdinal asks a cursor for schema.RowLineID.
const lineOrdinal = -1

// withLineOrdinal adds lineOrdinal to some ordinals, if the table keeps lines.
func withLineOrdinal(t *schema.Table, ordinals []int) []int {
	if t.KeepsLines() {
		return append(ordinals, lineOrdinal)
	}
	return ordinals
}

func openCursor(ctx context.Context, store Store, t *schema.Table, in *input, ordinals []int) (_ *cursor, err error) {
	ordinals = slices.Compact(slices.Sorted(slices.Values(ordinals)))
	readsLines := slices.Contains(ordinals, lineOrdinal)
	if readsLines {
		ordinals = ordinals[1:]
	}
	c := &cursor{in: in, ordinals: ordinals, readsLines: readsLines, columns: make([]*batch.Vector, len(t.Columns))}
	if in.spool != nil {
		c.readOnly(in.spool.batches)
		return c, nil
	}

	req := &scan.Request{
		Table: t, Segments: []schema.Segment{in.segment}, Rows: in.only, Output: len(ordinals) + 1, Uncached: true,
	}
	for _, at := range ordinals {
		req.Columns = append(req.Columns, t.Columns[at].ID)
	}
	req.Columns = append(req.Columns, schema.RowPositionID)
	if readsLines {
		req.Columns = append(req.Columns, schema.RowLineID)
		req.Output++
	}
	if c.running, err = store.Scan(ctx, req); err != nil {
		return nil, err
	}
	c.stream = c.running.Reader().Next
	return c, nil
}

// readOnly limits the cursor of a spool to some of its batches. It must precede next.
func (c *cursor) readOnly(batches []spooledBatch) {
	c.unread = slices.DeleteFunc(slices.Clone(batches), func(b spooledBatch) bool { return b.rows == 0 })
	c.stream = c.in.spool.read(c.unread, c.ordinals, c.in.retained)
}

func (c *cursor) next(ctx context.Context) (more bool, _ error) {
	b, err := c.stream(ctx)
	for err == nil && b != nil && b.NumSelected() == 0 {
		b, err = c.stream(ctx)
	}
	if b == nil || err != nil {
		return false, err
	}

	b = b.Compact()
	for i, at := range c.ordinals {
		if c.columns[at] = b.Cols[i]; b.Cols[i].Enc == batch.Runs { // which is slow row by row
			c.columns[at] = b.Cols[i].Flatten()
		}
	}
	c.positions = slices.Grow(c.positions[:0], b.Len)[:b.Len]
	if c.running == nil {
		first := c.in.first + c.unread[0].firstRow
		c.unread = c.unread[1:]
		for row := range c.positions {
			c.positions[row] = first + int64(row)
		}
	} else {
		for row, inFile := range b.Cols[len(c.ordinals)].Flatten().I[:b.Len] {
			c.positions[row] = c.in.first + inFile
		}
	}
	if c.readsLines && c.running == nil { // a spool has the rows in the order of their lines
		c.lines = &batch.Vector{Type: schema.TypeInt64, Len: b.Len, I: slices.Clone(c.positions)}
	} else if c.readsLines {
		c.lines = b.Cols[len(c.ordinals)+1].Flatten()
	}
	return true, nil
}

// wholeRows returns the current batch of a cursor that reads all columns, with any lines.
func (c *cursor) wholeRows() *batch.Batch {
	b := &batch.Batch{Len: len(c.positions), Cols: slices.Clone(c.columns)}
	if c.readsLines {
		b.Cols = append(b.Cols, c.lines)
	}
	return b
}

// line returns the line of a row in the current batch.
func (c *cursor) line(row int) int64 {
	if c.readsLines {
		return c.lines.I[row]
	}
	return schema.PresumedLine(c.positions[row])
}

// close may be called on nil.
func (c *cursor) close() {
	if c != nil && c.running != nil {
		_ = c.running.Close() // next has returned any error
	}
}

// eachBatch visits the batches of an input.
func (r *Request) eachBatch(ctx context.Context, in *input, ordinals []int, visit func(*cursor) error) error {
	c, err := openCursor(ctx, r.Store, r.Table, in, ordinals)
	if err != nil {
		return err
	}
	defer c.close()
	return c.each(ctx, visit)
}

func (c *cursor) each(ctx context.Context, visit func(*cursor) error) (err error) {
	for more := true; more && err == nil; {
		if more, err = c.next(ctx); more {
			err = visit(c)
		}
	}
	return err
}
