package reported

import (
	"slices"

	"github.com/assaydb/assay/planner/bind/literal"
	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// A limit stands for a range of numbers. Where that range decides a comparison, the outcome differs from that of the
// bare numbers only if those are equal: >60 is above 59 either way, but only its sign puts it above 60. So a comparison
// keeps the bare one for all other rows. That is also the outcome of an open comparison, such as <5 against 3.
//
//	v > 60    is    v >= 60 AND (v > 60 OR sign <=> '>')
//	v >= 60   is    v >= 60 AND (v > 60 OR NOT sign <=> '<')
//
// The first conjunct reads only the numbers, so scans skip by it and joins find their keys in it.

// signed is a number and its comparator, which is nil if it has none.
type signed struct{ number, sign expr.Expr }

func newSigned(number, sign expr.Expr) signed {
	if l, ok := sign.(*expr.Literal); ok && l.Value.Null {
		sign = nil
	}
	return signed{number, sign}
}

func isComparison(e expr.Expr) bool {
	_, isList := e.(*expr.In)
	return isList || isCall(e, "<", "<=", ">", ">=", "=", "<>", "<=>")
}

// operandsOf returns those of a comparison, which has their signs if it is a signedMarker. IN has only one.
func operandsOf(e expr.Expr) (comparison expr.Expr, operands []signed) {
	comparison, signs := e, []expr.Expr{nil, nil}
	if isCall(e, signedMarker) {
		comparison, signs = e.Args()[0], e.Args()[1:]
	}
	for i, number := range comparison.Args() {
		operands = append(operands, newSigned(number, signs[i]))
	}
	return comparison, operands
}

// lowerSigned returns the ordinary expression for a signedMarker.
func lowerSigned(e expr.Expr) expr.Expr {
	comparison, operands := operandsOf(e)
	if list, ok := comparison.(*expr.In); ok {
		return signedIn(list, operands[0])
	}
	return compare(comparison.(*expr.Call).Name, operands[0], operands[1])
}

// compare applies a comparison operator to two results whose numbers have one type.
func compare(op string, x, y signed) expr.Expr {
	bare := func(op string) expr.Expr { return predicate(op, x.number, y.number) }
	if x.sign == nil && y.sign == nil {
		return bare(op)
	}

	switch op {
	case ">", "<":
		return logical.And(bare(op+"="), anyOf([]expr.Expr{bare(op), beyond(op, x, y)}))
	case ">=", "<=":
		strict := op[:1]
		return logical.And(bare(op), anyOf([]expr.Expr{bare(strict), not(beyond(opposite(strict), x, y))}))
	}

	apart := anyOf([]expr.Expr{beyond(">", x, y), beyond("<", x, y)})
	mayBeEqual := anyOf([]expr.Expr{not(apart), predicate("is null", x.number), predicate("is null", y.number)})
	if op == "<>" {
		return anyOf([]expr.Expr{bare(op), not(mayBeEqual)})
	}
	return logical.And(bare(op), mayBeEqual)
}

// signedIn finds no item for <5 or >5, unless the list has another number that the result may be.
func signedIn(list *expr.In, x signed) expr.Expr {
	if x.sign == nil {
		return list
	}
	mayBeEqual := []expr.Expr{not(anyOf([]expr.Expr{hasSign(x, "<"), hasSign(x, ">")})), predicate("is null", x.number)}
	if list.HasNull {
		mayBeEqual = append(mayBeEqual, &expr.Literal{Value: schema.NullValue(schema.TypeBoolean)})
	}
	if list.Negate {
		return anyOf([]expr.Expr{list, not(anyOf(mayBeEqual))})
	}
	return logical.And(list, anyOf(mayBeEqual))
}

// beyond tests whether the signs put x above (">") or below ("<") a y with the same number. It is never NULL, and nil
// if neither has a sign.
func beyond(direction string, x, y signed) expr.Expr {
	var terms []expr.Expr
	if x.sign != nil {
		terms = append(terms, logical.And(hasSign(x, direction), reachesOnly(opposite(direction), y)))
	}
	if y.sign != nil {
		terms = append(terms, logical.And(hasSign(y, opposite(direction)), reachesOnly(direction, x)))
	}
	return anyOf(terms)
}

// reachesOnly tests whether a result is its number, or lies in one direction from it. It is nil if that always holds.
func reachesOnly(direction string, x signed) expr.Expr {
	if x.sign == nil {
		return nil
	}
	signs := []string{"", "=", direction, direction + "="}
	slices.Sort(signs)
	return anyOf([]expr.Expr{predicate("is null", x.sign), textIn(x.sign, signs...)})
}

func hasSign(x signed, sign string) expr.Expr { return predicate("<=>", x.sign, literal.Text(sign)) }

func opposite(direction string) string {
	if direction == ">" {
		return "<"
	}
	return ">"
}

// certainly tests whether every number that a result stands for is beyond every one that a bound stands for. It is the
// comparison, but false where that is open: >60 is above 60, but >=60 is not, and <100 is above nothing.
func (b *builder) certainly(direction string, value, bound signed) expr.Expr {
	x, y := plain(value.number), plain(bound.number)
	apart := logical.And(reachesOnly(direction, value), reachesOnly(opposite(direction), bound),
		anyOf([]expr.Expr{beyond(direction, value, bound), b.call(direction, x, y)}))
	return b.logic(expr.And,
		b.call(direction+"=", x, y),
		b.logic(expr.Or, apart, b.call("is null", x), b.call("is null", y)))
}
