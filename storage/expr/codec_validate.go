package expr

import (
	"errors"
	"fmt"
	"slices"

	"github.com/assaydb/assay/storage/schema"
)

func validType(t schema.Type) bool {
	if t.Kind == schema.Decimal {
		return t.Precision >= 1 && t.Precision <= 38 && t.Scale <= t.Precision
	}
	return t.Kind <= schema.MonthInterval && t.Precision == 0 && t.Scale == 0
}

// validate checks the evaluator's assumptions about one decoded node, whose operands are already valid.
func validate(e Expr) error {
	switch x := e.(type) {
	case *Call:
		if !validCall(x) {
			return fmt.Errorf("call of %s does not fit its operands", x.Name)
		}
	case *Logic:
		if n := len(x.Operands); n == 0 || x.Op == Not && n != 1 || !allOfType(schema.TypeBoolean, x.Operands) {
			return errors.New("connective does not fit its operands")
		}
	case *Case:
		elseOK := x.Else == nil || x.Else.Type() == x.Typ
		if !elseOK || !allOfType(x.Typ, x.Thens) || !allOfType(schema.TypeBoolean, x.Whens) {
			return errors.New("operand of CASE has the wrong type")
		}
	case *Cast:
		if !validCast(x) {
			return fmt.Errorf("cannot cast %s to %s", x.Operand.Type(), x.To)
		}
	}
	return nil
}

func allOfType(t schema.Type, list []Expr) bool {
	return !slices.ContainsFunc(list, func(e Expr) bool { return e.Type() != t })
}

// validCall rebinds a call and requires that binding changes nothing.
func validCall(c *Call) bool {
	if _, ok := comparison(c.Name); ok {
		return validComparison(c)
	}
	switch c.Name {
	case letName:
		return validLet(c)
	case variableName:
		return len(c.Operands) == 0
	}
	if body, _ := unseal(c); body != nil || validFractionCall(c) || bindsTo(c, c.Operands) {
		return true
	}

	// Operands may have become constant after binding, and binding treats constants differently: -(1) is no call.
	return bindsTo(c, mapped(c.Operands, func(e Expr) Expr { return &Column{Typ: e.Type()} }))
}

func bindsTo(c *Call, operands []Expr) bool {
	e, err := NewCall(c.Name, operands...)
	bound, ok := e.(*Call)
	if err != nil || !ok || bound.Name != c.Name || !validResultType(c, bound.Typ) {
		return false
	}
	return slices.EqualFunc(bound.Operands, c.Operands, func(a, b Expr) bool { return a.Type() == b.Type() })
}

// validComparison does not rebind, because binding may swap the operands.
func validComparison(c *Call) bool {
	if len(c.Operands) != 2 || c.Typ != schema.TypeBoolean {
		return false
	}
	a, b := c.Operands[0].Type(), c.Operands[1].Type()
	return a == b || a.Class() == schema.ClassBytes && b.Class() == schema.ClassBytes
}

// validResultType compares a call's type with the result of rebinding it. They can differ because operands were folded
// after binding, which may also have narrowed the precision.
func validResultType(c *Call, rebound schema.Type) bool {
	same := c.Typ.Kind == rebound.Kind && c.Typ.Scale == rebound.Scale
	switch c.Name {
	case "round", "truncate": // the number of digits became constant
		return c.Typ.Kind == rebound.Kind
	case "str_to_date", "read date": // the format became constant
		return same || c.Typ.Kind == schema.Timestamp && rebound.IsTemporal()
	case "unix_timestamp": // the operand was a DATE or a constant without a fraction
		return same || c.Typ == schema.TypeInt64
	}
	return same
}

func validCast(c *Cast) bool {
	from := c.Operand.Type()
	// Date functions coerce DOUBLE and BOOLEAN implicitly, although CAST rejects them.
	implicit := c.Try && c.To.IsTemporal() && (from.Kind == schema.Double || from.Kind == schema.Boolean)
	return implicit || from == c.To || from.Kind == schema.Null || castable(from, c.To)
}
