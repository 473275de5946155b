package convert

import (
	"cmp"

	"github.com/assaydb/assay/ingest/finding"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/timefmt"
)

// mainLayout returns the most frequent layout of a field that has local dates.
func (e *Evidence) mainLayout() (best int) {
	for layout := range dateLayouts {
		if e.inLayout(layout).Count > e.inLayout(best).Count {
			best = layout
		}
	}
	return best
}

func (e *Evidence) inLayout(layout int) (o Occurrence) {
	for order := range orderCount {
		o.add(e.Dates[readingOf(layout, order)])
	}
	return o
}

func (e *Evidence) orderProof(layout int) proof[dateOrder] {
	in := func(order dateOrder) Occurrence { return e.Dates[readingOf(layout, order)] }
	return weigh(dayFirst, in(dayFirst), monthFirst, in(monthFirst), in(eitherOrder).Count)
}

func (d *decider) decideDates() {
	e := &d.e
	if wrong := e.Classes[traitContradiction]; !few(wrong.Count, e.count(classDeclaredDate)) {
		d.warn("cells", "contradiction", wrong.Line,
			"has dates that contradict the declared format (first in line %d); date_formats= sets a format per column",
			wrong.Line)
		d.weigh(Serious)
		return
	}

	if d.readsCompactDates() {
		return
	}

	var order choice[dateOrder]
	layout := -1
	if e.has(classLocalDate) && !e.has(classDeclaredDate) {
		var hint Hint
		layout = e.mainLayout()
		if order, hint = d.chooseOrder(layout); hint != NoHint {
			if !isException(e.count(classLocalDate), e.count(classISODate)) {
				if order.doubt != "" && (!d.isNew() || isException(e.words(), e.dates().Count)) {
					d.askOrder(order.doubt, layout)
				} else if d.target.Declared && hint == LooksDate {
					d.askPeriod(layout)
				} else if d.isNew() && hint == LooksDate && isException(e.words(), e.dates().Count) {
					d.askOfNewDates(layout)
				}
				d.unreadable(hint, e.inLayout(layout).Line)
				return
			}
			layout = -1 // a few ambiguous dates among ISO dates are odd cells
		}
	}

	odd := d.oddDates(layout, order.value)
	if !d.staysTyped(odd) {
		return
	}
	if e.has(traitTime) {
		d.setType(schema.TypeTimestamp, e.Classes[traitTime].Line, "dates with a time of day")
	} else {
		d.setType(schema.TypeDate, e.dates().Line, "dates")
	}

	form := &d.out.Form
	declared := cmp.Or(d.rules.formats(d.field))
	if d.rules.FieldFormats[d.field] != nil {
		form.Date, form.Stamp = d.rules.formats(d.field)
	}
	switch {
	case layout >= 0:
		form.Date = dateLayouts[layout][order.value]
		note := Note{
			What:    "date_format",
			Value:   form.Date.String(),
			Line:    order.line,
			Warn:    true,
			Weight:  Routine,
			Assumed: order.assumed,
		}
		if order.assumed && d.target.Unconfirmed && layout != dottedLayout {
			note.Weight, note.Finding = Unusual, finding.MisreadDate
		}
		if own := e.orderProof(layout); !order.assumed && !own.contradicted && !own.weak &&
			!few(e.inLayout(layout).Count, e.count(classISODate)) {
			d.out.Proven.Date = form.Date
		}
		d.note(note, "was read with %s, %s", form, order.why)
	case d.out.Values == 0 && declared == nil:
		form.Date, form.Stamp = d.target.Prior.Date, d.target.Prior.Stamp // what later cells will need
	case e.has(classDeclaredDate) && timefmt.HasSpec(declared.Format(), "y"):
		d.warn("date_format", declared.String(), e.Classes[classDeclaredDate].Line,
			"has two-digit years, which were read as 1970 to 2069")
		d.routineIfExisting()
	}
	if e.has(classDeclaredDate) {
		d.out.Proven.Date, d.out.Proven.Stamp = d.rules.formats(d.field)
	}
	d.keepOddCells(odd)
}

// chooseOrder decides between day first and month first, or returns the reason why it cannot.
func (d *decider) chooseOrder(layout int) (choice[dateOrder], Hint) {
	e := &d.e
	all := e.inLayout(layout)
	if dateLayouts[layout][eitherOrder] != nil {
		return provenBy(eitherOrder, all.Line), NoHint
	}
	// A spreadsheet in the wrong locale rewrites the dates it can parse, swapping day and month, and leaves the rest.
	if iso := e.count(classISODate); d.isNew() && min(iso, all.Count)*4 > max(iso, all.Count) {
		return choice[dateOrder]{}, LooksMixed
	}

	own, usual := e.orderProof(layout), d.usualOrder(layout)
	byRecord := usual.value != eitherOrder && usual.value == d.target.priorOrder(layout)
	switch {
	case own.Count == 0 && usual.value == eitherOrder:
		return usual, LooksDate
	case own.Count == 0:
		return usual, NoHint
	case own.weak && (own.conflict || own.value != usual.value) && byRecord && !d.target.Unconfirmed:
		d.askOrder(own.minority(), layout) // the source may have changed its habit in a month with few late days
		d.out.Question.Optional = true
		return usual, NoHint
	case own.conflict:
		return choice[dateOrder]{doubt: "has dates with the day first and dates with the month first"}, LooksMixed
	case !own.weak, own.value == usual.value, usual.value == eitherOrder && !lone(own.Count, own.twoWay):
		return provenBy(own.value, own.Line), NoHint
	}
	return choice[dateOrder]{doubt: own.minority()}, LooksDate
}

// usualOrder decides the dates that have two readings, as if the column had no others.
func (d *decider) usualOrder(layout int) choice[dateOrder] {
	record, file := d.target.priorOrder(layout), d.file.layoutOrder[layout].without(d.field)
	all := d.e.inLayout(layout)
	switch {
	case record != eitherOrder && file.changed && file.value != record:
		return choice[dateOrder]{doubt: changedHabit}
	case record != eitherOrder:
		return recorded(record, d.target)
	case file.split, file.value != eitherOrder && !lone(file.witnesses, all.Count):
		return file.choice
	case layout == dottedLayout:
		const why = "because dates with points put the day first"
		return choice[dateOrder]{value: dayFirst, line: all.Line, why: why, assumed: true}
	}
	if file = d.file.order.without(d.field); lone(file.witnesses, all.Count) {
		return choice[dateOrder]{}
	}
	return file.choice
}

// oddDates counts the cells that neither ISO 8601, a declared pattern nor the chosen layout reads.
func (d *decider) oddDates(layout int, order dateOrder) oddCells {
	e := &d.e
	odd := oddCells{
		Occurrence: e.except(classISODate, classDeclaredDate, classLocalDate, classNullWord),
		values:     e.dates().Count,
		noun:       "date",
	}
	for i, o := range e.Dates {
		if r := dateReading(i); layout < 0 || r != readingOf(layout, eitherOrder) && r != readingOf(layout, order) {
			odd.add(o)
			odd.values -= o.Count
		}
	}
	odd.misspelt = odd.Count - e.count(classMissing)
	if strays := e.dates().Count - odd.values; few(strays, odd.values) {
		odd.strays = strays
	}
	return odd
}

// compactFormats has the formats of HL7 by their number of digits.
var compactFormats = map[int]*timefmt.Pattern{
	8: mustCompile("%Y%m%d"), 12: mustCompile("%Y%m%d%H%i"), 14: mustCompile("%Y%m%d%H%i%s"),
}

// readsCompactDates gives a declared column the form for cells like 202502010805, if most are such. No other order has
// a valid month in their fifth and sixth digit.
func (d *decider) readsCompactDates() bool {
	e, format := &d.e, compactFormats[d.e.Whole]
	onlyDigits := e.dates().Count == 0 && !e.hasFractions() && isException(e.words(), e.count(classNumber))
	lacksCentury := leadingDigits([]byte(d.out.Cell)) == e.Whole && !startsWithCentury(d.out.Cell)
	if !d.target.Declared || format == nil || !onlyDigits || lacksCentury || cmp.Or(d.rules.formats(d.field)) != nil {
		return false
	}

	d.out.Type = schema.TypeDate
	d.out.Form.Date = compactFormats[len("20250201")]
	if format.HasTime() {
		d.out.Type = schema.TypeTimestamp
		d.out.Form.Stamp = format
	}
	d.warn("date_format", format.String(), e.Classes[classNumber].Line, "was read with the format %s", format)
	d.weigh(Routine)
	d.acceptNullWords()
	return true
}
