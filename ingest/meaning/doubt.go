package meaning

import "slices"

// Doubt is a role that a person must decide.
type Doubt struct {
	Role    Role
	Fault   string   // what speaks against the column that has it; empty if others are merely as likely
	Choices []string // headings, beginning with that column's
}

// Doubts lists the roles of a result for which two columns are close, or none fits.
func (a *Assignment) Doubts() (all []Doubt) {
	for _, role := range []Role{Patient, Test, Value, Time, Unit, Low, High, Specimen} {
		rivals := slices.DeleteFunc(slices.Clone(a.rivals[role]), func(c *column) bool {
			isCopy := a.holders[role] != nil && slices.Equal(c.Cells, a.holders[role].Cells)
			return a.roleOf(c) != NoRole || c.isBlank() || isCopy
		})
		if a.holders[role] == nil || a.declared[role] || len(rivals) == 0 && a.faults[role] == "" {
			continue
		}
		doubt := Doubt{Role: role, Fault: a.faults[role], Choices: []string{a.Heading(role)}}
		for _, c := range rivals {
			doubt.Choices = append(doubt.Choices, c.Heading)
		}
		all = append(all, doubt)
	}
	return all
}

// Candidates returns the headings of the columns whose cells would allow a role that has no sure holder.
func (a *Assignment) Candidates(role Role) (headings []string) {
	for _, c := range a.columns {
		isFree := a.roleOf(c) == NoRole || a.roleOf(c) == role || a.roleOf(c) == TestName && role == Test
		isLikely := role != Patient || c.mostly(identifierCell)
		suits := c.suits(role) || role == Value && c.holdsCodes() // any words may be results
		if isFree && isLikely && !c.isBlank() && suits && !c.words.identifies() {
			headings = append(headings, c.Heading)
		}
	}
	return headings
}

// give moves a role to a column, which loses any other.
func (a *Assignment) give(role Role, c *column, why basis) {
	a.holders[a.roleOf(c)] = nil
	a.holders[role], a.basis[role], a.rivals[role] = c, why, nil
}

func (a *Assignment) dropRivals(role Role, isSettled func(*column) bool) {
	a.rivals[role] = slices.DeleteFunc(a.rivals[role], isSettled)
}

// isTwinOf reports whether two columns divide the rows alike, as a code and its name do.
func (c *column) isTwinOf(other *column) bool {
	mine, groups := c.variants(other)
	theirs, _ := other.variants(c)
	return 10*(mine+theirs) <= groups
}
