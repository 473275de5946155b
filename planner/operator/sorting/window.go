package sorting

import (
	"context"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/assaydb/assay/planner/fragment"
	"github.com/assaydb/assay/planner/operator"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/kernel/window"
	"github.com/assaydb/assay/storage/schema"
)

// windowNode is the state shared by the workers of one Window node.
//
// Each input worker is drained into its own sorter. If the rows fit in memory, they are split by the hash of the
// PARTITION BY columns, and workers sort and evaluate one part at a time. After a spill, or if the input is already
// sorted, one worker evaluates the ordered rows in chunks of whole partitions. A single partition must fit in memory.
type windowNode struct {
	rt     *operator.Runtime
	node   *fragment.Window
	in     *operator.Pipe
	fields []batch.Field
	order  rowOrder // PARTITION BY, ORDER BY, tie breakers, then all other columns
	stats  *operator.Counters

	once   sync.Once
	err    error
	parts  *windowParts
	chunks *windowChunker
	ended  atomic.Int64 // workers that have finished
}

// validate checks the ordinals and types, which may come from another node.
func (w *windowNode) validate() error {
	columns := len(w.in.Fields)
	for _, k := range w.node.Keys() {
		if k.Column < 0 || k.Column >= columns {
			return operator.ColumnError("a window", k.Column, columns)
		}
	}

	if w.node.Peers > len(w.node.Order) {
		return errs.New(errs.Invalid, "bad-fragment", "window peers are defined by %d of %d order columns",
			w.node.Peers, len(w.node.Order))
	}

	for _, c := range w.node.Calls {
		var types []schema.Type
		for _, a := range c.Args {
			if a < 0 || a >= columns {
				return operator.ColumnError("a window function", a, columns)
			}
			types = append(types, w.in.Fields[a].Type)
		}
		if err := c.Spec.Validate(types); err != nil {
			return err
		}
	}
	return nil
}

// prepare drains the input. The first caller does the work; the others wait.
func (w *windowNode) prepare(ctx context.Context) error {
	w.once.Do(func() {
		if w.node.Sorted {
			wayWindowSorted.Hit()
			w.chunks = newWindowChunker(w, w.in.Workers[0])
			return
		}
		w.err = w.drain(ctx)
	})
	return w.err
}

func (w *windowNode) drain(ctx context.Context) error {
	s := &sortOp{
		rt:      w.rt,
		in:      w.in,
		fields:  w.in.Fields,
		order:   w.order,
		limit:   -1,
		stats:   w.stats,
		sorters: make([]*sorter, len(w.in.Workers)),
	}
	if w.node.First.By != window.AllRows && !w.rt.Env.Debug.NoWindowFirst {
		s.trim = w.trimPartitions
	}

	if err := w.rt.Parallel(len(w.in.Workers), func(i int) error { return s.drain(ctx, i) }); err != nil {
		return err
	}

	begin := time.Now()
	defer func() { w.stats.Nanos.Add(int64(time.Since(begin))) }()
	if w.rt.Env.Debug.NoWindowParts || slices.ContainsFunc(s.sorters, func(t *sorter) bool { return len(t.runs) > 0 }) {
		return w.spillAndMerge(s)
	}

	wayWindowParts.Hit()
	var err error
	w.parts, err = newWindowParts(w, s.sorters)
	return err
}

// spillAndMerge spills the buffered rows, to free memory for the partitions, and merges all runs.
func (w *windowNode) spillAndMerge(s *sortOp) error {
	wayWindowRuns.Hit()
	for _, set := range s.sorters {
		if len(set.runs) == 0 && w.rt.Env.TempDir == "" {
			continue
		}
		if err := set.spill(); err != nil {
			return err
		}
	}
	in, err := s.mergeRuns(&operator.Counters{})
	w.chunks = newWindowChunker(w, in)
	return err
}

// trimPartitions drops the rows beyond the per-partition limit.
func (w *windowNode) trimPartitions(b *batch.Batch, idx []int32) []int32 {
	wayWindowFirst.Hit()
	at := func(columns []int) []*batch.Vector {
		out := make([]*batch.Vector, len(columns))
		for i, c := range columns {
			out[i] = b.Cols[c].Gather(idx)
		}
		return out
	}
	keep := w.node.First.Select(nil, window.NewBlock(len(idx), at(w.node.Partition), at(w.peers())))
	for i, k := range keep {
		keep[i] = idx[k]
	}
	return keep
}

// peers lists the columns in which peers are equal.
func (w *windowNode) peers() []int {
	out := make([]int, w.node.Peers)
	for i := range out {
		out[i] = w.node.Order[i].Column
	}
	return out
}

// evaluate appends the window functions' results to b, which holds whole partitions in order.
func (w *windowNode) evaluate(b *batch.Batch) (*batch.Batch, error) {
	block := w.block(b)
	if w.node.First.By != window.AllRows {
		if keep := w.node.First.Select(nil, block); len(keep) < b.Len {
			cut := &batch.Batch{Len: len(keep)}
			for _, c := range b.Cols {
				cut.Cols = append(cut.Cols, c.Gather(keep))
			}
			b, block = cut, w.block(cut)
		}
	}

	out := &batch.Batch{Len: b.Len, Cols: append(make([]*batch.Vector, 0, len(w.fields)), b.Cols...)}
	for i := range w.node.Calls {
		c := &w.node.Calls[i]
		v, err := window.Eval(&c.Spec, columnsAt(b, c.Args), block, w.rt.Err)
		if err != nil {
			return nil, err
		}
		out.Cols = append(out.Cols, v)
	}
	return out, nil
}

func (w *windowNode) block(b *batch.Batch) *window.Block {
	return window.NewBlock(b.Len, columnsAt(b, w.node.Partition), columnsAt(b, w.peers()))
}

func columnsAt(b *batch.Batch, columns []int) []*batch.Vector {
	out := make([]*batch.Vector, len(columns))
	for i, c := range columns {
		out[i] = b.Cols[c]
	}
	return out
}
