package bind

import (
	"slices"

	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// full is a LEFT JOIN, and the rows of the right side that have no partner beside NULLs.
func full(left, right logical.Node, on expr.Expr) logical.Node {
	l, r := left.Fields(), right.Fields()
	return &logical.Union{[]logical.Node{&logical.Join{logical.LeftJoin, left, right, on}, besideNulls(l, &logical.Join{logical.AntiJoin, right, left, logical.Swapped(on, len(l), len(r))})}}
}

// besideNulls puts NULLs in the place of the left side's columns before the rows of the right.
func besideNulls(left []batch.Field, right logical.Node) logical.Node {
	out, all := &logical.Project{Input: right}, logical.Identity(right)
	for _, f := range left {
		out.Exprs, out.Names = append(out.Exprs, &expr.Literal{Value: schema.NullValue(f.Type)}), append(out.Names, f.Name)
	}
	out.Exprs, out.Names = append(out.Exprs, all.Exprs...), append(out.Names, all.Names...)
	return out
}

// either is the value of a column of USING under FULL JOIN: that of the side which is there.
func either(l, r expr.Expr) (expr.Expr, schema.Type) {
	e, err := expr.NewCall("coalesce", l, r)
	if err != nil {
		return l, l.Type() // the two were compared: they have a common type
	}
	return e, e.Type()
}

// pairedOn is paired where ON may hold subqueries.
func (b *Binder) pairedOn(j *sqlparse.Join, left, right logical.Node, on expr.Expr, subs *subqueries) (logical.Node, error) {
	if on == nil || !hasSubquery(on) {
		return paired(j.Kind, left, right, on), nil
	}
	l, r := len(left.Fields()), len(right.Fields())
	switch j.Kind {
	case sqlparse.LeftJoin:
		return b.outerOn(j, left, right, on, subs)
	case sqlparse.RightJoin:
		swap := func(e expr.Expr) expr.Expr {
			return remapOwn(e, func(i int) int {
				if i < l {
					return i + r
				}
				return i - l
			})
		}
		n, err := b.outerOn(j, right, left, swap(on), subs.over(swap))
		if err != nil {
			return nil, err
		}
		return picked(n, append(span(r, l), span(0, r)...)), nil
	case sqlparse.FullJoin:
		return b.fullOn(j, left, right, on, subs)
	}
	st := &settling{Binder: b, subs: subs, node: &logical.Join{Left: left, Right: right}, known: map[int]expr.Expr{}}
	err := st.filter(on, j.On.Position())
	return picked(st.node, span(0, l+r)), err
}

// outerOn is a LEFT JOIN whose ON holds subqueries: each is put beside the side that it reads, and where one reads both, beside pairs.
func (b *Binder) outerOn(j *sqlparse.Join, left, right logical.Node, on expr.Expr, subs *subqueries) (logical.Node, error) {
	l, r := len(left.Fields()), len(right.Fields())
	if slices.ContainsFunc(expr.Conjuncts(on), func(c expr.Expr) bool {
		return hasSubquery(c) && subs.sides(c, l) == logical.LeftSide|logical.RightSide
	}) {
		m, err := b.matching(j, left, right, on, subs)
		if err != nil {
			return nil, err
		}
		return m.outer(left)
	}
	toRight := func(e expr.Expr) expr.Expr { return remapOwn(e, func(i int) int { return i - l }) }
	inside := &settling{Binder: b, subs: subs.over(toRight), base: right, node: right, known: map[int]expr.Expr{}}
	outside := &settling{Binder: b, subs: subs, base: left, node: left, known: map[int]expr.Expr{}}
	var conds, values []expr.Expr
	for _, c := range expr.Conjuncts(on) {
		switch reads := subs.sides(c, l); {
		case !hasSubquery(c):
			conds = append(conds, c)
		case reads&logical.LeftSide == 0:
			if err := inside.filter(toRight(c), j.On.Position()); err != nil {
				return nil, err
			}
		default:
			v, err := outside.value(c)
			if err != nil {
				return nil, err
			}
			values = append(values, v)
		}
	}
	// What subqueries gave stands behind the left side's own columns.
	width := len(outside.node.Fields())
	for i, c := range conds {
		conds[i] = remapOwn(c, func(i int) int {
			if i >= l {
				return i - l + width
			}
			return i
		})
	}
	n := &logical.Join{logical.LeftJoin, outside.node, picked(inside.node, span(0, r)), logical.And(append(conds, values...)...)}
	return picked(n, append(span(0, l), span(width, r)...)), nil
}

// picked gives some columns of a node.
func picked(n logical.Node, columns []int) logical.Node {
	all := logical.Identity(n)
	out := &logical.Project{Input: n}
	for _, c := range columns {
		out.Exprs, out.Names = append(out.Exprs, all.Exprs[c]), append(out.Names, all.Names[c])
	}
	return out
}

// remapOwn moves columns, and leaves subqueries and parameters.
func remapOwn(e expr.Expr, f func(int) int) expr.Expr {
	return expr.Remap(e, func(i int) int {
		if i >= subqueryBase {
			return i
		}
		return f(i)
	})
}

// over gives the same subqueries over other columns.
func (s *subqueries) over(f func(expr.Expr) expr.Expr) *subqueries {
	out := &subqueries{}
	same := map[*subquery]*subquery{}
	for _, q := range s.list {
		c := *q
		c.reads, c.operand = nil, nil
		for _, p := range q.reads {
			c.reads = append(c.reads, parameter{p.id, f(p.value)})
		}
		for _, e := range q.operand {
			c.operand = append(c.operand, f(e))
		}
		same[q] = &c
		out.list = append(out.list, &c)
	}
	for _, at := range s.at {
		out.at = append(out.at, subqueryColumn{same[at.of], at.column})
	}
	return out
}

// sides tells which sides of a join an expression reads, also through its subqueries.
func (s *subqueries) sides(e expr.Expr, left int) logical.Side {
	var out logical.Side
	for c := range s.columns(e) {
		if c < left {
			out |= logical.LeftSide
		} else {
			out |= logical.RightSide
		}
	}
	return out
}

// columns are those that an expression reads, also through its subqueries.
func (s *subqueries) columns(e expr.Expr) map[int]bool {
	out := map[int]bool{}
	var add func(e expr.Expr)
	add = func(e expr.Expr) {
		for _, c := range expr.Columns(e) {
			switch {
			case c >= parameterBase:
			case isSubquery(c):
				q := s.at[c-subqueryBase].of
				for _, p := range q.reads {
					add(p.value)
				}
				for _, x := range q.operand {
					add(x)
				}
			default:
				out[c] = true
			}
		}
	}
	add(e)
	return out
}
