package convert

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/assaydb/assay/storage/plural"
	"github.com/assaydb/assay/storage/schema"
)

// Target describes the column that a field is loaded into. The zero value is a new column.
type Target struct {
	Name     string
	Type     schema.Type // of an existing column
	Declared bool        // a person chose Type

	Prior  Form // how the source's previous delivery was read
	Signed bool // that delivery had negative values

	Comparator, Text Availability // of the companion columns
}

// Availability says whether a load can use a companion column.
type Availability uint8

// The availabilities.
const (
	Addable Availability = iota
	Present
	Unavailable
)

// Decision is the outcome of inference for one field.
type Decision struct {
	Type  schema.Type // the narrowest type that holds the values; VARCHAR if there are none
	Form  Form
	Notes []Note

	Whole  int    // most digits before the decimal separator
	Values int64  // non-NULL cells examined
	Nulls  int64  // not counted under a Watch
	Hint   Hint   // what a text column resembles
	Line   int64  // of Cell
	Cell   string // the latest cell that widened the evidence, cut to 64 bytes
}

// Note explains one part of a Decision.
type Note struct {
	What    string // "type", "cells" or the name of a load option
	Value   string
	Line    int64  // the line that proves it; 0 if the file does not
	Why     string // a phrase that follows the column's name
	Warn    bool   // the sender should read it
	Assumed bool   // the column's own cells do not prove it
}

// Columns decides every field as a new column.
func (n *Inference) Columns() []Decision { return n.Decide(make([]Target, len(n.evidence)), 0) }

// Decide chooses a type and form for each field, given its target. It adds lineOffset to line numbers.
//
// A field's own cells come first. Where they are ambiguous, it follows the other fields and the source's previous
// delivery. In
//
//	born;taken;weight;count
//	17/03/1944;01/02/2025;71,5;1.234
//
// born proves day first and weight the decimal comma, so taken is 1 February and count is 1234.
func (n *Inference) Decide(targets []Target, lineOffset int64) []Decision {
	file := n.conventions(targets, lineOffset)
	out := make([]Decision, len(n.evidence))
	for field := range out {
		e := &n.evidence[field]
		d := decider{target: &targets[field], rules: &n.rules, field: field, file: file}
		d.e.merge(e, -lineOffset)
		d.out = Decision{Type: schema.TypeVarchar, Values: e.except().Count, Nulls: e.nulls, Cell: e.example}
		if e.exampleLine > 0 {
			d.out.Line = e.exampleLine + lineOffset
		}
		d.decide()
		out[field] = d.out
	}
	return out
}

// decider makes the Decision for one field.
type decider struct {
	e      Evidence
	target *Target
	rules  *Rules
	field  int
	file   *conventions
	out    Decision
}

func (d *decider) isNew() bool { return d.target.Type == schema.Type{} }

func (d *decider) decide() {
	e, t := &d.e, d.target.Type
	if e.Text {
		d.dropPartialEvidence()
	}
	numbers, dates := e.count(classNumber)+e.count(classCode), e.dates().Count
	switch {
	case t.IsNumeric():
		d.decideNumbers()
	case t.IsTemporal():
		d.decideDates()
	case t.Kind == schema.Boolean:
		d.decideBooleans()
	case !d.isNew():
	case e.has(classWrapped):
		d.note(Note{What: "type", Value: "VARCHAR", Line: e.Classes[classWrapped].Line}, "is marked as text")
	case e.count(classBoolean) > max(numbers, dates):
		d.decideBooleans()
	case dates > numbers:
		d.decideDates()
	case numbers > 0:
		d.decideNumbers()
	default:
		d.plainText()
	}

	if wrapped := e.Classes[classWrapped]; wrapped.Count > 0 && cmp.Or(t, d.out.Type) == schema.TypeVarchar {
		d.out.Form.Unwrap = true
		d.warn("cells", "unwrapped", wrapped.Line, `has spreadsheet marks (="..." or a leading apostrophe, line %d), `+
			`which were removed; types=text keeps them`, wrapped.Line)
	}
}

// dropPartialEvidence reduces the evidence of a field that was not examined to its end. How much of it was examined
// depends on how the load was distributed, and the table must not.
func (d *decider) dropPartialEvidence() {
	e := &d.e
	values := e.sum(classNumber, classISODate, classDeclaredDate, classLocalDate)
	if words := e.sum(classWord, classIdentifier); d.isNew() && words.Count > 0 && values.Count*10 >= words.Count {
		d.warn("cells", "mixed", words.Line, "is text because it mixes numbers or dates with at least %d other cells "+
			"(first in line %d)", maxWords, words.Line)
	}

	reduced := Evidence{Text: true, Hint: e.Hint}
	for _, c := range []class{classWord, classIdentifier, classCode, classWrapped} {
		if c != classWrapped || e.Classes[c].Line <= leadingWords {
			reduced.Classes[c] = e.Classes[c]
		}
	}
	*e = reduced
}

func (d *decider) note(n Note, format string, args ...any) {
	n.Why = fmt.Sprintf(format, args...)
	d.out.Notes = append(d.out.Notes, n)
}

func (d *decider) warn(what, value string, line int64, format string, args ...any) {
	d.note(Note{What: what, Value: value, Line: line, Warn: true}, format, args...)
}

func (d *decider) setType(t schema.Type, line int64, holds string) {
	d.out.Type = t
	if d.isNew() {
		d.note(Note{What: "type", Value: t.String(), Line: line}, "holds %s", holds)
	}
}

func (d *decider) plainText() {
	switch line := d.e.Classes[classWord].Line; {
	case d.e.Hint != NoHint && d.e.Hint != LooksSpelled:
		d.unreadable(d.e.Hint, line)
	case d.out.Values == 0:
		d.setType(schema.TypeVarchar, 0, "no values")
	case d.e.has(classNullWord) && !d.rules.Typed && d.e.Classes[classNullWord].Line == d.e.except().Line:
		// After other text it is probably a value: NA among test codes is sodium.
		d.unreadable(LooksSpelled, d.e.Classes[classNullWord].Line)
	default:
		d.setType(schema.TypeVarchar, d.e.except().Line, "text")
	}
}

// unreadable leaves a new column text. In an existing column, the cells become rejects.
func (d *decider) unreadable(hint Hint, line int64) {
	d.out.Hint = hint
	switch declared := cmp.Or(d.rules.formats(d.field)); {
	case !d.isNew():
	case declared != nil && (hint == LooksDate || hint == LooksShortYear):
		d.warn("type", "VARCHAR", line, "(text, from line %d) does not match the declared %s and %s; date_formats= "+
			"sets a format per column", line, declared, hint)
	default:
		d.warn("type", "VARCHAR", line, "(text, from line %d) %s", line, hint)
	}
}

func (d *decider) decideBooleans() {
	values, odd := d.e.Classes[classBoolean], d.e.except(classBoolean, classNullWord)
	if odd.Count > 0 && d.isNew() {
		d.mixed("boolean", values.Count, odd)
		return
	}
	d.setType(schema.TypeBoolean, values.Line, "true and false")
	d.acceptNullWords()
}

// oddCells are the cells of a number or date field that are neither values nor NULL.
type oddCells struct {
	Occurrence
	values int64  // the count of proper values
	noun   string // "number" or "date"
}

// tolerable reports whether odd cells are exceptions: a single one, or at most a fifth. Markers of a missing result do
// not count.
func (e *Evidence) tolerable(values, odd int64) bool {
	odd -= e.count(classMissing)
	return odd*4 <= values || odd == 1 && values >= 2
}

// staysTyped reports whether the column can have its type despite odd cells, and otherwise explains why it is text.
func (d *decider) staysTyped(odd oddCells) bool {
	if !d.isNew() || odd.Count == 0 || d.e.tolerable(odd.values, odd.Count) && d.target.Text != Unavailable {
		return true
	}
	d.mixed(odd.noun, odd.values, odd.Occurrence)
	return false
}

func (d *decider) mixed(noun string, values int64, odd Occurrence) {
	if values*20 < odd.Count {
		d.plainText()
		return
	}
	var advice string
	if d.out.Hint = d.e.Hint; d.e.Hint != NoHint {
		advice = "; it " + d.e.Hint.String()
	}
	d.warn("type", "VARCHAR", odd.Line, "is text because it mixes %s with %s (first in line %d)%s",
		plural.Count(values, noun), plural.Count(odd.Count, "other cell"), odd.Line, advice)
}

// keepOddCells stores odd cells as NULL with their text in a companion column. Rejecting them would drop the rest of
// the record, and could refuse a whole file over some pending results.
//
// An existing column that was clean so far gets a companion only for well-known markers. Arbitrary text is more likely
// a broken record there, and is rejected.
func (d *decider) keepOddCells(odd oddCells) {
	d.acceptNullWords()
	t := d.target
	known, list := d.e.listMarkers(firstMissingMarker, len(markers))
	wasClean := !d.isNew() && t.Comparator != Present && !t.Prior.NullWords
	expected := !wasClean || known > 0 && d.e.tolerable(odd.values, odd.Count)
	d.out.Form.KeepText = t.Text == Present || t.Text == Addable && odd.Count > 0 && expected
	if !d.out.Form.KeepText || odd.Count == 0 {
		return
	}

	if other := odd.Count - known; other > 0 {
		list = append(list, fmt.Sprintf("%d × other text", other))
	}
	count := plural.Count(odd.Count, "cell")
	if d.e.Text {
		count = "at least " + count
	}
	d.warn("cells", "kept", odd.Line,
		"has %s without a %s (%s; first in line %d): stored as NULL, with the original text in column %q",
		count, odd.noun, strings.Join(list, ", "), odd.Line, t.Name+string(TextRole))
}

func (d *decider) acceptNullWords() {
	words := d.e.Classes[classNullWord]
	if words.Count == 0 || d.target.Declared && d.target.Text != Present {
		return
	}
	d.out.Form.NullWords = true
	_, list := d.e.listMarkers(0, firstMissingMarker)
	d.warn("cells", "null", words.Line, "has %s (first in line %d), read as NULL", strings.Join(list, ", "), words.Line)
}

// listMarkers describes the occurrences of markers[from:to].
func (e *Evidence) listMarkers(from, to int) (total int64, list []string) {
	for i := from; i < min(to, len(e.Markers)); i++ {
		if n := e.Markers[i]; n > 0 {
			total += n
			list = append(list, fmt.Sprintf(`%d × "%s"`, n, markers[i]))
		}
	}
	return total, list
}
