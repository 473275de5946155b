package convert

import (
	"cmp"
	"slices"
)

// Question is a choice that only the sender can make. A load must not go on without the answer.
type Question struct {
	Why     string // a phrase that follows the column's name
	Cell    string
	Line    int64
	Answers []Answer

	Dates []string // by which the period of the delivery may answer; see Within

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

// sampleDate keeps the first dates that a question about day and month can show. 01/01/2025 would show nothing.
func (e *Evidence) sampleDate(reading dateReading, cell []byte, line int64) {
	layout, order := int(reading)/int(orderCount), dateOrder(reading)%orderCount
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
