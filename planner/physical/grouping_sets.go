package physical

import (
	"slices"

	"github.com/assaydb/assay/planner/fragment"
	"github.com/assaydb/assay/storage/expr"
)

// groupingSets aggregates once by all keys and expands the partial states into every set, so each row is read and
// grouped only once. Empty input yields no total row, as for MySQL's WITH ROLLUP; else the binder adds one.
func (b *builder) groupingSets(p subplan, agg fragment.Aggregate, sets [][]int, rows int64) subplan {
	partial := agg
	partial.Mode = fragment.Partial
	in := subplan{node: &partial, distributed: p.distributed, rows: rows}
	expand := func(p subplan) subplan {
		p.node, p.rows = &fragment.Expand{Input: p.node, Keys: len(agg.Keys), Sets: sets},
			saturatingMul(p.rows, int64(len(sets)))
		return p
	}
	final := fragment.Aggregate{Calls: agg.Calls, Mode: fragment.Final}
	for i := range len(agg.Keys) + 1 {
		final.Keys = append(final.Keys, i)
	}

	if p.distributed && b.shouldShuffle(rows, len(agg.Keys)) {
		in = b.shuffle(expand(in), final.Keys)
	} else {
		in = expand(b.gather(in))
	}
	final.Input = in.node
	return subplan{node: &final, distributed: in.distributed, rows: in.rows}
}

// rowsPerSetEntry is the number of rows that cost as much to aggregate as one entry of a DISTINCT state costs to merge.
const rowsPerSetEntry = 16

// statesAreSmall reports whether the partial states of agg are expected to be cheaper to expand than its rows. They are
// not for COUNT(DISTINCT patient) by test, where few rows repeat a pair.
func (b *builder) statesAreSmall(agg *fragment.Aggregate, rows int64) bool {
	return !b.opts.NoEager && !slices.ContainsFunc(agg.Calls, func(c fragment.AggregateCall) bool {
		entries := 1.0
		for _, column := range slices.Concat(agg.Keys, c.Args) {
			entries *= max(b.distinctGroups(agg.Input, []int{column}), 1)
		}
		return c.Spec.Distinct && entries*rowsPerSetEntry > float64(rows)
	})
}

// expandRows makes agg read each row once per grouping set, and group by the number of the set as well.
func expandRows(agg *fragment.Aggregate, sets [][]int) {
	wayExpandedRows.Hit()
	fields, keys := agg.Input.Fields(), len(agg.Keys)
	in := &fragment.Project{Input: agg.Input}
	add := func(c int) int {
		in.Exprs = append(in.Exprs, &expr.Column{Index: c, Name: fields[c].Name, Typ: fields[c].Type})
		in.Names = append(in.Names, fields[c].Name)
		return len(in.Exprs) - 1
	}
	for i, c := range agg.Keys {
		agg.Keys[i] = add(c)
	}
	for _, call := range agg.Calls {
		for i, c := range call.Args {
			call.Args[i] = add(c) + 1 // after the number of the set
		}
	}
	agg.Input, agg.Keys = &fragment.Expand{Input: in, Keys: keys, Sets: sets}, append(agg.Keys, keys)
}
