package convert

import (
	"cmp"
	"fmt"

	"github.com/assaydb/assay/ingest/finding"
	"github.com/assaydb/assay/storage/schema"
)

// Target describes the column that a field is loaded into. The zero value is a new column.
type Target struct {
	Name     string
	Type     schema.Type // of an existing column
	Declared bool        // a person chose Type
	Guarded  bool        // cells that are mostly unreadable are rejected, even if a companion could keep them
	Excerpt  bool        // the cells are corrected lines, so their share of words says nothing
	Limits   bool        // they are reference limits, where a laboratory may write anything
	Numeric  bool        // the file's own schema has numbers here, so no convention applies

	Point byte // the decimal separator that was declared for this column alone
	Open  bool // a later file can still give the column its type

	Prior       Form  // what the source's record says
	Unconfirmed bool  // an earlier release inferred Prior, perhaps from one cell
	Signed      bool  // the source's previous delivery had negative values
	Small       int64 // the number of its values, if all were below 100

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

	// Proven is the notation that the source's record may learn. It is zero if the cells leave any doubt.
	Proven Form
	// Question is set if the cells can be read in two ways, and nothing decides. Type and Form then mean nothing.
	Question *Question

	// Thousands is set if cells like 1.234 were read as 1234, although nothing confirms the mark.
	Thousands *UnconfirmedMark
	// Places is the most decimal places among the cells of an existing exact column, if they are those of a double.
	Places int

	// Partial is set if the decision is a guess, because it depends on words that the sieve passed over.
	Partial bool
	// Natural is the type that the cells of a VARCHAR column would give to a new one.
	Natural schema.Type

	Whole  int    // most digits before the decimal separator
	Values int64  // non-NULL cells examined
	Nulls  int64  // not counted under a Watch
	Hint   Hint   // what a text column resembles
	Line   int64  // of Cell
	Cell   string // the latest cell that widened the evidence, cut to 64 bytes
}

// NoValues ends the note on a new column that is VARCHAR for lack of values. Stored receipts are searched for it.
const NoValues = "no values"

// Note explains one part of a Decision.
type Note struct {
	What    string // "type", "cells" or the name of a load option
	Value   string
	Line    int64  // the line that proves it; 0 if the file does not
	Why     string // a phrase that follows the column's name
	Warn    bool   // the sender should read it
	Weight  Weight // if so, in which part of the receipt
	Assumed bool   // the column's own cells do not prove it

	Finding finding.Kind // if the cells may have been misread
}

// Weight says whether a remark is a note or a warning.
type Weight uint8

// The weights.
const (
	Unusual Weight = iota // a warning, unless the source has done it before
	Routine               // a note: it only says how the file was read
	Serious               // a warning every time
)

// Columns decides every field as a new column.
func (n *Inference) Columns() []Decision { return n.Decide(make([]Target, len(n.evidence))) }

// Decide chooses a type and form for each field, given its target.
//
// A field's own cells come first. Where they are ambiguous, it follows the source's record, and then the other
// fields. In
//
//	born;taken;weight;count
//	17/03/1944;01/02/2025;71,5;1.234
//	28/11/1961;03/02/2025;80,2;987
//
// born proves day first and weight the decimal comma, so taken is 1 February and count is 1234.
func (n *Inference) Decide(targets []Target) []Decision {
	file := n.conventions(targets)
	out := make([]Decision, len(n.evidence))
	for field := range out {
		e := &n.evidence[field]
		d := decider{e: *e, target: &targets[field], rules: &n.rules, field: field, file: file}
		if n.rules.Thousands != 0 && (d.e.Hint == LooksGrouped || d.e.Hint == LooksComma) {
			d.e.Hint = LooksMixed // the option that these hints ask for has been given
		}
		if d.missesFlags() && e.Classes[traitFlagged].Line == e.Classes[classWord].Line {
			d.e.Hint = LooksFlagged
		}
		d.out = Decision{Type: schema.TypeVarchar, Values: e.except().Count, Nulls: e.nulls}
		d.out.Cell, d.out.Line = e.example, e.exampleLine
		d.decide()
		d.out.Partial = d.out.Partial || n.misreadFlags
		if d.isNew() || d.target.Type.IsTemporal() {
			d.askShortYear()
		}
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
	d.out.Partial = e.Sieved && (!e.mostlyWords() || t.IsNumeric() || t.IsTemporal() || t.Kind == schema.Boolean)
	numbers, dates := e.count(classNumber)+e.count(classCode), e.dates().Count
	switch {
	case t.IsNumeric():
		d.decideNumbers()
	case t.IsTemporal():
		d.decideDates()
	case t.Kind == schema.Boolean:
		d.decideBooleans()
	case t == schema.TypeVarchar:
		fresh, target := *d, *d.target
		target.Type, target.Declared = schema.Type{}, false
		fresh.target = &target
		fresh.decide()
		d.out.Natural = fresh.out.Type
	case !d.isNew():
	case e.has(classWrapped):
		d.note(Note{What: "type", Value: "VARCHAR", Line: e.Classes[classWrapped].Line}, "is marked as text")
	case e.count(classBoolean) > max(numbers, dates):
		d.decideBooleans()
	case dates > numbers:
		d.decideDates()
	case numbers > 0:
		d.decideNumbers()
	case e.has(classNullWord) && e.nans() == d.out.Values:
		d.setType(schema.TypeDouble, 0, "only NaN")
		d.acceptNullWords()
	case d.holdsOnlyPlaceholders():
		d.postponeType()
	default:
		d.plainText()
	}

	if wrapped := e.Classes[classWrapped]; wrapped.Count > 0 && cmp.Or(t, d.out.Type) == schema.TypeVarchar {
		d.out.Form.Unwrap = true
		d.warn("cells", "unwrapped", wrapped.Line, `has spreadsheet marks (="..." or a leading apostrophe, line %d), `+
			`which were removed; types=text keeps them`, wrapped.Line)
		d.weigh(Routine)
	}
}

func (d *decider) note(n Note, format string, args ...any) {
	n.Why = fmt.Sprintf(format, args...)
	d.out.Notes = append(d.out.Notes, n)
}

func (d *decider) warn(what, value string, line int64, format string, args ...any) {
	d.note(Note{What: what, Value: value, Line: line, Warn: true}, format, args...)
}

// weigh sets the weight of the latest note.
func (d *decider) weigh(w Weight) { d.out.Notes[len(d.out.Notes)-1].Weight = w }

// doubt makes a finding of the latest note.
func (d *decider) doubt(kind finding.Kind) { d.out.Notes[len(d.out.Notes)-1].Finding = kind }

// routineIfExisting makes a note of the latest remark, unless it explains a column that this file creates.
func (d *decider) routineIfExisting() {
	if !d.isNew() {
		d.weigh(Routine)
	}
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
		d.setType(schema.TypeVarchar, 0, NoValues)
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
