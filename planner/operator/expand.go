package operator

import (
	"context"
	"fmt"
	"slices"

	"github.com/assaydb/assay/planner/fragment"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// expandOp emits each batch once per grouping set. It copies no rows: keys outside the set become constant NULLs.
type expandOp struct {
	in      Operator
	node    *fragment.Expand
	types   []batch.Field
	stats   *Counters
	current *batch.Batch
	set     int // next grouping set for current
	out     batch.Batch
}

// NewExpand repeats the rows of in for each grouping set, and inserts the number of the set after the keys.
func NewExpand(_ *Runtime, n *fragment.Expand, in *Pipe) (*Pipe, error) {
	if n.Keys < 0 || n.Keys > len(in.Fields) || len(n.Sets) == 0 {
		return nil, errs.New(errs.Invalid, "bad-fragment",
			"invalid grouping sets (sets: %d, keys: %d, input columns: %d)", len(n.Sets), n.Keys, len(in.Fields))
	}

	for _, s := range n.Sets {
		for _, k := range s {
			if k < 0 || k >= n.Keys {
				return nil, ColumnError("a grouping set", k, n.Keys)
			}
		}
	}

	c := &Counters{Name: "Expand", Detail: fmt.Sprintf("%d grouping sets", len(n.Sets)), Inputs: []*Counters{in.Stats}}
	p := &Pipe{Fields: n.Fields(), Stats: c}
	for _, worker := range in.Workers {
		p.Workers = append(p.Workers, &expandOp{in: worker, node: n, types: in.Fields, stats: c})
	}
	return p, nil
}

func (p *expandOp) Next(ctx context.Context) (*batch.Batch, error) {
	if p.current == nil || p.set == len(p.node.Sets) {
		b, err := p.in.Next(ctx)
		if b == nil || err != nil {
			p.current = nil
			return nil, err
		}
		p.current, p.set = b, 0
	}

	b := p.current
	p.out = batch.Batch{Len: b.Len, Sel: b.Sel}
	for k := range p.node.Keys {
		c := b.Cols[k]
		if !slices.Contains(p.node.Sets[p.set], k) {
			c = batch.NewConst(schema.NullValue(p.types[k].Type), b.Len)
		}
		p.out.Cols = append(p.out.Cols, c)
	}

	p.out.Cols = append(p.out.Cols, batch.NewConst(schema.IntValue(schema.TypeInt64, int64(p.set)), b.Len))
	p.out.Cols = append(p.out.Cols, b.Cols[p.node.Keys:]...)
	p.set++
	p.stats.CountOutput(&p.out)
	return &p.out, nil
}
