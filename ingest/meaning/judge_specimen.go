package meaning

import (
	"math"
	"regexp"
	"slices"

	"github.com/assaydb/assay/storage/word"
)

// Creatinine in urine is another test than creatinine in serum, although many systems give both one name.

// These match folded cells.
var (
	bloodCell = regexp.MustCompile(`^([ ,/_()+.-]|serum|ser|plasma?|blood|bld|whole|venous|edta|k[23]|li|lithium|` +
		`heparin|citrate?|or|specimen|voll|blut|sang(re|ue)?|total|suero|siero|soro|bloed|blod|krew|surowica|osocze|` +
		`сыворотка|плазма|кров[ьи]|венозная|ορος|αιμα|血清|血浆|血漿|全血|血液|静脉血)+$`)
	specimenCell = regexp.MustCompile(`urin|orina|harn|mocz|^ur$|csf|liquor|spinal|^lcr$|stool|stuhl|fa?ec[ea]|` +
		`selles|saliva|sputum|swab|abstrich|fluid|pleura|ascit|arteri|capill|kapill|` +
		`моча|ликвор|ουρα|尿|髄液|脑脊液`)
	loincCell = regexp.MustCompile(`^\d{1,6}-\d$`)
)

// isBlood reports whether a specimen is the one that the bare name of a test implies.
func isBlood(specimen string) bool { return bloodCell.MatchString(word.Fold(specimen)) }

// TestIn returns the identity of a test in a specimen, such as "Creatinine (Urine)". Unless namesBlood is set, a test
// in serum, plasma or blood keeps its bare name, which it also has at hospitals that state no specimen.
func TestIn(test, specimen string, namesBlood bool) string {
	if test == "" || specimen == "" || IsPlaceholder(specimen) || !namesBlood && isBlood(specimen) {
		return test
	}
	return test + " (" + specimen + ")"
}

// holdsSpecimens reports whether most cells are known specimens.
func (c *column) holdsSpecimens() bool {
	known := c.count(func(cell string) bool { return isBlood(cell) || specimenCell.MatchString(word.Fold(cell)) })
	return 2*known > c.filled
}

// mayDivideTests leaves out flags, sex and the like, which also go with the size of a value.
func (c *column) mayDivideTests() bool {
	const maxSpecimens = 50
	const ofSpecimens = word.Sample | word.Kind | word.Original | word.Name | word.Label | word.Code | word.Site |
		word.ID | word.Test | word.Specimen | word.Sampling
	if c.filled == 0 || len(c.counts) > maxSpecimens || c.words.HasAny(word.Order|word.Other|word.Comment) { // a panel
		return false
	}
	return c.holdsSpecimens() ||
		ofSpecimens.HasAll(c.words.Concepts) && c.holdsCodes() && !c.mostly(unitCell) && !c.holdsRanges()
}

// division says how the values of a column divide the results of each test.
type division struct {
	recurs    bool // some test has several specimens, and not only kinds of blood
	separates bool // the values of some test lie far apart in two specimens
	inBlood   bool // and both are kinds of blood
}

// divisionBy groups the results by test and by the cells of c. The tests of a wide file are its columns.
func (a *Assignment) divisionBy(c *column) (d division) {
	groups := map[string]map[string][]float64{}
	mayOmitBlood := c.holdsSpecimens() // some systems state only the unusual ones
	add := func(test string, value *column, row int) {
		specimen := c.Cells[row]
		if value.counts[value.Cells[row]] == 0 || c.counts[specimen] == 0 && (specimen != "" || !mayOmitBlood) {
			return
		}
		if groups[test] == nil {
			groups[test] = map[string][]float64{}
		}
		groups[test][specimen] = append(groups[test][specimen], value.numbers[row])
	}
	for row := range c.Cells {
		for _, t := range a.tests {
			add(a.columns[t.Index].Heading, a.columns[t.Index], row)
		}
		if len(a.tests) == 0 {
			add(a.holders[Test].Cells[row], a.holders[Value], row)
		}
	}

	blood := map[string]bool{}
	for cell := range c.counts {
		blood[cell] = isBlood(cell)
	}
	for test, bySpecimen := range groups {
		for one, values := range bySpecimen {
			for other, others := range bySpecimen {
				areBlood, isApart := blood[one] && blood[other], one != other && liesFarBelow(values, others)
				areStated := one != "" && other != ""
				d.recurs = d.recurs || one != other && areStated && !areBlood && !loincCell.MatchString(test)
				d.separates = d.separates || isApart
				d.inBlood = d.inBlood || isApart && areBlood
			}
		}
	}
	return d
}

// liesFarBelow reports whether each of some numbers is less than half of each of some others. A flag divides the values
// of a test too, but leaves no such gap.
func liesFarBelow(low, high []float64) bool {
	const minValues = 5
	low, high = slices.DeleteFunc(slices.Clone(low), math.IsNaN), slices.DeleteFunc(slices.Clone(high), math.IsNaN)
	return min(len(low), len(high)) >= minValues && slices.Max(low) > 0 && 2*slices.Max(low) < slices.Min(high)
}

// judgeSpecimen finds the column that belongs to the identity of the tests. The specimen of a culture does not, since
// an antibiotic is tested on the organism.
func (a *Assignment) judgeSpecimen() {
	if len(a.tests) == 0 && (a.holders[Test] == nil || a.holders[Value] == nil) {
		return
	}
	if a.declared[Specimen] {
		a.namesBlood = a.holders[Specimen] != nil && a.divisionBy(a.holders[Specimen]).inBlood
		return
	}
	a.holders[Specimen], a.faults[Specimen], a.rivals[Specimen] = nil, "", nil
	if a.holders[Organism] != nil {
		return
	}

	best := 0
	for _, c := range a.free() {
		if !c.mayDivideTests() || a.isTest(c) {
			continue
		}
		isNamed := c.words.score(Specimen) >= sureScore
		d, isKnown, rank := a.divisionBy(c), isNamed || c.holdsSpecimens(), 0
		switch {
		case isKnown && (d.recurs || d.separates):
			rank = 3
			if c.holdsSpecimens() { // its words come before its codes
				rank++
			}
		case d.separates && !c.holdsSigns(0.3) && !c.mostly(flagCell):
			rank = 2
		case isKnown && a.mayGetOtherSpecimens(c):
			rank = 1
		}
		if rank > best {
			best, a.namesBlood = rank, d.inBlood
			a.give(Specimen, c, byWords)
		}
	}
	if best == 2 {
		a.faults[Specimen] = "it divides the values of a test, as serum and urine would"
	}
}

// mayGetOtherSpecimens reports whether all specimens so far are blood. Joining them changes no test of this file, and
// keeps the urine of a later one apart. A LOINC code has the specimen already.
func (a *Assignment) mayGetOtherSpecimens(c *column) bool {
	test := a.holders[Test]
	return c.count(isBlood) == c.filled && (test == nil || !test.mostly(loincCell))
}

// NamesBlood reports whether kinds of blood divide a test too, as plasma and whole blood divide haemoglobin.
func (a *Assignment) NamesBlood() bool { return a.namesBlood }

// PlainSpecimen returns the heading of a column of specimens that divides no test, as that of a culture, or "".
func (a *Assignment) PlainSpecimen() string {
	for _, c := range a.free() {
		if c.mayDivideTests() && c.holdsSpecimens() || c.words.HasAny(word.Specimen) && c.words.score(Specimen) > 0 {
			return c.Heading
		}
	}
	return ""
}
