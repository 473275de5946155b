package schema

import "strings"

// SpecimenTarget is the target of a mapping's entry for a field whose specimens divide the tests:
//
//	Material:test+specimen    Creatinine in Urine becomes "Creatinine (Urine)", and column specimen gets Urine
//	Material:test+            likewise, but no column gets the specimen
//	Material:test++specimen   serum, plasma and blood are named too
type SpecimenTarget struct {
	Test       string // the column of tests
	Column     string // that keeps the specimen; may be empty
	NamesBlood bool
}

// String returns the target as a mapping spells it.
func (s SpecimenTarget) String() string {
	if s.NamesBlood {
		return s.Test + "++" + s.Column
	}
	return s.Test + "+" + s.Column
}

// ParseSpecimenTarget reports whether the target of a mapping's entry stands for a specimen. The name of a column of t
// never does, and neither does any target if t is nil.
func (t *Table) ParseSpecimenTarget(target string) (s SpecimenTarget, ok bool) {
	if t == nil || !strings.Contains(target, "+") || t.Column(target) >= 0 {
		return s, false
	}
	for i := range len(target) { // the names themselves may have a plus
		if rest, found := strings.CutPrefix(target[i:], "+"); found && t.Column(target[:i]) >= 0 {
			s.Test = target[:i]
			s.Column, s.NamesBlood = strings.CutPrefix(rest, "+")
			if s.Column == "" || t.Column(s.Column) >= 0 {
				return s, true
			}
		}
	}
	return SpecimenTarget{}, false
}
