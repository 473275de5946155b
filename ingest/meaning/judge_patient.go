package meaning

import (
	"regexp"
	"slices"

	"github.com/assaydb/assay/storage/word"
)

// fullNameCell matches two or more words without a digit, as in "Jane Doe" and "DOE, JANE".
var fullNameCell = regexp.MustCompile(`^\pL[\pL'.-]*([ ,^]+\pL[\pL'.-]*)+\^*$`)

// judgePatient prefers a number to the names under a heading such as "patient". Namesakes would be one patient, and no
// opt-out would find them.
func (a *Assignment) judgePatient() {
	names := a.holders[Patient]
	if a.declared[Patient] || names == nil || !names.mostly(fullNameCell) && !names.holdsNames() {
		return
	}
	numbers := slices.DeleteFunc(a.free(), func(c *column) bool {
		further, groups := names.variants(c)
		isOfEvent := c.words.HasAny(word.Sample | word.Order | word.Visit | ofResult | word.Time | word.Birth |
			word.Age)
		return isOfEvent || c.words.identifies() || !c.holdsIdentifiers() || 10*further > groups ||
			c.filled < names.filled || 2*len(c.counts) > 3*len(names.counts)
	})
	if len(numbers) == 0 {
		a.faults[Patient] = "it holds names, so namesakes would be one patient"
		return
	}

	slices.SortStableFunc(numbers, func(x, y *column) int { return int(100 * (y.asPatient() - x.asPatient())) })
	a.give(Patient, numbers[0], byTwin)
	for _, c := range numbers[1:] {
		if c.asPatient() == numbers[0].asPatient() {
			a.rivals[Patient] = append(a.rivals[Patient], c)
		}
	}
}

// asPatient rates the heading of a column that is known to number the patients.
func (c *column) asPatient() float64 {
	if c.words.HasAny(word.Site) { // a hospital's own number, rather than an insurer's
		return max(c.words.score(Patient), 0.3)
	}
	return c.words.score(Patient)
}

func (c *column) holdsIdentifiers() bool {
	return c.mostly(identifierCell) && c.holdsCodes() && (!c.holdsNumbers() || c.mostly(longNumberCell))
}

// numbersPatients reports whether a column is a further identifier, even if no patient recurs to show it.
func (c *column) numbersPatients(patient *column) bool {
	const minPatients = 3
	further, patients := c.variants(patient)
	isOfThing := c.words.HasAny(word.Sample | word.Order | word.Visit | ofResult | word.Method | word.Comment |
		word.Other)
	isEvident := patients >= minRows || patients >= minPatients && c.words.HasAny(word.ID)
	return isEvident && !isOfThing && c.holdsIdentifiers() && 10*further <= patients && 10*len(c.counts) >= 8*patients
}
