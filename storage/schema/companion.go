package schema

import "strings"

// Role is the purpose of a companion: a VARCHAR column that holds what the type of its base column cannot. The three
// columns are one value:
//
//	cell      crp    crp__comparator   crp__text
//	4.2       4.2    NULL              NULL
//	≤0.5      0.5    <=                NULL
//	pending   NULL   NULL              pending
//
// A role is also the suffix of the companion's name. The link follows from the names and types of a definition and is
// not stored, so it holds for tables of every release, attached files and downloads. Whoever renames, drops or copies
// a base column must do the same to its companions.
type Role string

// The roles. The double underscore avoids names such as result_text, which exports use themselves.
const (
	ComparatorRole Role = "__comparator"
	TextRole       Role = "__text"
)

// Roles lists the roles in the order in which companions are added to a table.
func Roles() [2]Role { return [...]Role{ComparatorRole, TextRole} }

// Name returns the name of a base column's companion.
func (r Role) Name(base string) string { return base + string(r) }

// SplitCompanionName is the inverse of Role.Name, ignoring case. Both results are empty for any other name.
func SplitCompanionName(name string) (base string, role Role) {
	for _, r := range Roles() {
		if n := len(name) - len(r); n > 0 && strings.EqualFold(name[n:], string(r)) {
			return name[:n], r
		}
	}
	return "", ""
}

// TakesCompanions reports whether some cells do not fit the type. Text holds them all.
func (t Type) TakesCompanions() bool { return t.IsNumeric() || t.IsTemporal() || t.Kind == Boolean }

// Companion returns the ordinal of a column's companion, or -1 if it has none in that role.
func (t *Table) Companion(base int, role Role) int {
	if !t.Columns[base].Type.TakesCompanions() {
		return -1
	}
	i := t.Column(role.Name(t.Columns[base].Name))
	if i < 0 || t.Columns[i].Type != TypeVarchar {
		return -1
	}
	return i
}

// Base returns the ordinal of the column whose companion c is, or -1.
func (t *Table) Base(c Column) (int, Role) {
	name, role := SplitCompanionName(c.Name)
	if role == "" || c.Type != TypeVarchar {
		return -1, ""
	}
	i := t.Column(name)
	if i < 0 || !t.Columns[i].Type.TakesCompanions() {
		return -1, ""
	}
	return i, role
}

// IsCompanion reports whether c is the companion of one of the table's columns.
func (t *Table) IsCompanion(c Column) bool {
	base, _ := t.Base(c)
	return base >= 0
}
