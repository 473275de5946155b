package meaning

import (
	"slices"
	"strings"

	"github.com/assaydb/assay/storage/word"
)

// TestColumn is one of a file that has a column for each test. Its members are indexes of columns.
type TestColumn struct {
	Index  int
	Beside map[Role]int // its Unit, Low and High
}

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
	tests := slices.DeleteFunc(slices.Clone(a.columns), func(c *column) bool {
		isPartOfResult := len(c.words.Unknown) == 0 && c.words.HasAny(ofResult|word.Value|word.Reference|word.Flag)
		return c.isBlank() || isPartOfResult || a.whyNoTest(c) != ""
	})
	time, patient := a.holders[Time], a.holders[Patient]
	isEnough := len(tests) >= 4 && patient != nil || len(tests) >= 2 && time != nil ||
		len(tests) == 1 && time != nil && patient != nil && a.holders[Test] == nil && !a.mayHaveTest(tests[0])
	// Under headings such as c1, c2 and c3, a few columns of results are as likely the parts of one result.
	if !isEnough || len(tests) < 4 && a.hasNumberedHeadings() || a.isLong(tests) {
		return NotWide
	}

	isOfSamples := a.holders[SampleID] != nil || a.holders[Organism] != nil ||
		time != nil && time.words.HasAny(word.Sampling|word.Sample)
	hasUnits := slices.ContainsFunc(a.columns, func(c *column) bool {
		return c.hasUnitInHeading() || c.words.HasAny(word.Unit) && c.mostly(unitCell)
	})
	switch {
	case len(tests) == 1, a.hasNumberedHeadings():
	case isOfSamples || hasUnits:
		return SurelyWide
	case len(tests) >= many:
		return ProbablyWide
	}
	return PerhapsWide
}

// hasNumberedHeadings reports whether the headings differ only in their digits.
func (a *Assignment) hasNumberedHeadings() bool {
	stem := func(c *column) string { return strings.TrimRight(c.Heading, "0123456789") }
	return !slices.ContainsFunc(a.columns, func(c *column) bool { return stem(c) != stem(a.columns[0]) })
}

// mayHaveTest reports whether some column could name the tests of the results in another.
func (a *Assignment) mayHaveTest(value *column) bool {
	return a.holders[Unit] != nil && a.holders[Value] == value || slices.ContainsFunc(a.free(), func(c *column) bool {
		return c != value && !c.isBlank() && c.words.saysNothing() && !c.holdsNumbers() && c.holdsCodes()
	})
}

// TestColumns returns the columns that each hold one test's results. It takes from them the roles that were guessed
// for a result. hasNumbers reports whether the file has some in a column, perhaps only below the sampled rows.
func (a *Assignment) TestColumns(hasNumbers func(index int) bool) []TestColumn {
	for _, role := range []Role{Test, TestName, Value, Sign, Unit, Low, High, Range} {
		a.holders[role] = nil
	}
	if !a.declared[Specimen] {
		a.holders[Specimen] = nil
	}
	if a.Named(ResultID) == "" { // what differs in each line cannot tell the results of one line apart
		a.holders[ResultID] = nil
	}
	a.valueParts, a.tests = nil, nil

	var tests []TestColumn
	for i, c := range a.columns {
		isChosen := strings.Contains("|"+strings.ToLower(a.chosenTests)+"|", "|"+strings.ToLower(c.Heading)+"|")
		if why := a.whyNoTest(c); !isChosen && why != "" && (why != Unfilled || !hasNumbers(i)) {
			continue
		}
		tests = append(tests, TestColumn{Index: i, Beside: map[Role]int{}})
		if role := a.roleOf(c); role != NoRole && role != Patient {
			a.holders[role] = nil
		}
	}
	a.tests = tests
	for i, c := range a.columns {
		for _, role := range []Role{Unit, Low, High} {
			if c.words.score(role) > 0 && c.suits(role) && !a.isTest(c) {
				a.placeBeside(tests, role, i)
			}
		}
	}
	a.judgeSpecimen()
	return tests
}

func (a *Assignment) isTest(c *column) bool {
	return slices.ContainsFunc(a.tests, func(t TestColumn) bool { return a.columns[t.Index] == c })
}

// isLong reports whether the file's test and value account for the columns that could be tests.
func (a *Assignment) isLong(tests []*column) bool {
	test, value := a.holders[Test], a.holders[Value]
	namesAntibiotics := test != nil && a.holders[Organism] != nil && len(test.counts) > 1 && a.basis[Test] == byWords
	if test != nil && a.declared[Test] || value != nil && a.declared[Value] || namesAntibiotics {
		return true
	}
	unused := slices.DeleteFunc(slices.Clone(tests), func(c *column) bool { return a.roleOf(c) != NoRole })
	switch {
	case value == nil:
		return false
	case a.basis[Value] == byWords: // beside many tests and no column of tests, "result" is the outcome of a study
		return test != nil || len(unused) < 4 || value.holdsFractions()
	case test == nil:
		return false
	case !value.holdsNumbers():
		return len(unused) <= 1
	case test.explains(value) < 0.5:
		return false
	}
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
