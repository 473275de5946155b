package expr

import (
	"math"

	"github.com/assaydb/assay/storage/schema"
)

// fitsType reports whether the types of the columns in e keep its result within BIGINT or its DECIMAL type. For an INT
// column, age + 1 and FLOOR(age / 10) are; age * age * age is not.
func fitsType(e Expr) bool {
	t := e.Type()
	const margin = 1.001 // for the rounding in magnitude
	return (t.Kind == schema.Int64 || t.Kind == schema.Decimal) && margin*exactMagnitude(e) < typeMagnitude(t)
}

// magnitude bounds the absolute value of an exact number or a fraction. It is infinite for other types.
func magnitude(e Expr) float64 { return min(exactMagnitude(e), typeMagnitude(e.Type())) }

// exactMagnitude bounds what e computes, before that is checked against its type.
func exactMagnitude(e Expr) float64 {
	switch x := e.(type) {
	case *Literal:
		if t := x.Value.Type; t.IsExact() && !x.Value.Null {
			return math.Abs(x.Value.Wide().ScaledFloat64(int(t.Scale)))
		}
	case *Cast:
		if x.Operand.Type().IsExact() && (x.To.Kind == schema.Int64 || x.To.Kind == schema.Decimal) {
			return magnitude(x.Operand) + 1
		}
	case *Call:
		return callMagnitude(x)
	}
	return math.Inf(1)
}

func callMagnitude(c *Call) float64 {
	name := fractionOp(c)
	if name == "" {
		name = c.Name
	}

	switch name {
	case "+", "-", "abs", "value":
		sum := 0.0
		for _, o := range c.Operands {
			sum += magnitude(o)
		}
		return sum
	case "*":
		return max(1, magnitude(c.Operands[0])) * max(1, magnitude(c.Operands[1])) // 0 times infinity is no number
	case "/", "div":
		if divisor := c.Operands[1].Type(); divisor.IsExact() {
			return magnitude(c.Operands[0])*math.Pow10(int(divisor.Scale)) + 1
		}
	case "floor", "ceil", "round", "truncate":
		if last, constant := isLiteral(c.Operands[len(c.Operands)-1]); len(c.Operands) == 1 || constant && last.I >= 0 {
			return magnitude(c.Operands[0]) + 1
		}
	case "%":
		return magnitude(c.Operands[0])
	case "length", "char_length", "datediff":
		return 1 << 33
	case "unix_timestamp":
		return 1 << 44
	}
	if isTimeField(name) && c.Typ.Kind == schema.Int64 {
		return 1 << 33
	}
	return math.Inf(1)
}

func typeMagnitude(t schema.Type) float64 {
	switch {
	case t.Kind == schema.Int64:
		return 1 << 63
	case t.IsExact():
		return math.Pow10(integerDigits(t))
	}
	return math.Inf(1)
}
