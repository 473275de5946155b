package convert

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/assaydb/assay/ingest/finding"
	"github.com/assaydb/assay/storage/plural"
	"github.com/assaydb/assay/storage/schema"
)

// oddCells are the cells of a number or date field that are neither values nor NULL. Every rule about them is a ratio
// or asks whether a kind of cell occurs, so that repeating or shuffling a file changes nothing.
type oddCells struct {
	Occurrence
	values   int64  // the count of proper values
	misspelt int64  // those that are probably values in a notation that was not understood: 5 mg, 01/01/25
	noun     string // "number" or "date"

	strays int64 // those in another notation, if they are only a few
}

// wordsPerValue is the most words that a column of results may have for each number.
const wordsPerValue = 19

// isException reports whether odd cells are at most a third of a field.
func isException(odd, values int64) bool { return odd*2 <= values }

// holdsResults reports whether a field has a limit, a grade or a word such as "negative".
func (e *Evidence) holdsResults() bool { return e.has(traitCensored) || e.has(traitResult) }

// staysTyped reports whether the column can have its type despite odd cells, and otherwise explains why it is text.
// Markers of a missing result do not count. Integers beside many other words are probably names, as of wards.
func (d *decider) staysTyped(odd oddCells) bool {
	e := &d.e
	others := odd.Count - e.count(classMissing)
	measured := (e.holdsResults() || e.hasFractions()) && isException(odd.misspelt, odd.values)
	fits := isException(others, odd.values) || measured && others <= odd.values*wordsPerValue
	if !d.isNew() || odd.Count == 0 || fits && d.target.Text != Unavailable {
		return true
	}
	d.mixed(odd.noun, odd.values, odd.Occurrence)
	return false
}

// mostlyUnreadable reports whether most cells are misspelt values, or nearly all are unknown words.
func (d *decider) mostlyUnreadable(odd oddCells) bool {
	e := &d.e
	words := odd.Count - odd.misspelt - e.count(classMissing)
	ambiguous, _ := e.listMarkers(firstAmbiguousMarker, len(markers))
	known := min(words, e.count(traitResult)+ambiguous)
	saysNothing := d.target.Excerpt || words == 1 && (d.target.Text == Present || d.target.Type.Scale > 0)
	return odd.misspelt > odd.values || !saysNothing && words-known > (odd.values+known)*wordsPerValue
}

// keepOddCells stores odd cells as NULL with their text in a companion column. Rejecting them would drop the rest of
// the record, and could refuse a whole file over some pending results.
//
// They are rejected after all if the field is mostly unreadable, or if they are nothing but misspelt values in a column
// that was clean so far. The sender can then name their notation.
func (d *decider) keepOddCells(odd oddCells) {
	d.acceptNullWords()
	t := d.target
	if t.Guarded && !t.Limits && !d.isNew() && d.mostlyUnreadable(odd) {
		d.out.Hint = cmp.Or(d.e.Hint, LooksMixed)
		return
	}

	if t.Guarded && odd.strays > 0 {
		d.out.Form.RejectStrays = true
		d.warn("cells", "strays", 0, "has %s in another notation than the rest; correct the rejected %s with amends=",
			plural.Count(odd.strays, odd.noun), plural.Pick(odd.strays, "record", "records"))
		d.weigh(Serious)
		odd.Count -= odd.strays
		odd.misspelt -= odd.strays
	}

	wasClean := t.Guarded && !d.isNew() && t.Comparator != Present && !t.Prior.NullWords
	expected := !wasClean || odd.Count > odd.misspelt
	d.out.Form.KeepText = t.Text == Present || t.Text == Addable && odd.Count > 0 && expected
	if !d.out.Form.KeepText || odd.Count == 0 {
		return
	}

	known, list := d.e.listMarkers(firstMissingMarker, len(markers))
	if other := odd.Count - known; other > 0 {
		list = append(list, fmt.Sprintf("%d × other text", other))
	}
	d.warn("cells", "kept", odd.Line,
		"has %s without a %s (%s; first in line %d): stored as NULL, with the original text in column %q",
		plural.Count(odd.Count, "cell"), odd.noun, strings.Join(list, ", "), odd.Line, t.Name+string(schema.TextRole))
	switch {
	case odd.misspelt == 0:
		d.routineIfExisting()
	case d.rules.NoThousands && (d.e.Hint == LooksGrouped || d.e.Hint == LooksComma):
		d.out.Notes[len(d.out.Notes)-1].Why += "; if these are numbers with thousands marks, declare thousands="
		d.weigh(Serious)
		d.doubt(finding.MisreadNumber)
	case !d.isNew(): // worded otherwise, so that the source's usual words do not excuse it
		d.out.Notes[len(d.out.Notes)-1].Why += ", although some resemble values"
		if odd.noun == "date" {
			d.doubt(finding.MisreadDate)
		} else {
			d.doubt(finding.MisreadNumber)
		}
	}
	if d.missesFlags() {
		d.out.Notes[len(d.out.Notes)-1].Why += flagAdvice
	}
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

func (d *decider) acceptNullWords() {
	words := d.e.Classes[classNullWord]
	if words.Count == 0 || d.target.Declared && d.target.Text == Unavailable {
		return
	}
	if d.rules.Typed && d.target.Type == schema.TypeDouble && d.e.nans() >= words.Count {
		return // a format that has NULL and doubles means the double
	}
	d.out.Form.NullWords = true
	_, list := d.e.listMarkers(0, firstMissingMarker)
	d.warn("cells", "null", words.Line, "has %s (first in line %d), read as NULL", strings.Join(list, ", "), words.Line)
	if !d.out.Form.Placeholders {
		d.weigh(Routine)
	}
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

func (e *Evidence) nans() int64 {
	if len(e.Markers) <= nanMarker {
		return 0
	}
	return e.Markers[nanMarker]
}
