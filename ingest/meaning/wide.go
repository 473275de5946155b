package meaning

import (
	"regexp"
	"slices"
)

// TestColumn is one of a file that has a column for each test. Its members are indexes of columns.
type TestColumn struct {
	Index  int
	Beside map[Role]int // its Unit, Low and High
}

var findingCell = regexp.MustCompile(`(?i)^(neg|pos|(not[ _]|non-?)?(detected|reactive)|trace|[-+]+$|[sir]$)`)

// TestColumns returns the columns that each hold one test's results, or nil if a line of the file is one result. It
// takes from them the roles that were guessed for a result.
func (a *Assignment) TestColumns() (tests []TestColumn) {
	var numeric []*column
	for i, c := range a.columns {
		if !a.namesATest(c) {
			continue
		}
		hasNumbers := c.holdsNumbers() && !c.holdsDates() && (c.holdsFractions() || !c.mostly(longNumberCell) ||
			c.words.bracket != "")
		if hasNumbers {
			numeric = append(numeric, c)
		}
		if hasNumbers || c.isBlank() && c.words.saysNothing() || c.mostly(findingCell) {
			tests = append(tests, TestColumn{Index: i, Beside: map[Role]int{}})
		}
	}
	isEnough := len(numeric) >= 4 || len(numeric) >= 2 && a.holders[Time] != nil
	if !isEnough || a.holders[Patient] == nil || a.isLong(numeric) {
		return nil
	}

	for _, role := range []Role{Test, TestName, Value, Sign, Unit, Low, High, Range} {
		a.holders[role] = nil
	}
	a.valueParts = nil
	for i, c := range a.columns {
		for _, role := range []Role{Unit, Low, High} {
			if c.words.score(role) > 0 && c.suits(role) {
				a.placeBeside(tests, role, i)
			}
		}
	}
	return tests
}

// namesATest reports whether a heading may be that of an analyte, such as "Platelet count (G/L)" or "K result".
func (a *Assignment) namesATest(c *column) bool {
	const ofAnalytes = ofResult | aValue | aName | aNumeral | aNamePart | somethingElse
	isOther := slices.Contains([]Role{Patient, ResultID, SampleID, Time, Clock, Status}, a.roleOf(c))
	hasOwnWord := len(c.words.unknown) > 0 || c.words.concepts == aName // WHONET's VAN_NM
	return !isOther && !c.isTyped() && hasOwnWord && ofAnalytes.hasAll(c.words.concepts)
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
	words, at := a.columns[index].words.unknown, -1
	for i, test := range tests {
		isNamed := len(words) > 0 && slices.Equal(words, a.columns[test.Index].words.unknown)
		isUnnamed := !slices.ContainsFunc(words, func(word string) bool { return !shortNumberCell.MatchString(word) })
		if isNamed || isUnnamed && test.Index < index { // a repeated heading has got a number
			at = i
		}
	}
	if at >= 0 {
		tests[at].Beside[role] = index
	}
}
