package dialect

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/assaydb/assay/storage/errs"
)

// List marks a file as a list of people, in which a skipped line may be somebody's opt-out.
type List struct {
	Columns []string // of the identifiers
	// Strict doubts every skipped line. It is false for a file of results, whose titles and units are routine, and in
	// which only a line with something like an identifier is doubted.
	Strict bool
}

// IsStrict may be called on nil.
func (l *List) IsStrict() bool { return l != nil && l.Strict }

// guess is a line that was skipped for its looks, and the options with which the sender can decide.
type guess struct {
	SkippedLine
	role       string
	keep, skip string
}

func (l *layout) addGuesses(skipped []record, role, keep, skip string) {
	for _, x := range skipped {
		l.guesses = append(l.guesses, guess{NewSkippedLine(x.line, []byte(x.raw)), role, keep, skip})
	}
}

// CheckSkipped refuses a list of people of which a line was skipped on a guess. trailer has the records that the scan
// has set aside. It accepts any file if list is nil.
func (f *File) CheckSkipped(list *List, trailer []SkippedLine) error {
	if list == nil || f.layout == nil {
		return nil
	}

	guesses := slices.Clone(f.layout.guesses)
	if f.Dialect.Trailer == nil {
		for _, line := range slices.Backward(trailer) {
			guesses = append(guesses, guess{line, "a trailer", "trailer=0", "trailer=" + strconv.Itoa(len(trailer))})
		}
	}
	for _, g := range guesses {
		cells := g.Cells(f.Dialect.Delimiter)
		if cells != nil && (list.Strict || f.hasIdentifier(cells, list.Columns)) {
			return errs.New(errs.Meaning, "list-incomplete", "line %d looks like %s, but may be an entry of a list of "+
				"people; nothing was loaded", g.Line, g.role).
				WithHint("declare %s if it is no entry, or %s to load it", g.skip, g.keep)
		}
	}
	return nil
}

// Cells splits the line without regard to quotes. It returns nil for a blank line or a rule, which name nobody.
func (s SkippedLine) Cells(delimiter string) []string {
	if strings.Trim(s.Text, `-=_+:" `+delimiters+delimiter) == "" {
		return nil
	}
	cells := strings.Split(s.Text, delimiter)
	for i := range cells {
		cells[i] = strings.Trim(cells[i], `" `)
	}
	return cells
}

// IsTotal reports whether the first cell of a line labels it as a total or a statistic.
func IsTotal(cells []string) bool {
	return totalLabel.MatchString(cells[0]) || statisticLabel.MatchString(cells[0])
}

// hasIdentifier reports whether a line as wide as the table has a number or a code in one of some columns.
func (f *File) hasIdentifier(cells, columns []string) bool {
	if len(cells) < f.SentWidth() || IsTotal(cells) || strings.HasSuffix(cells[0], ":") {
		return false
	}
	for field, cell := range cells[:f.SentWidth()] {
		isNamed := func(column string) bool {
			return SameName(f.Names[field], column) || field < len(f.Headings) && SameName(f.Headings[field], column) ||
				column == fmt.Sprint("col_", field+1)
		}
		isCode := strings.ContainsFunc(cell, isDigit) && !strings.Contains(cell, " ") && kindOf(cell) != kindDate
		if isCode && slices.ContainsFunc(columns, isNamed) {
			return true
		}
	}
	return false
}

// mayBeEntry reports whether a line that passes for units is rather a record: it has no unit, but something with a
// digit below a heading such as patient. Nothing else tells that a table will later serve as a list.
func (g *detector) mayBeEntry(x record) bool {
	if g.cfg.List.IsStrict() {
		return SkippedLine{Text: x.raw}.Cells(g.dialect.Delimiter) != nil
	}
	isUnit := func(cell string) bool { return unitPattern.MatchString(strings.TrimSpace(cell)) }
	for j, cell := range x.cells[:min(len(x.cells), len(g.header.cells))] {
		if subjectName.MatchString(strings.TrimSpace(g.header.cells[j])) && strings.ContainsFunc(cell, isDigit) {
			return !slices.ContainsFunc(x.cells, isUnit)
		}
	}
	return false
}
