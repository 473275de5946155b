package logical

import (
	"slices"

	"github.com/assaydb/assay/storage/expr"
)

// ruleFactor takes out of an OR what all its branches ask for: a = b AND x OR a = b AND y is a = b AND (x OR y), and a join by a = b.
func ruleFactor(n Node, _ *expr.Env) Node {
	return bottomUp(n, func(n Node) Node {
		switch n := n.(type) {
		case *Filter:
			return &Filter{n.Input, factored(n.Cond)}
		case *Join:
			if n.On != nil && n.Kind != NotInJoin {
				return &Join{n.Kind, n.Left, n.Right, factored(n.On)}
			}
		}
		return n
	})
}

func factored(cond expr.Expr) expr.Expr {
	list := slices.Clone(expr.Conjuncts(cond))
	for i, c := range list {
		if or, ok := c.(*expr.Logic); ok && or.Op == expr.Or {
			list[i] = factor(or)
		}
	}
	return And(list...)
}

func factor(or *expr.Logic) expr.Expr {
	first := expr.Conjuncts(or.Operands[0])
	common := slices.DeleteFunc(slices.Clone(first), func(c expr.Expr) bool {
		return slices.ContainsFunc(or.Operands[1:], func(o expr.Expr) bool { return !Holds(expr.Conjuncts(o), c) })
	})
	if len(common) == 0 {
		return or
	}
	rest := make([]expr.Expr, len(or.Operands))
	for i, o := range or.Operands {
		rest[i] = And(slices.DeleteFunc(slices.Clone(expr.Conjuncts(o)), func(c expr.Expr) bool { return Holds(common, c) })...)
		if rest[i] == nil {
			return And(common...) // one branch asks for nothing else
		}
	}
	return And(append(common, &expr.Logic{Op: expr.Or, Operands: rest})...)
}

// Holds reports whether a condition is in a list.
func Holds(list []expr.Expr, c expr.Expr) bool {
	return slices.ContainsFunc(list, func(o expr.Expr) bool { return expr.Equal(o, c) })
}

// implied is what an OR says about some columns alone: where every branch has a condition on them, one of these must hold. Nil when a
// branch has none.
func implied(c expr.Expr, about func(column int) bool) expr.Expr {
	or, ok := c.(*expr.Logic)
	if !ok || or.Op != expr.Or {
		return nil
	}
	out := make([]expr.Expr, len(or.Operands))
	for i, o := range or.Operands {
		out[i] = And(slices.DeleteFunc(slices.Clone(expr.Conjuncts(o)), func(c expr.Expr) bool {
			cols := expr.Columns(c)
			return len(cols) == 0 || slices.ContainsFunc(cols, func(k int) bool { return !about(k) })
		})...)
		if out[i] == nil {
			return nil
		}
	}
	return &expr.Logic{Op: expr.Or, Operands: out}
}
