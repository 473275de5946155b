package operator

import (
	"context"
	"sync/atomic"

	"github.com/assaydb/assay/planner/fragment"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/errs"
)

// unionOp concatenates one worker of each branch.
type unionOp struct {
	in       []Operator
	stats    *Counters
	unpeeked []*neededOp
	empty    *atomic.Bool // a needed branch has no rows
}

// NewUnion returns the UNION ALL of the branches. Worker i reads worker i of each branch in turn. If a branch that is
// marked in needed has no rows, the consumer has no use for the others, and the union ends early.
func NewUnion(n *fragment.Union, branches []*Pipe, needed []bool) (*Pipe, error) {
	if len(n.Branches) == 0 {
		return nil, errs.New(errs.Invalid, "bad-fragment", "a union has no branch")
	}

	c := &Counters{Name: "Union"}
	p := &Pipe{Fields: n.Fields(), Stats: c}
	empty := &atomic.Bool{}
	for k, in := range branches {
		if len(in.Fields) != len(p.Fields) {
			return nil, errs.New(errs.Invalid, "bad-fragment", "a branch of a union has %d columns, not %d",
				len(in.Fields), len(p.Fields))
		}

		for i, f := range in.Fields {
			if f.Type != p.Fields[i].Type {
				return nil, errs.New(errs.Invalid, "bad-fragment",
					"column %d of a union is %s in one branch and %s in another", i, p.Fields[i].Type, f.Type)
			}
		}

		c.Inputs = append(c.Inputs, in.Stats)
		busy := &atomic.Int32{}
		busy.Store(int32(len(in.Workers)))
		for i, worker := range in.Workers {
			if i == len(p.Workers) {
				p.Workers = append(p.Workers, &unionOp{stats: c, empty: empty})
			}
			w := p.Workers[i].(*unionOp)
			if k < len(needed) && needed[k] {
				op := &neededOp{in: worker, busy: busy, empty: empty}
				worker, w.unpeeked = op, append(w.unpeeked, op)
			}
			w.in = append(w.in, worker)
		}
	}
	return p, nil
}

func (u *unionOp) Next(ctx context.Context) (*batch.Batch, error) {
	for ; len(u.unpeeked) > 0 && !u.empty.Load(); u.unpeeked = u.unpeeked[1:] {
		if err := u.unpeeked[0].peek(ctx); err != nil {
			return nil, err
		}
	}

	for len(u.in) > 0 && !u.empty.Load() {
		b, err := u.in[0].Next(ctx)
		if b != nil || err != nil {
			if b != nil {
				u.stats.CountOutput(b)
			}
			return b, err
		}
		u.in = u.in[1:]
	}
	return nil, nil
}

// neededOp is a worker of a needed branch. Its first batch is read ahead, which takes an empty branch to its end.
type neededOp struct {
	in    Operator
	first *batch.Batch
	ended bool
	busy  *atomic.Int32 // the branch's workers that have not ended without a row
	empty *atomic.Bool
}

func (o *neededOp) peek(ctx context.Context) (err error) {
	o.first, err = o.in.Next(ctx)
	if o.ended = o.first == nil && err == nil; o.ended && o.busy.Add(-1) == 0 {
		wayEmptySide.Hit()
		o.empty.Store(true)
	}
	return err
}

func (o *neededOp) Next(ctx context.Context) (*batch.Batch, error) {
	if b := o.first; b != nil || o.ended {
		o.first = nil
		return b, nil
	}
	return o.in.Next(ctx)
}
