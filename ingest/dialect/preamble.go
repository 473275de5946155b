package dialect

import (
	"bytes"
	"strings"

	"github.com/assaydb/assay/ingest/csvscan"
	"github.com/assaydb/assay/storage/schema"
)

// Limits on the preamble and the trailer.
const (
	// MaxPreamble is the maximum number of lines before the header.
	MaxPreamble = 1000
	// MaxTrailer is the maximum number of records after the last data record.
	MaxTrailer = 20

	preambleRecords = 50 // records examined for a preamble
	trailerRecords  = 3  // records examined for an undeclared trailer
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
func skipLines(head []byte, n int) (lines []SkippedLine, bytes int, ok bool) {
	for i := range n {
		end := lineEndAt(head[bytes:])
		if end.next == 0 {
			return lines, bytes, false
		}
		if len(lines) < maxSkippedLines {
			lines = append(lines, NewSkippedLine(int64(i+1), head[bytes:bytes+end.at]))
		}
		bytes += end.next
	}
	return lines, bytes, true
}

type endOfLine struct{ at, next int }

// lineEndAt finds the first line ending in b. It returns the zero value if there is none.
func lineEndAt(b []byte) endOfLine {
	i := bytes.IndexAny(b, "\r\n")
	switch {
	case i < 0:
		return endOfLine{}
	case b[i] == '\r' && i+1 < len(b) && b[i+1] == '\n':
		return endOfLine{i, i + 2}
	}
	return endOfLine{i, i + 1}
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

// detectPreamble returns the number of lines before the header. Lines before the first full-width record count only if
// they are clearly not part of the table: they fill at most half the fields, or they are a title padded with delimiters
// above a line of names.
func (f *File) detectPreamble(head []byte, whole bool, g *detection, table *schema.Table) int {
	d, err := f.Dialect, error(nil)
	if _, ok := sepLine(head); ok {
		g.explain("preamble", "1", certain, 1, "the line announces the delimiter")
		return 1
	}

	var ch csvscan.Chunk
	s := csvscan.New(headReader(head, whole), d.CSV(), f.Limits.LineBytes)
	for len(ch.Records) == 0 && err == nil {
		err = s.Next(&ch)
	}

	width := g.best.width
	if err != nil || width < 2 || 2*g.best.agree < g.best.records {
		return 0
	}

	for i := range ch.Records[:min(len(ch.Records), preambleRecords)] {
		rec := &ch.Records[i]
		names := cells(&ch, rec, d.CSV().Escape)
		full := filled(names)
		switch {
		case rec.Fault == csvscan.NoFault && (int(rec.Fields) == width ||
			int(rec.Fields) == width-1 && headerLike(names)) && f.startsTable(&ch, i, names, table):
			if i == 0 {
				return 0
			}
			g.explain("preamble", lineCount(rec.Line-1), 0.9, rec.Line,
				"the first line of %d fields is line %d; before it stand %d lines that are not of the table",
				width, rec.Line, rec.Line-1)
			return int(rec.Line - 1)
		case rec.Fault != csvscan.NoFault || full > max(1, width/2):
			return 0 // possibly a narrow header or a row, neither of which may be skipped
		}
	}
	return 0
}

// startsTable reports whether the table begins at full-width record i, which must either name columns of the table or
// be more than a padded title.
func (f *File) startsTable(ch *csvscan.Chunk, i int, names []string, table *schema.Table) bool {
	if namesColumns(names, table) {
		return true
	}

	full := filled(names)
	if full > max(1, len(names)/2) || len(names) < 4 || full > 2 {
		return true
	}

	// A nearly empty record is a title if the next full record looks like a header, and a row of NULLs otherwise.
	for j := i + 1; j < min(len(ch.Records), preambleRecords); j++ {
		next := cells(ch, &ch.Records[j], f.Dialect.CSV().Escape)
		if int(ch.Records[j].Fields) == len(names) && filled(next) > 2 {
			return !namesOnly(next)
		}
	}
	return true
}

// headerLike reports whether the cells are all non-empty and distinct, and none starts like a number.
func headerLike(names []string) bool {
	seen := map[string]bool{}
	for _, n := range names {
		n = strings.TrimSpace(n)
		if n == "" || seen[n] || strings.ContainsRune("0123456789-+.", rune(n[0])) {
			return false
		}
		seen[n] = true
	}
	return true
}

// namesOnly is a weaker headerLike: most cells are non-empty and none starts like a number.
func namesOnly(cells []string) bool {
	for _, c := range cells {
		if c = strings.TrimSpace(c); c != "" && strings.ContainsRune("0123456789-+.", rune(c[0])) {
			return false
		}
	}
	return 2*filled(cells) > len(cells)
}

func filled(names []string) (n int) {
	for _, s := range names {
		if strings.TrimSpace(s) != "" {
			n++
		}
	}
	return n
}
