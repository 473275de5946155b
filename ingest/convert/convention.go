package convert

import (
	"cmp"
	"fmt"

	"github.com/assaydb/assay/storage/schema"
)

// choice is a decimal separator or a date order, with its justification. A zero value means undecided.
type choice[T comparable] struct {
	value   T
	line    int64
	why     string // a clause that follows "was read with ..., "
	assumed bool
}

func provenBy[T comparable](value T, line int64) choice[T] {
	return choice[T]{value: value, line: line, why: fmt.Sprintf("which its cells prove (line %d)", line)}
}

// vote collects what the columns of a file prove about one convention.
type vote[T comparable] struct {
	first choice[T]
	split bool
}

func (v *vote[T]) add(value T, column string, line int64) {
	var none T
	switch {
	case value == none:
	case v.first.value == none:
		v.first = choice[T]{value, line, fmt.Sprintf("which column %q proves (line %d)", column, line), true}
	case v.first.value != value:
		v.split = true
	}
}

// resolve decides an ambiguous column. A unanimous file outranks the previous delivery, because a source can change its
// export. That does not apply if the source is known to mix conventions.
func (v *vote[T]) resolve(prior T, priorSplit bool) choice[T] {
	var none T
	unanimous := v.first.value != none && !v.split
	switch {
	case prior != none && (!unanimous || priorSplit):
		return choice[T]{value: prior, why: "as in this source's previous delivery", assumed: true}
	case unanimous:
		return v.first
	}
	return choice[T]{}
}

// conventions holds the votes of the file and of the source's previous delivery.
type conventions struct {
	point, priorPoint vote[byte]
	order, priorOrder vote[dateOrder]
	layoutOrder       [len(dateLayouts)]vote[dateOrder]

	// numbersProveComma leaves out the columns that a person declared as text, where 1,2 may be a list.
	numbersProveComma bool
}

// conventions polls the fields that hold mostly numbers or dates. A stray 1,5 in a comment proves nothing.
func (n *Inference) conventions(targets []Target, lineOffset int64) *conventions {
	c := &conventions{}
	for field := range n.evidence {
		e, t := &n.evidence[field], &targets[field]
		c.priorPoint.add(t.Prior.Point, t.Name, 0)
		c.priorOrder.add(t.priorOrder(), t.Name, 0)

		switch half := e.except(classNullWord, classMissing).Count / 2; {
		case e.Sieved && e.mostlyWords():
		case e.count(classNumber) > half && !e.has(classCode) && !e.has(traitZeroPadded) && !e.hasIdentifiers():
			point, line := e.provenPoint()
			c.point.add(point, t.Name, line+lineOffset)
			if declaredText := t.Declared && t.Type == schema.TypeVarchar; point == ',' && !declaredText {
				c.numbersProveComma = true
			}
		case e.count(classLocalDate) > half:
			layout := e.mainLayout()
			order, line := e.provenOrder(layout)
			c.order.add(order, t.Name, line+lineOffset)
			c.layoutOrder[layout].add(order, t.Name, line+lineOffset)
		}
	}
	return c
}

func (t *Target) priorOrder() dateOrder { return cmp.Or(orderOf(t.Prior.Date), orderOf(t.Prior.Stamp)) }

// ProvesDefaults reports whether the cells so far show that the file needs no Form, given the result of Decide. A load
// into a declared table can then convert as it reads.
func (n *Inference) ProvesDefaults(targets []Target, decisions []Decision) bool {
	var needPoint, needDates, sawDates bool
	for field, d := range decisions {
		e, t := &n.evidence[field], targets[field].Type
		if !d.Form.IsZero() || d.Hint != NoHint || n.DependsOnForm(field, t) {
			return false
		}
		needPoint = needPoint || t.IsNumeric() && !t.IsInteger()
		needDates = needDates || t.IsTemporal()
		sawDates = sawDates || t.IsTemporal() && e.dates().Count > 0
	}
	sawPoint := n.rules.Point != 0 || n.conventions(targets, 0).point.first.value == '.'
	return (sawPoint || !needPoint) && (sawDates || !needDates)
}

// DependsOnForm reports whether a field has a cell that later cells could give another reading in a column of type t:
// 1,5, 17.03.2025, '007, or 1.234 before any 1.5. The one exception is that of FirstPoint.
func (n *Inference) DependsOnForm(field int, t schema.Type) bool {
	e := &n.evidence[field]
	switch {
	case t.IsTemporal():
		return e.has(classLocalDate)
	case !t.IsNumeric():
		return e.has(classWrapped)
	case n.rules.Thousands != 0:
		return false
	}

	own := notationOf(n.rules.point())
	undecided := e.has(traitComma) || e.has(traitPointGroups) || e.has(traitPointOrGroup) && !e.has(traitPoint)
	return n.rules.Point == 0 && undecided ||
		e.sum(own.groups, own.ambiguousGroup, traitSpaceGroups, traitApostropheGroups).Count > 0
}

// FirstPoint returns the line of a field's first cell like 1.5, or 0. A clear majority of decimal commas outvotes such
// cells.
func (n *Inference) FirstPoint(field int) int64 { return n.evidence[field].Classes[traitPoint].Line }
