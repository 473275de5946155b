package infer

import (
	"fmt"
	"slices"

	"github.com/assaydb/assay/ingest/convert"
	"github.com/assaydb/assay/storage/decimal"
	"github.com/assaydb/assay/storage/schema"
)

// History describes the values of a table that are live or that a revert could restore.
type History interface {
	// Empty reports whether nothing constrains the table's types yet.
	Empty() bool
	// WholeDigits returns the maximum number of integer digits in a numeric column. It may be expensive.
	WholeDigits(column int) int
}

// widen widens the columns of def that are too narrow for the file.
func (t *Target) widen(def *schema.Table, history History, evidence *Evidence) {
	for i, field := range t.Fields {
		column := &def.Columns[i]
		partitions := func(p schema.Transform) bool { return p.Column == column.ID }
		if field < 0 || slices.ContainsFunc(def.PartitionBy, partitions) {
			continue
		}
		if typ := widenedType(column.Type, &evidence.Columns[field], history, i); typ != column.Type {
			t.Warnings = append(t.Warnings,
				fmt.Sprintf("column %q was widened from %s to %s", column.Name, column.Type, typ))
			column.Type = typ
			t.Changed = true
		}
	}
}

// widenedType returns a type for both the stored and the observed values, or old if there is none. Casting a stored
// value must give exactly what a load under the new type would have given. That excludes DOUBLE, which loses digits,
// and text: a cell written 1.5 could come back as 1.50.
func widenedType(old schema.Type, o *convert.Observed, history History, column int) schema.Type {
	seen := o.Type()
	switch {
	case o.Values == 0 || seen == old || old.Kind == schema.Varchar:
		return old
	case history.Empty(), old.Kind == schema.Date && seen.Kind == schema.Timestamp:
		return seen
	case !IsExact(old) || !IsExact(seen):
		return old
	case old.Kind == schema.Decimal && seen.Scale <= old.Scale && o.Whole <= TypeDigits(old):
		return old // the file fits, so the history need not be read
	}
	return commonType(old, seen, history.WholeDigits(column), o)
}

// IsExact reports whether t is BIGINT or DECIMAL.
func IsExact(t schema.Type) bool { return t.Kind == schema.Int64 || t.Kind == schema.Decimal }

// commonType returns a type that holds both old and seen. whole is the number of integer digits of the stored values.
func commonType(old, seen schema.Type, whole int, o *convert.Observed) schema.Type {
	if old.Kind == schema.Int64 && seen.Kind == schema.Int64 {
		return old
	}

	scale := max(int(old.Scale), int(seen.Scale))
	whole = max(whole, o.Whole)
	if old.Kind == schema.Decimal && scale == int(old.Scale) && whole+scale <= int(old.Precision) {
		return old
	}
	if whole+scale > decimal.MaxDigits {
		return old
	}
	return convert.DecimalFor(whole, scale)
}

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
