package ingest

import (
	"encoding/csv"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/zeebo/xxh3"

	"github.com/assaydb/assay/ingest/convert"
)

// maxUsual bounds the kinds of remark that a source's record knows. The one that it has not made for longest goes.
const maxUsual = 1000

// sortRemarks moves to the notes what only says how the file was read, or what the source has done before.
func (c *conversion) sortRemarks(r *Receipt) {
	t := c.target
	t.Weigh(convert.Unusual, slices.Concat(c.file.Warnings, c.file.CharsetWarnings(), c.ld.body.Warnings,
		c.reader.Findings().Repairs)...)
	known := c.ld.memory.Record.Usual
	if amended := c.ld.amended; amended != nil && amended.Record != nil {
		known = amended.Record.Usual
	}

	var usual []string
	all := r.Warnings
	r.Warnings = []string{}
	for _, text := range all {
		weight, weighed := t.Weights[text]
		isNote := weight == convert.Routine
		if weighed && weight == convert.Unusual && len(usual) < maxUsual {
			usual = append(usual, remarkKey(text))
			isNote = slices.Contains(known, remarkKey(text))
		}
		if isNote {
			r.Notes = append(r.Notes, text)
		} else {
			r.Warnings = append(r.Warnings, text)
		}
	}

	if r.Record != nil {
		older := slices.DeleteFunc(slices.Clone(known), func(key string) bool { return slices.Contains(usual, key) })
		usual = append(usual, older...)
		r.Record.Usual = usual[:min(len(usual), maxUsual)]
	}
}

var (
	remarkColumn = regexp.MustCompile(`column "[^"]*"|left out, as .*`)
	// remarkDetail matches what varies from file to file: quotations, counts, plurals, types and advice.
	remarkDetail = regexp.MustCompile(`"[^"]*"|\([^)]*\)|\d+|\b(was|were|BIGINT|DECIMAL|DOUBLE)\b|s\b|;.*`)
)

// remarkKey identifies the kind of a remark and its column. It depends on no cell.
func remarkKey(text string) string {
	kind := remarkColumn.FindString(text) + remarkDetail.ReplaceAllString(text, "")
	return strconv.FormatUint(xxh3.HashString(kind)>>24, 36)
}

// warnOfMissingResults speaks up each time that a file lacks the table's test or value column.
func (c *conversion) warnOfMissingResults(r *Receipt) {
	t := c.target
	for _, id := range []uint32{c.measured.Test, c.measured.Value} {
		if i := t.Table.ColumnByID(id); i >= 0 && t.Fields[i] < 0 {
			r.Warn("without column %q, the rows of this file count as no results; name it with columns=",
				t.Table.Columns[i].Name)
		}
	}
}

// warnOfOtherUnits compares the line below the header with that of the source's last file, since it is not stored.
func (c *conversion) warnOfOtherUnits(r *Receipt) {
	if c.ld.memory.Previous == nil {
		return
	}
	before, now := subheadings(c.ld.memory.Previous), subheadings(r)
	for _, name := range slices.Sorted(maps.Keys(now)) {
		if was, known := before[name]; known && !strings.EqualFold(was, now[name]) {
			r.Warn("the line below the header has changed for column %q, from %q to %q; if that is its unit, the "+
				"values cannot be compared with earlier ones", name, was, now[name])
		}
	}
}

// subheadings returns the skipped cells below each heading.
func subheadings(r *Receipt) map[string]string {
	cells := func(line string) []string {
		reader := csv.NewReader(strings.NewReader(line))
		reader.Comma, reader.LazyQuotes = rune(r.Dialect.Delimiter[0]), true
		record, _ := reader.Read() // a line that was cut off gives what it has
		return record
	}
	below := map[string]string{}
	for _, line := range r.Aside {
		if line.Line <= r.Preamble+1 || line.Line > r.Preamble+int64(r.Dialect.HeaderRows) {
			continue
		}
		names, units := cells(r.HeaderLine), cells(line.Text)
		for i := range min(len(names), len(units)) {
			below[strings.TrimSpace(names[i])] += strings.Trim(units[i], " -=")
		}
	}
	return below
}
