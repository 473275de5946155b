package logical

import (
	"github.com/assaydb/assay/storage/expr"
)

func isInequality(c *expr.Call) bool {
	return c.Name == "<" || c.Name == "<=" || c.Name == ">" || c.Name == ">="
}

// splitTieBreak takes apart "b.time < a.time OR b.time = a.time AND b.id < a.id", which is also what a comparison of
// pairs becomes. It returns any other condition as it is.
func splitTieBreak(e expr.Expr, left int) (first expr.Expr, second crossComparison) {
	or, ok := e.(*expr.Logic)
	if !ok || or.Op != expr.Or || len(or.Operands) != 2 || len(expr.Conjuncts(or.Operands[1])) != 2 || isFallible(e) {
		return e, second
	}
	tied := expr.Conjuncts(or.Operands[1])
	before, isBefore := asCrossComparison(or.Operands[0], left)
	same, isSame := asCrossComparison(tied[0], left)
	tie, isTie := asCrossComparison(tied[1], left)
	switch {
	case !isBefore || !isSame || !isTie:
	case before.Name != "<" && before.Name != ">" || same.Name != "=" || !isInequality(tie.Call):
	case !expr.Equal(same.right(), before.right()):
	case !expr.Equal(same.Operands[1-same.rightAt], before.Operands[1-before.rightAt]):
	case tie.limitsRight() == before.limitsRight() && Interchangeable(tie.right(), tie.right()):
		return before.Call, tie
	}
	return e, second
}
