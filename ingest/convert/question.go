package convert

import (
	"cmp"
	"math/bits"
	"slices"

	"github.com/assaydb/assay/storage/timefmt"
)

// Question is a choice that only the sender can make. A load must not go on without the answer.
type Question struct {
	Why     string // a phrase that follows the column's name
	Cell    string
	Line    int64
	Answers []Answer

	Dates []string // by which the period of the delivery may answer; see Within

	// Witnessed is the format that a few cells prove. If it is set, the period may confirm no other.
	Witnessed *timefmt.Pattern
	// Optional says that the decision stands unless the period answers.
	Optional bool
	// ForPeriod says that the cells are unreadable without an answer, and that no reading has any evidence.
	ForPeriod bool

	// ShortYears says that the cells are dates with two-digit years.
	ShortYears bool
	// Mixed says that other columns prove a decimal separator, so that the answer must name its column.
	Mixed bool
}

// Answer is one reading of the cell.
type Answer struct {
	Form  Form
	Value string // "" if the cell is rejected
}

func (d *decider) ask(why string, forms ...Form) {
	sample := cmp.Or(d.e.TwoWay, d.e.Witness)
	q := &Question{Why: why, Cell: sample.Cell, Line: sample.Line}
	for _, form := range forms {
		value, ok := Spelling{Point: form.Point, Date: form.Date}.Respell(nil, []byte(q.Cell))
		if !ok {
			value = nil
		}
		q.Answers = append(q.Answers, Answer{form, string(value)})
	}
	q.Mixed = slices.ContainsFunc(d.file.separated, func(field int) bool { return field != d.field })
	if why == changedHabit && forms[0].Date != nil { // each answer has evidence already
		q.Dates = []string{q.Cell}
	}
	d.out.Question = q
}

// askOrder asks about day and month. A few witnesses need no answer if they put all other dates into the period.
func (d *decider) askOrder(why string, layout int) {
	d.ask(why, Form{Date: dateLayouts[layout][dayFirst]}, Form{Date: dateLayouts[layout][monthFirst]})
	own, months := d.e.orderProof(layout), d.e.DateParts[0]
	if own.value == dayFirst {
		months = d.e.DateParts[1]
	}
	if q := d.out.Question; own.Count > 0 && !own.contradicted && bits.OnesCount16(months) == 1 {
		q.Dates, q.Witnessed = []string{q.Cell}, dateLayouts[layout][own.value]
	}
}

// askPeriod lets the period confirm the order under which all dates lie in one month, if no date proves any.
func (d *decider) askPeriod(layout int) {
	order, months, days := dayFirst, d.e.DateParts[1], d.e.DateParts[0]
	if bits.OnesCount16(months) > 1 {
		order, months, days = monthFirst, days, months
	}
	if bits.OnesCount16(months) != 1 || d.e.TwoWay.Cell == "" {
		return
	}
	d.askOrder("", layout)
	q := d.out.Question
	q.Optional, q.ForPeriod = true, true
	q.Dates = []string{q.Cell}
	if bits.OnesCount16(days) > 1 {
		q.Witnessed = dateLayouts[layout][order]
	}
}

// askOfNewDates asks about a new column in which no date proves the order. As text, it would sort and compare wrongly.
func (d *decider) askOfNewDates(layout int) {
	if d.e.TwoWay.Cell == "" {
		return
	}
	if d.askPeriod(layout); d.out.Question == nil {
		d.askOrder("", layout)
	}
	q := d.out.Question
	q.Why, q.Optional, q.ForPeriod = "has dates that do not show whether the day or the month comes first", false, true
}

func (e *Evidence) addDateParts(cell []byte) {
	for i := range e.DateParts {
		digits, n := leadingDigits(cell), uint(0)
		for _, c := range cell[:digits] {
			n = 10*n + uint(c-'0')
		}
		e.DateParts[i] |= 1 << n
		cell = trim(cell[min(digits+1, len(cell)):])
	}
}

// sampleDate keeps the first dates that a question about day and month can show. 01/01/2025 would show nothing.
func (e *Evidence) sampleDate(reading dateReading, cell []byte, line int64) {
	layout, order := int(reading)/int(orderCount), dateOrder(reading)%orderCount
	if order == eitherOrder {
		e.addDateParts(trim(cell))
	}
	switch {
	case order == dayFirst && e.Witness.Cell == "":
		e.Witness = Sample{string(trim(cell)), line}
	case order == eitherOrder && e.TwoWay.Cell == "" && dateLayouts[layout][dayFirst] != nil:
		var a, b moment
		a.parseLocal(dateLayouts[layout][dayFirst], trim(cell))
		b.parseLocal(dateLayouts[layout][monthFirst], trim(cell))
		if a.wall != b.wall {
			e.TwoWay = Sample{string(trim(cell)), line}
		}
	}
}
