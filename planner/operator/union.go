package operator

import (
	"context"
	"sync/atomic"

	"github.com/assaydb/assay/planner/fragment"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/errs"
)

// Branch says how a union may cut its work short. The zero value is an ordinary branch.
type Branch struct {
	Needed     bool // if it has no rows, the consumer has no use for those of the others
	Infallible bool // its rows need not be read once they are useless
}

// unionOp concatenates one worker of each branch.
type unionOp struct {
	in       []unionInput
	stats    *Counters
	unpeeked []*neededOp
	empty    *atomic.Bool // a needed branch has no rows
}

type unionInput struct {
	Operator
	infallible bool
}

// NewUnion returns the UNION ALL of the branches. Worker i reads worker i of each branch in turn. Once a needed branch
// proves empty, no more rows come out, and the other branches are read only for their errors. roles may be nil.
func NewUnion(n *fragment.Union, branches []*Pipe, roles []Branch) (*Pipe, error) {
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
			if roles != nil && roles[k].Needed {
				op := &neededOp{in: worker, busy: busy, empty: empty}
				worker, w.unpeeked = op, append(w.unpeeked, op)
			}
			w.in = append(w.in, unionInput{worker, roles != nil && roles[k].Infallible})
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

	for len(u.in) > 0 {
		if u.in[0].infallible && u.empty.Load() {
			u.in = u.in[1:]
			continue
		}
		switch b, err := u.in[0].Next(ctx); {
		case err != nil:
			return nil, err
		case b == nil:
			u.in = u.in[1:]
		case !u.empty.Load():
			u.stats.CountOutput(b)
			return b, nil
		}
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
