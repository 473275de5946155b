package supersede

import (
	"context"
	"slices"

	"github.com/assaydb/assay/storage"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/schema"
)

// The list of erased patients cannot keep out a result that a hospital repeats under its earlier patient number. So an
// erasure leaves a stub of the shelved version: its key and that number, with NULL in all other cells. A stub rules
// every version with the same patient, where a whole row would rule those with the same cells.

// KeepsErasedKeys reports whether an erasure leaves stubs on a shelf.
func KeepsErasedKeys(s schema.Shelf) bool { return isOutOfPlay(s) || s == schema.Superseded }

// valueColumns returns the ordinals of the columns that are NULL in a stub.
func valueColumns(t *schema.Table) []int {
	key := t.Key.ColumnIDs()
	return slices.DeleteFunc(allColumns(t), func(i int) bool {
		id := t.Columns[i].ID
		return slices.Contains(key, id) || t.Identifies(id) || id == t.Subject.SourceColumn
	})
}

// stubColumns returns the columns that isStub needs, or nil if the input cannot have a stub.
func (r *Request) stubColumns(in *input, t *schema.Table) []int {
	if !KeepsErasedKeys(in.shelf) || r.Snapshot.PatchedAt(t.ID) == 0 {
		return nil
	}
	return valueColumns(t)
}

func (c *cursor) isStub(columns []int, row int) bool {
	return len(columns) > 0 && !slices.ContainsFunc(columns, func(at int) bool { return !c.columns[at].IsNull(row) })
}

// EraseAt erases the rows at some positions from the stream of a whole segment. It leaves stubs if the shelf keeps
// them, and otherwise adds the number of rows to *removed.
func EraseAt(
	t *schema.Table, shelf schema.Shelf, positions []int64, rows storage.Stream, removed *int64,
) storage.Stream {
	erased := map[int64]bool{}
	for _, position := range positions {
		erased[position] = true
	}

	var next int64
	return func(ctx context.Context) (*batch.Batch, error) {
		b, err := rows(ctx)
		if b == nil || err != nil {
			return nil, err
		}
		b = b.Compact()
		first := next
		next += int64(b.Len)
		isErased := func(row int) bool { return erased[first+int64(row)] }
		if KeepsErasedKeys(shelf) {
			return withNulls(b, valueColumns(t), isErased), nil
		}

		rest := &batch.Batch{Len: b.Len, Cols: slices.Clone(b.Cols), Sel: make([]int32, 0, b.Len)}
		for row := range b.Len {
			if !isErased(row) {
				rest.Sel = append(rest.Sel, int32(row))
			}
		}
		*removed += int64(b.Len - len(rest.Sel))
		return rest, nil
	}
}

// withNulls copies a batch without a selection, and empties some columns in the rows that pass a test.
func withNulls(b *batch.Batch, columns []int, test func(row int) bool) *batch.Batch {
	out := &batch.Batch{Len: b.Len, Cols: slices.Clone(b.Cols)}
	for _, at := range columns {
		v := b.Cols[at].Flatten()
		cells := batch.NewBuilder(v.Type, b.Len)
		for row := range b.Len {
			if test(row) {
				cells.Null()
			} else {
				cells.Row(v, row)
			}
		}
		out.Cols[at] = cells.Finish()
	}
	return out
}

// suppressStubs keeps superseded stubs from counting when all rows are judged anew. It returns their positions.
func (c *Comparison) suppressStubs(ctx context.Context, former *schema.Table) (map[int64]bool, error) {
	req, stubs := Request{Store: c.req.Store, Table: c.req.Table}, map[int64]bool{}
	for _, in := range c.inputs {
		var columns []int // by name, since the change may be a retype
		for _, at := range c.req.stubColumns(in, former) {
			if now := req.Table.Column(former.Columns[at].Name); now >= 0 {
				columns = append(columns, now)
			}
		}
		if in.shelf != schema.Superseded || len(columns) == 0 {
			continue
		}
		err := req.eachBatch(ctx, in, columns, func(b *cursor) error {
			for row, position := range b.positions {
				if b.isStub(columns, row) {
					stubs[position] = true
					c.settle(in, position)
				}
			}
			return nil
		})
		if err != nil {
			return nil, err
		}
	}
	return stubs, nil
}
