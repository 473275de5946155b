package dialect

import (
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/assaydb/assay/ingest/csvscan"
)

// record is a copy of a scanned record, prepared for the heuristics.
type record struct {
	line     int64 // in the file
	row      int64 // of a sheet, whose cells may have several lines
	raw      string
	cells    []string // nil if the record is faulty
	kinds    []cellKind
	filled   int  // cells that are not blank
	quoted   bool // the first cell is
	afterGap bool // a blank line precedes it
}

func newRecord(cells []string) record {
	r := record{cells: cells, kinds: make([]cellKind, len(cells))}
	for j, cell := range cells {
		if r.kinds[j] = kindOf(cell); r.kinds[j] != kindBlank {
			r.filled++
		}
	}
	return r
}

func copyRecord(ch *csvscan.Chunk, rec *csvscan.Record, escape byte) record {
	r, raw := record{}, string(ch.Raw(rec))
	if rec.Fault == csvscan.NoFault {
		r = newRecord(cellsWithin(raw, ch, rec, escape))
		r.quoted = ch.Row(rec)[0].Quoted()
	}
	r.line, r.raw = rec.Line, raw
	return r
}

// cellsWithin is cells, but cuts them from a copy of the record's text if it can.
func cellsWithin(raw string, ch *csvscan.Chunk, rec *csvscan.Record, escape byte) []string {
	out := make([]string, 0, rec.Fields)
	for _, f := range ch.Row(rec) {
		if f.Escaped() || f.Start < rec.Start || f.End() > rec.End {
			return cells(ch, rec, escape)
		}
		cell := raw[f.Start-rec.Start : f.End()-rec.Start]
		if !utf8.ValidString(cell) {
			return cells(ch, rec, escape)
		}
		out = append(out, cell)
	}
	return out
}

func (r record) faulty() bool    { return r.cells == nil }
func (r record) blank() bool     { return r.filled == 0 && !r.faulty() }
func (r record) hasValues() bool { return slices.ContainsFunc(r.kinds, cellKind.isValue) }

func (r record) nextLine() int64 { return r.line + csvscan.Lines([]byte(r.raw)) }

// used returns the number of cells up to the last one that is not blank.
func (r record) used() int {
	n := len(r.kinds)
	for n > 0 && r.kinds[n-1] == kindBlank {
		n--
	}
	return n
}

// distinct reports whether no cell occurs twice, blanks aside.
func (r record) distinct() bool {
	seen := make(map[string]bool, r.filled)
	for j, cell := range r.cells {
		if r.kinds[j] != kindBlank {
			seen[strings.TrimSpace(cell)] = true
		}
	}
	return len(seen) == r.filled
}

// isRule recognizes a horizontal rule such as ----,--,-----.
func (r record) isRule() bool {
	if strings.Contains(r.raw, "++") { // a grade
		return false
	}
	return consistsOf(r.raw, `-=_+:" `+delimiters) && (strings.Contains(r.raw, "---") || strings.Contains(r.raw, "==="))
}

// underlines reports whether the record has a dash for each character of the header's names, however short they are.
func (r record) underlines(header record) bool {
	return strings.Contains(r.raw, "--") && slices.EqualFunc(r.cells, header.cells, func(cell, name string) bool {
		return cell == strings.Repeat("-", len(name))
	})
}

// isSummary recognizes a row of totals or statistics before the table is known, by its label and its empty cells.
func (r record) isSummary() bool {
	return r.filled < len(r.cells) && (r.cells[0] == "N" || IsTotal(r.cells))
}

// isComment recognizes "# note", a command echoed by SQL*Plus and the first line of a TOA5 logger file, but not the
// headers "#,name" and "#id,name".
func (r record) isComment() bool {
	text := strings.TrimPrefix(r.raw, `"`)
	return strings.HasPrefix(text, "# ") && !strings.HasPrefix(text, "# of ") ||
		strings.HasPrefix(text, "##") || strings.HasPrefix(text, "//") || strings.HasPrefix(text, "TOA5") ||
		strings.HasPrefix(text, "SQL> ")
}

// isProperty recognizes a label with its value, such as Printed:,2025-06-30.
func (r record) isProperty() bool {
	return r.used() == 2 && strings.HasSuffix(r.cells[0], ":") && !strings.HasSuffix(r.cells[1], ":")
}

// isProse reports whether the record is punctuated like a sentence or a "key: value" pair.
func (r record) isProse() bool {
	if r.faulty() || r.isComment() {
		return true
	}
	first := r.cells[0]
	return strings.HasSuffix(first, ":") || strings.Contains(first, ": ") || r.spaced()
}

// spaced reports whether a space follows every delimiter that precedes text.
func (r record) spaced() bool {
	return r.used() > 1 && !slices.ContainsFunc(r.cells[1:], func(c string) bool { return c != "" && c[0] != ' ' })
}

// familiarNames counts the cells that are common column names.
func (r record) familiarNames() int {
	return count(r.cells, func(cell string) bool {
		return valueName.MatchString(cell) || textName.MatchString(cell) || subjectName.MatchString(cell)
	})
}

// sameNames reports whether two records differ at most in case, quoting and spaces.
func (r record) sameNames(other record) bool {
	return slices.EqualFunc(r.cells, other.cells, func(a, b string) bool { return foldName(a) == foldName(b) })
}

func count[T any](items []T, test func(T) bool) (n int) {
	for _, item := range items {
		if test(item) {
			n++
		}
	}
	return n
}

func filter(records []record, keep func(record) bool) []record {
	return slices.DeleteFunc(slices.Clone(records), func(r record) bool { return !keep(r) })
}
