package meaning

import (
	"math/bits"
	"slices"

	"github.com/assaydb/assay/raft/measure"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/word"
)

// Role is what a column contributes to a result.
type Role uint8

// The roles, in the order in which they are assigned.
const (
	NoRole Role = iota
	Patient
	ResultID
	SampleID
	Low
	High
	Range // both limits in one cell
	Time
	Sign // of the value, in a column of its own
	Value
	Unit
	Test
	TestName
	Status
	Clock    // the time of day, if Time has only the date
	Organism // of a culture, on which each antibiotic is tested
	Specimen // if it belongs to the identity of the tests
	Tests    // in a wide file, the columns that a person has called tests; they are declared with | between them
	roleCount
)

// phrase is one way to name a role: with all concepts of needs, and with no others than those of allows.
type phrase struct {
	needs, allows word.Concepts
	score         float64
}

// sureScore is the score from which a heading names a role. Below it, the role is a guess.
const sureScore = 0.5

const (
	ofResult  = word.Result | word.Observation | word.Test
	anyNumber = word.ID | word.Numeral
	ofLimit   = word.Reference | word.Value | ofResult | anyNumber | word.Original
)

var phrases = [roleCount][]phrase{
	Patient: {
		{word.Patient | word.ID, word.Numeral | word.Code | word.Site | word.Original, 1},
		{word.Patient | word.Code, word.Nothing, 0.9},
		{word.Patient, word.Reference, 0.7},
	},
	ResultID: {{word.Result | word.ID, word.Numeral | ofResult, 1}, {word.Observation | word.ID, word.Numeral, 1}},
	SampleID: {{word.Sample | word.ID, word.Numeral, 1}},
	Low: {
		{word.Low | word.Reference, ofLimit, 1},
		{word.Low, ofLimit, 0.8},
		{word.From | word.Reference, ofLimit, 0.9},
	},
	High: {
		{word.High | word.Reference, ofLimit, 1},
		{word.High, ofLimit, 0.8},
		{word.To | word.Reference, ofLimit, 0.9},
	},
	Range: {{word.Reference, ofLimit | word.Label, 0.8}},
	Time: {
		{word.Sampling | word.Time, word.Sample | ofResult | word.From, 1},
		{word.Sampling, word.Sample | ofResult | word.From, 1},
		{word.Sample | word.Time, word.Nothing, 0.9},
		{word.Time, word.Observation | word.Test, 0.7},
	},
	Sign: {{word.Sign, word.Value | ofResult | word.Code, 1}, {word.Sign | word.Code | word.ID, word.Nothing, 1}},
	Value: {
		// The result as it was reported comes before its numeric copy, which lacks signs and words.
		{word.Value, ofResult | word.Report | word.Sampling, 1},
		{word.Result, ofResult | word.Report, 0.92},
		{word.Value | word.Numeral, word.ID | ofResult, 0.85},
		{word.Result | word.Numeral, word.ID | ofResult, 0.85},
		{word.Value, ofResult | word.Original | word.Label, 0.75},
		{word.Result, ofResult | word.Original | word.Label, 0.7},
		{word.Observation, word.Nothing, 0.6},
	},
	Unit: {{word.Unit, word.Value | ofResult | word.Code | word.ID | word.Original | word.Name | word.Label |
		word.Reference, 1}},
	Test: {
		{word.Test | word.Code, anyNumber | word.Observation | word.Original, 1},
		{word.Test, anyNumber | word.Observation, 0.9},
		{word.Observation | word.Code, word.ID | word.Original, 0.9},
		{word.Code, word.Nothing, 0.7},
		{word.Test, word.Name | word.Label | word.Kind | word.Order | word.Code, 0.65},
		{word.Observation, word.Name | word.Label | word.Kind, 0.55},
	},
	TestName: { // a bare "name" may be the patient's, and must never become the label of a test
		{word.Test | word.Name, word.Code, 1},
		{word.Test | word.Label, word.Code, 1},
		{word.Code | word.Name, word.Nothing, 0.8},
		{word.Label, word.Code | word.Observation, 0.7},
		{word.Test, word.Nothing, 0.6},
	},
	Organism: {{word.Organism, word.Name | word.Label | word.Code | word.Result, 1}},
	Specimen: {
		{word.Sample, word.Kind | word.Original | word.Name | word.Label | word.Code, 1},
		{word.Specimen, word.Sample | word.Kind | word.Name | word.Label | word.Code, 1},
	},
	Status: {
		{word.Status | word.Result, ofResult | word.Code | word.Flag | word.Name | word.Label, 1},
		{word.Status, ofResult | word.Code | word.Value | word.Report | word.Order | word.Sample | word.Name |
			word.Label, 0.9},
		{word.Cancellation, ofResult | word.Flag | word.Status, 0.7},
	},
}

// score rates how well a heading names a role. It is 0 if a word speaks against the role.
func (h *heading) score(role Role) (best float64) {
	for _, p := range phrases[role] {
		if h.HasAll(p.needs) && (p.needs | p.allows).HasAll(h.Concepts) {
			best = max(best, p.score-0.03*float64(bits.OnesCount64(uint64(h.Concepts&^p.needs))))
		}
	}
	switch {
	case len(h.Unknown) == 0:
		return best
	case role == Patient && !h.HasAny(word.ID), role == TestName: // patient_race is no patient
		return 0
	}
	return best * 0.45
}

// Names reports whether the words of a heading suggest a role.
func Names(text string, role Role) bool {
	h := parseHeading(text)
	return h.score(role) > 0
}

// NamesSamplingTime reports whether a heading says that, and nothing else.
func NamesSamplingTime(text string) bool {
	h := parseHeading(text)
	return h.score(Time) >= sureScore
}

// suits reports whether the values of a column allow a role.
func (c *column) suits(role Role) bool {
	if c.isBlank() {
		return role != Range
	}
	switch role {
	case Range:
		return c.holdsRanges()
	case Low, High:
		return c.holdsNumbers()
	case Value: // most results may be words
		return c.holdsNumbers() || !c.isTyped() && (c.share(numberCell) > 0 || c.holdsFindings())
	case Time:
		return c.holdsDates() && !c.words.HasAny(word.Birth) && !measure.IsPersonalDate(c.Heading)
	case Sign:
		return c.holdsSigns(0.7) || c.filled == 0 && c.holdsCodes()
	case Unit:
		return c.holdsCodes() && (!c.holdsNumbers() || c.words.HasAny(word.ID|word.Code))
	case TestName, Organism:
		return c.holdsCodes() && !c.holdsNumbers()
	case Status: // "state" may be a part of an address
		return !c.holdsFractions() && (c.words.Letters != "state" || c.filled == 0 || c.mostly(statusCell))
	case ResultID: // "result_num" may be the value
		isQuantity := c.words.HasAny(word.Numeral) && c.holdsNumbers() && !c.mostly(longNumberCell)
		return c.holdsCodes() && (!isQuantity || len(c.counts) == c.filled)
	case Patient: // PT may be the prothrombin time, even if a few of its cells have no fraction
		return c.holdsCodes() && !(c.words.Letters == "pt" && c.holdsNumbers() && c.share(shortNumberCell) > 0.9)
	}
	return c.holdsCodes()
}

// Assignment gives roles to some columns.
type Assignment struct {
	columns []*column
	holders [roleCount]*column
	basis   [roleCount]basis

	declared   [roleCount]bool
	rivals     [roleCount][]*column // about as likely as the holder
	faults     [roleCount]string    // what the cells say against the holder
	valueParts []*column            // they have results that the Value lacks
	namesBlood bool

	tests       []TestColumn // once the file is taken for wide
	chosenTests string       // see Tests
}

// basis says what a role rests on.
type basis uint8

const (
	byWords     basis = iota // which the values bear out, or a declaration
	bySomeWords              // the heading also has unknown ones
	byTwin                   // the column that the words name has another form of the same thing
	byValues
	byDefault // another column is as likely, or the heading names something similar
)

// NoColumn declares that no column has a role.
const NoColumn = "\x00"

// Assign finds the roles of columns. declared has the headings of the roles that are known.
func Assign(all []Column, declared map[Role]string) *Assignment {
	columns := examine(all)
	a := &Assignment{columns: columns, chosenTests: declared[Tests]}
	for role, text := range declared {
		a.declared[role] = text == NoColumn || role == Tests
		if i := slices.IndexFunc(columns, func(c *column) bool { return c.Heading == text }); i >= 0 && role != Tests {
			a.holders[role], a.declared[role] = columns[i], true
		}
	}
	for role := Patient; role <= Organism; role++ {
		a.choose(role, func(c *column) float64 { return a.rate(c, role) })
	}

	// Headings that the values contradict prove nothing, and neither do those values.
	if low, high := a.holders[Low], a.holders[High]; low != nil && high != nil && low.shareAbove(high) > 0.5 {
		a.basis[Low], a.basis[High] = byDefault, byDefault
		a.faults[Low] = "most of its numbers are above the upper limit"
	}
	if sign := a.holders[Sign]; sign != nil && sign.isBlank() { // an "operator" may be whoever has run the test
		a.basis[Sign] = max(a.basis[Sign], bySomeWords)
	}
	a.matchValueToUnit()
	a.judgePatient()

	// An empty column keeps its role only if no filled one turns up.
	blank := map[Role]*column{}
	for _, role := range []Role{Patient, Time, Value, Unit, Test, Low, High} {
		if c := a.holders[role]; c != nil && c.isBlank() && !a.declared[role] {
			blank[role], a.holders[role] = c, nil
		}
	}
	a.guessByValues()
	if a.holders[Low] != nil || a.holders[High] != nil {
		a.holders[Range] = nil
	}
	for role, c := range blank {
		if a.holders[role] == nil && (a.holders[Range] == nil || role != Low && role != High) {
			a.holders[role] = c
			if len(c.Cells) > 0 && (role == Patient || role == Test || role == Value) {
				a.faults[role] = "it is empty"
			}
		}
	}
	a.judgeSpecimen()
	return a
}

// matchValueToUnit handles a file that has each result twice, as it was reported and converted. A value must not get
// the other one's unit.
func (a *Assignment) matchValueToUnit() {
	value, unit := a.holders[Value], a.holders[Unit]
	hasOtherUnit := slices.ContainsFunc(a.free(), func(c *column) bool {
		return c.words.HasAny(word.Unit) &&
			c.filled > 0
	})
	if value == nil || unit == nil || !hasOtherUnit {
		return
	}
	goTogether := func(value, unit *column) bool {
		return value.words.HasAny(word.Original) == unit.words.HasAny(word.Original) &&
			slices.Equal(value.words.Unknown, unit.words.Unknown)
	}
	for _, other := range a.free() {
		isConverted := other.words.score(Value) > 0 && other.shareAbove(value)+value.shareAbove(other) > 0.05
		if !isConverted {
			continue
		}
		isUnfit := func(c *column) bool { return a.rate(c, Unit) == 0 || !goTogether(value, c) }
		units := slices.DeleteFunc(a.free(), isUnfit)
		switch {
		case goTogether(value, unit):
			if len(units) == 0 {
				a.rivals[Unit], a.basis[Unit] = nil, min(a.basis[Unit], bySomeWords)
			}
		case len(units) == 1 && !a.declared[Unit]:
			a.give(Unit, units[0], bySomeWords)
		case goTogether(other, unit) && !a.declared[Value]:
			a.give(Value, other, byValues)
		default:
			a.basis[Unit] = byDefault
			a.faults[Unit] = "the file has each result in two units, and it may not be that of " + value.Heading
		}
		return
	}
}

// rate is the score of a column's heading, plus what its values add.
func (a *Assignment) rate(c *column, role Role) float64 {
	score := c.words.score(role)
	switch {
	case score == 0 || !c.suits(role):
		return 0
	case c.isBlank():
		return score / 2
	case role == Patient && len(c.Cells) > 0:
		return score * (1 + c.shareFilled()) / 2
	case role == Status:
		return score + c.share(statusCell)
	case role == Test:
		return score + c.explains(a.holders[Value])/2
	case role == Value:
		return score + c.share(numberCell)*c.shareFilled()/3
	case role == Unit:
		return score + c.share(unitCell)
	case role == Time && (c.Type.Kind == schema.Timestamp || c.share(timedCell) > 0):
		return score + 0.05
	}
	return score
}

// choose gives an open role to the free column with the highest positive score, and reports whether it was the only
// one with that score.
func (a *Assignment) choose(role Role, score func(*column) float64) (isClear bool) {
	if a.holders[role] != nil || a.declared[role] {
		return false
	}
	var best float64
	points := map[*column]float64{}
	for _, c := range a.free() {
		if points[c] = score(c); points[c] > best {
			best, a.holders[role] = points[c], c
		}
	}
	isBehind := func(c *column) bool { return points[c] == 0 || best-points[c] > 0.02 }
	a.rivals[role] = slices.DeleteFunc(a.free(), isBehind)

	isClear = best > 0 && len(a.rivals[role]) == 0
	switch {
	case best == 0:
	case !isClear:
		a.basis[role] = byDefault
	case a.holders[role].words.score(role) < sureScore:
		a.basis[role] = bySomeWords
	}
	return isClear
}

// free returns the columns that have no role, and are no companions.
func (a *Assignment) free() []*column {
	return slices.DeleteFunc(slices.Clone(a.columns), func(c *column) bool {
		base, _ := schema.SplitCompanionName(c.Heading)
		return base != "" || a.roleOf(c) != NoRole || slices.Contains(a.valueParts, c)
	})
}

func (a *Assignment) roleOf(c *column) Role { return Role(max(slices.Index(a.holders[:], c), 0)) }

// Heading returns the heading of the column that has a role, or "".
func (a *Assignment) Heading(role Role) string {
	if a.holders[role] == nil {
		return ""
	}
	return a.holders[role].Heading
}

// Named is Heading, but returns "" if no word of the heading speaks for the role.
func (a *Assignment) Named(role Role) string {
	if c := a.holders[role]; c == nil || a.basis[role] > byTwin && c.words.score(role) == 0 {
		return ""
	}
	return a.Heading(role)
}

// IsGuess reports whether the column at an index has a role that a person should check.
func (a *Assignment) IsGuess(index int) bool {
	c := a.columns[index]
	return a.basis[a.roleOf(c)] != byWords || slices.Contains(a.valueParts, c) && c.words.score(Value) < sureScore
}

// Measure returns the roles that make up a result, and whether a test and a value are among them.
func (a *Assignment) Measure() (_ measure.Columns, found bool) {
	if a.holders[Test] == nil || a.holders[Value] == nil {
		return measure.Columns{}, false
	}
	return measure.Columns{
		Test: a.Heading(Test), Name: a.Heading(TestName), Time: a.Heading(Time), Value: a.Heading(Value),
		Unit: a.Heading(Unit), RefLow: a.Heading(Low), RefHigh: a.Heading(High),
	}, true
}

// OfTable returns the roles of a table's columns: those that it declares, and those that their names say.
func OfTable(snap measure.Snapshot, t *schema.Table) *Assignment {
	m, _ := measure.Of(snap, t)
	declared := map[Role]string{
		Test: m.Test, TestName: m.Name, Time: m.Time, Value: m.Value, Unit: m.Unit, Low: m.RefLow, High: m.RefHigh,
	}
	var columns []Column
	for _, c := range t.Columns {
		columns = append(columns, Column{Heading: c.Name, Type: c.Type})
		switch {
		case t.HasSubject() && c.ID == t.Subject.Column:
			declared[Patient] = c.Name
		case t.HasKey() && c.ID == t.Key.Status:
			declared[Status] = c.Name
		case slices.Equal(t.KeyNames(), []string{c.Name}) && m.Value != "" && !Names(c.Name, SampleID):
			declared[ResultID] = c.Name
		}
	}

	a := Assign(columns, declared)
	a.choose(Specimen, func(c *column) float64 { return a.rate(c, Specimen) })
	for role := range roleCount {
		if a.basis[role] != byWords {
			a.holders[role] = nil
		}
	}
	return a
}
