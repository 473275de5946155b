package expr

import (
	"math/bits"
	"slices"
	"strings"

	"github.com/assaydb/assay/storage/decimal"
	"github.com/assaydb/assay/storage/kernel"
	"github.com/assaydb/assay/storage/schema"
)

// Calls whose names have this prefix compute with fractions. They are not in the function table: only Lowering and the
// functions of this file build them. An operand is an exact number, or a fraction of type BINARY (fraction_codec.go).
//
//	value(a), abs(a), a + b, -, *, /, %, least(a, b), greatest(a, b)       a fraction
//	sum(rounded, residues, count)                                          a fraction
//	round, truncate, floor, ceil (a, digits)                               any exact type
//	residue(a, digits), sign(a)                                            BIGINT
//	double(a)                                                              the nearest DOUBLE
const fractionPrefix = "exact "

func fractionCall(op string, t schema.Type, operands ...Expr) Expr {
	return &Call{Name: fractionPrefix + op, Operands: operands, Typ: t}
}

// fractionOp returns the operation of a call on fractions, "" for any other expression.
func fractionOp(e Expr) string {
	if c, ok := e.(*Call); ok && strings.HasPrefix(c.Name, fractionPrefix) {
		return c.Name[len(fractionPrefix):]
	}
	return ""
}

// asWritten removes from e the steps that only carry a fraction, for a message. The result cannot be evaluated.
func asWritten(e Expr) Expr {
	return Rewrite(e, func(x Expr) Expr {
		if c, ok := x.(*Column); ok && c.Typ == schema.TypeBinary {
			return &Column{Name: strings.TrimPrefix(c.Name, fractionPrefix), Typ: c.Typ}
		}
		switch op := fractionOp(x); op {
		case "":
			return x
		case "value", "round", "residue", "sum", "double":
			return x.Args()[0]
		default:
			return &Call{Name: op, Operands: x.Args(), Typ: x.Type()}
		}
	})
}

func makesFraction(e Expr) bool { return e.Type() == schema.TypeBinary && fractionOp(e) != "" }

// IsPlainFraction reports whether e is the fraction of two columns or constants.
func IsPlainFraction(e Expr) bool {
	return fractionOp(e) == "/" && !slices.ContainsFunc(e.Args(), func(o Expr) bool { return len(o.Args()) > 0 })
}

// SplitLinear takes apart the fraction a*x + b, with an exact number x, constants a and b, and an a other than 0. It
// returns x, and the same fraction of the column with the given ordinal.
func SplitLinear(e Expr, column int) (x, ofColumn Expr, ok bool) {
	if !makesFraction(e) {
		return e, &Column{Index: column, Name: Format(e), Typ: e.Type()}, e.Type().IsExact()
	}

	op, args, at := fractionOp(e), slices.Clone(e.Args()), 0
	switch shifts := op == "+" || op == "-"; {
	case op == "value", (shifts || op == "*" || op == "/") && isExactConstant(args[1], shifts):
	case (shifts || op == "*") && isExactConstant(args[0], shifts):
		at = 1
	default:
		return nil, nil, false
	}
	x, args[at], ok = SplitLinear(args[at], column)
	return x, fractionCall(op, schema.TypeBinary, args...), ok
}

func isExactConstant(e Expr, mayBeZero bool) bool {
	v, ok := isLiteral(e)
	return ok && !v.Null && e.Type().IsExact() && (mayBeZero || v.Wide().Sign() != 0)
}

// validFractionCall checks a decoded call against the signatures above.
func validFractionCall(c *Call) bool {
	fractions := 0
	for _, o := range c.Operands {
		if o.Type() == schema.TypeBinary {
			fractions++
		} else if !o.Type().IsExact() {
			return false
		}
	}

	n := len(c.Operands)
	switch op := fractionOp(c); op {
	case "value", "abs":
		return n == 1 && makesFraction(c)
	case "+", "-", "*", "/", "%", "least", "greatest":
		return n == 2 && makesFraction(c)
	case "sum":
		return n == 3 && makesFraction(c) && fractions == 0 && c.Operands[2].Type() == schema.TypeInt64
	case "round", "truncate", "floor", "ceil":
		return n == 2 && c.Operands[1].Type().IsInteger() && c.Typ.IsExact()
	case "residue":
		return n == 2 && c.Operands[1].Type().IsInteger() && c.Typ == schema.TypeInt64
	case "sign":
		return n == 1 && c.Typ == schema.TypeInt64
	default:
		return op == "double" && n == 1 && c.Typ == schema.TypeDouble
	}
}

// RoundFraction rounds a fraction half away from zero to an exact type.
func RoundFraction(f Expr, t schema.Type) Expr {
	return fractionCall("round", DisplayType(t), f, intConst(int64(t.Scale)))
}

// DivideExactly is the fraction a / b of fractions or exact numbers; NULL when b is 0.
func DivideExactly(a, b Expr) Expr { return fractionCall("/", schema.TypeBinary, a, b) }

func compareFractions(op kernel.Op, a, b Expr) Expr {
	sign := fractionCall("sign", schema.TypeInt64, fractionCall("-", schema.TypeBinary, a, b))
	return &Call{Name: comparisonNames[op], Operands: []Expr{sign, intConst(0)}, Typ: schema.TypeBoolean}
}

// residueUnit is the number of residue units in the last displayed digit.
const residueUnit, residueDigits = 1e18, 18

// SplitFraction prepares a fraction for SUM, since exact sums of many fractions grow without bound. It returns the
// value rounded to t and, as an integer, the next 18 digits of what rounding dropped. Both add up in any order.
func SplitFraction(f Expr, t schema.Type) (rounded, residue Expr) {
	return RoundFraction(f, t), fractionCall("residue", schema.TypeInt64, f, intConst(int64(t.Scale)))
}

// SumOfFractions recombines the sums of the two SplitFraction parts of count fractions.
func SumOfFractions(rounded, residues, count Expr) Expr {
	return fractionCall("sum", schema.TypeBinary, rounded, residues, count)
}

// SplitDecimal is SplitFraction for a number with too many decimals to leave room for its sum. Nothing is dropped, and
// sum recombines the sums of the two parts.
func SplitDecimal(e Expr) (rounded, residue Expr, sum func(rounded, residues Expr) Expr) {
	t := e.Type()
	rounded, residue = SplitFraction(e, schema.DecimalType(decimal.MaxDigits, int(t.Scale)-residueDigits))
	unit := &Literal{schema.WideValue(t, decimal.FromInt64(1))}
	return rounded, residue, func(rounded, residues Expr) Expr {
		return fractionCall("+", schema.TypeBinary, rounded, fractionCall("*", schema.TypeBinary, residues, unit))
	}
}

// recoverSum returns a sum in units of its last shown digit, as units + part. Each residue is off by at most 1/2, and
// part is the first convergent of the continued fraction within that error: three thirds are exactly 1.
func recoverSum(rounded, residues decimal.Int128, count int64) (units decimal.Int128, part ratio) {
	carry, remainder, _ := residues.QuoRem(decimal.FromInt64(residueUnit))
	units, _ = rounded.Add(carry) // 38 digits leave room in 128 bits
	rest, _ := remainder.Int64()

	tolerance := uint64(count)/2 + 1
	part, before := ratio{0, 1}, ratio{1, 0}
	for a, b := int64(residueUnit), max(rest, -rest); ; a, b = b, a%b {
		if hi, lo := bits.Mul64(tolerance, uint64(part.den)); hi > 0 || uint64(b) <= lo {
			break
		}
		k := a / b
		part, before = ratio{k*part.num + before.num, k*part.den + before.den}, part
	}
	if rest < 0 {
		part.num = -part.num
	}
	return units, part
}

// withoutEncoding returns an equivalent expression that avoids encoding intermediate fractions, or nil.
func withoutEncoding(c *Call) Expr {
	if c.Name == "=" && slices.ContainsFunc(c.Operands, makesFraction) {
		return compareFractions(kernel.EQ, c.Operands[0], c.Operands[1])
	}
	if fractionOp(c) == "" {
		return nil
	}

	// A step moves into the branches of a CASE if its other operands are cheap to repeat.
	computed := func(e Expr) bool { return len(e.Args()) > 0 }
	at := slices.IndexFunc(c.Operands, computed)
	if at < 0 || slices.ContainsFunc(c.Operands[at+1:], computed) {
		return nil
	}
	operand := c.Operands[at]
	if makesFraction(operand) {
		operand = withoutEncoding(operand.(*Call))
	}
	choice, ok := operand.(*Case)
	if !ok || choice.Typ != schema.TypeBinary {
		return nil
	}
	return withBranches(choice, choice.Whens, c.Typ, func(branch Expr) Expr {
		operands := slices.Clone(c.Operands)
		operands[at] = branch
		return &Call{Name: c.Name, Operands: operands, Typ: c.Typ}
	})
}
