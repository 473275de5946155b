package meaning

import (
	"regexp"
	"slices"

	"github.com/assaydb/assay/storage/word"
)

var (
	// findingCell matches a folded result that is a word or a grade.
	findingCell = regexp.MustCompile(`^([sirn]|sdd|ns|[-+±]+|\(?[1-4]?\+\)?|\+[1-4]|\+/-|nil|none|` +
		`small|moderate|large|few|many|rare|occasional|clear|turbid|cloudy|hazy|` +
		`straw|amber|(pale |light |dark )?yellow)$|` +
		`^(not[ _]?|non[ -]?|un|nicht |no |ab|weak(ly)? )?(neg|pos)($|\W|[ai]ti[vfe]|aty|yty)|` +
		`^(not[ _]?|non[ -]?|un|nicht |no |ab)?(detect|reacti|reakti|trace|spur|a[bu]sent|present|normal$|equivocal|` +
		`indeterminate|nachweisbar|growth|suscept|sensi[bt]|interm[e]di|resist)|` + //nolint:misspell // stems
		`^(отриц|полож|не обнаруж|обнаруж|следы|чувств|устойч|резист|αρνητ|θετικ|[阴阳陰陽]性|敏感|耐药|中介|耐性|感性)`)
	organismCell = regexp.MustCompile(`(?i)coli\b|aureus|cocc(us|i)|klebsiella|pseudomonas|bacter|proteus|candida|` +
		`salmonella|ha?emophilus|\bspp?\b`)
	//nolint:misspell // stems of words
	susceptibilityCell = regexp.MustCompile(`(?i)^([sir]$|suscept|sensi[bt]|interm|resist)`)
	// flagCell matches what says whether a result lies in its range.
	flagCell = regexp.MustCompile(`(?i)^(hh?|ll?|n|a|[↑↓*!]+|high|low|normal|abnormal|critical.*)$`)
)

// holdsFindings reports whether most cells are known results in words, such as "absent", 2+ or the R of "resistant".
// Flags share "normal" and N with those, so some cell must be no flag.
func (c *column) holdsFindings() bool {
	findings, hasOwn := 0, false
	for cell, n := range c.counts {
		if findingCell.MatchString(word.Fold(cell)) {
			findings += n
			hasOwn = hasOwn || !flagCell.MatchString(cell)
		}
	}
	return hasOwn && 10*findings > 7*c.filled
}

// findWordResults gives a file without numeric results its value: known findings under any heading, or any words under
// a heading that says "result".
func (a *Assignment) findWordResults() {
	isClear := a.choose(Value, func(c *column) float64 {
		switch isNamed := c.words.score(Value) >= sureScore; {
		case c.isTyped() || c.isBlank() || !c.holdsCodes():
			return 0
		case isNamed && !c.words.HasAny(word.Observation):
			return 2
		case c.holdsFindings() && (c.words.saysNothing() || c.words.HasAny(word.Flag|word.Result|word.Test)):
			return 1
		}
		return 0
	})
	if value := a.holders[Value]; isClear && value.words.HasAny(word.Flag|word.Result|word.Value) {
		a.basis[Value] = byWords
	}
}

// findTestOfWords finds the test of results whose size says nothing. It differs between the results of one sample, and
// recurs in the next.
func (a *Assignment) findTestOfWords() {
	value, time := a.holders[Value], a.holders[Time]
	if value == nil || value.holdsNumbers() || time == nil {
		return
	}
	samples := &column{Column: Column{Cells: make([]string, len(time.Cells))}}
	for _, role := range []Role{Patient, Time, Organism} {
		for row := 0; row < len(time.Cells) && a.holders[role] != nil; row++ {
			samples.Cells[row] += a.holders[role].Cells[row] + "\x00"
		}
	}
	variety := func(c *column) float64 {
		further, groups := c.variants(samples)
		if 3*len(c.counts) > c.filled || 2*further < c.filled-groups || further < minRows {
			return 0
		}
		return float64(further) / float64(c.filled)
	}
	rate := func(c *column) float64 {
		if !a.mayBeTest(c) {
			return 0
		}
		return variety(c)
	}

	// The heading "test" may name the culture, and not its antibiotics.
	held := a.holders[Test]
	if held != nil && !a.declared[Test] && variety(held) == 0 {
		a.holders[Test] = nil
	}
	if a.holders[Test] != nil {
		return
	}
	a.choose(Test, rate)
	if name := a.holders[TestName]; a.holders[Test] == nil && name != nil && variety(name) > 0 {
		a.give(Test, name, byValues)
	}
	if a.holders[Test] == nil {
		a.holders[Test] = held
		return
	}
	a.dropRivals(Test, func(c *column) bool { return c.isTwinOf(a.holders[Test]) })
	if len(a.rivals[Test]) == 0 {
		a.basis[Test] = byValues
	}
}

// findOrganism follows the names of organisms under any heading, in a file with susceptibilities.
func (a *Assignment) findOrganism() {
	if !slices.ContainsFunc(a.columns, func(c *column) bool { return c.mostly(susceptibilityCell) }) {
		return // the organisms may be the tests, as in a panel of PCRs
	}
	a.choose(Organism, func(c *column) float64 {
		if share := c.share(organismCell); share > 0.5 && !c.words.HasAny(word.Comment) {
			return share
		}
		return 0
	})
	a.basis[Organism] = byWords
}

// preferSusceptibilities makes S, I and R the results of a culture, unless a heading plainly names another column.
// Every antibiotic has those, while only some have a concentration. A sign then belongs to the latter.
func (a *Assignment) preferSusceptibilities() {
	if a.holders[Organism] == nil {
		return
	}
	if held := a.holders[Value]; held == nil || !a.declared[Value] && a.basis[Value] != byWords {
		a.holders[Value] = nil
		if a.findWordResults(); a.holders[Value] == nil {
			a.holders[Value] = held
		}
	}
	if value := a.holders[Value]; value != nil && value.share(numberCell) == 0 && value.holdsFindings() {
		a.holders[Sign] = nil
	}
}
