package schema

import "slices"

// A copy carries what erasures and opt-outs need to find a person's rows, where its query did not select that. These
// columns are stored like any other, but nobody reads, names or is shown them.
const (
	CarriedSubject = "_carried_subject" // the pseudonym of the identifier under subject.CarriedLabel
	CarriedSource  = "_carried_source"
)

// IsCarried reports whether the column is one of those.
func (c Column) IsCarried() bool { return c.Name == CarriedSubject || c.Name == CarriedSource }

// Carries reports whether the column with an ID is one of those.
func (t *Table) Carries(column uint32) bool {
	at := t.ColumnByID(column)
	return at >= 0 && t.Columns[at].IsCarried()
}

// WithoutCarried returns the definition as its users know it. Its subject may then name columns that it lacks.
func (t *Table) WithoutCarried() *Table {
	if !slices.ContainsFunc(t.Columns, Column.IsCarried) {
		return t
	}
	out := *t
	out.Columns = slices.DeleteFunc(slices.Clone(t.Columns), Column.IsCarried)
	return &out
}
