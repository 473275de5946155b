package expr_test

import (
	"testing"

	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// An expression that can fail for some row must never be reported as infallible.
func TestCertain(t *testing.T) {
	column := func(typ schema.Type) expr.Expr { return &expr.Column{Name: "c", Typ: typ} }
	money, wide, whole := column(schema.DecimalType(15, 2)), column(schema.DecimalType(38, 2)), column(schema.TypeInt64)
	call := func(name string, args ...expr.Expr) expr.Expr {
		e, err := expr.NewCall(name, args...)
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		return e
	}
	one := &expr.Literal{Value: schema.IntValue(schema.TypeInt64, 1)}
	tower := wide
	for range 8 { // nine numbers may exceed the bits of a fraction
		tower = expr.DivideExactly(tower, wide)
	}
	for _, c := range []struct {
		e    expr.Expr
		want bool
	}{
		{nil, true},
		{expr.DivideExactly(wide, whole), true},
		{expr.RoundFraction(expr.DivideExactly(wide, whole), money.Type()), false},
		{expr.DivideExactly(column(schema.TypeBinary), whole), false},
		{tower, false},
		{money, true},
		{call("*", money, call("-", one, money)), true},
		{call("*", wide, wide), false},
		{call("+", wide, wide), false},
		{call("*", whole, whole), false},
		{call("+", whole, one), false},
		{call("=", whole, one), true},
		{call("hour", column(schema.TypeTimestamp)), true},
		{call("upper", column(schema.TypeVarchar)), false},
		{call("left", column(schema.TypeVarchar), one), false},
		{call("=", call("*", whole, whole), one), false},
		{&expr.Logic{Op: expr.Or, Operands: []expr.Expr{call("=", whole, one), call("is null", money)}}, true},
		{&expr.Cast{Operand: column(schema.TypeVarchar), To: schema.TypeInt64}, false},
		{&expr.Cast{Operand: money, To: schema.DecimalType(20, 7)}, true},
		{&expr.Cast{Operand: money, To: schema.DecimalType(15, 7)}, false},
		{&expr.Cast{Operand: whole, To: schema.TypeInt32}, false},
	} {
		if got := expr.Infallible(c.e); got != c.want {
			t.Errorf("%s (%s): %v", expr.Format(c.e), c.e.Type(), got)
		}
	}
}
