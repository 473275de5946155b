package physical

import (
	"cmp"
	"math"

	"github.com/assaydb/assay/planner/fragment"
	"github.com/assaydb/assay/planner/logical"
)

// estimateRelation refines a relation's row count with statistics, where there are any.
func (g *joinGraph) estimateRelation(r *relation) {
	r.rows = math.Max(float64(r.input.rows), 1)
	r.baseRows = math.Max(float64(r.input.rows), 1)
	fraction := 1.0
	for n := r.input.node; ; {
		switch x := n.(type) {
		case *fragment.Filter:
			fraction *= g.b.selectivity(x.Input, x.Cond)
			n = x.Input
			continue
		case *fragment.Project:
			n = x.Input
			continue
		case *fragment.Aggregate:
			if groups := g.b.distinctGroups(x.Input, x.Keys); groups > 0 {
				r.baseRows = math.Min(groups, r.baseRows*rowsPerGroup)
				r.rows = math.Max(r.baseRows*fraction, 1)
			}
		case *fragment.HashJoin:
			if x.Kind == fragment.AsofJoin { // it returns each left row once
				r.baseRows = max(r.baseRows, float64(x.ProbeRows))
				r.rows = max(float64(x.ProbeRows)*fraction, 1)
			}
		case *fragment.Scan:
			if r.input.baseRows > 0 {
				r.baseRows = float64(r.input.baseRows)
				if x.Filter != nil {
					fraction *= g.b.selectivity(x, x.Filter)
				}
				r.rows = math.Max(r.baseRows*fraction, 1)
			}
		case *fragment.Receive:
			if g.b.asSubplanRead(x) != nil {
				n = g.b.stages[x.Stage].Root
				continue
			}
		}
		return
	}
}

// distinctCount estimates the distinct values of a graph column before filtering. It returns 0 if unknown.
func (g *joinGraph) distinctCount(c int) float64 {
	if at := &g.columns[c]; at.distinct < 0 {
		r := g.relations[at.rel]
		s, _ := g.b.columnStats(r.input.node, c-r.first)
		at.distinct = float64(s.Distinct)
	}
	return g.columns[c].distinct
}

// innerJoinRows estimates the cardinality of an inner join, and the pairs of rows that it finds by its keys and by one
// range before it tests the rest of its condition. Without either, the sides are not connected.
func (g *joinGraph) innerJoinRows(a, b *joinTree) (rows, pairs float64, connected bool) {
	// The values of a composite key are those of its parts multiplied, but no more than the smaller table has rows,
	// since one side is usually unique, and no fewer than any part has.
	product, upper, lower, bounds := 1.0, math.Inf(1), 1.0, 0
	addKey := func(x, y keySide) {
		smaller := min(x.baseRows, y.baseRows)
		values := cmp.Or(max(x.distinct, y.distinct), smaller)
		product, upper, lower, connected = product*values, min(upper, smaller), max(lower, values), true
	}

	for _, class := range g.classes {
		if x, y := g.classMember(class, a.set), g.classMember(class, b.set); x >= 0 && y >= 0 {
			addKey(g.columnSide(x), g.columnSide(y))
		}
	}

	set, others := a.set.union(b.set), 0
	for _, c := range g.conds {
		switch {
		case c.bounds == 0 && joins(c.key, a.set, b.set):
			addKey(c.key[0], c.key[1])
		case joins(c.key, a.set, b.set):
			bounds += c.bounds
		case !c.reads.empty() && set.containsAll(c.reads) && !a.set.containsAll(c.reads) && !b.set.containsAll(c.reads):
			others++
		}
	}

	passing := func(conditions int) float64 {
		keyed := a.rows * b.rows / max(min(product, upper), lower)
		return max(keyed*math.Pow(defaultSelectivity, float64(conditions)), 1)
	}
	return passing(bounds + others), passing(min(bounds, 2)), connected || bounds >= 2
}

// nonInnerJoinRows estimates the cardinality of any other join.
func (g *joinGraph) nonInnerJoinRows(a, b *joinTree, r *relation) float64 {
	matched, perRow, values := 0.5, 1.0, 0.0
	for _, key := range r.keys {
		if !joins(key, a.set, b.set) {
			continue
		}
		outer, inner := key[0], key[1]
		if outer.reads == b.set {
			outer, inner = inner, outer
		}
		if inner.distinct > 0 && outer.distinct > 0 {
			matched = min(matched, min(inner.distinct, r.rows)/outer.distinct)
			values = max(values, inner.distinct) // a further key can only narrow the matches
			perRow = r.rows / values
		}
	}

	switch r.kind {
	case logical.LeftJoin:
		return a.rows * math.Max(perRow, 1)
	case logical.AsofJoin:
		return a.rows
	case logical.SemiJoin:
		return math.Max(a.rows*matched, 1)
	}
	return math.Max(a.rows*math.Max(1-matched, 0.1), 1)
}
