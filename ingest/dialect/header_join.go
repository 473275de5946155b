package dialect

// A header may name groups of columns in one row and their members in the next:
//
//	,Glucose,,Potassium,
//	Patient,value,flag,value,flag
//
// Either row alone loses the meaning, so the names are joined: Patient, Glucose_value, Glucose_flag. The lowest row
// then counts as the header, and those above it as preamble.

import (
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/plural"
	"github.com/assaydb/assay/storage/spreadsheet"
)

// maxJoinedRows bounds a joined header that is not declared.
const maxJoinedRows = 3

// findJoinedHeader returns the rows whose names are to be joined, or nil. It moves r.start to the first of them.
func (g *detector) findJoinedHeader(r *reading) ([]record, error) {
	declared, headerless := g.dialect.HeaderJoin, g.dialect.Header != nil && !*g.dialect.Header
	switch {
	case declared == 1 || headerless || g.cfg.Corrections || len(r.sample) == 0: // rejects have the joined names
		return nil, nil
	case declared > 1:
		return g.declaredJoin(r, declared)
	case g.dialect.HeaderRows == 1:
		return nil, nil
	}

	for n := 2; n <= maxJoinedRows; n++ {
		top := g.evidentJoin(r, n)
		if top < 0 {
			continue
		}
		rows := r.sample[top : top+n]
		if g.knownNames(r.first().cells) > g.knownNames(g.joinNames(rows)) {
			g.warn("line %d: the header seems to have %d rows, but the table or mapping has the names of only one, "+
				"so check the order of the columns; declare header_join=%d to join them", rows[0].line, n, n)
			return nil, nil
		}
		g.decide("header_join", strconv.Itoa(n), rows[0].line, "header_join=1",
			"the names in %d rows of the header were joined", n)
		g.addGuesses(rows[1:], "a row of the header", "header_join=1", "header_join="+strconv.Itoa(n))
		r.start = top
		return rows, nil
	}
	return nil, nil
}

func (g *detector) declaredJoin(r *reading, n int) ([]record, error) {
	top := g.evidentJoin(r, n)
	if top < 0 {
		// The row that was taken for the header can be any of the n.
		for top = r.start; top > max(0, r.start-n+1) && !r.sample[top].afterGap; top-- {
			endsInData := top+n > len(r.sample) || r.isData(r.sample[top+n-1])
			if !endsInData && r.sample[top-1].used() < 2 {
				break
			}
		}
	}
	if top+n > len(r.sample) || slices.ContainsFunc(r.sample[top:top+n], record.faulty) {
		return nil, errs.New(errs.Meaning, "bad-header", "header_join=%d: the table does not begin with %s",
			n, plural.Count(n, "readable row"))
	}
	g.explain("header_join", strconv.Itoa(n), certain, r.sample[top].line, "declared")
	r.start = top
	return r.sample[top : top+n], nil
}

// evidentJoin returns the index of the first of n rows that are evidently one header, or -1.
func (g *detector) evidentJoin(r *reading, n int) int {
	for top := max(0, r.start-n+1); top <= r.start && top+n <= len(r.sample); top++ {
		if rows := r.sample[top : top+n]; g.mayJoin(r, rows) && g.namesGroups(rows) {
			return top
		}
	}
	return -1
}

// mayJoin reports whether adjacent rows are neither data nor notes.
func (g *detector) mayJoin(r *reading, rows []record) bool {
	for i, x := range rows {
		note := x.filled == 0 || x.isRule() || x.isComment() || x.isProperty() || strings.Contains(x.raw, ": ")
		if note || i > 0 && x.afterGap || len(x.cells) > r.width {
			return false
		}
		for j, kind := range x.kinds {
			if kind == kindNumber && !yearOrMonth.MatchString(x.cells[j]) {
				return false
			}
		}
	}

	last := rows[len(rows)-1]
	_, conflicts := r.profile.compare(last)
	aboveData := 2*conflicts >= max(1, r.profile.typed()) || conflicts >= 2 || g.hasSpans(rows[0])
	return aboveData && last.filled >= 2 && !last.hasValues() && !r.resemblesData(last)
}

// namesGroups reports whether the first row is neither a title nor a complete header.
func (g *detector) namesGroups(rows []record) bool {
	first := rows[0]
	joined := newRecord(g.joinNames(rows))
	if !joined.distinct() {
		return false
	}

	labels := g.spreadLabels(rows)
	groups, keyAbove := map[string]bool{}, false
	for j, label := range labels {
		switch {
		case label == "":
		case standsAlone(rows, j):
			keyAbove = keyAbove || len(groups) == 0
		case j > 0 && labels[j-1] == label:
			groups[label] = true
		}
	}

	indented := labels[0] == ""
	ambiguous := !newRecord(g.joinNames(rows[1:])).distinct()
	switch {
	case ambiguous && first.filled >= 2 && g.hasSpans(first):
		return true
	case len(groups) == 0:
		return false
	case keyAbove && first.filled >= 2, ambiguous && indented && first.filled >= 2:
		return true
	case len(groups) > 1:
		return ambiguous || indented || !first.distinct()
	}

	// A single merged label must not look like a title.
	label := strings.Join(first.cells, " ")
	return indented && g.hasSpans(first) && len(strings.Fields(label)) <= 2 && !strings.ContainsFunc(label, isDigit) &&
		!titleWord.MatchString(label)
}

var titleWord = regexp.MustCompile(`(?i)report|return|export|list|table|results|data|bericht|befunde|daten`)

func (r record) name(j int) string {
	if j >= len(r.cells) {
		return ""
	}
	return strings.TrimFunc(r.cells[j], invisible)
}

// standsAlone reports whether the rows below add nothing to a name in the first.
func standsAlone(rows []record, j int) bool {
	return !slices.ContainsFunc(rows[1:], func(x record) bool {
		return x.name(j) != "" && x.name(j) != rows[0].name(j)
	})
}

// spans returns the merged ranges in a record of a sheet.
func (g *detector) spans(x record) (spans []spreadsheet.Span) {
	for _, s := range g.cfg.Container.Spans {
		if int64(s.Row) == x.row {
			spans = append(spans, s)
		}
	}
	return spans
}

func (g *detector) hasSpans(x record) bool { return len(g.spans(x)) > 0 }

// spreadLabels returns the label that the first row gives to each field. Unless merged ranges say otherwise, a label
// extends to the next one.
func (g *detector) spreadLabels(rows []record) []string {
	first, last := rows[0], rows[len(rows)-1]
	labels := make([]string, max(len(first.cells), len(last.cells)))
	for j := range labels {
		labels[j] = first.name(j)
	}
	if spans := g.spans(first); spans != nil {
		for _, s := range spans {
			for j := s.First; j <= min(s.Last, len(labels)-1); j++ {
				labels[j] = first.name(s.First)
			}
		}
		return labels
	}

	uses := map[string]int{}
	for j := range labels {
		uses[last.name(j)]++
	}
	for j := 1; j < len(labels); j++ {
		// A comment that follows the last of several equal groups does not belong to it.
		trailing := j >= first.used() && uses[last.name(j)] == 1 && uses[last.name(j-1)] > 1
		if labels[j] == "" && !standsAlone(rows, j) && !standsAlone(rows, j-1) && !trailing {
			labels[j] = labels[j-1]
		}
	}
	return labels
}

func (g *detector) joinNames(rows []record) (names []string) {
	var levels [][]string
	width := 0
	for i := range rows {
		levels = append(levels, g.spreadLabels(rows[i:]))
		width = max(width, len(levels[i]))
	}

	for j := range width {
		var parts []string
		for _, labels := range levels {
			if j < len(labels) && labels[j] != "" {
				parts = append(parts, labels[j])
			}
		}
		names = append(names, strings.Join(slices.Compact(parts), "_"))
	}
	return names
}

// knownNames counts the names that the destination or the mapping has.
func (g *detector) knownNames(names []string) int {
	return count(names, func(name string) bool { return name != "" && g.cfg.knows(name) })
}

// joinHeader skips all rows of a header but the last, which gets the joined names.
func (g *detector) joinHeader(r *reading, rows []record) error {
	last := rows[len(rows)-1]
	if err := g.skip(int(last.line - 1 - g.baseLine)); err != nil {
		return err
	}
	g.headings = append(g.headings, filter(rows, func(x record) bool { return x.filled > 0 })...)

	joined := newRecord(g.joinNames(rows))
	var quoted []string
	for _, name := range joined.cells {
		quoted = append(quoted, g.dialect.QuoteField(cleanName(name)))
	}
	joined.line, joined.raw = last.line, strings.Join(quoted, g.dialect.Delimiter)

	r.start += len(rows) - 1
	r.sample[r.start] = joined
	g.joinedRows, g.lowestRow = len(rows), last
	g.dataLine = last.nextLine()
	g.dialect.Header, g.dialect.HeaderJoin = new(true), len(rows)
	return nil
}
