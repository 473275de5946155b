package dialect

import (
	"bytes"
	"fmt"
	"slices"
	"strings"

	"github.com/assaydb/assay/ingest/csvscan"
	"github.com/assaydb/assay/ingest/meaning"
)

// In a table of results, some cells would split one test, merge two, or give a range where there is none:
//
//	test        specimen  low  high
//	"K "                                ->  K
//	Creatinine  Urine                   ->  Creatinine (Urine), if the mapping says so; see schema.SpecimenTarget
//	CRP                   0    0        ->  no limits

// specimenField is the field that a mapping joins to the test.
type specimenField struct {
	field      int
	test       string // the column
	namesBlood bool
	isKept     bool // it also fills a column of its own
}

// findSpecimen looks for a schema.SpecimenTarget among the names, and replaces it by the column that keeps the cells.
func (f *File) findSpecimen(own, names []string) {
	f.specimen = nil
	for field, heading := range own {
		target, isSpecimen := f.ranges.table.ParseSpecimenTarget(names[field])
		if !isSpecimen || f.ranges.whole || SameName(heading, names[field]) {
			continue
		}
		f.specimen = &specimenField{field, target.Test, target.NamesBlood, target.Column != ""}
		if target.Column != "" {
			names[field] = target.Column
		}
		return
	}
}

func (f *File) isSpecimen(field int) bool { return f.specimen != nil && f.specimen.field == field }

// HoldsLimits reports whether a field fills a reference limit of the table's measure.
func (f *File) HoldsLimits(field int) bool {
	return f.fills(field, f.results.RefLow) || f.fills(field, f.results.RefHigh)
}

func (f *File) fills(field int, column string) bool {
	return column != "" && !f.Ignores(field) && strings.EqualFold(f.columnOf(field), column)
}

// fieldFilling returns the field that fills a column, or -1.
func (f *File) fieldFilling(column string) int {
	for field := 0; field < len(f.Names) && column != ""; field++ {
		if f.fills(field, column) {
			return field
		}
	}
	return -1
}

// NormalizeResults trims the tests and units in a chunk, empties ranges from 0 to 0, and joins specimens to their
// tests. The raw text of the records stays as it was sent.
func (f *File) NormalizeResults(ch *csvscan.Chunk) {
	test, unit := f.fieldFilling(f.results.Test), f.fieldFilling(f.results.Unit)
	low, high := f.fieldFilling(f.results.RefLow), f.fieldFilling(f.results.RefHigh)
	mayChange := ch.MayHave(test, isPadded) || ch.MayHave(unit, isPadded) || low >= 0 && ch.MayHave(high, isZero)
	for i := 0; i < len(ch.Records) && mayChange; i++ {
		row := ch.Row(&ch.Records[i])
		if len(row) < f.Width {
			continue
		}
		if test >= 0 {
			trimCell(ch, &row[test])
		}
		if unit >= 0 {
			trimCell(ch, &row[unit])
		}
		if min(low, high) >= 0 && isZero(ch.Bytes(row[high])) && isZero(ch.Bytes(row[low])) {
			row[low], row[high] = csvscan.Field{}, csvscan.Field{}
			ch.Contiguous = false
		}
	}
	if f.specimen != nil {
		f.joinSpecimens(ch)
	}
}

func mayBePadded(text []byte) bool {
	isPlain := func(c byte) bool { return ' ' < c && c < 0x80 }
	return len(text) > 0 && (!isPlain(text[0]) || !isPlain(text[len(text)-1]))
}

func isPadded(text []byte) bool {
	return mayBePadded(text) && len(bytes.TrimFunc(text, invisible)) < len(text)
}

func trimCell(ch *csvscan.Chunk, cell *csvscan.Field) {
	text := ch.Bytes(*cell)
	if !mayBePadded(text) || cell.Escaped() {
		return
	}
	if trimmed := bytes.TrimFunc(text, invisible); len(trimmed) < len(text) {
		start := int(cell.End()) - len(bytes.TrimLeftFunc(text, invisible))
		*cell = csvscan.NewField(start, start+len(trimmed), cell.Quoted() && len(trimmed) > 0)
		ch.Contiguous = false
	}
}

// isZero recognizes 0, 0.00 and 0,0.
func isZero(cell []byte) bool {
	return len(cell) > 0 && cell[0] <= '0' && len(bytes.Trim(cell, "0., ")) == 0 && bytes.IndexByte(cell, '0') >= 0
}

func (f *File) joinSpecimens(ch *csvscan.Chunk) {
	test := f.fieldFilling(f.specimen.test)
	if test < 0 {
		return
	}
	ch.Contiguous = false
	if ch.Origin != nil { // the other chunks of a wide file's lines share its spare capacity
		ch.Data = slices.Clip(ch.Data)
	}
	text := func(cell csvscan.Field) string {
		b := ch.Bytes(cell)
		if cell.Escaped() {
			b = csvscan.Unescape(nil, b, f.Dialect.CSV().Escape)
		}
		return string(bytes.TrimFunc(b, invisible))
	}

	joined := map[string]csvscan.Field{} // a file has few pairs of test and specimen; the zero Field keeps the test
	var pair []byte
	for i := range ch.Records {
		row := ch.Row(&ch.Records[i])
		if len(row) < f.Width {
			continue
		}
		pair = fmt.Appendf(pair[:0], "%s\x00%s", ch.Bytes(row[test]), ch.Bytes(row[f.specimen.field]))
		cell, isKnown := joined[string(pair)]
		if !isKnown {
			code := text(row[test])
			if name := meaning.TestIn(code, text(row[f.specimen.field]), f.specimen.namesBlood); name != code {
				ch.Data = append(ch.Data, name...)
				cell = csvscan.NewField(len(ch.Data)-len(name), len(ch.Data), true)
			}
			joined[string(pair)] = cell
		}
		if cell != (csvscan.Field{}) {
			row[test] = cell
		}
	}
}
