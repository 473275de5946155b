package operator

import (
	"context"

	"github.com/assaydb/assay/planner/fragment"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/errs"
)

// unionOp concatenates one worker of each branch.
type unionOp struct {
	in    []Operator
	stats *Counters
}

// NewUnion returns the UNION ALL of the branches. Worker i reads worker i of each branch in turn.
func NewUnion(n *fragment.Union, branches []*Pipe) (*Pipe, error) {
	if len(n.Branches) == 0 {
		return nil, errs.New(errs.Invalid, "bad-fragment", "a union has no branch")
	}

	c := &Counters{Name: "Union"}
	p := &Pipe{Fields: n.Fields(), Stats: c}
	for _, in := range branches {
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
		for i, worker := range in.Workers {
			if i == len(p.Workers) {
				p.Workers = append(p.Workers, &unionOp{stats: c})
			}
			w := p.Workers[i].(*unionOp)
			w.in = append(w.in, worker)
		}
	}
	return p, nil
}

func (u *unionOp) Next(ctx context.Context) (*batch.Batch, error) {
	for len(u.in) > 0 {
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
