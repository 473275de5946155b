package ingest

import (
	"encoding/csv"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/zeebo/xxh3"

	"github.com/assaydb/assay/ingest/check"
	"github.com/assaydb/assay/ingest/convert"
	"github.com/assaydb/assay/ingest/finding"
	"github.com/assaydb/assay/ingest/unpack"
	"github.com/assaydb/assay/raft/measure"
	"github.com/assaydb/assay/storage/plural"
)

// maxUsual bounds the kinds of remark that a source's record knows. The one that it has not made for longest goes.
const maxUsual = 1000

// sortRemarks moves to the notes what only says how the file was read, or what the source has done before.
func (c *conversion) sortRemarks(r *Receipt) {
	t := c.target
	t.Weigh(convert.Unusual, slices.Concat(c.file.Warnings, c.ld.body.Warnings, c.reader.Findings().Repairs)...)
	if _, exists := c.ld.snapshot().TableByID(t.Table.ID); exists && t.Version != 0 {
		t.Weigh(convert.Routine, c.confirmedByHeadings()...)
		t.Weigh(convert.Routine, c.columnsNeverSent(r)...)
	}
	for _, f := range slices.Concat(c.file.Findings, c.reader.Findings().Findings) {
		t.Weigh(convert.Serious, f.Text)
		t.Classify(f.Kind, f.Text)
	}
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

// confirmedByHeadings returns the guesses that have led to a header whose names the table knows.
func (c *conversion) confirmedByHeadings() (remarks []string) {
	guesses := []string{"preamble", "delimiter", "header", "header_join", "header_width"}
	for _, e := range c.file.Evidence {
		findsHeader := slices.Contains(guesses, e.What)
		for _, text := range c.file.Warnings {
			if findsHeader && c.file.HeaderLine != "" && strings.Contains(text, e.Why) {
				remarks = append(remarks, text)
			}
		}
	}
	return remarks
}

// columnsNeverSent returns the remarks on columns that the file lacks, as its source's files have done so far. A table
// of results has columns for all its sources, and the lack of one with a role is a finding of its own.
func (c *conversion) columnsNeverSent(r *Receipt) []string {
	previous := c.ld.memory.Previous
	return slices.DeleteFunc(slices.Clone(r.Warnings), func(text string) bool {
		isAbsence := strings.HasPrefix(text, "the file has no column ") && strings.HasSuffix(text, " in every row")
		isNew := previous != nil && !slices.Contains(slices.Concat(previous.Warnings, previous.Notes), text)
		return c.measured.Value == 0 || !isAbsence || isNew
	})
}

// findInRemarks makes findings of the warnings that were classified while the file was read. Some odd cells, whose text
// is kept, only matter among the values and the times of results.
func (c *conversion) findInRemarks(r *Receipt) {
	if slices.Contains(c.ld.body.Warnings, unpack.NextPageWarning) {
		r.Findings = append(r.Findings, finding.Finding{Kind: finding.HalfMonth, Text: unpack.NextPageWarning})
	}
	m, _ := measure.Of(c.ld.snapshot(), c.target.Table)
	for _, text := range r.Warnings {
		kind, isFinding := c.target.Kinds[text]
		weight, weighed := c.target.Weights[text]
		if weighed && weight == convert.Unusual && remarkShare(text, r).Count > 0 {
			isAbout := func(column string) bool { return strings.HasPrefix(text, fmt.Sprintf("column %q", column)) }
			isFinding = isFinding && (isAbout(m.Value) || isAbout(m.Time))
		}
		if isFinding {
			r.Findings = append(r.Findings, finding.Finding{Kind: kind, Text: text})
		}
	}
}

// judgeShares sorts the findings that count cells or records once more, by how much of the file they affect. The
// approval of one odd cell must not excuse a thousand.
func (c *conversion) judgeShares(r *Receipt, approvals *check.Approvals) {
	for _, text := range slices.Concat(r.Warnings, r.Notes) {
		weight, weighed := c.target.Weights[text]
		now := remarkShare(text, r)
		if _, isFinding := c.target.Kinds[text]; !isFinding || !weighed || weight != convert.Unusual || now.Count == 0 {
			continue
		}

		key, isNote := remarkKey(text), slices.Contains(r.Notes, text)
		// A remark has no approved share if it became usual under release 0.5, or in a table that held no files.
		isCovered := isNote && !approvals.HasShare(key) && c.shareInPreviousFile(key).Covers(now)
		isCovered = isCovered || approvals.CoverShare(key, now)

		isThis := func(other string) bool { return other == text }
		switch {
		case isNote && !isCovered:
			r.Notes = slices.DeleteFunc(r.Notes, isThis)
			r.Warn("%s; that is a larger share of the file than was approved for this source", text)
			c.target.Classify(c.target.Kinds[text], r.Warnings[len(r.Warnings)-1])
			c.target.Weigh(convert.Unusual, r.Warnings[len(r.Warnings)-1])
		case !isNote && isCovered:
			r.Warnings = slices.DeleteFunc(r.Warnings, isThis)
			r.Notes = append(r.Notes, text)
		}
	}
}

// shareInPreviousFile returns how much of the source's last file a kind of remark affected.
func (c *conversion) shareInPreviousFile(key string) check.Share {
	if previous := c.ld.memory.Previous; previous != nil {
		for _, text := range slices.Concat(previous.Warnings, previous.Notes) {
			if remarkKey(text) == key {
				return remarkShare(text, previous)
			}
		}
	}
	return check.Share{}
}

var (
	// remarkAside matches the parts of a remark whose numbers count nothing: quotations, lines and advice.
	remarkAside = regexp.MustCompile(`"([^"\\]|\\.)*"|\blines? \d+|;.*`)
	// remarkAmount matches "29 cells" and "3 short records". Skipped lines have no data, and so do not count.
	remarkAmount = regexp.MustCompile(`\b(\d+) (\w+ )?(cell|number|value|formula|record|row|place)s?\b`)
)

// remarkShare returns how much of r's file a remark is about. It is zero for a remark on a whole column or file.
func remarkShare(text string, r *Receipt) check.Share {
	match := remarkAmount.FindStringSubmatch(remarkAside.ReplaceAllString(text, ""))
	if match == nil {
		return check.Share{}
	}
	count, _ := strconv.ParseInt(match[1], 10, 64) // it is all digits
	if r.Cut == nil {
		return check.Share{Count: count, Rows: r.RecordsIn}
	}

	// Each part of a split file has the remarks of the whole, whose size is known in lines.
	recordsPerLine := int64(1)
	if r.WideLines > 0 {
		recordsPerLine = max(r.RecordsIn/r.WideLines, 1)
	}
	return check.Share{Count: count, Rows: r.Cut.Records * recordsPerLine}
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
			r.Find(finding.MissingIdentifiers, "without column %q, the rows of this file count as no results; name "+
				"it with columns=", t.Table.Columns[i].Name)
		}
	}
}

// warnOfOtherUnits compares the line below the header with that of the source's last file, since it is not stored.
func (c *conversion) warnOfOtherUnits(r *Receipt) {
	if c.ld.memory.Previous == nil {
		return
	}
	before, now := subheadings(c.ld.memory.Previous), subheadings(r)
	changed := slices.DeleteFunc(slices.Sorted(maps.Keys(now)), func(name string) bool {
		was, known := before[name]
		return !known || strings.EqualFold(was, now[name])
	})
	if len(changed) == 0 {
		return
	}
	name, others := changed[0], ""
	if len(changed) > 1 {
		others = ", and for " + plural.Count(len(changed)-1, "other column")
	}
	r.Find(finding.ChangedUnit, "the line below the header has changed for column %q, from %q to %q%s; if that is "+
		"its unit, the values cannot be compared with earlier ones", name, before[name], now[name], others)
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
