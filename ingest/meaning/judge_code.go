package meaning

import (
	"maps"
	"slices"
	"strings"

	"github.com/assaydb/assay/storage/word"
)

// A heading only suggests the test. The test is the column that every result has, and that predicts its unit, its range
// and the size of its value:
//
//	test_code  result_code  loinc   value  unit
//	BMP        GLU          2345-7  92     mg/dL     test_code is the panel, and loinc has gaps,
//	BMP        CREA                 0.8    mg/dL     so the test is result_code

// testFit says how well a column tells the tests apart.
type testFit struct {
	*column
	gaps        int     // results without a cell
	surprises   int     // rows whose unit or range differs from the last one of their group
	repeats     int     // rows that follow another of their group
	unexplained float64 // see column.explains
}

// lacksTest reports whether a cell names no test. NA is sodium, and 0 is OMOP's concept for an unmapped code.
func lacksTest(cell string) bool {
	return cell == "" || cell == "0" || IsPlaceholder(cell) && !strings.EqualFold(cell, "na")
}

func (a *Assignment) fitOf(c *column) testFit {
	value := a.holders[Value]
	fit := testFit{column: c, unexplained: 1 - c.explains(value)}
	last := map[string]int{}
	for row, cell := range c.Cells {
		if lacksTest(cell) {
			fit.gaps += min(value.counts[value.Cells[row]], 1)
			continue
		}
		if before, seen := last[cell]; seen {
			fit.repeats++
			differs := func(role Role) bool {
				other := a.holders[role]
				return other != nil && other.Cells[row] != other.Cells[before]
			}
			if slices.ContainsFunc([]Role{Unit, Low, High, Range}, differs) {
				fit.surprises++
			}
		}
		last[cell] = row
	}
	return fit
}

// predicts reports whether the column behaves like a test at all.
func (f testFit) predicts() bool { return f.unexplained < 0.5 }

// beats reports whether a column is clearly a better test than another.
func (f testFit) beats(other testFit) bool {
	switch {
	case f.gaps < other.gaps && f.fillsGapsOf(other):
		isNamed := f.words.score(Test)+f.words.score(TestName) > 0
		further, groups := other.variants(f.column)
		return (isNamed || f.predicts()) && 10*further <= groups
	case 50*(f.gaps-other.gaps) > len(f.Cells), f.repeats < 2*minRows, 2*f.repeats < len(f.Cells):
		return false
	}
	hasSteadierUnits := 2*f.surprises+3 <= other.surprises && f.unexplained <= other.unexplained
	hasSteadierValues := f.unexplained < 0.6*other.unexplained-0.005 && f.surprises <= other.surprises
	return hasSteadierUnits || hasSteadierValues && f.predicts()
}

// fillsGapsOf reports whether some test has no code in the other column at all. A single lost cell is no reason to
// prefer names to codes.
func (f testFit) fillsGapsOf(other testFit) bool {
	hasCode := map[string]bool{}
	for row, cell := range f.Cells {
		if !lacksTest(cell) {
			hasCode[cell] = hasCode[cell] || !lacksTest(other.Cells[row])
		}
	}
	return slices.Contains(slices.Collect(maps.Values(hasCode)), false)
}

// mayBeTest leaves out the columns that also follow the test, but describe something else.
func (a *Assignment) mayBeTest(c *column) bool {
	const ofTests = ofResult | anyNumber | word.Code | word.Name | word.Label | word.Kind | word.Order | word.Original |
		word.From // "ab" is German, and also short for an antibiotic
	words := c.words.Concepts
	if words.HasAll(word.Observation | word.Original) { // OMOP's measurement_source_value
		words &^= word.Value
	}
	patient := a.holders[Patient]
	if patient != nil && c.singlesOut(patient) || patient == nil && c.words.Letters == "id" || c.hasUnitInHeading() {
		return false
	}
	return ofTests.HasAll(words) && !c.isBlank() && c.holdsCodes() && c.words.score(Value)*c.share(numberCell) < 0.3 &&
		!c.holdsRanges() && !c.mostly(unitCell) && !c.holdsFindings() && c.shareEqual(a.holders[Value]) < 0.5
}

// judgeTest replaces the test that the headings suggest if the cells speak for another column.
func (a *Assignment) judgeTest() {
	held, value := a.holders[Test], a.holders[Value]
	if a.declared[Test] || value == nil || value.filled == 0 {
		return
	}
	var fits []testFit
	for _, c := range append(a.free(), a.holders[TestName]) {
		if c != nil && a.mayBeTest(c) {
			fits = append(fits, a.fitOf(c))
		}
	}
	// Among equals, a code comes before a name.
	slices.SortStableFunc(fits, func(x, y testFit) int {
		return int(100 * (y.words.score(Test) - x.words.score(Test)))
	})

	var best testFit
	if held != nil {
		best = a.fitOf(held)
	}
	for _, fit := range fits {
		if best.column == nil && fit.predicts() || best.column != nil && fit.beats(best) {
			best = fit
		}
	}
	if best.column == nil {
		return
	}
	if best.column != held {
		a.give(Test, best.column, byValues)
	}

	// Two columns that divide the results alike are as good as each other.
	a.rivals[Test] = nil
	for _, fit := range fits {
		isOpen := a.basis[Test] != byWords && fit.column != best.column && fit.predicts() && !best.beats(fit)
		if isOpen && !fit.isTwinOf(best.column) {
			a.rivals[Test] = append(a.rivals[Test], fit.column)
		}
	}
	if a.basis[Test] == byDefault && len(a.rivals[Test]) == 0 && best.predicts() {
		a.basis[Test] = byValues
	}
	if best.repeats >= 3*minRows && 3*best.surprises > best.repeats && !best.predicts() {
		a.faults[Test] = "it predicts neither the unit nor the size of the values"
	}
}

// judgeTestName keeps a panel's name from labelling its tests.
func (a *Assignment) judgeTestName() {
	test, name := a.holders[Test], a.holders[TestName]
	if a.declared[TestName] || test == nil || a.holders[Value] == nil || test.filled < 2*minRows {
		return
	}
	namesTests := func(c *column) bool {
		further, names := test.variants(c)
		return 4*further <= names
	}
	if name != nil && !namesTests(name) {
		a.holders[TestName] = nil
	}
	a.choose(TestName, func(c *column) float64 {
		if c.words.HasAny(word.Name|word.Label) && a.mayBeTest(c) && c.suits(TestName) && namesTests(c) &&
			a.describesTests(c) {
			return 1
		}
		return 0
	})
}
