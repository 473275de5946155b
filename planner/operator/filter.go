package operator

import (
	"context"
	"time"

	"github.com/assaydb/assay/planner/fragment"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/expr"
)

// filterOp narrows the selection to the rows that satisfy the predicate.
type filterOp struct {
	in    Operator
	cond  *expr.Program
	stats *Counters
	out   batch.Batch
}

// NewFilter returns the rows of in that satisfy n.Cond.
func NewFilter(r *Runtime, n *fragment.Filter, in *Pipe) (*Pipe, error) {
	c := &Counters{Name: "Filter", Detail: expr.Format(n.Cond), Inputs: []*Counters{in.Stats}}
	p := &Pipe{Fields: in.Fields, Stats: c}
	for _, worker := range in.Workers {
		cond, err := expr.Compile(n.Cond, &r.ExprEnv)
		if err != nil {
			return nil, err
		}
		p.Workers = append(p.Workers, &filterOp{in: worker, cond: cond, stats: c})
	}
	return p, nil
}

func (f *filterOp) Next(ctx context.Context) (*batch.Batch, error) {
	for {
		b, err := f.in.Next(ctx)
		if b == nil || err != nil {
			return nil, err
		}

		begin := time.Now()
		sel, err := f.cond.Filter(b)
		f.stats.CountTime(begin)
		if err != nil {
			return nil, err
		}
		if len(sel) == 0 {
			continue
		}

		f.out = batch.Batch{Cols: b.Cols, Len: b.Len, Sel: sel}
		if len(sel) == b.Len {
			f.out.Sel = nil
		}
		f.stats.CountOutput(&f.out)
		return &f.out, nil
	}
}
