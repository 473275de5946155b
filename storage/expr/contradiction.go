package expr

import (
	"github.com/assaydb/assay/storage/kernel"
	"github.com/assaydb/assay/storage/schema"
)

// Contradicts reports whether a conjunction compares one expression with two constants that no value satisfies at once,
// as in x BETWEEN 34 AND 8. The condition is then false or NULL in every row. False means unknown.
func Contradicts(cond Expr) bool {
	var seen []constantBound
	for _, c := range Conjuncts(cond) {
		b, ok := constantBoundOf(c)
		if !ok {
			continue
		}
		for _, other := range seen {
			if (b.above(other) || other.above(b)) && Equal(b.operand, other.operand) {
				return true
			}
		}
		if len(seen) < maxComparedBounds {
			seen = append(seen, b)
		}
	}
	return false
}

// maxComparedBounds keeps the time linear in the length of a generated filter.
const maxComparedBounds = 32

// constantBound is the comparison "operand op value".
type constantBound struct {
	operand Expr
	op      kernel.Op
	value   schema.Value
}

func constantBoundOf(e Expr) (constantBound, bool) {
	c, ok := e.(*Call)
	if !ok {
		return constantBound{}, false
	}
	op, ok := comparison(c.Name)
	if !ok || op == kernel.NE {
		return constantBound{}, false
	}

	operand, constant := c.Operands[0], c.Operands[1]
	if _, ok := isLiteral(operand); ok {
		operand, constant, op = constant, operand, op.Swap()
	}
	v, ok := isLiteral(constant)
	return constantBound{operand, op, v}, ok && !v.Null && v.F == v.F && v.Type == operand.Type()
}

// above reports whether every value that satisfies b is greater than every value that satisfies o.
func (b constantBound) above(o constantBound) bool {
	if b.op.Holds(-1) || o.op.Holds(1) || b.value.Type != o.value.Type {
		return false
	}
	order := b.value.Compare(o.value)
	return order > 0 || order == 0 && !(b.op.Holds(0) && o.op.Holds(0))
}
