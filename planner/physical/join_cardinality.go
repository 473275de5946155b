package physical

import (
	"math"

	"github.com/assaydb/assay/planner/fragment"
	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/storage/expr"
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

// innerJoinRows estimates the cardinality of an inner join and reports whether an equality connects its sides.
func (g *joinGraph) innerJoinRows(a, b *joinTree) (rows float64, connected bool) {
	rows = a.rows * b.rows
	keyValues, upper := 1.0, math.Inf(1)
	for _, class := range g.classes {
		x, y := g.classMember(class, a.set), g.classMember(class, b.set)
		if x < 0 || y < 0 {
			continue
		}

		connected = true
		smaller := math.Min(g.relations[g.columns[x].rel].baseRows, g.relations[g.columns[y].rel].baseRows)
		// One side is usually a key, so a composite key has no more values than the smaller table has rows.
		upper = math.Min(upper, smaller)
		if d := math.Max(g.distinctCount(x), g.distinctCount(y)); d > 0 {
			keyValues *= d
		} else {
			keyValues *= smaller
		}
	}

	rows /= math.Max(math.Min(keyValues, upper), 1)
	set := a.set.union(b.set)
	for _, c := range g.conds {
		if !c.reads.empty() && set.containsAll(c.reads) && !a.set.containsAll(c.reads) && !b.set.containsAll(c.reads) {
			rows *= defaultSelectivity
			connected = connected || isEquiJoin(c.expr)
		}
	}
	return math.Max(rows, 1), connected
}

// isEquiJoin reports whether a join predicate can serve as a hash key.
func isEquiJoin(e expr.Expr) bool {
	c, ok := e.(*expr.Call)
	return ok && (c.Name == "=" || c.Name == "<=>")
}

// nonInnerJoinRows estimates the cardinality of a left, semi or anti join.
func (g *joinGraph) nonInnerJoinRows(a *joinTree, r *relation) float64 {
	matched, perRow := 0.5, 1.0
	if r.on != nil {
		for _, c := range expr.Conjuncts(r.on) {
			call, ok := c.(*expr.Call)
			if !ok || call.Name != "=" {
				continue
			}

			for i, e := range call.Operands {
				inner, isColumn := e.(*expr.Column)
				outer, outerIsColumn := call.Operands[1-i].(*expr.Column)
				if !isColumn || !outerIsColumn || inner.Index < r.first || inner.Index >= r.first+len(r.node.Fields()) {
					continue
				}
				innerDistinct, other := g.distinctCount(inner.Index), g.distinctCount(outer.Index)
				if innerDistinct > 0 && other > 0 {
					matched = math.Min(matched, math.Min(innerDistinct, r.rows)/other)
					perRow = r.rows / innerDistinct
				}
			}
		}
	}

	switch r.kind {
	case logical.LeftJoin:
		return a.rows * math.Max(perRow, 1)
	case logical.SemiJoin:
		return math.Max(a.rows*matched, 1)
	}
	return math.Max(a.rows*math.Max(1-matched, 0.1), 1)
}
