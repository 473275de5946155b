package sqlparse

import (
	"slices"

	vt "vitess.io/vitess/go/vt/sqlparser"
)

// maxSets bounds the grouping sets of a query.
const maxSets = 4096

// groupBy converts GROUP BY. The grouping sets are the cross product of the elements' sets: a, ROLLUP (b, c) yields (a,
// b, c), (a, b) and (a).
func (c *queryConverter) groupBy(q *Select, n *vt.GroupBy) {
	q.Rollup = n.WithRollup
	sets, several := [][]Expr{nil}, false
	for _, e := range n.Exprs {
		if isMarker(e, "all") {
			c.loc.visit("sql:all")
			q.GroupAll = true
			continue
		}
		f, ok := e.(*vt.FuncExpr)
		several = several ||
			ok && slices.Contains([]string{"grouping sets", "rollup", "cube"}, markerName(f.Name.String()))
		sets = c.crossProduct(sets, c.groupingSets(q, e), q.Pos)
	}

	if several {
		q.Sets = sets
	}
	if several && q.Rollup {
		c.loc.unsupportedAt(q.Pos, "WITH ROLLUP after ROLLUP, CUBE or GROUPING SETS", "write one of them")
	}
}

// crossProduct concatenates every set in a with every set in b.
func (c *queryConverter) crossProduct(a, b [][]Expr, p Pos) [][]Expr {
	if len(a)*len(b) > maxSets {
		c.loc.unsupportedAt(p, "more than 4096 grouping sets", "name fewer columns in CUBE and ROLLUP")
		return a
	}
	if len(b) == 1 {
		for i := range a {
			a[i] = append(a[i], b[0]...)
		}
		return a
	}

	var out [][]Expr
	for _, x := range a {
		for _, y := range b {
			out = append(out, slices.Concat(x, y))
		}
	}
	return out
}

// groupingSets returns the sets of one element, and adds its expressions to the query's.
func (c *queryConverter) groupingSets(q *Select, e vt.Expr) [][]Expr {
	if isMarker(e, "none") {
		c.loc.visit("sql:none")
		return [][]Expr{{}}
	}

	f, ok := e.(*vt.FuncExpr)
	form := ""
	if ok {
		form = markerName(f.Name.String())
	}

	switch form {
	case "grouping sets":
		c.loc.visit(f.Name.String())
		var out [][]Expr
		for _, x := range f.Exprs {
			out = append(out, c.groupingSets(q, x)...)
		}
		return out
	case "rollup", "cube":
		c.loc.visit(f.Name.String())
		var parts [][]Expr
		for _, x := range f.Exprs {
			parts = append(parts, c.groupingSets(q, x)...)
		}
		if form == "rollup" {
			return rollupSets(parts)
		}
		return c.cubeSets(parts, q.Pos)
	}

	out := []Expr{c.exprs.expr(e)}
	if t, ok := out[0].(*Tuple); ok {
		out = t.Items
	}
	q.GroupBy = append(q.GroupBy, out...)
	return [][]Expr{out}
}

// rollupSets returns every prefix of parts, longest first.
func rollupSets(parts [][]Expr) [][]Expr {
	var out [][]Expr
	for n := len(parts); n >= 0; n-- {
		out = append(out, slices.Concat(parts[:n]...))
	}
	return out
}

// cubeSets returns every subset of parts, the full set first.
func (c *queryConverter) cubeSets(parts [][]Expr, p Pos) [][]Expr {
	out := [][]Expr{nil}
	for _, part := range parts {
		out = c.crossProduct(out, [][]Expr{part, nil}, p)
	}
	return out
}
