package expr

import (
	"slices"

	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// NewIn builds e IN (items). Constants become a sorted list of e's type. With a non-constant item the test becomes a
// disjunction of equalities.
func NewIn(e Expr, items []Expr, negate bool) (Expr, error) {
	if len(items) == 0 {
		return nil, errs.New(errs.Meaning, "bad-arguments", "IN needs at least one item")
	}
	if isInterval(e) || partlyAsDouble(e, items) {
		return inAsOr(e, items, negate)
	}

	operand, list, ok, err := inConstants(e, items)
	if err != nil {
		return nil, err
	}
	if ok {
		return sortedIn(operand, list, negate), nil
	}
	return inAsOr(e, items, negate)
}

// partlyAsDouble reports whether e is compared as DOUBLE with some items only. One common type would then make the
// other comparisons inexact: '7' IN ('007', 8) is false.
func partlyAsDouble(e Expr, items []Expr) bool {
	some := func(is func(schema.Type) bool) bool {
		return slices.ContainsFunc(items, func(item Expr) bool { return is(item.Type()) })
	}
	if e.Type().IsText() {
		return some(schema.Type.IsText) && some(schema.Type.IsNumeric)
	}
	return e.Type().IsExact() && some(schema.Type.IsExact) &&
		some(func(t schema.Type) bool { return t.Kind == schema.Double })
}

func inAsOr(e Expr, items []Expr, negate bool) (Expr, error) {
	terms := make([]Expr, len(items))
	for i, item := range items {
		t, err := NewCall("=", e, item)
		if err != nil {
			return nil, err
		}
		terms[i] = t
	}

	or, err := NewLogic(Or, terms...)
	if err != nil || !negate {
		return or, err
	}
	return NewLogic(Not, or)
}

// inConstants coerces e and constant items to one type. It returns false if an item is not constant or the items must
// be compared individually.
func inConstants(e Expr, items []Expr) (Expr, []schema.Value, bool, error) {
	values := make([]schema.Value, 0, len(items))
	operand := e
	for pass := 0; pass < 2; pass++ {
		values = values[:0]
		widenedOperand := false
		for _, item := range items {
			if _, ok := item.(*Literal); !ok {
				return nil, nil, false, nil
			}

			x, y, err := toComparable(operand, item)
			if err != nil {
				return nil, nil, false, err
			}

			l, ok := y.(*Literal)
			if !ok {
				if l, ok = foldLiteral(y); !ok {
					return nil, nil, false, nil
				}
			}
			if x.Type() != operand.Type() {
				operand, widenedOperand = x, true
			}

			v := l.Value
			v.Type = operand.Type()
			values = append(values, v)
		}

		if !widenedOperand {
			return operand, values, true, nil
		}
	}
	return nil, nil, false, nil
}

// foldLiteral evaluates a cast of a constant that does not depend on the time zone.
func foldLiteral(e Expr) (*Literal, bool) {
	c, ok := e.(*Cast)
	if !ok || dependsOnEnv(c) {
		return nil, false
	}
	l, ok := Fold(c, nil).(*Literal)
	return l, ok
}

// sortedIn builds the node from constants of the operand's type.
func sortedIn(operand Expr, values []schema.Value, negate bool) Expr {
	in := &In{Operand: operand, Negate: negate}
	for _, v := range values {
		if v.Null {
			in.HasNull = true
			continue
		}
		in.List = append(in.List, v)
	}
	slices.SortFunc(in.List, schema.Value.Compare)
	in.List = slices.CompactFunc(in.List, func(a, b schema.Value) bool { return a.Compare(b) == 0 })
	return in
}
