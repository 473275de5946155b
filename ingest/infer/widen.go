package infer

import (
	"fmt"

	"github.com/assaydb/assay/ingest/convert"
	"github.com/assaydb/assay/storage/decimal"
	"github.com/assaydb/assay/storage/schema"
)

// widen widens an existing column that is too narrow for the file, if the table's policy allows it.
func (y *typing) widen(t *Target, i int, d *convert.Decision) {
	column := &y.def.Columns[i]
	if d.Values == 0 || !y.widenable(*column) {
		return
	}

	typ := d.Type
	switch {
	case y.retypable(*column):
	case column.Type == schema.TypeDate && typ == schema.TypeTimestamp && !y.history.Hidden() && y.history.Empty():
	case y.history.Hidden():
		typ = widenedUnseen(column.Type, d)
	default:
		typ = widenedType(column.Type, d, func() int {
			if !y.def.Inferred && column.Type.Kind == schema.Decimal {
				return TypeDigits(column.Type) // a declared range never shrinks
			}
			return y.history.WholeDigits(i)
		})
		if typ.Scale > column.Type.Scale && overflowsProducts(y.history.WholeDigits(i), column.Type, typ) {
			return
		}
	}
	if typ != column.Type {
		t.remark(convert.Routine,
			fmt.Sprintf("column %q was widened from %s to %s", column.Name, column.Type, typ))
		column.Type = typ
		t.Changed = true
	}
}

// overflowsProducts reports whether the product of two stored values fits a DECIMAL before a widening, but not after.
func overflowsProducts(whole int, old, wider schema.Type) bool {
	const factorDigits = decimal.MaxDigits / 2
	return whole+int(old.Scale) < factorDigits && whole+int(wider.Scale) > factorDigits
}

// widenedUnseen is widenedType from the old type alone, which tells the sender nothing of the stored values. It adds no
// spare digits to a wide type, since the next widening would have to keep them.
func widenedUnseen(old schema.Type, o *convert.Decision) schema.Type {
	typ := widenedType(old, o, func() int { return TypeDigits(old) })
	if typ != old && typ.Kind == schema.Decimal && typ.Precision == decimal.MaxDigits {
		typ.Precision = uint8(max(TypeDigits(old), o.Whole)) + typ.Scale
	}
	return typ
}

// widenedType returns a type for both the stored and the observed values, or old if there is none. Casting a stored
// value must give exactly what a load under the new type would have given. That excludes DOUBLE, which loses digits,
// text, where 1.5 could come back as 1.50, and TIMESTAMP, where a date would be another day in another time zone.
func widenedType(old schema.Type, o *convert.Decision, storedDigits func() int) schema.Type {
	seen := o.Type
	fits := seen == old || old.Kind == schema.Decimal && seen.Scale <= old.Scale && o.Whole <= TypeDigits(old)
	if fits || !IsExact(old) || !IsExact(seen) { // so the history need not be read
		return old
	}

	whole, scale := max(storedDigits(), o.Whole), int(max(old.Scale, seen.Scale))
	if whole+scale > decimal.MaxDigits {
		return old
	}
	return convert.DecimalFor(whole, scale)
}

// IsExact reports whether t is BIGINT or DECIMAL.
func IsExact(t schema.Type) bool { return t.Kind == schema.Int64 || t.Kind == schema.Decimal }

// TypeDigits returns the number of integer digits that a type can hold.
func TypeDigits(t schema.Type) int {
	if t.Kind == schema.Decimal {
		return int(t.Precision) - int(t.Scale)
	}
	return 19
}

// StoredDigits returns the maximum number of integer digits in a segment's column.
func StoredDigits(s *schema.Segment, c schema.Column) int {
	b, ok := s.Bound(c.ID)
	if !ok {
		return TypeDigits(c.Type)
	}
	return max(digits(b.Min, int(c.Type.Scale)), digits(b.Max, int(c.Type.Scale)))
}

func digits(v schema.Value, scale int) int {
	for n := 0; !v.Null; n++ {
		if n+scale >= decimal.MaxDigits || v.Wide().Fits(n+scale) {
			return n
		}
	}
	return 0
}
