package spreadsheet

import (
	"cmp"
	"fmt"
	"slices"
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
	mergedAcross
	mergedDown
	superscript
	strayText
	unusedRow
	zeroOfNothing
	staleFormula
	resultInFormat
	conditionalResult
	summaryRow
	findingCount
)

var findingTexts = [findingCount]struct{ noun, consequence string }{
	errorValue:    {"error value", "read as text, such as #DIV/0!"},
	percentage:    {"percentage", "read as stored, so 5.4% is 0.054"},
	longNumber:    {"long number", "a spreadsheet keeps only 15 digits, so identifiers must be entered as text"},
	hiddenRow:     {"hidden or filtered row", "loaded like any other"},
	mergedDown:    {"merged range", "only the first row has the value; declare merged=fill to repeat it in the others"},
	superscript:   {"superscript", "kept as text after a ^"},
	strayText:     {"Text cell", "read like the other numbers or dates of the column, which are the majority"},
	unusedRow:     {"unused row", "skipped, having only formulas without input; declare filler=keep if that is wrong"},
	zeroOfNothing: {"formula", "loaded as 0, although it was calculated from empty cells"},
	mergedAcross:  {"merged range", "only the first cell of a range has a value; the others are NULL"},
	staleFormula:  {"formula", "the stored results were read, but the workbook says that they may be out of date"},

	resultInFormat:    {"formatted result", "read as shown, with the comparison sign or word of the number format"},
	conditionalResult: {"conditional number format", "read as stored, without the comparison sign or word it may show"},
	summaryRow:        {"summary row", "skipped, being computed from the rows above; declare filler=keep to load it"},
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
	book  *Workbook
	sheet *Sheet

	at, last    position // the current cell, and the last one with a value
	rowHidden   bool
	tableStart  int // the first row with several values
	firstNumber int // the first row with a number
	widest      int // the most cells in a row
	use         rowUse
	shared      map[string]formula // by ID
	found       [findingCount]occurrences
	calculated  bool // some formula has a result other than 0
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
		return s.addMerged(p.attr("ref"))
	case p.tag() == "col" && p.depth == 3:
		s.addColumns(p)
	}
	return nil
}

func (s *scanner) addColumns(p *parser) {
	if width, err := strconv.ParseFloat(p.attr("width"), 64); !p.flag("hidden") && (err != nil || width > 0) {
		return
	}
	first, _ := strconv.Atoi(p.attr("min"))
	last, _ := strconv.Atoi(p.attr("max"))
	for column := max(first, 1); column <= min(last, maxColumns) && !s.sheet.hidden.has(column); column++ {
		s.sheet.hidden.add(column)
	}
}

func (s *scanner) addCell(stored storedCell) error {
	if stored.formula && !stored.hasValue {
		return notCalculated(s.at)
	}
	if stored.formula && s.book.stale {
		s.found[staleFormula].add(s.at)
		s.calculated = s.calculated || stored.value != "0"
	}
	if s.at.valid() && stored.formula {
		s.trackUse(stored)
	}
	keepEmpty := s.book.exact && stored.hasValue
	if stored.value == "" && !keepEmpty {
		return nil
	}
	if !s.at.valid() || !s.at.after(s.last) {
		return damaged("the cell after %s is out of order, or beyond %d rows and %d columns",
			s.last, MaxRows, maxColumns)
	}

	format := s.book.format(stored.style)
	s.beginRow()
	c, err := s.render(stored, format)
	if err != nil || c.text == "" && !keepEmpty {
		return err
	}
	if !stored.formula {
		s.trackUse(stored) // only now, because a shared string may be empty
	}
	s.observe(c, format.text)
	if err := s.book.cells.writeCell(c); err != nil {
		return err
	}
	return s.book.opts.CheckSize(s.book.cells.size) // one long shared string can be repeated any number of times
}

func (s *scanner) observe(c cell, asText bool) {
	if c.row == s.last.row {
		s.tableStart = cmp.Or(s.tableStart, c.row)
	} else if s.rowHidden {
		s.found[hiddenRow].add(c.position)
	}
	s.last = c.position
	if c.kind == numberCell {
		s.firstNumber = cmp.Or(s.firstNumber, c.row)
	}

	sheet := s.sheet
	sheet.left, sheet.right = min(sheet.left, c.column), max(sheet.right, c.column)
	if plain := c.plainText(); len(plain) < len(c.text) {
		if strings.Contains(c.text, superscriptMark) {
			s.found[superscript].add(c.position)
		}
		sheet.annotated = true
		c.text = plain
	}
	counts := sheet.columns[c.column]
	if counts == nil {
		counts = &columnCounts{}
		sheet.columns[c.column] = counts
	}
	counts.addFormat(c, asText)
	counts.add(c)
}

func notCalculated(at position) error {
	return errs.New(errs.Meaning, "formula-not-calculated", "the formula in cell %s has never been calculated", at).
		WithHint("open the workbook in a spreadsheet program, recalculate it and save it")
}

// finish checks the sheet as a whole and reports the findings.
func (s *scanner) finish() error {
	s.endRow()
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

	slices.SortFunc(sheet.down, func(a, b area) int { return a.first().compare(b.first()) })
	for _, column := range sheet.allColumns() {
		if n := sheet.columns[column]; n != nil && !n.isText() {
			s.found[strayText].count += n.asText.count
			s.found[strayText].first = cmp.Or(s.found[strayText].first, n.asText.first)
		}
	}
	for kind, o := range s.found {
		if text := findingTexts[kind]; o.count > 0 {
			sheet.Warnings = append(sheet.Warnings, fmt.Sprintf("sheet %q has %s (first at %s): %s",
				sheet.Name, plural.Count(o.count, text.noun), o.first, text.consequence))
		}
	}
	return nil
}
