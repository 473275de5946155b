package expr

import (
	"slices"

	"github.com/assaydb/assay/storage/schema"
)

// Unify casts expressions to their common type, as the branches of CASE are.
func Unify(list []Expr) ([]Expr, schema.Type, error) {
	if slices.ContainsFunc(list, isInterval) {
		return unifyIntervals(list)
	}

	t := schema.TypeNull
	decimals := slices.ContainsFunc(list, func(e Expr) bool { return e.Type().Kind == schema.Decimal })
	for _, e := range list {
		t = commonType(t, branchType(e, decimals))
	}

	out := make([]Expr, len(list))
	for i, e := range list {
		if t.Kind == schema.Null || e.Type() == t {
			out[i] = e
			continue
		}
		c, err := NewCast(e, t, false)
		if err != nil {
			return nil, t, err
		}
		out[i] = c
	}
	return out, t, nil
}

// branchType is the type that e contributes to a common type. Next to decimals, an integer literal counts only its
// actual digits, so COALESCE(price, 0) stays as narrow as price.
func branchType(e Expr, decimals bool) schema.Type {
	if _, ok := e.(*Literal); ok && decimals && e.Type().IsInteger() {
		p, _ := digits(e)
		return schema.DecimalType(p, 0)
	}
	return e.Type()
}

// commonType is the type that holds the values of both, as MySQL's UNION and CASE choose it.
func commonType(a, b schema.Type) schema.Type {
	switch {
	case a == b || b.Kind == schema.Null:
		return a
	case a.Kind == schema.Null:
		return b
	case a.IsNumeric() || a.Kind == schema.Boolean:
		if b.IsNumeric() || b.Kind == schema.Boolean {
			return commonNumeric(a, b)
		}
		return schema.TypeVarchar
	case a.IsTemporal() && b.IsTemporal():
		return schema.TypeTimestamp
	case a.Kind == schema.Binary || b.Kind == schema.Binary:
		return schema.TypeBinary
	}
	return schema.TypeVarchar
}

func commonNumeric(a, b schema.Type) schema.Type {
	switch {
	case a.Kind == schema.Double || b.Kind == schema.Double:
		return schema.TypeDouble
	case a.Kind == schema.Decimal || b.Kind == schema.Decimal:
		pa, sa := digitsOf(a)
		pb, sb := digitsOf(b)
		s := max(sa, sb)
		t := schema.DecimalType(min(max(pa-sa, pb-sb)+s, 38), s)
		t.Unrounded = a.Unrounded || b.Unrounded
		return t
	case a.Kind == schema.Boolean:
		return b
	case b.Kind == schema.Boolean:
		return a
	case a.IsUnsigned() == b.IsUnsigned():
		return schema.Type{Kind: max(a.Kind, b.Kind)}
	}
	return mixedSigns(a, b)
}

// mixedSigns finds the signed type that holds both; BIGINT UNSIGNED with a signed type needs a DECIMAL(20,0).
func mixedSigns(a, b schema.Type) schema.Type {
	if b.IsUnsigned() {
		a, b = b, a
	}
	if a.Kind == schema.Uint64 {
		return schema.DecimalType(20, 0)
	}
	wider := a.Kind - schema.Uint8 + schema.Int16
	return schema.Type{Kind: max(wider, b.Kind)}
}

// digitsOf returns the decimal digits and the scale that hold every value of an exact type.
func digitsOf(t schema.Type) (precision, scale int) {
	switch t.Kind {
	case schema.Boolean:
		return 1, 0
	case schema.Int8, schema.Uint8:
		return 3, 0
	case schema.Int16, schema.Uint16:
		return 5, 0
	case schema.Int32, schema.Uint32:
		return 10, 0
	case schema.Int64:
		return 19, 0
	case schema.Uint64:
		return 20, 0
	}
	return int(t.Precision), int(t.Scale)
}

// digits is digitsOf for an expression. An integer literal counts only its actual digits.
func digits(e Expr) (precision, scale int) {
	if l, ok := e.(*Literal); ok && !l.Value.Null && l.Value.Type.IsInteger() {
		return len(l.Value.Wide().Append(nil, 0)) - signLength(l.Value), 0
	}
	return digitsOf(e.Type())
}

func signLength(v schema.Value) int {
	if v.Type.Kind != schema.Uint64 && v.I < 0 {
		return 1
	}
	return 0
}
