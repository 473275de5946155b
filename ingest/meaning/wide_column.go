package meaning

import (
	"math"
	"regexp"
	"slices"
	"strings"

	"github.com/assaydb/assay/ingest/convert"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/word"
)

// In a wide file, a column is a test unless its cells, or a heading that is known as a whole, show something else. One
// word proves nothing: PT, AT and BAS are tests, although they also mean "patient", "at" and "low".

// The reasons that NoTest gives if a person must decide, and if a later file will.
const (
	Unsure   = "it may be one, or say something about the patient"
	Unfilled = "it is empty, and is read as soon as a file fills it"
)

var (
	manyDigitsCell = regexp.MustCompile(`^(\D*\d){5}`)
	fourDigitCell  = regexp.MustCompile(`^\d{4}$`)

	amountHeading = regexp.MustCompile(`(?i)\pL ?#|# ?\pL|^cd ?\d|^pt\b`)

	// These match the letters of a heading.
	measuredHeading = regexp.MustCompile(`weight|height|count|fasting|pregnancy`)
	studyHeading    = regexp.MustCompile(`^(outcome|target|selector|dataset|cohort|arm|race|ethnicity|country|` +
		`language|religion|occupation|priority|floor|rack|position|tube)$|diagnos|insur|itude$|death|died|surviv`)
)

// NoTest says why the column at an index of a wide file is no test. It must follow TestColumns, and is empty for a test
// or a column with a role.
func (a *Assignment) NoTest(index int) string {
	if c := a.columns[index]; !a.isTest(c) && !a.describesLine(c) && a.roleOf(c) != Specimen {
		return a.whyNoTest(c)
	}
	return ""
}

func (a *Assignment) whyNoTest(c *column) string {
	base, _ := schema.SplitCompanionName(c.Heading)
	switch {
	case a.describesLine(c), c.isTyped():
		return "it has another role"
	case c.holdsDates(), c.mostly(clockCell):
		return "it holds dates or times"
	case base != "", a.describesAnother(c):
		return "it describes the results in another column"
	case c.holdsQuantities():
		return a.whyNumbersAreNoTest(c)
	case c.holdsFindings() && !c.isNamedOtherwise():
		return ""
	case c.isNamedOtherwise(), c.words.identifies(), c.words.HasAny(word.Comment | word.Method | word.Flag | word.Unit):
		return "its heading names something else"
	case c.isBlank() && (c.mayNameRecord() || c.words.HasAny(word.Time|word.Sampling) && !c.isAbbreviation()):
		return Unsure
	case c.isBlank() && (c.isAbbreviation() || c.hasUnitInHeading() || amountHeading.MatchString(c.Heading)):
		return "" // nobody has had that test this month
	case c.isBlank(): // the next month may have results in it, or remarks about the patients
		return Unfilled
	case c.holdsSpecimens():
		return "it holds specimens"
	case c.mostly(unitCell) && c.share(numberCell) == 0 && len(c.counts) <= 2:
		return "it holds units"
	case c.holdsContacts(), c.holdsNames(), c.mostly(identifierCell) && 2*len(c.counts) > c.filled:
		return "it holds names or identifiers"
	}
	return Unsure
}

// describesLine reports whether a column has a role that holds for all results of a line. Numbers that merely differ in
// each line may be counts of cells.
func (a *Assignment) describesLine(c *column) bool {
	switch role := a.roleOf(c); role {
	case Patient, SampleID, Time, Clock, Status, Organism: // "HIV status" is a test
		return !c.holdsFindings() && !(c.isBlank() && c.isAbbreviation())
	case ResultID:
		return a.Named(role) != ""
	default:
		return role == Specimen && a.declared[Specimen]
	}
}

// holdsQuantities reports whether a column has numbers, with or without flags, and perhaps findings among them.
func (c *column) holdsQuantities() bool {
	numbers, findings := 0, 0
	for cell, n := range c.counts {
		if numberCell.MatchString(cell) || convert.HasFlag([]byte(cell)) {
			numbers += n
		} else if findingCell.MatchString(word.Fold(cell)) {
			findings += n
		}
	}
	return numbers > 0 && 2*(numbers+findings) >= c.filled
}

// isAbbreviation reports whether a heading is too short for its meaning as a word to count.
func (c *column) isAbbreviation() bool {
	const maxLetters = 3
	letters := c.words.Letters
	isPlain := slices.Contains(strings.Fields("id no nr n age sex zip row bed day dob"), letters)
	return len(letters) <= maxLetters && !isPlain && !c.words.HasAny(word.ID|word.Contact|word.CivilNumber|word.Town)
}

// mayNameRecord reports whether some word of a heading speaks of a person or a number, as in "Mother's PIN" and "Fee
// code". The # of NEUT# and the CD of CD4 do not.
func (c *column) mayNameRecord() bool {
	const ofRecords = word.ID | word.Code | word.Visit | word.Order | word.Town | word.Contact | word.CivilNumber |
		word.Sex | word.Ward | word.Birth | word.Patient | word.Person | word.Address
	isAmount := c.words.HasAny(word.Numeral) && !c.words.HasAny(ofRecords&^word.ID) ||
		amountHeading.MatchString(c.Heading)
	return c.words.HasAny(ofRecords) && !isAmount && !c.isAbbreviation()
}

// isNamedOtherwise reports whether a heading speaks of the patient, the stay or the sample, and of nothing unknown.
func (c *column) isNamedOtherwise() bool {
	const ofAnalytes = word.Name | word.Numeral | word.NamePart
	isKnown := len(c.words.Unknown) == 0 && !ofAnalytes.HasAll(c.words.Concepts) || c.words.Letters == "name"
	isOther := isKnown && !c.isAbbreviation() && !measuredHeading.MatchString(c.words.Letters)
	return isOther || studyHeading.MatchString(c.words.Letters)
}

// describesAnother recognizes "K low" and "K flag" beside the column "K". "Low density lipoprotein" and "Prothrombin
// time" have no such neighbour, and are tests.
func (a *Assignment) describesAnother(c *column) bool {
	const parts = word.Time | word.Low | word.High | word.Reference | word.Unit | word.Flag | word.Comment |
		word.Method | word.Status | word.Sign
	words := slices.DeleteFunc(slices.Clone(c.words.Unknown), shortNumberCell.MatchString) // "Low_2" repeats "Low"
	switch {
	case !c.words.HasAny(parts):
		return false
	case len(words) == 0:
		isLimit := slices.Contains([]string{"low", "min", "max", "ref", "lln", "uln", "uom"}, c.words.Letters)
		return isLimit || !c.isAbbreviation() && !c.hasUnitInHeading()
	}
	return slices.ContainsFunc(a.columns, func(other *column) bool {
		return other != c && !other.words.HasAny(parts) && slices.Equal(other.words.Unknown, c.words.Unknown)
	})
}

func (a *Assignment) whyNumbersAreNoTest(c *column) string {
	switch {
	case c.hasUnitInHeading() && !c.words.HasAny(word.Age):
		return ""
	case c.isNamedOtherwise(), c.words.HasAny(word.Age) && !c.isAbbreviation():
		return "its heading names something else"
	case c.holdsFractions():
		return ""
	case c.countsRows():
		return "it counts the lines"
	case a.isOfPatient(c):
		return "each patient has one whole number in it"
	case c.mayNameRecord(), c.mayBeIdentifiers(), c.mayBeCategories():
		return Unsure
	}
	return ""
}

// countsRows reports whether the numbers of a column rise from each row to the next.
func (c *column) countsRows() bool {
	step := 1.0
	if len(c.numbers) >= minRows { // some lines may have been removed
		step = math.Inf(1)
	}
	for row := 1; row < len(c.numbers); row++ {
		if rise := c.numbers[row] - c.numbers[row-1]; !(0 < rise && rise <= step) {
			return false
		}
	}
	return len(c.numbers) >= minRows/2
}

// isOfPatient reports whether patients recur with the same cell, as with their insurer's number. Rows without a
// patient, as below merged cells, prove nothing.
func (a *Assignment) isOfPatient(c *column) bool {
	patient := a.holders[Patient]
	if patient == nil {
		return false
	}
	further, patients := c.variants(patient)
	rows, commonest := 0, 0
	for row, cell := range c.Cells {
		if patient.Cells[row] != "" && c.counts[cell] > 0 {
			rows++
			commonest = max(commonest, c.counts[cell])
		}
	}
	// A count that is nearly always 0 stays the same by chance.
	return further == 0 && rows-patients >= minRows/2 && 4*commonest <= 3*c.filled
}

// mayBeCategories reports whether a few whole numbers recur, as the grades of a test strip do, but also the codes of
// outcomes and of staff.
func (c *column) mayBeCategories() bool {
	const maxValues, minRepeats = 7, 5
	return len(c.counts) <= maxValues && minRepeats*len(c.counts) <= c.filled
}

// mayBeIdentifiers tells long numbers from counts of cells or viruses, which are rounded or span several magnitudes.
func (c *column) mayBeIdentifiers() bool {
	const maxLengths = 3
	lengths, round := map[int]bool{}, 0
	for cell := range c.counts {
		lengths[len(cell)] = true
		if strings.HasSuffix(cell, "0") {
			round++
		}
	}
	isSerial := c.share(fourDigitCell) == 1 && len(c.counts) == c.filled && c.filled >= 4*minRows
	isCount := 10*round > 9*len(c.counts) || len(lengths) > maxLengths
	return (isSerial || c.mostly(manyDigitsCell)) && !isCount
}
