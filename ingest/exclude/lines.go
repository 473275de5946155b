package exclude

import (
	"cmp"
	"encoding/json"
	"regexp"
	"strings"
	"unicode/utf8"

	"github.com/assaydb/assay/ingest/reject"
	"github.com/assaydb/assay/raft/erasure"
)

// Lines recognizes listed people in the text of one file's records. A nil Lines recognizes nobody.
//
// A line that has the header's shape belongs to whoever is in its subject cell, so that erasing patient 42 spares the
// line of a patient aged 42. In any other line the cells may have shifted, and each of them counts.
type Lines struct {
	*Screen
	editor     *reject.Editor
	separators string
	column     string // the subject column as it was named when the file was loaded
}

// Lines returns the recognizer for the file that an editor reads. Without an editor, every line counts as malformed.
func (s *Screen) Lines(editor *reject.Editor) *Lines {
	if s == nil {
		return nil
	}
	l := &Lines{Screen: s, editor: editor, separators: ",;|\t\"'", column: s.table.Columns[s.columns[0]].Name}
	if editor != nil {
		l.separators += editor.Separators()
	}
	return l
}

// LoadedAs says which name the subject column had when the file was loaded.
func (l *Lines) LoadedAs(column string) { l.column = column }

var physicalLine = regexp.MustCompile(`[^\r\n]+`)

// Blank removes the listed people from a reject, and reports whether it has changed. If a broken quote has joined their
// lines with those of others, the others stay.
func (l *Lines) Blank(r *reject.Record) bool {
	if l == nil || r.Erased {
		return false
	}
	raw := r.Raw + string(r.RawBase64)
	rest, reason, column := l.Text(raw), l.Scrub(r.Reason), l.Scrub(r.Column)
	if rest == raw && reason == r.Reason && column == r.Column {
		return false
	}

	r.Raw, r.RawBase64, r.CellSpan = "", nil, nil
	r.Reason, r.Column = reason, column
	switch {
	case strings.TrimSpace(rest) == "":
		r.Erased, r.RawBytes = true, 0
	case utf8.ValidString(rest):
		r.Raw = rest
	default:
		r.RawBase64 = []byte(rest)
	}
	return true
}

// Text empties the lines of listed people, and replaces their identifiers where the lines of others mention them.
func (l *Lines) Text(text string) string {
	theirs, known := l.bySubjectCell(text)
	switch {
	case theirs:
		return ""
	case !known && strings.ContainsAny(text, "\r\n"):
		return physicalLine.ReplaceAllStringFunc(text, l.Text)
	case !known && (l.byAnyCell(text) || strings.Contains(text, `\`) && l.byAnyCell(unescaped(text))):
		return ""
	}
	return l.list.ScrubCells(text, func(e *erasure.Entry) bool { return l.applies(e, l.source) })
}

// Skipped returns a line of a preamble or trailer, or nothing if it is about a listed person. The number in "total,42"
// is not one.
func (l *Lines) Skipped(text string) string {
	if theirs, _ := l.bySubjectCell(text); theirs || l.Scrub(text) != text {
		return ""
	}
	return text
}

func (l *Lines) bySubjectCell(text string) (theirs, known bool) {
	if l.editor == nil {
		return false, false
	}
	cell, known := l.editor.CellOf(text, l.column)
	source := l.source
	if id := l.table.Subject.SourceColumn; id != 0 {
		own, _ := l.editor.CellOf(text, l.table.Columns[l.table.ColumnByID(id)].Name)
		source = cmp.Or(strings.TrimSpace(own), source)
	}
	return known && l.NamesAt(cell, source), known
}

var jsonEscapes = regexp.MustCompile(`(\\u[0-9a-fA-F]{4}|\\[/\\])+`)

// unescaped resolves the escapes of JSON in a line that may be malformed.
func unescaped(text string) string {
	return jsonEscapes.ReplaceAllStringFunc(text, func(escapes string) (plain string) {
		_ = json.Unmarshal([]byte(`"`+escapes+`"`), &plain) // the pattern admits only valid ones
		return plain
	})
}

// maxPieces is into how many pieces separators may cut one identifier.
const maxPieces = 4

// versioned matches a FHIR reference with a version, which is no part of the stored identifier.
var versioned = regexp.MustCompile(`([^\s",]*Patient/[^\s",/]+)/_history/`)

func (l *Lines) byAnyCell(text string) bool {
	for _, m := range versioned.FindAllStringSubmatch(text, -1) {
		if l.Names(m[1]) {
			return true
		}
	}

	cuts := []int{-1}
	for i := range len(text) {
		if strings.IndexByte(l.separators, text[i]) >= 0 {
			cuts = append(cuts, i)
		}
	}
	cuts = append(cuts, len(text))

	for i, from := range cuts {
		for _, to := range cuts[i+1 : min(i+1+maxPieces, len(cuts))] {
			if l.Names(text[from+1 : to]) {
				return true
			}
		}
	}
	return false
}
