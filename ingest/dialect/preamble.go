package dialect

import (
	"bytes"
	"slices"
	"strconv"
	"strings"

	"github.com/assaydb/assay/storage/plural"
)

// Limits on the preamble and the trailer.
const (
	// MaxPreamble is the maximum number of lines before the header.
	MaxPreamble = 1000
	// MaxTrailer is the maximum number of records after the last data record.
	MaxTrailer = 20

	trailerRecords  = 10 // records examined for an undeclared trailer
	maxSkippedLines = 20 // lines quoted in a receipt
	maxSkippedBytes = 256
)

// SkippedLine is a line of the preamble or trailer.
type SkippedLine struct {
	Line int64  `json:"line"`
	Text string `json:"text"`
}

// NewSkippedLine quotes the beginning of a line.
func NewSkippedLine(line int64, raw []byte) SkippedLine {
	return SkippedLine{Line: line, Text: strings.ToValidUTF8(string(raw[:min(len(raw), maxSkippedBytes)]), "\uFFFD")}
}

// skipLines returns the first n lines of head and their length. It reports false if head has fewer lines.
func skipLines(head []byte, n int) (lines []SkippedLine, size int, ok bool) {
	for i := range n {
		end := size + bytes.IndexAny(head[size:], "\r\n")
		if end < size {
			return lines, size, false
		}
		if len(lines) < maxSkippedLines {
			lines = append(lines, NewSkippedLine(int64(i+1), head[size:end]))
		}
		if size = end + 1; bytes.HasPrefix(head[end:], []byte("\r\n")) {
			size++
		}
	}
	return lines, size, true
}

// lineEnds classifies the line endings of head as lf, crlf, cr or mixed. It returns "" if there are none.
func lineEnds(head []byte) string {
	crlf := bytes.Count(head, []byte("\r\n"))
	lf, cr := bytes.Count(head, []byte{'\n'})-crlf, bytes.Count(head, []byte{'\r'})-crlf
	switch {
	case lf > 0 && crlf == 0 && cr == 0:
		return "lf"
	case crlf > 0 && lf == 0 && cr <= 1: // the head may end between CR and LF
		return "crlf"
	case cr > 0 && lf == 0 && crlf == 0:
		return "cr"
	case lf+crlf+cr == 0:
		return ""
	}
	return "mixed"
}

// skipPreamble skips the lines above the table.
func (g *detector) skipPreamble(r *reading) error {
	switch line := r.first().line; {
	case g.opts.Skip != "":
		g.explain("preamble", g.opts.Skip, certain, 0, "declared")
	case r.start > 0:
		if err := g.skip(int(line - 1 - g.baseLine)); err != nil {
			return err
		}
		g.decide("preamble", strconv.FormatInt(g.baseLine, 10), line, "skip=0",
			"the table begins here, so %s above it %s skipped",
			plural.Count(g.baseLine, "line"), plural.Pick(g.baseLine, "was", "were"))
		g.headings = filter(r.sample[:r.start], func(x record) bool { return x.filled > 0 })
		g.addGuesses(r.sample[:r.start], "a title or a note", "skip=0", "skip="+strconv.FormatInt(g.baseLine, 10))
	case g.baseLine > 0:
		g.explain("preamble", "1", certain, 1, "the line announces the delimiter")
	}
	g.dialect.Skip = int(g.baseLine)
	return nil
}

// findStart returns the index of the table's first record:
//
//	Laboratory report,,,          too empty for a header
//	# ward A1, March, final       could be one, but is punctuated like a note
//	patient,test,value,taken      the header: words above numbers and dates
//	,,mg/dl,                      words too, but units
//	P1,GLU,98,2025-03-01          data, which ends the search
func (g *detector) findStart(r *reading) int {
	top := max(0, slices.IndexFunc(r.sample, func(x record) bool { return !x.blank() }))
	declaredHeaderless := r.dialect.Header != nil && !*r.dialect.Header
	if r.width < 2 {
		if declaredHeaderless {
			return 0
		}
		return g.findColumnName(r)
	}

	start := slices.IndexFunc(r.sample, func(x record) bool {
		return !r.isTitle(x) || len(x.cells) >= r.width && g.namesColumns(x)
	})
	if start < 0 {
		return top
	}
	if !declaredHeaderless {
		start = g.findHeader(r, start)
	}

	first := r.sample[start]
	if declaredHeaderless || !r.mayBeHeader(first) && r.isData(first) {
		// Without a header, a nearly empty record is a row of NULLs.
		start = slices.IndexFunc(r.sample, func(x record) bool {
			return x.line == first.line || len(x.cells) == r.width && !x.blank() && !x.isComment()
		})
	}
	if first.line > MaxPreamble+1 || 2*r.widths[1] > r.records && !r.provesHeader(first) && !first.afterGap {
		return top // one column, with a delimiter in a few cells
	}
	return start
}

// findColumnName is findStart for a single column. A title is recognizable only above a name that is above values.
func (g *detector) findColumnName(r *reading) int {
	start := max(0, slices.IndexFunc(r.sample, func(x record) bool { return !x.blank() && !x.isComment() }))
	if start+2 >= len(r.sample) || r.profile.typed() == 0 {
		return start
	}

	title, name := r.sample[start], r.sample[start+1]
	phrase := len(strings.Fields(title.raw)) >= 3 && !title.hasValues() && !g.namesColumns(title)
	known := g.namesColumns(name) || name.familiarNames() > 0 && !strings.Contains(name.raw, " ")
	if phrase && r.provesHeader(name) && !r.profile.isUnits(name) && (name.afterGap || known) {
		return start + 1
	}
	return start
}

// findHeader looks for a better header between the record at start and the data.
func (g *detector) findHeader(r *reading, start int) int {
	data := 0
	for i := start + 1; i < len(r.sample) && data < maxHeaderRows; i++ {
		current, next := r.sample[start], r.sample[i]
		switch {
		case g.namesColumns(current) && len(current.cells) >= r.width-1 && !current.isProse():
			return start
		case r.isData(next):
			if !next.isProse() || next.spaced() {
				data++
			}
		case data > 0 && !next.afterGap || r.isTitle(next) || !r.mayBeHeader(next) || next.sameNames(current):
		case g.namesColumns(next) || i+1 < len(r.sample) && r.supersedes(next, current, r.sample[start+1].afterGap):
			start, data = i, 0
		case r.profile.typed() == 0:
			return start
		}
	}
	return start
}

// isTitle reports whether a record is too empty to be a header, and is not data.
func (r *reading) isTitle(x record) bool {
	switch {
	case x.faulty():
		return false
	case x.blank() || x.isRule() || len(x.cells) == 1 || x.isProperty() || x.isComment() && len(x.cells) != r.width:
		return true
	case r.isData(x) && !x.isProse():
		return false
	case len(x.cells) < r.width:
		return x.used() == 1 || 2*x.filled <= r.width && len(x.cells) < r.width-1
	}

	// Padding makes a title as wide as the table, but the records may be padded too.
	fuller := count(r.sample, func(y record) bool { return y.filled >= 2*x.filled })
	return x.filled <= 2 && fuller >= 2 && (r.width > 3 || x.used() == 1)
}

// isData reports whether a record has numbers or dates where the table has them.
func (r *reading) isData(x record) bool {
	matches, conflicts := r.profile.compare(x)
	return matches > conflicts && !r.namesPeriods(x)
}

func (r *reading) mayBeHeader(x record) bool {
	return x.filled > 0 && (!x.hasValues() || r.namesPeriods(x))
}

// provesHeader reports whether a record has names above the table's numbers and dates.
func (r *reading) provesHeader(x record) bool {
	_, conflicts := r.profile.compare(x)
	if len(x.cells) == r.width-1 { // the first field may be a row name
		_, shifted := r.profile[1:].compare(x)
		conflicts += shifted
	}
	return !x.hasValues() && 2*conflicts > r.profile.typed() || r.namesPeriods(x)
}

// supersedes reports whether next is the header, and current a note above it. gap is set if a blank line follows
// current.
func (r *reading) supersedes(next, current record, gap bool) bool {
	if len(next.cells) < r.width-1 || r.profile.isUnits(next) {
		return false
	}
	otherWidth := len(current.cells) != len(next.cells)
	phrase := current.isProse() || strings.Contains(current.cells[0], " ")
	note := gap && (phrase || otherWidth) || current.isProse() && !next.isProse() ||
		(phrase || gap) && next.familiarNames() >= current.familiarNames()+2
	if !r.provesHeader(next) {
		narrow := len(current.cells) < r.width-1
		setApart := (note && otherWidth || gap && current.isProse()) && !r.resemblesData(next)
		return r.profile.typed() == 0 && (current.isComment() || !current.faulty() && (narrow || setApart))
	}

	// One word in a number column is an odd cell rather than a name, if the rest looks like the data.
	if r.profile.typed() < 2 && r.provesHeader(current) && r.resemblesData(next) {
		return false
	}
	return note || current.isComment() || !r.mayBeHeader(current) || !r.provesHeader(current) ||
		next.distinct() && (current.filled < next.filled || otherWidth && len(next.cells) >= r.width)
}

// resemblesData reports whether a text cell of x is a code like those below it, or recurs in its column.
func (r *reading) resemblesData(x record) bool {
	for j, kind := range x.kinds[:min(len(x.kinds), len(r.profile))] {
		if !kind.isText() || r.profile[j].kind.isValue() {
			continue
		}
		stem := strings.TrimRightFunc(x.cells[j], isDigit)
		if slices.ContainsFunc(r.sample, func(y record) bool {
			return y.line > x.line && j < len(y.cells) && y.kinds[j] == kind && y.raw != x.raw &&
				strings.TrimRightFunc(y.cells[j], isDigit) == stem
		}) {
			return true
		}
	}
	return false
}
