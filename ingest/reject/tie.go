package reject

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/plural"
	"github.com/assaydb/assay/storage/schema"
)

// Amendment is a live delivery that has corrected some lines.
type Amendment struct {
	ID    schema.ID
	Lines Lines // nil if it did not record them
}

// Amendments are those of one delivery.
type Amendments []Amendment

// Corrector returns the amendment that corrected a line, or the zero ID.
func (all Amendments) Corrector(line int64) schema.ID {
	for _, a := range all {
		if a.Lines.Contains(line) {
			return a.ID
		}
	}
	return schema.ID{}
}

// IsOpen reports whether some line of a reject is still to be corrected.
func (all Amendments) IsOpen(r *Record) bool {
	for i := range r.JoinedLines() {
		if all.Corrector(r.Line + i).IsZero() {
			return true
		}
	}
	return false
}

type rejectedLine struct {
	fingerprint
	line      int64
	following int64 // further lines of the same reject

	earlier bool        // an earlier amendment corrected it
	by      *correction // this file's correction
}

func (r *rejectedLine) open() bool { return !r.earlier && r.by == nil }

// matching assigns corrections to rejected lines.
type matching struct {
	lines       []rejectedLine // ascending
	earlier     Amendments
	index       *cellIndex // built on first use
	comparisons int
}

// Tie returns the rejected lines that the records correct, and warnings. It fails if a line would be corrected twice,
// or if a record's line is unclear.
//
// The stronger evidence goes first, so that a doubtful record cannot take the line of a certain one: the error column,
// then equality of all cells that were not at fault, then similarity. If as many records as lines remain after that,
// they are paired in order, provided that each pair has something in common.
func (c *Corrections) Tie(rejects *Reader, origin *Origin, earlier Amendments) (Lines, []string, error) {
	if err := c.checkErrorColumn(); err != nil {
		return nil, nil, err
	}

	m, parser := &matching{earlier: earlier}, c.newRejectParser(origin)
	err := rejects.Each(func(r *Record) error {
		m.lines = parser.appendLines(m.lines, r)
		return nil
	})
	if err != nil {
		return nil, nil, err
	}
	for i := range m.lines {
		m.lines[i].earlier = !earlier.Corrector(m.lines[i].line).IsZero()
	}

	pending := make([]*correction, len(c.records))
	for i := range c.records {
		pending[i] = &c.records[i]
	}
	for _, find := range []func(*correction) int{m.byLabel, m.byCells, m.bySimilarity} {
		if pending, err = m.assign(pending, find); err != nil {
			return nil, nil, err
		}
	}
	if err := m.assignRest(pending); err != nil {
		return nil, nil, err
	}

	var corrected Lines
	for i := range m.lines {
		if m.lines[i].by != nil {
			corrected = corrected.with(m.lines[i].line)
		}
	}
	return corrected, c.changedCells(m.lines), nil
}

// assign ties each record to the index that find returns, and returns those for which that is -1.
func (m *matching) assign(records []*correction, find func(*correction) int) (rest []*correction, err error) {
	for _, c := range records {
		i := find(c)
		if i < 0 {
			rest = append(rest, c)
			continue
		}
		if !m.lines[i].open() {
			return nil, m.repeated(c, &m.lines[i])
		}

		// With its quote mended, one record may cover several joined lines.
		for k := i; k <= i+int(min(m.lines[i].following, max(0, c.lines-1))) && m.lines[k].open(); k++ {
			m.lines[k].by = c
		}
	}
	return rest, nil
}

func (m *matching) repeated(c *correction, r *rejectedLine) error {
	if r.by != nil {
		return errs.New(errs.Meaning, "amends-repeated",
			"lines %d and %d of the file both correct rejected line %d; nothing was loaded", r.by.line, c.line, r.line).
			WithHint("remove one of them; if they correct different lines, keep the error column of the download")
	}
	return errs.New(errs.Meaning, "amends-repeated",
		"line %d of the file corrects rejected line %d, which delivery %s has corrected already; nothing was loaded",
		c.line, r.line, m.earlier.Corrector(r.line)).WithHint(RepeatedHint)
}

// RepeatedHint is the advice for a line that another delivery has corrected.
const RepeatedHint = "download the rejected lines again, to get only the open ones; to change a correction, revert " +
	"it first; if it was rejected in turn, correct that delivery"

func (m *matching) byLabel(c *correction) int {
	i, found := slices.BinarySearchFunc(m.lines, c.label, func(r rejectedLine, line int64) int {
		return cmp.Compare(r.line, line)
	})
	if !found || !m.lines[i].open() && m.lines[i].following > 0 { // joined lines share their label
		return -1
	}
	return i
}

func (m *matching) byCells(c *correction) int {
	if c.cells == nil {
		return -1
	}
	if m.index == nil {
		m.index = newCellIndex(m.lines)
	}
	return m.index.find(c.cells)
}

// maxComparisons bounds the work of bySimilarity, which compares each record with each line.
const maxComparisons = 1 << 28

// bySimilarity finds the one line that is most like a record, and at least half like it.
func (m *matching) bySimilarity(c *correction) int {
	m.comparisons += len(m.lines) * max(1, len(c.cells), len(c.words))
	if m.comparisons > maxComparisons {
		return -1
	}

	best, most := -1, 0.0
	unique := false
	for i := range m.lines {
		r := &m.lines[i]
		switch s := r.similarity(&c.fingerprint); {
		case s < most, s < 0.5, s == 0.5 && !r.open():
		case s > most, r.open() && !m.lines[best].open():
			best, most = i, s
			unique = true
		case r.open() && !r.equal(&m.lines[best].fingerprint):
			unique = false
		}
	}
	if !unique {
		return -1
	}
	return best
}

func (m *matching) assignRest(records []*correction) error {
	if len(records) == 0 {
		return nil
	}

	var open []*rejectedLine
	for i := range m.lines {
		if m.lines[i].open() {
			open = append(open, &m.lines[i])
		}
	}
	related := func(r *rejectedLine, c *correction) bool { return r.isBlank() || r.similarity(&c.fingerprint) > 0 }
	if !slices.EqualFunc(open, records, related) {
		return errs.New(errs.Meaning, "amends-unmatched",
			"%s cannot be tied to one rejected line (first in line %d); nothing was loaded",
			plural.Count(len(records), "record"), records[0].line).
			WithHint("download the rejected lines and keep their error column; append new records separately")
	}
	for i, r := range open {
		r.by = records[i]
	}
	return nil
}

// changedCells warns of each column in which a correction differs from a cell that was sound.
func (c *Corrections) changedCells(lines []rejectedLine) (warnings []string) {
	for field, h := range c.hashers {
		var first *rejectedLine
		count := 0
		for i := range lines {
			r := &lines[i]
			if r.by == nil || r.cells == nil || r.by.cells == nil {
				continue
			}
			if was, is := r.cells[field], r.by.cells[field]; was != 0 && is != 0 && was != is {
				first = cmp.Or(first, r)
				count++
			}
		}

		if count > 0 && len(warnings) < MaxProblems {
			warnings = append(warnings, fmt.Sprintf("column %q was not at fault, but changed in %s (first in line %d, "+
				"which corrects rejected line %d); check that a spreadsheet has not altered it",
				h.column, plural.Count(count, "correction"), first.by.line, first.line))
		}
	}
	return warnings
}
