package check

import (
	"cmp"
	"maps"
	"slices"
)

// RolesPartial is what a Roles has found in the part of a file that another node has converted.
type RolesPartial struct {
	Rows           int64                          `json:"rows"`
	Ranges         int64                          `json:"ranges"`
	Inverted       rowSet                         `json:"inverted"`
	InvertedRanges map[string]bool                `json:"inverted_ranges"`
	Future         rowSet                         `json:"future"`
	Ancient        rowSet                         `json:"ancient"`
	Missing        map[int]rowSet                 `json:"missing"` // by column
	Emptied        rowSet                         `json:"emptied"`
	Identifiers    map[int]identifierCounts       `json:"identifiers"` // by column
	Statuses       map[int]map[string]statusCount `json:"statuses"`    // by field and value
}

// Columns returns what another node needs for NewRoles.
func (r *Roles) Columns() *RoleColumns {
	if r == nil {
		return nil
	}
	return r.columns
}

// Partial returns the findings so far.
func (r *Roles) Partial() *RolesPartial {
	if r == nil {
		return nil
	}
	p := &RolesPartial{
		Rows: r.rows, Ranges: r.ranges, Inverted: r.inverted, InvertedRanges: r.invertedRanges,
		Future: r.future, Ancient: r.ancient, Emptied: r.cells.emptied, Missing: map[int]rowSet{},
		Identifiers: map[int]identifierCounts{}, Statuses: map[int]map[string]statusCount{},
	}
	for _, c := range r.required {
		p.Missing[c.ordinal] = c.missing
	}
	for _, ids := range r.identifiers {
		p.Identifiers[ids.ordinal] = ids.identifierCounts
	}
	for _, s := range slices.Concat(r.cells.statuses, r.cells.parts) {
		p.Statuses[s.field] = map[string]statusCount{}
		for value, count := range s.values {
			p.Statuses[s.field][value] = *count
		}
	}
	return p
}

// Merge adds the findings of another node. It must follow the last Add.
func (r *Roles) Merge(p *RolesPartial) {
	if r == nil {
		return
	}
	r.rows += p.Rows
	r.ranges += p.Ranges
	r.inverted.merge(p.Inverted)
	maps.Copy(r.invertedRanges, p.InvertedRanges)
	r.future.merge(p.Future)
	r.ancient.merge(p.Ancient)
	for _, c := range r.required {
		c.missing.merge(p.Missing[c.ordinal])
	}
	r.cells.emptied.merge(p.Emptied)
	for _, ids := range r.identifiers {
		ids.merge(p.Identifiers[ids.ordinal])
	}
	for _, s := range slices.Concat(r.cells.statuses, r.cells.parts) {
		for value, other := range p.Statuses[s.field] {
			count := cmp.Or(s.values[value], &statusCount{})
			count.merge(other.rowSet)
			count.HasResult = count.HasResult || other.HasResult
			s.values[value] = count
		}
	}
}

func (s *rowSet) merge(other rowSet) {
	s.Count += other.Count
	s.Lines = append(s.Lines, other.Lines...)
	slices.Sort(s.Lines)
	s.Lines = s.Lines[:min(len(s.Lines), maxLines)]
}

func (c *identifierCounts) merge(other identifierCounts) {
	c.Placeholders.merge(other.Placeholders)
	c.Exponents.merge(other.Exponents)
	c.Fractions.merge(other.Fractions)

	c.Examined += other.Examined
	for pattern, count := range other.Patterns {
		if len(c.Patterns) < maxSubjects || c.Patterns[pattern] > 0 {
			c.Patterns[pattern] += count
		}
	}
	if other.Shortest > 0 {
		c.Shortest = min(cmp.Or(c.Shortest, other.Shortest), other.Shortest)
	}
	c.Longest = max(c.Longest, other.Longest)
	c.Zeros += other.Zeros
}
