package logical

import (
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// ruleTransitive says of one side of a join what is known of the other: under a = b, a > 5 is b > 5, which leaves out rows, and segments,
// before the join. Twice, so that it passes through a chain.
func ruleTransitive(n Node, env *expr.Env) Node {
	for range 2 {
		n = bottomUp(n, func(n Node) Node {
			if j, ok := n.(*Join); ok && j.On != nil && j.Kind != NotInJoin {
				return transitive(j, env)
			}
			return n
		})
	}
	return n
}

func transitive(n *Join, env *expr.Env) Node {
	width := columnCount(n.Left)
	out := *n
	for _, c := range expr.Conjuncts(n.On) {
		call, ok := c.(*expr.Call)
		if !ok || call.Name != "=" {
			continue
		}
		a, isA := call.Operands[0].(*expr.Column)
		b, isB := call.Operands[1].(*expr.Column)
		if !isA || !isB || a.Typ != b.Typ || a.Typ.Kind == schema.Double || a.Typ.Kind == schema.JSON || Sides(c, width) != LeftSide|RightSide {
			continue
		}
		if a.Index > b.Index {
			a, b = b, a
		}
		b = &expr.Column{Index: b.Index - width, Name: b.Name, Typ: b.Typ}
		out.Right = passed(out.Left, a, out.Right, b, env)
		if n.Kind == InnerJoin || n.Kind == SemiJoin {
			out.Left = passed(out.Right, b, out.Left, a, env)
		}
	}
	return &out
}

// passed gives a node the conditions that are known of an equal column of another. What may be refused for some value, like a sum out of
// range, is not among them: the node may have values that the other has not.
func passed(from Node, a *expr.Column, to Node, b *expr.Column, env *expr.Env) Node {
	have := known(to, b.Index)
	var fresh []expr.Expr
	for _, c := range known(from, a.Index) {
		c = expr.Rewrite(c, func(x expr.Expr) expr.Expr {
			if _, ok := x.(*expr.Column); ok {
				return b
			}
			return x
		})
		if expr.Certain(c) && !Holds(have, c) {
			fresh = append(fresh, c)
		}
	}
	return pushAll(to, fresh, env)
}

// known lists the conditions on one column of a node that all its rows pass, over that column. What a policy adds is not among them.
func known(n Node, column int) []expr.Expr {
	switch n := n.(type) {
	case *Scan:
		return about(n.Filter, column)
	case *Filter:
		return append(about(n.Cond, column), known(n.Input, column)...)
	case *Project:
		if c, ok := n.Exprs[column].(*expr.Column); ok {
			return moveTo(known(n.Input, c.Index), column)
		}
	case *Sort:
		return known(n.Input, column)
	case *Aggregate:
		if column < len(n.Keys) && n.Sets == nil {
			if c, ok := n.Keys[column].(*expr.Column); ok {
				return moveTo(known(n.Input, c.Index), column)
			}
		}
	case *Join:
		if left := columnCount(n.Left); column < left {
			return known(n.Left, column)
		} else if n.Kind == InnerJoin {
			return moveTo(known(n.Right, column-left), column)
		}
	}
	return nil
}

func moveTo(list []expr.Expr, column int) []expr.Expr {
	for i := range list {
		list[i] = expr.Remap(list[i], func(int) int { return column })
	}
	return list
}

// about lists the conjuncts that read one column and nothing else.
func about(cond expr.Expr, column int) []expr.Expr {
	if cond == nil {
		return nil
	}
	var out []expr.Expr
	for _, c := range expr.Conjuncts(cond) {
		if cols := expr.Columns(c); len(cols) == 1 && cols[0] == column {
			out = append(out, c)
		}
	}
	return out
}
