package reported

import (
	"github.com/assaydb/assay/planner/bind/literal"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// MayRound reports whether a conversion can lose digits.
func MayRound(from, to schema.Type) bool {
	scale := func(t schema.Type) int {
		if t.Kind == schema.Decimal {
			return int(t.Scale)
		}
		return 0
	}
	switch {
	case to.Kind != schema.Decimal && !to.IsInteger():
		return from.Kind == schema.Timestamp && to.Kind == schema.Date
	case from.Kind == schema.Double:
		return true
	}
	return scale(from) > scale(to)
}

// rounds reports whether an expression with a monotoneOperand can give different numbers the same result.
func rounds(e expr.Expr) bool {
	cast, ok := e.(*expr.Cast)
	return isCall(e, "round") || ok && cast.To.IsNumeric() && MayRound(cast.Operand.Type(), cast.To)
}

// roundedSign makes a sign inclusive where rounding has moved its limit. A result above 59.6 may be 59.7, so all that
// is known of its rounded value is >=60. Any other text stays as it is.
func (b *builder) roundedSign(sign, exact, rounded expr.Expr) expr.Expr {
	// A CASE would repeat sign, and so grow exponentially in nested calls. Instead, the sign of a moved limit is put
	// between two marks, so that REPLACE matches only all of it.
	const mark = "\x1f"
	edge := b.call("if", whole(b.call("=", plain(exact), plain(rounded))), literal.Text(""), literal.Text(mark))
	limit := b.call("nullif", b.call("nullif", sign, literal.Text("=")), literal.Text(""))
	out := b.call("concat", edge, limit, edge)
	for _, strict := range []string{"<", ">"} {
		out = b.call("replace", out, literal.Text(mark+strict+mark), literal.Text(strict+"="))
	}
	return b.call("replace", out, literal.Text(mark), literal.Text(""))
}

// storedSign is roundedSign for the conversion of an assigned value to its column's type.
func (b *builder) storedSign(sign, value expr.Expr, t Target) expr.Expr {
	exact := value
	if value.Type().IsText() {
		value = b.splitNumber(value, t)
		exact = b.check(expr.NewCast(value, schema.TypeDouble, true))
	}
	if !t.Type.IsNumeric() || !MayRound(exact.Type(), t.Type) {
		return sign
	}
	return b.roundedSign(sign, exact, b.check(expr.NewCast(value, t.Type, true)))
}
