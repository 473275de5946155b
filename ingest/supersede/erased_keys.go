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

// EraseAt adds the erasure of the rows at some positions to the patch of one segment. It leaves stubs if the segment's
// shelf keeps them.
func EraseAt(p *storage.Patch, t *schema.Table, positions []int64) {
	positions = slices.Compact(slices.Sorted(slices.Values(positions)))
	if only := &p.Copies[0]; !KeepsErasedKeys(only.Segment.Shelf()) {
		for _, position := range positions {
			only.Rows.Remove(uint32(position))
		}
		return
	}

	stubs := &batch.Batch{Len: len(positions)}
	p.Columns = valueColumns(t)
	for _, at := range p.Columns {
		stubs.Cols = append(stubs.Cols, batch.NewConst(schema.NullValue(t.Columns[at].Type), stubs.Len))
	}
	stubs.Cols = append(stubs.Cols, &batch.Vector{Type: schema.TypeInt64, Len: stubs.Len, I: positions})
	p.Cells = func(context.Context) (next *batch.Batch, _ error) {
		next, stubs = stubs, nil
		return next, nil
	}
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
