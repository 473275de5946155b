package pseudonym

import (
	"slices"
	"strings"
	"unicode"
)

// The bounds of the sample from which the screen learns what identifiers look like.
const (
	sampleRecords = 1000
	sampleBytes   = 8 << 20
)

// screen looks for identifiers outside their column, in records that have the right number of cells:
//
//	patient,test,note
//	P1042,K,rerun of P1042     a copy of the record's own identifier
//	,P2077,K                   a shift: the usual shape is missing in its column, and stands in another
//	P3110,K,twin of P3111      a mention: the usual letters, with as many digits
//
// It is a heuristic, with memory that does not grow with the file.
type screen struct {
	faults  *Refusal
	labels  string // the file's name and headings
	columns []column
	keys    []int // the replaced columns

	records int64
	echoes  map[[2]int]int64 // by key and other column: records in which both hold the same short identifier
	line    int64            // of the first record

	sample   []sampled
	size     int
	profiles map[int]profile // by key
}

type sampled struct {
	line  int64
	cells []string
}

// profile describes the identifiers of one column.
type profile struct {
	shape      shape
	template   template
	lettered   bool         // so the template does not match a measurement or a date
	lookalikes map[int]bool // columns that have the same shape in ordinary records, such as sample numbers
}

func (p *profile) occursIn(cell string) bool {
	return p.shape.occursIn(cell) || p.template.occursIn(cell, true)
}

// isMentionedIn is stricter than occursIn, for text that gives no other cause for doubt.
func (p *profile) isMentionedIn(text string) bool {
	return p.lettered && p.template.occursIn(text, false)
}

func (s *screen) addColumn(c column) {
	if c.treatment == replaced {
		s.keys = append(s.keys, len(s.columns))
	}
	s.columns = append(s.columns, c)
	if c.treatment != unchecked {
		s.labels += "\n" + c.heading
	}
}

// observe checks a record whose identifiers are canonical. It does not retain the slice.
func (s *screen) observe(line int64, cells []string) {
	if s.records++; s.records == 1 {
		s.line = line
		s.echoes, s.profiles = map[[2]int]int64{}, map[int]profile{}
	}
	for _, key := range s.keys {
		s.findCopies(line, cells, key)
	}
	if len(s.profiles) == len(s.keys) {
		s.findStrays(line, cells)
		return
	}

	s.sample = append(s.sample, sampled{line, slices.Clone(cells)})
	for _, cell := range cells {
		s.size += len(cell) + 16
	}
	if len(s.sample) == sampleRecords || s.size > sampleBytes {
		s.drainSample()
	}
}

func (s *screen) findCopies(line int64, cells []string, key int) {
	identifier := cells[key]
	if identifier == "" || isPseudonym(identifier) {
		return
	}

	distinctive := isDistinctive(identifier)
	if distinctive && containsWord(s.labels, identifier) {
		s.faults.add(line, "its %q is also in the file's name or header", s.columns[key].heading)
	}
	for i, cell := range cells {
		switch {
		case s.columns[i].treatment != checked || !containsWord(cell, identifier):
		case distinctive:
			s.faults.suspect(line, s.columns[i], "repeats the identifier")
		case len(identifier) > 4 || strings.TrimSpace(cell) == identifier: // a shorter one is part of many dates
			s.echoes[[2]int{key, i}]++
		}
	}
}

func (s *screen) findStrays(line int64, cells []string) {
	for _, key := range s.keys {
		p, known := s.profiles[key]
		if !known || key >= len(cells) {
			continue
		}

		unusual := !p.shape.admits(cells[key])
		for i, cell := range cells {
			switch c := s.columns[i]; {
			case c.treatment != checked:
			case unusual && !p.lookalikes[i] && p.occursIn(cell):
				s.faults.suspect(line, c, "seems to hold the identifier; are the cells shifted?")
			case p.isMentionedIn(cell) && !(isDistinctive(cells[key]) && containsWord(cell, cells[key])): // not a copy
				s.faults.suspect(line, c, "seems to hold an identifier")
			}
		}
	}
}

// drainSample learns from the sample and checks it. A column that is empty so far waits for the next sample.
func (s *screen) drainSample() {
	for _, key := range s.keys {
		if _, known := s.profiles[key]; !known {
			s.learn(key)
		}
	}
	for _, r := range s.sample {
		s.findStrays(r.line, r.cells)
	}
	s.sample, s.size = nil, 0
}

func (s *screen) learn(key int) {
	var usual shape
	byShape := map[shape][]sampled{}
	for _, r := range s.sample {
		if key >= len(r.cells) || r.cells[key] == "" || isPseudonym(r.cells[key]) {
			continue
		}
		own := shapeOf(r.cells[key])
		byShape[own] = append(byShape[own], r)
		if len(byShape[own]) > len(byShape[usual]) {
			usual = own
		}
	}
	if len(byShape) == 0 {
		return
	}

	example := byShape[usual][len(byShape[usual])/2].cells[key]
	p := profile{
		shape: usual, template: templateOf(example), lettered: strings.ContainsFunc(example, unicode.IsLetter),
		lookalikes: map[int]bool{},
	}
	hits := make([]int, len(s.columns))
	for _, r := range byShape[usual] {
		for i, cell := range r.cells {
			if p.occursIn(cell) {
				hits[i]++
				p.lookalikes[i] = 100*hits[i] >= len(byShape[usual])
			}
		}
	}
	s.profiles[key] = p
}

// finish also reports the columns that repeat short identifiers too often for chance.
func (s *screen) finish() {
	s.drainSample()
	for _, key := range s.keys {
		p := s.profiles[key]
		for i, c := range s.columns {
			if c.treatment != unchecked && p.isMentionedIn(c.heading) {
				s.faults.add(s.line, "the heading of column %d seems to hold an identifier", i+1)
			}
			if 2*s.echoes[[2]int{key, i}] > s.records {
				s.faults.suspect(s.line, c, "repeats the identifier in most records")
			}
		}
	}
}
