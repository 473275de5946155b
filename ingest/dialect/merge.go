package dialect

import (
	"bytes"
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/assaydb/assay/ingest/convert"
	"github.com/assaydb/assay/ingest/csvscan"
)

// A mapping may send several fields to one column. Their cells are merged into the first field, record by record:
//
//	2025-02-01 | 7:05   ->  2025-02-01 07:05
//	LT         | 0.5    ->  <0.5
//	           | pos    ->  pos
//	0.5        | <0.5   ->  <0.5
//	4.2        | 5.1        the record is rejected

// findMerges groups the fields that different entries of the mapping send to one column. own has their headings and
// names their columns. All but the first of a group are ignored from then on, and get another name.
func (f *File) findMerges(own, names []string) {
	f.merges = nil
	if !HasMerges(f.mapping) && !f.SplitsRanges() {
		return
	}
	own = slices.Concat(own, names[len(own):]) // the limits of a range have no headings
	mapping, numbered := Config{Rename: f.mapping}, NumberedHeadings(own)
	for field, name := range names {
		heading := cmp.Or(own[field], fmt.Sprintf("col_%d", field+1))
		isFirstOfItsName := own[field] == "" || strings.HasSuffix(numbered[field], "#1")
		isMapped := isFirstOfItsName && mapping.knows(heading) || mapping.knows(numbered[field])
		if !isMapped && !f.IsLimit(field) || f.Ignores(field) {
			continue
		}
		at := slices.IndexFunc(f.merges, func(group []int) bool { return strings.EqualFold(names[group[0]], name) })
		if at < 0 {
			f.merges = append(f.merges, []int{field})
			continue
		}
		f.merges[at] = append(f.merges[at], field)
		names[field] = fmt.Sprintf("%s#%d", name, len(f.merges[at]))
	}
	f.merges = slices.DeleteFunc(f.merges, func(group []int) bool { return len(group) == 1 })
}

// HasMerges reports whether a mapping sends several headings to one column.
func HasMerges(mapping map[string]*string) bool {
	filled := map[string]bool{}
	for _, to := range mapping {
		if to == nil {
			continue
		}
		if filled[strings.ToLower(*to)] {
			return true
		}
		filled[strings.ToLower(*to)] = true
	}
	return false
}

// MergesFields reports whether several fields of the file fill one column.
func (f *File) MergesFields() bool { return len(f.merges) > 0 || f.specimen != nil }

// IsMerged reports whether a field has the cells of other fields too.
func (f *File) IsMerged(field int) bool {
	hasSpecimens := f.specimen != nil && f.fills(field, f.specimen.test)
	return hasSpecimens || slices.ContainsFunc(f.merges, func(group []int) bool { return group[0] == field })
}

func (f *File) isMergedAway(field int) bool {
	return slices.ContainsFunc(f.merges, func(group []int) bool { return slices.Contains(group[1:], field) })
}

// MergeFields merges the cells in the records of a chunk. Their raw text stays as it was sent.
func (f *File) MergeFields(ch *csvscan.Chunk) {
	for _, group := range f.merges {
		ch.Contiguous = false
		f.padClocks(ch, group[0], group[1])
		f.padClocks(ch, group[1], group[0])
		for _, field := range group {
			f.spellSigns(ch, field)
		}
		for i := range ch.Records {
			rec := &ch.Records[i]
			isWellFormed := int(rec.Fields) == f.Width || f.TrailingDelimiter && int(rec.Fields) == f.Width+1
			if rec.Fault == csvscan.NoFault && isWellFormed && !f.mergeRow(ch, ch.Row(rec), group) {
				ch.SetFault(i, fmt.Sprintf("the cells that fill column %q differ, and are neither a date with its "+
					"time nor two forms of one result; leave the wrong heading out with columns=HEADING:",
					f.Names[group[0]]))
			}
		}
	}
}

// padClocks restores the leading zeros of times of day that were exported as numbers, if a field has those. Only the
// other rows tell that 1530 is 00:15:30 beside 81100, and that 5 is 00:05 beside 811.
func (f *File) padClocks(ch *csvscan.Chunk, clock, date int) {
	var rows [][]csvscan.Field
	var byPairs [4]int // the cells by their pairs of digits
	for i := range ch.Records {
		row := ch.Row(&ch.Records[i])
		if len(row) < f.Width {
			continue
		}
		cell := ch.Bytes(row[clock])
		isNumber := len(cell) > 0 && len(cell) <= len("235959") && len(bytes.TrimLeft(cell, "0123456789")) == 0
		if isNumber && convert.MayBeDay(ch.Bytes(row[date])) {
			rows = append(rows, row)
			byPairs[(len(cell)+1)/2]++
		}
	}

	width := 2 * slices.Index(byPairs[:], slices.Max(byPairs[:]))
	for _, row := range rows {
		if cell := ch.Bytes(row[clock]); len(cell) < width-1 {
			start := len(ch.Data)
			ch.Data = fmt.Appendf(ch.Data, "%0*s", width, cell)
			row[clock] = csvscan.NewField(start, len(ch.Data), row[clock].Quoted())
		}
	}
}

// spellSigns replaces the codes of signs in a field, such as OMOP's concepts, by those signs.
func (f *File) spellSigns(ch *csvscan.Chunk, field int) {
	fields := func(yield func(*csvscan.Field) bool) {
		for i := range ch.Records {
			if row := ch.Row(&ch.Records[i]); len(row) > field && !yield(&row[field]) {
				return
			}
		}
	}
	codes := convert.SignCodes(f.heading(field), func(yield func([]byte) bool) {
		fields(func(cell *csvscan.Field) bool { return yield(ch.Bytes(*cell)) })
	})
	if codes == nil {
		return
	}
	for cell := range fields {
		if sign, isCode := codes[string(ch.Bytes(*cell))]; isCode {
			ch.Data = append(ch.Data, sign...)
			*cell = csvscan.NewField(len(ch.Data)-len(sign), len(ch.Data), cell.Quoted())
		}
	}
}

func (f *File) mergeRow(ch *csvscan.Chunk, row []csvscan.Field, group []int) (ok bool) {
	merged := row[group[0]]
	for _, field := range group[1:] {
		if merged, ok = f.mergeCells(ch, merged, row[field]); !ok {
			return false
		}
	}
	if sign, _ := convert.SignOf(ch.Bytes(merged)); sign == "=" { // it says nothing without a value
		merged = csvscan.Field{}
	}
	for _, field := range group {
		row[field] = csvscan.Field{}
	}
	row[group[0]] = merged
	return true
}

func (f *File) mergeCells(ch *csvscan.Chunk, a, b csvscan.Field) (_ csvscan.Field, ok bool) {
	x, y := bytes.TrimSpace(ch.Bytes(a)), bytes.TrimSpace(ch.Bytes(b))
	addsNothing := func(cell []byte) bool {
		sign, isSign := convert.SignOf(cell) // NULL and NA are an empty sign
		return isSign && (sign == "" || sign == "=") || slices.Contains(f.Dialect.Null, string(cell))
	}
	switch {
	case len(x) == 0 && len(y) > 0:
		return b, true
	case addsNothing(y), bytes.Equal(x, y):
		return a, true
	case addsNothing(x):
		return b, true
	case convert.Outweighs(x, y):
		return a, true
	case convert.Outweighs(y, x):
		return b, true
	case a.Escaped() || b.Escaped():
		return a, false
	}

	start := len(ch.Data)
	if ch.Data, ok = convert.AppendMerged(ch.Data, x, y); !ok {
		ch.Data, ok = convert.AppendMerged(ch.Data, y, x)
	}
	// In JSON, a number without quotes is known to have a decimal point.
	return csvscan.NewField(start, len(ch.Data), a.Quoted() && b.Quoted()), ok
}
