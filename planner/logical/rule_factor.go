package logical

import (
	"slices"

	"github.com/assaydb/assay/storage/expr"
)

// ruleFactor factors common conjuncts out of an OR, which can expose a join key:
//
//	a = b AND x OR a = b AND y  =>  a = b AND (x OR y)
func ruleFactor(n Node, _ *expr.Env) Node {
	return BottomUp(n, func(n Node) Node {
		switch n := n.(type) {
		case *Filter:
			return &Filter{n.Input, factorConjuncts(n.Cond)}
		case *Join:
			if n.On != nil && n.Kind != NotInJoin {
				return &Join{n.Kind, n.Left, n.Right, factorConjuncts(n.On)}
			}
		}
		return n
	})
}

func factorConjuncts(cond expr.Expr) expr.Expr {
	list := slices.Clone(expr.Conjuncts(cond))
	for i, c := range list {
		if or, ok := c.(*expr.Logic); ok && or.Op == expr.Or {
			list[i] = factorOr(or)
		}
	}
	return And(list...)
}

func factorOr(or *expr.Logic) expr.Expr {
	first := expr.Conjuncts(or.Operands[0])
	common := slices.DeleteFunc(slices.Clone(first), func(c expr.Expr) bool {
		return slices.ContainsFunc(or.Operands[1:], func(o expr.Expr) bool {
			return !ContainsExpr(expr.Conjuncts(o), c)
		})
	})
	if len(common) == 0 {
		return or
	}

	rest := make([]expr.Expr, len(or.Operands))
	for i, o := range or.Operands {
		rest[i] = And(slices.DeleteFunc(slices.Clone(expr.Conjuncts(o)),
			func(c expr.Expr) bool { return ContainsExpr(common, c) })...)
		if rest[i] == nil {
			return And(common...) // this branch has only the common conjuncts
		}
	}
	return And(append(common, &expr.Logic{Op: expr.Or, Operands: rest})...)
}
