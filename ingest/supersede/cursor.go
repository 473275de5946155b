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
	positions []int64         // ascending, and never empty

	in       *input
	ordinals []int
	stream   storage.Stream
	running  scan.Scan // nil for a spool
	rows     int64
}

func allColumns(t *schema.Table) []int {
	all := make([]int, len(t.Columns))
	for i := range all {
		all[i] = i
	}
	return all
}

func openCursor(ctx context.Context, store Store, t *schema.Table, in *input, ordinals []int) (_ *cursor, err error) {
	ordinals = slices.Compact(slices.Sorted(slices.Values(ordinals)))
	c := &cursor{in: in, ordinals: ordinals, columns: make([]*batch.Vector, len(t.Columns))}
	if in.spool != nil {
		c.stream = in.spool.read(ordinals, in.retained)
		return c, nil
	}

	req := &scan.Request{Table: t, Segments: []schema.Segment{in.segment}, Output: len(ordinals) + 1}
	for _, at := range ordinals {
		req.Columns = append(req.Columns, t.Columns[at].ID)
	}
	req.Columns = append(req.Columns, schema.RowPositionID)
	if c.running, err = store.Scan(ctx, req); err != nil {
		return nil, err
	}
	c.stream = c.running.Reader().Next
	return c, nil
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
		for row := range c.positions {
			c.positions[row] = c.in.first + c.rows + int64(row)
		}
	} else {
		for row, inFile := range b.Cols[len(c.ordinals)].Flatten().I[:b.Len] {
			c.positions[row] = c.in.first + inFile
		}
	}
	c.rows += int64(b.Len)
	return true, nil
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
	defer c.close()
	for more := true; more && err == nil; {
		if more, err = c.next(ctx); more {
			err = visit(c)
		}
	}
	return err
}
