package expr

import (
	"slices"

	"github.com/assaydb/assay/storage/schema"
)

// infallibleFunctions never raise an error or warning, whatever their operands. They may run on rows that a policy
// hides, so no function that builds a text belongs here: its result can be too long.
var infallibleFunctions = []string{
	"=", "<>", "<", "<=", ">", ">=", "<=>", "like", "is null", "is not null", "is true", "is not true", "is false",
	"is not false", "coalesce", "year", "quarter", "month", "day", "weekday", "dayofweek", "hour", "minute", "length",
	"char_length",
}

// Infallible reports whether e is known not to fail (by overflow, for example) for any row. Every plan must evaluate a
// fallible expression on the same rows. Unknown functions count as fallible.
func Infallible(e Expr) bool {
	switch x := e.(type) {
	case nil:
		return true
	case *Column, *Literal, *Logic, *Case, *In:
	case *Call:
		if !slices.Contains(infallibleFunctions, x.Name) && !cannotOverflow(x) && !isSmallFraction(x) {
			return false
		}
	case *Cast:
		if !widens(x.Operand.Type(), x.To) {
			return false
		}
	default:
		return false
	}

	for _, a := range e.Args() {
		if !Infallible(a) {
			return false
		}
	}
	return true
}

// widens reports whether every value of one type is a value of another.
func widens(from, to schema.Type) bool {
	if to.Kind == schema.Int64 {
		return from.IsInteger() && from.Kind != schema.Uint64
	}
	return from == to || from.IsExact() && to.Kind == schema.Decimal &&
		integerDigits(to) >= integerDigits(from) && to.Scale >= from.Scale
}

// cannotOverflow reports whether the operand types alone guarantee that a DECIMAL result fits.
func cannotOverflow(c *Call) bool {
	if len(c.Operands) != 2 || c.Typ.Kind != schema.Decimal {
		return false
	}

	a, b := c.Operands[0].Type(), c.Operands[1].Type()
	if !a.IsExact() || !b.IsExact() {
		return false
	}

	precision, scale := digitsOf(c.Typ)
	p, x := digits(c.Operands[0])
	q, y := digits(c.Operands[1])
	switch c.Name {
	case "*":
		return precision >= p+q && scale >= x+y
	case "+", "-":
		return precision-scale > max(p-x, q-y) && scale >= max(x, y)
	}
	return false
}

// isSmallFraction reports whether c is a fraction, or its sign, that cannot reach maxFractionBits. Each number in it
// adds at most 129 bits. A division by zero is NULL.
func isSmallFraction(c *Call) bool {
	return (makesFraction(c) || fractionOp(c) == "sign") && fractionBits(c) <= maxFractionBits
}

func fractionBits(c *Call) (n int) {
	for _, e := range c.Operands {
		switch {
		case makesFraction(e):
			n += fractionBits(e.(*Call))
		case e.Type().IsExact():
			n += 129
		default:
			n += maxFractionBits + 1
		}
	}
	return n
}

// integerDigits returns the maximum number of digits before the decimal point.
func integerDigits(t schema.Type) int {
	precision, scale := digitsOf(t)
	return precision - scale
}
