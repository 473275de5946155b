package logical

import (
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// maxRepeatedNodes bounds the inputs that ruleNotIn repeats, since a chain of NOT INs would double the plan at each.
const maxRepeatedNodes = 100

// ruleNotIn gives (a, b) NOT IN (SELECT x, y ...) a hash join. With a NULL, a row may equal any other that agrees in
// the remaining columns, so all pairs must be tested; but only rows with a NULL need that, and there are seldom many.
func ruleNotIn(n Node, env *expr.Env) Node {
	return BottomUp(n, func(n Node) Node {
		j, ok := n.(*Join)
		if !ok || j.Kind != NotInJoin || len(expr.Conjuncts(j.On)) < 2 || ExceedsSize(j, maxRepeatedNodes) {
			return n
		}

		left := columnCount(j.Left)
		leftNull, rightNull := &expr.Logic{Op: expr.Or}, &expr.Logic{Op: expr.Or}
		for _, e := range expr.Conjuncts(j.On) {
			c, ok := asCrossComparison(e, left)
			if !ok || c.Name != "=" {
				return n
			}
			leftNull.Operands = append(leftNull.Operands, predicate("is null", c.Operands[1-c.rightAt]))
			rightNull.Operands = append(rightNull.Operands, predicate("is null", ShiftColumns(c.right(), -left)))
		}

		unequal := &Join{AntiJoin, &Filter{j.Left, predicate("is false", leftNull)}, j.Right, j.On}
		return rulePushdown(&Union{[]Node{
			&Join{NotInJoin, unequal, &Filter{j.Right, rightNull}, j.On},
			&Join{NotInJoin, &Filter{j.Left, leftNull}, j.Right, j.On},
		}}, env)
	})
}

// predicate returns a call of a BOOLEAN function whose operands already have the right types.
func predicate(name string, operands ...expr.Expr) expr.Expr {
	return &expr.Call{Name: name, Operands: operands, Typ: schema.TypeBoolean}
}
