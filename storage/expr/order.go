package expr

import "github.com/assaydb/assay/storage/schema"

// OrderKey is a sort key.
type OrderKey struct {
	Expr      Expr
	Desc      bool
	NullsHigh bool // NULL sorts above all values instead of below
}

// SortsBefore returns a predicate for the rows that sort before a row whose keys have the given values or, with
// orEqual, not after it. For keys a and b it is a <= A AND (a < A OR b < B), so that one comparison drops most rows.
func SortsBefore(keys []OrderKey, values []schema.Value, orEqual bool) Expr {
	key := keys[0]
	if len(keys) > 1 && flagsNulls(key, keys[1]) {
		// As one key, the two need no "IS NULL" alternative, which statistics could seldom rule out.
		keys, values = keys[1:], values[1:]
		key, key.NullsHigh = keys[0], true
	}
	if len(keys) == 1 {
		return key.before(values[0], orEqual)
	}
	tied := either(key.before(values[0], false), SortsBefore(keys[1:], values[1:], orEqual))
	return &Logic{Op: And, Operands: []Expr{key.before(values[0], true), tied}}
}

// flagsNulls reports whether two keys are "x IS NULL, x", which is how a plan says that NULL is high.
func flagsNulls(flag, key OrderKey) bool {
	c, ok := flag.Expr.(*Call)
	return ok && c.Name == "is null" && flag.Desc == key.Desc && Equal(c.Operands[0], key.Expr)
}

func (k OrderKey) before(value schema.Value, orEqual bool) Expr {
	test := func(name string, more ...Expr) Expr {
		return &Call{Name: name, Operands: append([]Expr{k.Expr}, more...), Typ: schema.TypeBoolean}
	}
	op, nullsLast := "<", k.Desc != k.NullsHigh
	if k.Desc {
		op = ">"
	}
	if orEqual {
		op += "="
	}

	switch {
	case value.Null && nullsLast == orEqual:
		return &Literal{Value: schema.BoolValue(orEqual)}
	case value.Null && nullsLast:
		return test("is not null")
	case value.Null:
		return test("is null")
	case nullsLast:
		return test(op, &Literal{Value: value})
	}
	return either(test("is null"), test(op, &Literal{Value: value}))
}

func either(a, b Expr) Expr { return &Logic{Op: Or, Operands: []Expr{a, b}} }
