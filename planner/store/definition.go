package store

import (
	"math"
	"slices"

	"github.com/assaydb/assay/storage/schema"
)

// NumberColumns returns a copy in which every column has an ID.
func NumberColumns(t *schema.Table) *schema.Table {
	def := *t
	def.Columns = slices.Clone(t.Columns)
	def.NextColumn = max(def.NextColumn, 1)
	for _, c := range def.Columns {
		def.NextColumn = max(def.NextColumn, c.ID+1)
	}
	for i := range def.Columns {
		if def.Columns[i].ID == 0 {
			def.Columns[i].ID = def.NextColumn
			def.NextColumn++
		}
	}
	return &def
}

const decimalDigits = 38

// keepsValues reports whether a column can keep its ID, and with that its grants, when its type changes. Compaction
// reads retired rows with the new type. A sum has 38 digits at any scale, of which real data use few.
func keepsValues(from, to schema.Type) bool {
	return from == to || Widens(from, to) ||
		from.Kind == schema.Decimal && to.Kind == schema.Decimal && to.Scale >= from.Scale &&
			to.Precision == decimalDigits
}

// Widens reports whether every value of from fits in to, so that existing segments stay readable.
func Widens(from, to schema.Type) bool {
	switch {
	case from == to || to.Kind == schema.Varchar:
		return true
	case from.IsInteger() && to.IsInteger():
		if from.IsUnsigned() == to.IsUnsigned() {
			return integerBits(to) >= integerBits(from)
		}
		return from.IsUnsigned() && integerBits(to) > integerBits(from)
	case from.Kind == schema.Decimal && to.Kind == schema.Decimal:
		return to.Scale >= from.Scale && to.Precision-to.Scale >= from.Precision-from.Scale
	case from.IsInteger() && to.Kind == schema.Decimal:
		return int(to.Precision-to.Scale) >= []int{3, 5, 10, 19, 3, 5, 10, 20}[from.Kind-schema.Int8]
	case from.Kind == schema.Date:
		return to.Kind == schema.Timestamp
	}
	return false
}

func integerBits(t schema.Type) int {
	if t.IsUnsigned() {
		return 8 << (t.Kind - schema.Uint8)
	}
	return 8 << (t.Kind - schema.Int8)
}

// LargestValue returns that of an integer type, as far as an int64 holds it.
func LargestValue(integer schema.Type) int64 {
	bits := integerBits(integer)
	if !integer.IsUnsigned() {
		bits--
	}
	return math.MaxInt64 >> max(63-bits, 0)
}
