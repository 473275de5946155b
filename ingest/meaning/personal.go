package meaning

import (
	"regexp"
	"slices"

	"github.com/assaydb/assay/storage/word"
)

var (
	mailCell  = regexp.MustCompile(`[\pL\d._+-]+@[\pL\d-]+(\.[\pL\d-]+)+`)
	phoneCell = regexp.MustCompile(`^(\+\d[\d ()./-]{7,}|\(\d{2,5}\) ?\d[\d .-]{5,}|0\d{1,4}[ /-]+\d[\d -]{5,}|` +
		`0\d(\.\d\d){4}|(1[ .-])?(\d{3}[ .-]){1,2}\d{4}|\d{3}-\d\d-\d{4})( ?x\d+)?$`)
	streetCell = regexp.MustCompile(`(?i)^\d+\pL?,? .*\b(st|street|rd|road|ave|avenue|lane|ln|drive|dr|way|blvd|` +
		`boulevard|court|ct|place|close|terrace|rue|chemin)\b|` +
		`(stra(ss|ß)e|str\.|weg|gasse|platz|allee|straat|laan|gatan|vägen|vej) ?\d+|` +
		`^(via|viale|piazza|calle|avenida|rua|ul\.) .*\d`)
	// nameCell matches "Doe, Jane", DOE^JANE, "Mrs Doe" and "Jane Q. Doe".
	nameCell = regexp.MustCompile(`^\p{Lu}[\pL'-]+(, ?|\^)\p{Lu}[\pL-]{2,}([ ^]\p{Lu}[\pL.]*)?\^*$|` +
		`^(Mrs?|Ms|Dr|Herr|Frau|Mme)\.? \p{Lu}|^\p{Lu}\p{Ll}+ \p{Lu}\. \p{Lu}\p{Ll}+$`)
	// givenNameCell finds enough of the names in a column to tell them from other capitalized words.
	givenNameCell = regexp.MustCompile(`(?i)(^| )(james|john|robert|michael|william|david|richard|joseph|thomas|` +
		`daniel|paul|peter|mark|george|mary|maria|marie|anna|anne|ana|jane|linda|susan|sarah|laura|emma|julia|eva|` +
		`elizabeth|jennifer|patricia|barbara|hans|klaus|stefan|andreas|ursula|monika|sabine|jean|pierre|sophie|` +
		`jos[eé]|juan|carlos|antonio|carmen|marco|giuseppe|jan|piotr|lars|erik|mohammed|ahmed|ali|fatima)( |$)`)
)

// identifies reports whether a heading is that of a person's name, address, phone number or civil number.
func (h *heading) identifies() bool {
	const things = ofResult | word.Site | word.Ward | word.Sample | word.Unit | word.Method | word.Kind
	isPerson := h.HasAny(word.Person) && (word.Person | word.Patient | word.Order).HasAll(h.Concepts) // "next of kin"
	isNamePart := (word.NamePart | word.Patient).HasAll(h.Concepts) && h.HasAny(word.NamePart) && len(h.Unknown) == 0
	switch {
	case h.HasAny(word.PersonName | word.Address | word.Contact | word.CivilNumber), isNamePart, isPerson:
		return true
	case h.HasAny(things):
		return false
	}
	return h.HasAny(word.Town) || h.HasAny(word.Name) && h.HasAny(word.Patient|word.Person|word.NamePart|word.Birth)
}

// Identifies says why the column at an index could identify a patient, or returns "". Beside such a column, a pseudonym
// would protect nobody. isText says whether a load would store it as text.
func (a *Assignment) Identifies(index int, isText bool) string {
	c, patient := a.columns[index], a.holders[Patient]
	role := a.roleOf(c)
	isGuessedNumber := (role == Patient || role == ResultID) && a.Named(role) == ""
	switch {
	case role != NoRole && !isGuessedNumber, slices.Contains(a.valueParts, c):
		return ""
	case c.words.identifies(), a.isPatientsName(c):
		return "named like a name, address or phone number"
	case c.words.score(Patient) > 0 && c.mostly(fullNameCell):
		return "holds names, addresses or phone numbers"
	case c.words.score(Patient) > 0:
		return "a second identifier of the patient"
	case !isText && (c.holdsDates() || c.holdsFractions()), a.describesTests(c):
		return ""
	case c.holdsContacts() || c.holdsNames():
		return "holds names, addresses or phone numbers"
	case patient != nil && c != patient && (isText || c.mostly(longNumberCell)) && c.singlesOut(patient):
		return "each patient has a value of their own"
	case patient != nil && c != patient && c.numbersPatients(patient):
		return "a second identifier of the patient"
	}
	return ""
}

// isPatientsName judges a column that is called just "name" by whether it goes with the tests or with the patients.
func (a *Assignment) isPatientsName(c *column) bool {
	isBare := c.words.Concepts == word.Name && len(c.words.Unknown) == 0
	return isBare && !c.holdsNumbers() && !a.describesTests(c)
}

func (a *Assignment) describesTests(c *column) bool {
	if a.holders[Test] == nil {
		return false
	}
	perTest, tests := c.variants(a.holders[Test])
	if patient := a.holders[Patient]; patient != nil {
		perPatient, _ := c.variants(patient)
		if perPatient > 0 {
			return perTest < perPatient && perTest <= tests
		}
	}
	return perTest == 0 && len(c.counts) > 1 && c.filled > 2*tests
}

func (c *column) holdsContacts() bool {
	isOtherNumber := c.words.HasAny(word.Sample | word.Order | word.Visit | word.Code | word.Reference |
		ofResult) // such as 200-1100
	return c.share(mailCell) > 0.1 || c.share(streetCell) > 0.3 || !isOtherNumber && c.share(phoneCell) > 0.5
}

func (c *column) holdsNames() bool {
	if c.words.HasAny(ofResult | word.Site | word.Ward | word.Sample | word.Method | word.Kind | word.Time |
		word.Other) {
		return false // "St Mary", "Blood, Venous"
	}
	return c.share(nameCell) > 0.5 || len(c.counts) > 2 && c.share(givenNameCell) > 0.15
}

// singlesOut reports whether patients recur with one value each, and few of them share it. It tolerates a patient in
// ten whose value is misspelt or has changed.
func (c *column) singlesOut(patient *column) bool {
	const minValues = 3
	further, patients := c.variants(patient)
	repeats := c.filled - patients
	isConstant := repeats >= minValues && 10*further <= min(patients, repeats)
	isCategory := c.words.HasAny(word.Sex | word.Age | word.Ward | word.Site | word.Flag | word.Kind)
	if isCategory && patients < 2*minRows { // a few patients may all differ by chance
		return false
	}
	return isConstant && len(c.counts) >= minValues && 10*len(c.counts) >= 6*patients
}
