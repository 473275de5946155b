package convert

import (
	"cmp"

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

// typoRatio is the majority at which dates in the opposite order count as typing errors. Below it, the column mixes
// both orders, and none of its ambiguous dates can be trusted.
const typoRatio = 50

func (e *Evidence) provenOrder(layout int) (order dateOrder, line int64) {
	day, month := e.Dates[readingOf(layout, dayFirst)], e.Dates[readingOf(layout, monthFirst)]
	switch {
	case day.Count > month.Count*typoRatio:
		return dayFirst, day.Line
	case month.Count > day.Count*typoRatio:
		return monthFirst, month.Line
	}
	return eitherOrder, 0
}

func (d *decider) decideDates() {
	e := &d.e
	if wrong := e.Classes[traitContradiction]; wrong.Count*typoRatio > e.count(classDeclaredDate) {
		d.warn("cells", "contradiction", wrong.Line,
			"has dates that contradict the declared format (first in line %d); date_formats= sets a format per column",
			wrong.Line)
		return
	}

	var order choice[dateOrder]
	layout := -1
	if e.has(classLocalDate) && !e.has(classDeclaredDate) {
		var hint Hint
		layout = e.mainLayout()
		if order, hint = d.chooseOrder(layout); hint != NoHint {
			if !isException(e.count(classLocalDate), e.count(classISODate)) {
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
			Assumed: order.assumed,
		}
		d.note(note, "was read with %s, %s", form, order.why)
	case d.out.Values == 0 && declared == nil:
		form.Date, form.Stamp = d.target.Prior.Date, d.target.Prior.Stamp // for the next delivery
	case e.has(classDeclaredDate) && timefmt.HasSpec(declared.Format(), "y"):
		d.warn("date_format", declared.String(), e.Classes[classDeclaredDate].Line,
			"has two-digit years, which were read as 1970 to 2069")
	}
	d.keepOddCells(odd)
}

// chooseOrder decides between day first and month first, or returns the reason why it cannot.
func (d *decider) chooseOrder(layout int) (choice[dateOrder], Hint) {
	e, file := &d.e, d.file
	all := e.inLayout(layout)
	if dateLayouts[layout][eitherOrder] != nil {
		return provenBy(eitherOrder, all.Line), NoHint
	}
	// A spreadsheet in the wrong locale rewrites the dates it can parse, swapping day and month, and leaves the rest.
	if iso := e.count(classISODate); d.isNew() && min(iso, all.Count)*4 > max(iso, all.Count) {
		return choice[dateOrder]{}, LooksMixed
	}
	if order, line := e.provenOrder(layout); order != eitherOrder {
		return provenBy(order, line), NoHint
	}
	if e.Dates[readingOf(layout, eitherOrder)].Count < all.Count {
		return choice[dateOrder]{}, LooksMixed
	}

	c := file.layoutOrder[layout].resolve(d.target.priorOrder(), file.priorOrder.split)
	switch {
	case c.value != eitherOrder, file.layoutOrder[layout].split:
	case layout == dottedLayout:
		c = choice[dateOrder]{dayFirst, all.Line, "because dates with points put the day first", true}
	default:
		c = file.order.resolve(eitherOrder, false)
	}
	if c.value == eitherOrder {
		return c, LooksDate
	}
	return c, NoHint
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
	return odd
}
