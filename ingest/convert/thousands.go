package convert

import "fmt"

// A decimal comma proves no thousands mark. The value column of a laboratory mixes analyzers, so the 7.385 beside a 4,5
// may be a pH, however many there are.

// UnconfirmedMark describes cells whose values would be a thousand times smaller under another reading.
type UnconfirmedMark struct {
	Mark byte
	Line int64 // of the first such cell
	// Confirm and Deny are the load options, as name=value, that say that the mark separates thousands or fractions.
	Confirm, Deny string
	// Rejects is set if Deny rejects those cells, because the rest of the column has the other decimal separator.
	Rejects bool
	// OfCounts says that the column leaves no doubt: it holds only whole numbers, such as 987 beside 1.234.
	OfCounts bool
}

// confirmsThousands reports whether a person or a cell like 1.234,5 has confirmed the thousands mark of a notation.
// decimals= is the answer to a question that has shown such a cell.
func (d *decider) confirmsThousands(n notation) bool {
	mustBeWhole := d.target.Declared && d.target.Type.IsInteger()
	byPerson := d.target.Point != 0 || mustBeWhole && d.rules.Point != 0
	return byPerson || d.e.has(n.groups) || d.recordHasThousands(n.point)
}

func (d *decider) unconfirmedMark(n notation) *UnconfirmedMark {
	u := &UnconfirmedMark{
		Mark: n.group, Line: d.e.Classes[n.ambiguousGroup].Line, Rejects: d.e.has(n.fraction),
		Confirm: "thousands=" + string(n.group), Deny: "decimal=" + string(n.group),
	}
	e, t := &d.e, d.target
	showsCounts := d.isNew() && e.Hundreds && !lone(e.tally(traitInteger), e.thousandsUnder(n.point))
	u.OfCounts = !u.Rejects && (t.Type.IsInteger() || showsCounts && e.has(traitInteger))
	if len(d.file.separated) > 1 { // an option for the whole file would also decide for the other columns
		u.Confirm = fmt.Sprintf("decimals=%s:%c", d.target.Name, n.point)
		u.Deny = fmt.Sprintf("decimals=%s:%c", d.target.Name, n.group)
	}
	if u.Rejects {
		u.Deny = "thousands=none"
	}
	return u
}

// warning returns what follows the reason for the decimal separator.
func (u *UnconfirmedMark) warning() string {
	deny := "declare " + u.Deny
	if u.Rejects {
		deny = "correct such cells, or reject them with " + u.Deny
	}
	return fmt.Sprintf(" for the decimal separator only; nothing confirms the thousands mark (first in line %d); "+
		"a cell like 1%c234 became 1234: if it is a fraction, %s; if not, confirm it with %s",
		u.Line, u.Mark, deny, u.Confirm)
}
