package sorting

import (
	"slices"

	"github.com/assaydb/assay/planner/fragment"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/kernel/aggregate/accum"
	"github.com/assaydb/assay/storage/kernel/window"
	"github.com/assaydb/assay/storage/schema"
)

// orderedRows shows some rows of a batch in another order. A column is copied when it is first asked for, since many
// serve only to partition and sort, and into a buffer that the next use overwrites.
type orderedRows struct {
	source  *batch.Batch
	rows    []int32 // nil for all, as they are
	cols    []*batch.Vector
	buffers []batch.Vector
}

func (o *orderedRows) reset(b *batch.Batch, rows []int32) {
	if o.cols == nil {
		o.cols, o.buffers = make([]*batch.Vector, len(b.Cols)), make([]batch.Vector, len(b.Cols))
	}
	o.source, o.rows = b, rows
	if clear(o.cols); rows == nil {
		copy(o.cols, b.Cols)
	}
}

// keep narrows the rows to those at the given positions, and takes over that list.
func (o *orderedRows) keep(positions []int32) {
	if o.rows != nil {
		batch.Take(positions, o.rows, positions)
	}
	o.reset(o.source, positions)
}

func (o *orderedRows) column(c int) *batch.Vector {
	if o.cols[c] == nil {
		o.cols[c] = o.source.Cols[c].GatherInto(&o.buffers[c], o.rows)
	}
	return o.cols[c]
}

// copyAhead copies the listed columns, which differ, at the same time. The helpers share a column of integers, since
// there is often only one.
func (o *orderedRows) copyAhead(list []int, h helpers) error {
	for _, c := range list {
		v := o.source.Cols[c]
		if v.Type.Class() != schema.ClassInt64 || len(list)%h.count == 0 {
			continue
		}
		out := accum.Resize(o.buffers[c].I, len(o.rows))
		err := h.split(len(out), func(_, lo, hi int) { batch.Take(out[lo:], v.I, o.rows[lo:hi]) })
		if err != nil {
			return err
		}
		o.buffers[c] = batch.Vector{Type: v.Type, Len: len(out), I: out, Valid: batch.GatherValid(v.Valid, o.rows)}
		o.cols[c] = &o.buffers[c]
	}
	return h.each(len(list), func() func(int) { return func(i int) { o.column(list[i]) } })
}

func (o *orderedRows) columns(list []int) []*batch.Vector {
	out := make([]*batch.Vector, len(list))
	for i, c := range list {
		out[i] = o.column(c)
	}
	return out
}

// readColumns lists the input columns that are passed on or are arguments.
func (w *windowNode) readColumns() (list []int) {
	for c := range w.in.Fields {
		isArgument := func(call fragment.WindowCall) bool { return slices.Contains(call.Args, c) }
		if w.used == nil || w.used[c] || slices.ContainsFunc(w.node.Calls, isArgument) {
			list = append(list, c)
		}
	}
	return list
}

// evaluate returns the rows with the window functions' results. They are whole partitions in order, with those ends.
func (w *windowNode) evaluate(rows *orderedRows, ends []int32) (*batch.Batch, error) {
	order := func() []*batch.Vector { return rows.columns(w.peers()) }
	block := window.NewBlock(ends, order)
	if w.node.First.By != window.AllRows {
		if keep, ends := w.node.First.Select(block); len(keep) < block.Len {
			rows.keep(keep)
			block = window.NewBlock(ends, order)
		}
	}
	if block.Len == 0 {
		return &batch.Batch{}, nil
	}

	out := &batch.Batch{Len: block.Len, Cols: make([]*batch.Vector, 0, len(w.fields))}
	for c, f := range w.in.Fields {
		if err := w.rt.Err(); err != nil { // one partition can be so large that each column takes a second
			return nil, err
		}
		if w.used == nil || w.used[c] {
			out.Cols = append(out.Cols, rows.column(c))
		} else {
			out.Cols = append(out.Cols, batch.NewConst(schema.NullValue(f.Type), out.Len))
		}
	}
	for i := range w.node.Calls {
		c := &w.node.Calls[i]
		v, err := window.Eval(w.specOf(*c), rows.columns(c.Args), block, w.rt.Err)
		if err != nil {
			return nil, err
		}
		out.Cols = append(out.Cols, v)
	}
	return out, nil
}
