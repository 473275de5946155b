package word

import (
	"slices"
	"strings"

	"github.com/assaydb/assay/storage/schema"
)

// Trace says how a heading points to a person.
type Trace uint8

// The traces.
const (
	NoTrace       Trace = iota
	NumberTrace         // a patient's number
	IdentityTrace       // a person's name, civil number or date of birth
	ContactTrace        // an address or phone number, which may also be a hospital's
)

// TraceOf judges the name of a column.
func TraceOf(name string) Trace {
	h := Parse(name)
	const things = Result | Observation | Test | Site | Ward | Sample | Unit | Method | Kind
	isKnown := len(h.Unknown) == 0
	isFirstOrLastName := h.HasAll(Name) && h.HasAny(Patient|NamePart|Birth) && !h.HasAny(things)
	isBirthDate := h.HasAll(Birth) && (Birth | Time | Patient).HasAll(h.Concepts) && isKnown

	switch {
	case h.HasAny(PersonName | CivilNumber), isFirstOrLastName, isBirthDate:
		return IdentityTrace
	case h.HasAny(Address|Contact) && !h.HasAny(things):
		return ContactTrace
	case h.numbersPatients():
		return NumberTrace
	}
	return NoTrace
}

// numbersPatients tells patient_id and mrn from patient_race, and from a count such as n_patients.
func (h Heading) numbersPatients() bool {
	isPlural := strings.Contains(h.Letters, "patients") || strings.HasSuffix(h.Letters, "patienten")
	const allowed = Patient | ID | Numeral | Code | Site | Original | Reference
	return h.HasAll(Patient) && allowed.HasAll(h.Concepts) && !isPlural && (len(h.Unknown) == 0 || h.HasAny(ID))
}

// PersonalColumns lists the columns by which a table seems to name patients, apart from those that somebody has
// cleared. traceOf is TraceOf, or a cache of it.
func PersonalColumns(t *schema.Table, traceOf func(name string) Trace) (names []string) {
	cleared := t.ClearedColumns()
	for _, c := range t.Columns {
		var isPersonal bool
		switch traceOf(c.Name) {
		case NumberTrace: // PT 12.5 is a clotting time
			isPersonal = c.Type.HoldsIdentifiers() && c.Type.Scale == 0
		case IdentityTrace:
			isPersonal = true
		case ContactTrace:
			isPersonal = !t.Reference
		case NoTrace:
			isPersonal = strings.EqualFold(c.Name, "name") && !t.Reference && hasResults(t)
		}
		if isPersonal && !c.IsCarried() && !t.IsCompanion(c) && !slices.Contains(cleared, strings.ToLower(c.Name)) {
			names = append(names, c.Name)
		}
	}
	return names
}

// hasResults reports whether a table has a test and a value. A bare name beside them is then likely the patient's.
func hasResults(t *schema.Table) bool {
	has := func(concept Concepts) bool {
		return slices.ContainsFunc(t.Columns, func(c schema.Column) bool { return Parse(c.Name).HasAny(concept) })
	}
	return has(Test) && has(Value|Result)
}

// IsComment reports whether a column is called like free text, in which people write names.
func IsComment(c schema.Column) bool { return c.Type.IsText() && Parse(c.Name).HasAny(Comment) }
