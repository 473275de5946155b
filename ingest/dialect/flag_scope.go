package dialect

import (
	"slices"

	"github.com/assaydb/assay/storage/schema"
)

// FlagScope limits flags=cut to the columns that can hold results. Elsewhere, 2 L may be litres and 123A a patient. The
// zero value allows every column.
type FlagScope struct {
	Only   string   // the value column of the table's measure
	Except []string // without a measure: the columns that identify a row or a patient
}

// FlagFields returns for each field that is named so far whether it is in the FlagScope, or nil if there is no limit.
func (f *File) FlagFields() []bool {
	s := &f.FlagScope
	if s.Only == "" && len(s.Except) == 0 {
		return nil
	}

	allowed := make([]bool, len(f.Names))
	for field := range allowed {
		name := f.columnOf(field)
		isSame := func(column string) bool { return SameName(column, name) }
		if s.Only != "" {
			allowed[field] = isSame(s.Only)
		} else {
			allowed[field] = !slices.ContainsFunc(s.Except, isSame)
		}
	}
	return allowed
}

// columnOf returns the name of the column that a field fills. Fields without names fill the table's columns in order.
func (f *File) columnOf(field int) string {
	if f.Named() || f.table == nil {
		return f.Names[field]
	}
	columns := f.table.Columns
	if len(f.Names) < len(columns) {
		columns = slices.DeleteFunc(slices.Clone(columns), func(c schema.Column) bool {
			return f.table.IsCompanion(c) || c.IsCarried()
		})
	}
	// Corrected lines may begin with one more field, the ErrorColumn.
	if extra := len(f.Names) - len(columns); extra >= 0 && field >= extra {
		return columns[field-extra].Name
	}
	return ""
}
