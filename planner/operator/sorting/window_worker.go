package sorting

import (
	"context"
	"fmt"
	"time"

	"github.com/assaydb/assay/planner/fragment"
	"github.com/assaydb/assay/planner/operator"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/kernel/window"
)

// NewWindow returns the workers of a Window node: the rows of in, with one more column per window function. used
// marks the output columns that are read, nil meaning all; the others may come out as NULL.
func NewWindow(r *operator.Runtime, n *fragment.Window, in *operator.Pipe, used []bool) (*operator.Pipe, error) {
	if n.Sorted {
		in = r.Gather(in)
	}

	w := &windowNode{
		rt:     r,
		node:   n,
		in:     in,
		used:   used,
		large:  &largeParts{},
		fields: n.Fields(),
		stats:  &operator.Counters{Name: "Window", Inputs: []*operator.Counters{in.Stats}},
	}
	if err := w.validate(); err != nil {
		return nil, err
	}

	w.sortsRuns = len(n.Partition) == 0 || r.Env.Debug.NoWindowParts || r.Env.TempDir == ""
	w.order = newOrder(n.Keys(), len(in.Fields))
	w.keys = w.newKeys(func(int) bool { return false })
	w.stats.Detail = fmt.Sprintf("%d partition columns, %d functions", len(n.Partition), len(n.Calls))
	p := &operator.Pipe{Fields: w.fields, Stats: w.stats}
	for i := range in.Workers {
		p.Workers = append(p.Workers, &windowOp{node: w, first: i == 0})
	}
	return p, nil
}

// windowOp emits evaluated rows. Workers claim hash parts in turn; merged input goes to the first worker only.
type windowOp struct {
	node  *windowNode
	first bool
	done  bool
	rows  *batch.Batch
	at    int
	buf   partBuffers
	part  *windowOp // evaluates the spilled file that this worker has claimed
}

func (p *windowOp) Next(ctx context.Context) (*batch.Batch, error) {
	w := p.node
	if err := w.prepare(ctx); err != nil || p.done {
		return nil, err
	}

	for p.rows == nil || p.at >= p.rows.Len {
		if err := ctx.Err(); err != nil {
			return nil, err
		}

		b, err := p.nextChunk(ctx)
		if b == nil || err != nil {
			p.finish()
			return nil, err
		}
		p.rows, p.at = b, 0
	}

	hi := min(p.rows.Len, p.at+w.rt.Env.Debug.BatchRows)
	out := p.rows.Slice(p.at, hi)
	p.at = hi
	w.stats.CountOutput(out)
	return out, nil
}

// finish ends this worker. The last one frees the rows, since the operators above may need the memory.
func (p *windowOp) finish() {
	p.rows, p.buf = nil, partBuffers{}
	p.done = true
	if w := p.node; w.ended.Add(1) == int64(len(w.in.Workers)) {
		if w.chunks != nil {
			w.reserved += w.chunks.reserved
		}
		w.parts, w.chunks = nil, nil
		w.rt.Release(w.stats, w.reserved)
	}
}

// nextChunk returns the evaluated rows of whole partitions.
func (p *windowOp) nextChunk(ctx context.Context) (*batch.Batch, error) {
	w := p.node
	if w.parts != nil {
		return w.parts.next(&p.buf)
	}
	if w.spilled != nil {
		return p.nextSpilled(ctx)
	}
	if !p.first {
		return nil, nil
	}

	b, err := w.chunks.Next(ctx)
	if b == nil || err != nil {
		return nil, err
	}
	begin := time.Now()
	defer func() { w.stats.CountTime(begin) }()
	p.buf.ordered.reset(b, nil)
	return w.evaluate(&p.buf.ordered, window.PartitionEnds(b.Len, columnsAt(b, w.node.Partition)))
}
