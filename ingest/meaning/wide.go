package meaning

import (
	"regexp"
	"slices"
	"strings"

	"github.com/assaydb/assay/storage/word"
)

// TestColumn is one of a file that has a column for each test. Its members are indexes of columns.
type TestColumn struct {
	Index  int
	Beside map[Role]int // its Unit, Low and High
	Guess  bool         // it has neither a unit nor fractions, as the number of a room has not
}

var fourDigitCell = regexp.MustCompile(`^\d{4}$`)

// Wideness says how much speaks for a file having a column for each test.
type Wideness uint8

// The degrees of wideness. A list of visits with their costs also has a patient, a date and some numbers.
const (
	NotWide Wideness = iota
	PerhapsWide
	ProbablyWide
	SurelyWide
)

// Wideness judges the layout of a file.
func (a *Assignment) Wideness() Wideness {
	const many = 5
	numeric := slices.DeleteFunc(slices.Clone(a.columns), func(c *column) bool {
		return !a.namesATest(c) || !a.holdsMeasurements(c)
	})
	time := a.holders[Time]
	isEnough := len(numeric) >= 4 || len(numeric) >= 2 && time != nil
	if !isEnough || a.holders[Patient] == nil || a.isLong(numeric) {
		return NotWide
	}

	isOfSamples := a.holders[SampleID] != nil || time != nil && time.words.HasAny(word.Sampling|word.Sample)
	hasUnits := slices.ContainsFunc(a.columns, func(c *column) bool {
		return IsUnit(bracketedText(c.Heading)) || c.words.HasAny(word.Unit) && c.mostly(unitCell)
	})
	switch {
	case isOfSamples || hasUnits:
		return SurelyWide
	case len(numeric) >= many:
		return ProbablyWide
	}
	return PerhapsWide
}

// bracketedText returns the unit in "K (mmol/L)". A load has replaced its slash.
func bracketedText(heading string) string {
	return strings.ReplaceAll(strings.Trim(word.Bracketed(heading), "()[]"), "_", "/")
}

// holdsMeasurements tells results from the numbers that belong to a patient, such as an insurer's.
func (a *Assignment) holdsMeasurements(c *column) bool {
	if !c.holdsNumbers() || c.holdsDates() {
		return false
	}
	if c.holdsFractions() || c.words.Bracket != "" || a.holders[Patient] == nil {
		return true
	}
	further, patients := c.variants(a.holders[Patient])
	isConstant := further == 0 && c.filled-patients >= minRows/2 && len(c.counts) > 1
	isSerial := c.share(fourDigitCell) == 1 && len(c.counts) == patients && patients >= 4*minRows
	return !isConstant && !isSerial && !c.mostly(longNumberCell)
}

// TestColumns returns the columns that each hold one test's results. It takes from them the roles that were guessed
// for a result.
func (a *Assignment) TestColumns() (tests []TestColumn) {
	for i, c := range a.columns {
		isUnused := c.isBlank() && c.words.saysNothing() // nobody has had that test this month
		if a.namesATest(c) && (a.holdsMeasurements(c) || isUnused || c.holdsFindings()) {
			isGuess := !c.isBlank() && !c.holdsFractions() && c.words.Bracket == ""
			tests = append(tests, TestColumn{Index: i, Beside: map[Role]int{}, Guess: isGuess})
		}
	}
	for _, role := range []Role{Test, TestName, Value, Sign, Unit, Low, High, Range} {
		a.holders[role] = nil
	}
	a.valueParts = nil
	for i, c := range a.columns {
		for _, role := range []Role{Unit, Low, High} {
			if c.words.score(role) > 0 && c.suits(role) && !a.namesATest(c) {
				a.placeBeside(tests, role, i)
			}
		}
	}
	a.tests = tests
	a.judgeSpecimen()
	return tests
}

func (a *Assignment) isTest(c *column) bool {
	return slices.ContainsFunc(a.tests, func(t TestColumn) bool { return a.columns[t.Index] == c })
}

// namesATest reports whether a heading may be that of an analyte, such as "Platelet count (G/L)" or "K result".
func (a *Assignment) namesATest(c *column) bool {
	const ofAnalytes = ofResult | word.Value | word.Name | word.Numeral | word.NamePart | word.Other
	isOther := slices.Contains([]Role{Patient, ResultID, SampleID, Time, Clock, Status}, a.roleOf(c))
	hasOwnWord := len(c.words.Unknown) > 0 || c.words.Concepts == word.Name // WHONET's VAN_NM
	words := c.words.Concepts

	// "Prothrombin time" and "Low density lipoprotein" are tests, while "K low" belongs to the column "K".
	isOfAnother := func(other *column) bool { return other != c && slices.Equal(other.words.Unknown, c.words.Unknown) }
	if words.HasAny(word.Time|word.Low|word.High) && c.holdsNumbers() && !slices.ContainsFunc(a.columns, isOfAnother) {
		words &^= word.Time | word.Low | word.High
	}
	return !isOther && !c.isTyped() && hasOwnWord && ofAnalytes.HasAll(words)
}

// isLong reports whether the file's test and value account for its numbers.
func (a *Assignment) isLong(numeric []*column) bool {
	test, value := a.holders[Test], a.holders[Value]
	if a.declared[Test] || a.declared[Value] || value != nil && a.basis[Value] == byWords {
		return true
	}
	if test == nil || value == nil || test.explains(value) < 0.5 {
		return false
	}
	unused := slices.DeleteFunc(slices.Clone(numeric), func(c *column) bool { return a.roleOf(c) != NoRole })
	return a.holders[Unit] != nil || len(unused) <= 2 || test.explains(value) > 0.8
}

// placeBeside gives a column to the test that its heading names, or else to the one on its left.
func (a *Assignment) placeBeside(tests []TestColumn, role Role, index int) {
	words, at := a.columns[index].words.Unknown, -1
	for i, test := range tests {
		isNamed := len(words) > 0 && slices.Equal(words, a.columns[test.Index].words.Unknown)
		isUnnamed := !slices.ContainsFunc(words, func(w string) bool { return !shortNumberCell.MatchString(w) })
		if isNamed || isUnnamed && test.Index < index { // a repeated heading has got a number
			at = i
		}
	}
	if at >= 0 {
		tests[at].Beside[role] = index
	}
}
