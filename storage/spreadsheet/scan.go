package spreadsheet

import (
	"cmp"
	"fmt"
	"regexp"
	"strconv"
	"strings"

	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/plural"
)

// finding is something about a sheet that its sender should know.
type finding int

const (
	errorValue finding = iota
	percentage
	longNumber
	hiddenRow
	mergedRange
	staleFormula
	findingCount
)

var findingTexts = [findingCount]struct{ noun, consequence string }{
	errorValue:   {"error value", "read as text, such as #DIV/0!"},
	percentage:   {"percentage", "read as stored, so 5.4% is 0.054"},
	longNumber:   {"long number", "a spreadsheet keeps only 15 digits, so identifiers must be entered as text"},
	hiddenRow:    {"hidden or filtered row", "loaded like any other"},
	mergedRange:  {"merged range", "only the first cell of a range has a value; the others are NULL"},
	staleFormula: {"formula", "the stored results were read, but the workbook says that they may be out of date"},
}

type occurrences struct {
	count int
	first position
}

func (o *occurrences) add(at position) {
	o.count++
	o.first = cmp.Or(o.first, at)
}

// scanner is the first pass over a sheet. It spools the cells, because the width of the table and its decimal separator
// are known only at the end.
type scanner struct {
	book  *workbook
	sheet *Sheet
	check func(size int64) error

	at, last   position // the current cell, and the last one with a value
	rowHidden  bool
	tableStart int // the first row with several values
	columns    map[int]*columnCounts
	found      [findingCount]occurrences
	calculated bool // some formula has a result other than 0
}

func (s *scanner) visit(p *parser) error {
	switch {
	case p.tag() == "row" && p.depth == 3:
		s.at, s.rowHidden = position{row: s.at.row + 1}, p.flag("hidden")
		if ref := p.attr("r"); ref != "" {
			s.at.row, _ = strconv.Atoi(ref)
		}
	case p.tag() == "c" && p.depth == 4:
		s.at.column++
		if ref := p.attr("r"); ref != "" {
			s.at = parsePosition(ref)
		}
		return s.addCell(readStoredCell(p))
	case p.tag() == "mergeCell":
		from, _, _ := strings.Cut(p.attr("ref"), ":")
		if at := parsePosition(from); at.row >= s.tableStart && at.row <= s.last.row {
			s.found[mergedRange].add(at)
		}
	}
	return nil
}

func (s *scanner) addCell(stored storedCell) error {
	if stored.formula && !stored.hasValue {
		return notCalculated(s.at)
	}
	if stored.formula && s.book.stale {
		s.found[staleFormula].add(s.at)
		s.calculated = s.calculated || stored.value != "0"
	}
	if stored.value == "" {
		return nil
	}
	if !s.at.valid() || !s.at.after(s.last) {
		return damaged("the cell after %s is out of order, or beyond %d rows and %d columns",
			s.last, MaxRows, maxColumns)
	}

	c, err := s.render(stored)
	if err != nil || c.text == "" {
		return err
	}
	s.observe(c)
	if err := s.sheet.add(c); err != nil {
		return err
	}
	return s.check(s.sheet.cells.size) // one long shared string can be repeated any number of times
}

func (s *scanner) observe(c cell) {
	if c.row == s.last.row {
		s.tableStart = cmp.Or(s.tableStart, c.row)
	} else if s.rowHidden {
		s.found[hiddenRow].add(c.position)
	}
	s.last = c.position

	if s.columns[c.column] == nil {
		s.columns[c.column] = &columnCounts{}
	}
	s.columns[c.column].add(c)
}

func notCalculated(at position) error {
	return errs.New(errs.Meaning, "formula-not-calculated", "the formula in cell %s has never been calculated", at).
		WithHint("open the workbook in a spreadsheet program, recalculate it and save it")
}

// finish checks the sheet as a whole and reports the findings.
func (s *scanner) finish() error {
	sheet := s.sheet
	switch formulas := s.found[staleFormula]; {
	case s.last.row == 0:
		return errs.New(errs.Invalid, "empty-file", "sheet %q is empty", sheet.Name)
	case formulas.count > 0 && !s.calculated: // libraries store 0 and leave the calculation to Excel
		return notCalculated(formulas.first)
	case int64(s.last.row)*int64(sheet.right) > maxGridCells:
		return tooLarge("sheet %q extends to %s, which is more than %d cells",
			sheet.Name, position{s.last.row, sheet.right}, maxGridCells)
	}

	for kind, o := range s.found {
		if text := findingTexts[kind]; o.count > 0 {
			sheet.Warnings = append(sheet.Warnings, fmt.Sprintf("sheet %q has %s (first at %s): %s",
				sheet.Name, plural.Count(o.count, text.noun), o.first, text.consequence))
		}
	}
	return nil
}

// columnCounts is a column's evidence for the decimal separator of numbers that were entered as text, such as <0,5.
type columnCounts struct{ cells, numbers, commas, points int }

var textNumber = regexp.MustCompile(`^[<>=≤≥ ]*[-+−]?(\d+)(?:([.,])(\d+))? *$`)

func (n *columnCounts) add(c cell) {
	if n.cells++; c.numeric {
		n.numbers++
		return
	}
	parts := textNumber.FindStringSubmatch(c.text)
	if parts == nil {
		return
	}

	n.numbers++
	switch whole, separator, fraction := parts[1], parts[2], parts[3]; {
	case len(fraction) == 3 && len(whole) <= 3 && whole != "0": // may be thousands
	case separator == ",":
		n.commas++
	case separator == ".":
		n.points++
	}
}

// usesDecimalComma polls the columns that hold mostly numbers.
func (s *scanner) usesDecimalComma() bool {
	balance := 0
	for _, n := range s.columns {
		if 2*n.numbers >= n.cells {
			balance += n.commas - n.points
		}
	}
	return balance > 0
}
