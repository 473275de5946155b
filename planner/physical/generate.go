package physical

import (
	"github.com/assaydb/assay/planner/fragment"
	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

const (
	generateWork     = 20      // nanoseconds for one generated row
	maxGeneratedRows = 1 << 40 // keeps later arithmetic on the estimate from overflowing
)

// planGenerate runs the functions wherever the rows of their input are.
func (b *builder) planGenerate(n *logical.Generate) (subplan, error) {
	p, err := b.planNode(n.Input)
	if err != nil {
		return p, err
	}

	each, first := 1.0, 0
	for _, c := range n.Calls {
		each = max(each, c.EstimateRows(constantColumns(n.Input, first, c.Arity())))
		first += c.Arity()
	}
	rows := int64(min(float64(p.rows)*min(each, maxGeneratedRows), maxGeneratedRows))
	b.addWork(rows, generateWork)

	node := &fragment.Generate{Input: p.node, Calls: n.Calls, Outer: n.Outer, Zone: n.Zone, Lenient: n.Lenient}
	return subplan{node: node, distributed: p.distributed, rows: rows}, nil
}

// constantColumns returns the values of count columns of n, or nil unless all of them are constants.
func constantColumns(n logical.Node, first, count int) (values []schema.Value) {
	p, ok := n.(*logical.Project)
	if !ok {
		return nil
	}
	for _, e := range p.Exprs[first : first+count] {
		l, ok := e.(*expr.Literal)
		if !ok {
			return nil
		}
		values = append(values, l.Value)
	}
	return values
}
