package access

import "slices"

// Lists returns what a policy reads of other tables.
func (p *RowPolicy) Lists() []Read {
	return slices.DeleteFunc(slices.Clone(p.Reads), func(r Read) bool { return r.Table.ID == p.Table.ID })
}

// ReadsList reports whether a table is one of its lists.
func (p *RowPolicy) ReadsList(table uint32) bool {
	return p.Table.ID != table && slices.ContainsFunc(p.Reads, func(r Read) bool { return r.Table.ID == table })
}

// ListEffect says what a further entry of a list can do to the rows that a policy shows. Both members are set for a use
// that is not plainly one or the other.
type ListEffect struct {
	Hides  bool // as an opt-out does, so losing an entry may show a patient
	Admits bool // as a cohort does
}

// ListClassifier derives a list's effect from the SQL of a policy. It is sqlparse.ListEffect, which the packages below
// the planner cannot import.
type ListClassifier func(p *RowPolicy, list Read) ListEffect
