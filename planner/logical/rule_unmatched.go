package logical

import (
	"slices"

	"github.com/assaydb/assay/storage/expr"
)

// ruleUnmatched turns a LEFT JOIN b ON a.k = b.k WHERE b.k IS NULL into an anti join, which builds no pairs. It applies
// if ON compares the tested column, so that no match has a NULL there.
func ruleUnmatched(n Node, _ *expr.Env) Node {
	return BottomUp(n, func(n Node) Node {
		f, ok := n.(*Filter)
		if !ok {
			return n
		}
		j, ok := f.Input.(*Join)
		if !ok || j.Kind != LeftJoin || j.On == nil {
			return n
		}
		conds := expr.Conjuncts(f.Cond)
		at := slices.IndexFunc(conds, func(c expr.Expr) bool { return rejectsMatches(c, j) })
		if at < 0 {
			return n
		}

		padded := appendNulls(&Join{Kind: AntiJoin, Left: j.Left, Right: j.Right, On: j.On}, j.Right.Fields())
		if rest := And(slices.Concat(conds[:at], conds[at+1:])...); rest != nil {
			return &Filter{padded, rest}
		}
		return padded
	})
}

func rejectsMatches(cond expr.Expr, j *Join) bool {
	test, ok := cond.(*expr.Call)
	if !ok || test.Name != "is null" {
		return false
	}
	column, ok := test.Operands[0].(*expr.Column)
	return ok && slices.ContainsFunc(expr.Conjuncts(j.On), func(e expr.Expr) bool {
		c, ok := asCrossComparison(e, columnCount(j.Left))
		return ok && c.Name != "<=>" && refersTo(c.right(), column)
	})
}
