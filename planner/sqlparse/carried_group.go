package sqlparse

import (
	"slices"

	vt "vitess.io/vitess/go/vt/sqlparser"
)

// maxSets bounds the grouping sets of a query.
const maxSets = 4096

// groupBy converts GROUP BY. Elements that give several sets are multiplied with the others: a, ROLLUP (b, c) groups by a, b, c,
// by a, b and by a.
func (c *converter) groupBy(q *Select, n *vt.GroupBy) {
	q.Rollup = n.WithRollup
	sets, several := [][]Expr{nil}, false
	for _, e := range n.Exprs {
		if marker(e, "all") {
			c.name("sql:all")
			q.GroupAll = true
			continue
		}
		f, ok := e.(*vt.FuncExpr)
		several = several || ok && slices.Contains([]string{"grouping sets", "rollup", "cube"}, carried(f.Name.String()))
		sets = c.multiplied(sets, c.groupingSets(q, e), q.Pos)
	}
	if several {
		q.Sets = sets
	}
	if several && q.Rollup {
		c.unsupportedAt(q.Pos, "WITH ROLLUP behind ROLLUP, CUBE or GROUPING SETS", "write one of them")
	}
}

// multiplied joins every set of one list with every set of the other.
func (c *converter) multiplied(a, b [][]Expr, p Pos) [][]Expr {
	if len(a)*len(b) > maxSets {
		c.unsupportedAt(p, "more than 4096 grouping sets", "name fewer columns in CUBE and ROLLUP")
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
func (c *converter) groupingSets(q *Select, e vt.Expr) [][]Expr {
	if marker(e, "none") {
		c.name("sql:none")
		return [][]Expr{{}}
	}
	f, ok := e.(*vt.FuncExpr)
	form := ""
	if ok {
		form = carried(f.Name.String())
	}
	switch form {
	case "grouping sets":
		c.name(f.Name.String())
		var out [][]Expr
		for _, x := range f.Exprs {
			out = append(out, c.groupingSets(q, x)...)
		}
		return out
	case "rollup", "cube":
		c.name(f.Name.String())
		var parts [][]Expr
		for _, x := range f.Exprs {
			parts = append(parts, c.groupingSets(q, x)...)
		}
		if form == "rollup" {
			return rolledUp(parts)
		}
		return c.cubed(parts, q.Pos)
	}
	out := []Expr{c.expr(e)}
	if t, ok := out[0].(*Tuple); ok {
		out = t.Items
	}
	q.GroupBy = append(q.GroupBy, out...)
	return [][]Expr{out}
}

// rolledUp gives all parts, all but the last, and so on to none.
func rolledUp(parts [][]Expr) [][]Expr {
	var out [][]Expr
	for n := len(parts); n >= 0; n-- {
		out = append(out, slices.Concat(parts[:n]...))
	}
	return out
}

// cubed gives every choice of the parts, the full one first.
func (c *converter) cubed(parts [][]Expr, p Pos) [][]Expr {
	out := [][]Expr{nil}
	for _, part := range parts {
		out = c.multiplied(out, [][]Expr{part, nil}, p)
	}
	return out
}
