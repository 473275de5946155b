package meaning

import (
	"regexp"
	"slices"
	"strings"

	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/word"
)

// Line is what a mapping proposes for one field.
type Line struct {
	Field    int
	Column   string   // empty if the field is left out, or if a person must choose
	High     string   // if the field has both limits of a range, the column of the upper one
	Guess    bool     // the heading does not say so
	Choices  []string // the columns among which a person must choose
	Examples []string // of a guess or a choice; see discreetExamples
}

// maxPairs bounds the work of Map.
const maxPairs = 250_000

// Map proposes columns for the fields whose indexes are in unmatched. table comes from OfTable, and unfilled has the
// indexes of its columns that nothing fills. Two lines may name one column, as for a date and its time of day.
//
//	Pat-Nr.   -> patient_id  both name the patient
//	Kreatinin -> creatinine  one word in two spellings
//	X3        -> unit        a guess, since it holds mg/dL and mmol/L
//	X4        -> ?           numbers, which could be either limit
func Map(fields []Column, unmatched []int, table *Assignment, unfilled []int) []Line {
	m := mapper{table: table, fields: examine(fields), lines: map[*column]Line{}}
	for _, i := range unmatched {
		m.unmatched = append(m.unmatched, m.fields[i])
	}
	if len(unmatched)*len(unfilled) <= maxPairs {
		for _, i := range unfilled {
			m.unfilled = append(m.unfilled, table.columns[i])
		}
	}

	m.pairByHeading((*heading).isSpelledLike, true)
	m.pairByHeading((*heading).isSynonym, false)
	m.pairByRole()
	m.addParts()
	m.addRange()
	for _, field := range m.unmatched {
		m.ask(field)
	}

	var lines []Line
	for _, i := range unmatched {
		line := m.lines[m.fields[i]]
		line.Field = i
		lines = append(lines, line)
	}
	return lines
}

type mapper struct {
	table, file *Assignment
	fields      []*column
	unmatched   []*column // the fields that have no line yet
	unfilled    []*column // of the table
	lines       map[*column]Line
}

func (m *mapper) pair(field, to *column, isGuess bool) {
	line := Line{Column: to.Heading, Guess: isGuess}
	if isGuess {
		line.Examples = field.discreetExamples(m.table.roleOf(to))
	}
	m.lines[field] = line
	m.unmatched = slices.DeleteFunc(m.unmatched, func(c *column) bool { return c == field })
	m.unfilled = slices.DeleteFunc(m.unfilled, func(c *column) bool { return c == to })
}

// fieldOf returns the field that fills a column of the table so far, or nil.
func (m *mapper) fieldOf(to *column) *column {
	for _, field := range m.fields {
		if to != nil && (strings.EqualFold(field.Heading, to.Heading) || m.lines[field].Column == to.Heading) {
			return field
		}
	}
	return nil
}

// fitsType reports whether the values of a field could be stored in a column of the table.
func (c *column) fitsType(to *column) bool {
	switch {
	case c.isBlank():
		return true
	case to.Type.IsNumeric():
		return c.suits(Value)
	case to.Type.IsTemporal():
		return c.holdsDates() || c.mostly(compactDateCell)
	}
	return true
}

// pairByHeading pairs the fields and columns that are alike, unless either is like a second one.
func (m *mapper) pairByHeading(alike func(a, b *heading) bool, withRoles bool) {
	var pairs [][2]*column
	uses := map[*column]int{}
	for _, to := range m.unfilled {
		if !withRoles && m.table.roleOf(to) != NoRole {
			continue
		}
		for _, field := range m.unmatched {
			if alike(&field.words, &to.words) && field.fitsType(to) {
				pairs = append(pairs, [2]*column{field, to})
				uses[field]++
				uses[to]++
			}
		}
	}
	for _, p := range pairs {
		if uses[p[0]] == 1 && uses[p[1]] == 1 {
			m.pair(p[0], p[1], false)
		}
	}
}

func (m *mapper) pairByRole() {
	// The fields that have their columns already are evidence for the others, but take no other role.
	candidates, known := slices.Clone(m.unmatched), map[Role]string{}
	for role, to := range m.table.holders {
		if field := m.fieldOf(to); field != nil {
			known[Role(role)] = field.Heading
			candidates = append(candidates, field)
		}
	}
	m.file = assign(candidates, known)

	for role, field := range m.file.holders {
		to, basis := m.table.holders[role], m.file.basis[role]
		if !slices.Contains(m.unmatched, field) || !slices.Contains(m.unfilled, to) || !field.fitsType(to) {
			continue
		}
		if basis != byDefault && (m.file.faults[role] == "" || field.isBlank()) {
			m.pair(field, to, basis != byWords)
		}
	}
}

// addParts adds the time of day to its date, and the sign to its value. Leaving them out would change the results.
func (m *mapper) addParts() {
	rest := Assignment{columns: m.fields}
	for _, to := range m.table.columns {
		if to.Type.Kind != schema.Timestamp || m.fieldOf(to) == nil {
			continue
		}
		if clock := rest.clockOf(m.fieldOf(to)); slices.Contains(m.unmatched, clock) {
			m.pair(clock, to, clock.words.saysNothing())
		}
	}

	sign, value := m.file.holders[Sign], m.table.holders[Value]
	if slices.Contains(m.unmatched, sign) && m.fieldOf(value) != nil && m.file.basis[Sign] != byDefault {
		m.pair(sign, value, m.file.basis[Sign] != byWords || sign.isBlank())
	}

	for _, field := range m.file.valueParts {
		if slices.Contains(m.unmatched, field) && m.fieldOf(value) != nil {
			m.pair(field, value, true)
		}
	}
}

func (m *mapper) addRange() {
	field, low, high := m.file.holders[Range], m.table.holders[Low], m.table.holders[High]
	if !slices.Contains(m.unmatched, field) || !slices.Contains(m.unfilled, low) || !slices.Contains(m.unfilled, high) {
		return
	}
	m.pair(field, high, false)
	m.pair(field, low, m.file.basis[Range] != byWords)
	line := m.lines[field]
	line.High = high.Heading
	m.lines[field] = line
}

// ask lists the columns that a field might be meant for. Without any, the field is left out.
func (m *mapper) ask(field *column) {
	if field.isBlank() || field.words.identifies() {
		return
	}
	var line Line
	for _, to := range m.unfilled {
		if m.mayFill(field, to) {
			line.Choices = append(line.Choices, to.Heading)
		}
	}

	for _, role := range []Role{Patient, Unit} {
		if to := m.table.holders[role]; field.outranks(m.fieldOf(to), role) {
			line.Choices = append(line.Choices, to.Heading)
		}
	}

	if test := m.table.holders[Test]; m.tellsTestsApart(field, m.fieldOf(test)) {
		line.Choices = append(line.Choices, test.Heading)
	}

	// A part that is left out changes what the rest means.
	time, value := m.table.holders[Time], m.table.holders[Value]
	namesTime := field.words.HasAny(word.Time) && !field.words.HasAny(word.Birth)
	mayBeClock := field.mostly(clockCell) || namesTime && !field.holdsDates() ||
		field.words.saysNothing() && field.filled >= minRows && field.share(compactClockCell) == 1
	if date := m.fieldOf(time); time != nil && time.Type.Kind == schema.Timestamp && mayBeClock {
		hasClock := slices.ContainsFunc(m.fields, func(c *column) bool {
			return c.holdsClocks() && m.lines[c].Column == time.Heading
		})
		if date == nil || !hasClock && date.share(timedCell) == 0 {
			line.Choices = append(line.Choices, time.Heading)
		}
	}
	if value != nil && field.holdsSigns(0.7) {
		line.Choices = append(line.Choices, value.Heading)
	}

	if main := m.fieldOf(value); main != nil && field.words.score(Value) > 0 {
		if more, _ := field.beside(main, m.file.holders[Sign]); more > 0 {
			line.Choices = append(line.Choices, value.Heading)
		}
	}

	line.Choices = slices.Compact(line.Choices)
	if len(line.Choices) > 0 {
		line.Examples = field.discreetExamples(NoRole)
	}
	m.lines[field] = line
}

// tellsTestsApart reports whether a field is a better test than the one that has the column's name, which may be nil.
func (m *mapper) tellsTestsApart(field, named *column) bool {
	hasValues := m.file.holders[Value] != nil
	return named != nil && hasValues && m.file.mayBeTest(field) && m.file.fitOf(field).beats(m.file.fitOf(named))
}

// outranks reports whether a field suits the patient or the unit better than the one that has the column's name, which
// may be nil. "patient" may hold names beside an "MRN", and "unit" the ward beside "result units".
func (c *column) outranks(named *column, role Role) bool {
	typical := map[Role]*regexp.Regexp{Patient: identifierCell, Unit: unitCell}[role]
	return named != nil && c.words.score(role) >= sureScore && c.share(typical) > named.share(typical)+0.4
}

func (m *mapper) mayFill(field, to *column) bool {
	role := m.table.roleOf(to)
	switch {
	case field.words.score(role) > 0, field.words.isSpelledLike(&to.words):
		return true
	case role == Time && field.words.saysNothing():
		return field.fitsType(to)
	case !field.fitsType(to) || role != NoRole && !field.suits(role):
		return false
	case role == Low || role == High:
		return field.words.saysNothing() || field.words.HasAny(word.Low|word.High|word.Reference|word.From|word.To)
	case role == Time || role == Test || role == Value: // without these, a row is no result
		return !field.words.HasAny(word.Comment | word.Sex | word.Age | word.Ward | word.Site)
	case role == Patient || role == ResultID || role == SampleID:
		hasVariety := role == Patient || 20*len(field.counts) > field.filled
		return hasVariety && (field.mostly(identifierCell) || role == Patient && field.words.saysNothing())
	}
	isUnclear := field.words.saysNothing() || role == NoRole && to.words.saysNothing()
	return isUnclear || field.words.HasAny(to.words.Concepts&^anyNumber)
}
