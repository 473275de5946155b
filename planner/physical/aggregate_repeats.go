package physical

import (
	"slices"

	"github.com/assaydb/assay/planner/fragment"
	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/kernel/aggregate"
	"github.com/assaydb/assay/storage/schema"
)

// How often a row must occur for counting to beat a long division in each. A group costs as much as four divisions, so
// the second bound keeps the loss small if the expectation is wrong.
const minLikelyRepeats, minCertainRepeats = 8, 3

// countRepeats has an aggregation over a joined fraction, such as SUM((value - mean) * (value - mean)), compute once
// for all equal rows, and weigh the result by their number. Measurements have few digits, so they repeat. It reports
// whether it has changed agg.
func (b *builder) countRepeats(agg *fragment.Aggregate) bool {
	p, ok := agg.Input.(*fragment.Project)
	refuses := func(c fragment.AggregateCall) bool { return aggregate.WeightOf(c.Spec) == aggregate.WeightRefused }
	if !ok || b.opts.NoEager || slices.ContainsFunc(agg.Calls, refuses) {
		return false
	}

	var columns []int
	for _, e := range p.Exprs {
		columns = append(columns, expr.Columns(e)...)
	}
	slices.Sort(columns)
	columns, fields := slices.Compact(columns), p.Input.Fields()
	has := func(kind schema.Kind) bool {
		return slices.ContainsFunc(columns, func(c int) bool { return fields[c].Type.Kind == kind })
	}
	// A fraction travels as bytes. Doubles and documents can differ and yet fall into one group.
	if !has(schema.Binary) || has(schema.Double) || has(schema.JSON) || !b.rowsRepeat(p.Input) {
		return false
	}

	wayRepeats.Hit()
	count, _ := logical.ResolveCall("count") // it has no argument that could be wrong
	weighted := &fragment.Project{
		Input: &fragment.Aggregate{
			Mode: fragment.Complete, Input: p.Input, Keys: columns, // on each node apart
			Calls: []fragment.AggregateCall{{Spec: count.Spec, Filter: -1, Name: count.Name}},
		},
		Names: append(slices.Clone(p.Names), fragment.RowWeightName),
	}
	for _, e := range p.Exprs {
		weighted.Exprs = append(weighted.Exprs, expr.Remap(e, func(c int) int { return slices.Index(columns, c) }))
	}
	weighted.Exprs = append(weighted.Exprs, &expr.Column{Index: len(columns), Name: count.Name, Typ: schema.TypeInt64})
	agg.Input, agg.Weight = weighted, len(weighted.Exprs)
	return true
}

// rowsRepeat estimates that for the scan whose rows a node joins with others.
func (b *builder) rowsRepeat(n fragment.Node) bool {
	switch n := n.(type) {
	case *fragment.Project:
		return b.rowsRepeat(n.Input)
	case *fragment.Filter:
		return b.rowsRepeat(n.Input)
	case *fragment.HashJoin:
		return b.rowsRepeat(n.Probe)
	case *fragment.Scan:
		return b.rowsPerCombination(n.Table, n.Columns[:n.Output], dependentColumns) >= minLikelyRepeats &&
			b.rowsPerCombination(n.Table, n.Columns[:n.Output], independentColumns) >= minCertainRepeats
	}
	return false
}
