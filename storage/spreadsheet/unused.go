package spreadsheet

// A template has its formulas filled down further than anybody has typed:
//
//	P5   162   =B6/18 (9)
//	           =B7/18 (0)
//
// Row 7 is no result of 0. A row of nothing but formulas can also be data, fetched from another sheet or calculated
// from the row above, so a row counts as unused only if its formulas show that their input is missing.

import (
	"regexp"
	"slices"
	"strings"
)

// formula is the text of a formula, and the cell for which it was written.
type formula struct {
	text   string
	origin position
}

// references is what a formula reads.
type references struct {
	columns  []int // cells of its own row
	tableRow bool  // unknown cells of its own row, as in Results[[#This Row],[mg]]
	linked   bool  // cells of another sheet that change from row to row
	other    bool
}

var formulaToken = regexp.MustCompile(`"[^"]*"|'[^']*'|\[#This Row\]|\[@|!?[\w$.:]+[(\[]?`)

// references analyses the formula as it applies to a cell that shares it.
func (f formula) references(at position) (r references) {
	for _, span := range formulaToken.FindAllStringIndex(f.text, maxColumns) {
		switch token := f.text[span[0]:span[1]]; {
		case token[0] == '"' || strings.HasPrefix(f.text[span[1]:], "!"): // a string, or the name of a sheet
		case token[0] == '[':
			r.tableRow = true
		case token[0] == '!' && (strings.Count(token, "$") < 2 || strings.Contains(token, ":")):
			r.linked = true
		case token[0] == '!' || token == "ROW(" || token == "TODAY(" || token == "NOW(":
			r.other = true
		default:
			r.addRange(token, f.origin, at)
		}
	}
	return r
}

func (r *references) addRange(token string, origin, at position) {
	for ref := range strings.SplitSeq(token, ":") {
		switch to := parsePosition(strings.ReplaceAll(ref, "$", "")); {
		case !to.valid():
		case to.row != origin.row || strings.LastIndexByte(ref, '$') > 0:
			r.other = true
		case ref[0] == '$':
			r.columns = append(r.columns, to.column)
		default:
			r.columns = append(r.columns, min(max(1, to.column+at.column-origin.column), maxColumns))
		}
	}
}

var aggregateCall = regexp.MustCompile(`\b(?:SUM|AVERAGE|MEDIAN|GEOMEAN|STDEV|VAR|COUNT|MIN|MAX|SUBTOTAL|QUARTILE|` +
	`PERCENTILE)[A-Z.]*\((?:\d+,)?([A-Z]+\d+):([A-Z]+\d+)[,)](\+1)?`)

// summarizes reports whether a formula aggregates the cells above it. MAX(A$1:A6)+1 only numbers its row.
func (f formula) summarizes() bool {
	if !strings.Contains(f.text, ":") {
		return false
	}
	call := aggregateCall.FindStringSubmatch(strings.ReplaceAll(f.text, "$", ""))
	if call == nil || call[3] != "" {
		return false
	}
	from, to := parsePosition(call[1]), parsePosition(call[2])
	ownColumn := from.column == f.origin.column && to.column == f.origin.column
	return ownColumn && from.row < to.row && to.row < f.origin.row
}

// rowUse collects the evidence of whether a row is in use.
type rowUse struct {
	first     position // of its first cell with a value or a formula
	cells     int
	present   bitset // their columns
	read      bitset // the columns that its formulas read
	tableRow  bool
	emptyLink bool // a link gives 0 in a column of text
	entered   bool // somebody has provided a value
	visible   bool // some cell is not empty
	number    bool // somebody has entered a number or a date
	summary   bool // a formula sums up the cells above it

	before [findingCount]occurrences
}

// resolve returns a cell's formula. Excel stores one that was filled down only in its first cell.
func (s *scanner) resolve(c storedCell) formula {
	const maxFormulaBytes, maxShared = 8192, 1024
	if c.source == "" {
		return s.shared[c.sharedID]
	}

	f := formula{c.source, s.at}
	if c.sharedID != "" && len(c.source)+len(c.sharedID) <= maxFormulaBytes {
		if len(s.shared) == maxShared {
			clear(s.shared) // a formula that is unknown counts as a value
		}
		s.shared[c.sharedID] = f
	}
	return f
}

// beginRow ends the previous row if the current cell is the first of its own.
func (s *scanner) beginRow() {
	if u := &s.use; u.first.row != s.at.row {
		s.endRow()
		*u = rowUse{first: s.at, present: u.present[:0], read: u.read[:0], before: s.found}
	}
}

// trackUse adds the current cell, which has a value or a formula, to its row.
func (s *scanner) trackUse(c storedCell) {
	s.beginRow()
	u := &s.use
	u.cells++
	u.present.add(s.at.column)
	u.visible = u.visible || c.value != ""
	if !c.formula {
		u.entered = true
		u.number = u.number || c.kind == "" || c.kind == "n"
		return
	}

	f, zero := s.resolve(c), c.value == "0"
	u.summary = u.summary || !u.number && f.summarizes()
	if u.entered && !zero {
		return
	}
	refs := f.references(s.at)
	mayHaveValue := func(column int) bool { return column > s.at.column || u.present.has(column) }
	if zero && len(refs.columns) > 0 && !slices.ContainsFunc(refs.columns, mayHaveValue) {
		s.found[zeroOfNothing].add(s.at)
	}

	for _, column := range refs.columns {
		u.read.add(column)
	}
	switch counts := s.sheet.columns[s.at.column]; {
	case refs.tableRow:
		u.tableRow = true
	case len(refs.columns) > 0 || c.value == "" || c.kind == "e":
	case refs.linked && zero:
		u.emptyLink = u.emptyLink || counts != nil && counts.linksText
	case refs.linked || !refs.other:
		u.entered = true
		if counts != nil {
			counts.linksText = c.kind == "str"
		}
	}
}

func (s *scanner) endRow() {
	u := &s.use
	s.widest = max(s.widest, u.cells)
	if u.summary && !u.number && !s.book.opts.KeepUnused {
		s.sheet.unused.add(u.first.row)
		s.found[summaryRow].add(u.first)
		return
	}
	if u.entered || !u.visible || s.book.opts.KeepUnused || s.tableStart == 0 || s.tableStart == u.first.row {
		return
	}

	lacksInput := u.emptyLink || u.tableRow && u.cells < s.widest
	for column := range 64 * len(u.read) {
		lacksInput = lacksInput || u.read.has(column) && !u.present.has(column)
	}
	if lacksInput {
		s.sheet.unused.add(u.first.row)
		for _, kind := range []finding{errorValue, percentage, hiddenRow, zeroOfNothing} {
			s.found[kind] = u.before[kind]
		}
		s.found[unusedRow].add(u.first)
	}
}
