package convert

import (
	"cmp"

	"github.com/assaydb/assay/ingest/finding"
	"github.com/assaydb/assay/storage/schema"
)

// witnesses counts the cells that are numbers under one decimal separator only.
func (e *Evidence) witnesses(point byte) Occurrence {
	if point == ',' {
		return e.sum(traitComma, traitPointGroupsOnly)
	}
	o := e.sum(traitPoint, traitCommaGroupsOnly)
	o.Count += e.tally(traitPoint) - e.count(traitPoint)
	return o
}

// thousandsUnder counts the cells like 1.234 that a decimal separator turns into thousands. A few of them among many
// like 1,234 would be rejected instead.
func (e *Evidence) thousandsUnder(point byte) int64 {
	thousands, fractions := e.tally(traitPointOrGroup), e.count(traitCommaOrGroup)
	if point != ',' {
		thousands, fractions = fractions, thousands
	}
	if few(thousands, fractions) {
		return 0
	}
	return thousands
}

func (e *Evidence) pointProof() proof[byte] {
	points, commas := e.witnesses('.'), e.witnesses(',')
	p := weigh[byte]('.', points, ',', commas, e.thousandsUnder('.')+e.thousandsUnder(','))
	switch against := min(points.Count, commas.Count); {
	case p.twoWay == 0 && isException(against, p.Count):
		p.conflict = false // no value depends on the choice, only which cells are rejected
	case e.thousandsUnder(p.value) > 0 && 10*against > p.Count:
		p.conflict = true // 1.234 may as well belong with 1.5 as with 2,5
	}
	// A factor of 1,000 needs more than other readings do: 10 typed commas among 100 like 7.385 prove nothing.
	thousands := e.thousandsUnder(p.value)
	p.weak = p.weak || 3*p.Count <= thousands || p.Count <= handful && p.Count < thousands && !e.Hundreds
	return p
}

func (d *decider) choosePoint() choice[byte] {
	e, t := &d.e, d.target
	if declared := cmp.Or(t.Point, d.rules.Point); declared != 0 {
		return choice[byte]{value: declared, why: "which follows from the declared separator"}
	}
	if t.Numeric {
		return choice[byte]{value: '.', why: "as the file's schema says that its cells are numbers"}
	}

	own, usual := e.pointProof(), d.usualPoint()
	thousands := e.thousandsUnder(own.value)
	overrulesRecord := t.Prior.Point != 0 && t.Prior.Point != own.value
	switch {
	case own.Count == 0:
		return usual
	case own.conflict && !own.weak:
		return choice[byte]{doubt: "has both decimal points and decimal commas"}
	case !own.weak && (!overrulesRecord || own.Count > thousands):
		return provenBy(own.value, own.Line)
	case usual.value == own.value && thousands == 0:
		return provenBy(own.value, own.Line)
	case usual.value == own.value:
		return usual
	}

	// The witnesses are a minority, and the rest of the column would be read otherwise without them.
	isSafe := usual.why != "" && (e.thousandsUnder(usual.value) == 0 || d.recordHasThousands(usual.value))
	switch {
	case isSafe && few(own.Count, own.twoWay):
		return usual
	case own.conflict:
	case thousands == 0 && (usual.value == 0 || own.Count > handful):
		return provenBy(own.value, own.Line)
	case !overrulesRecord && e.count(notationOf(own.value).groups) > 1: // nobody mistypes 1.234.567 twice
		return provenBy(own.value, own.Line)
	}
	return choice[byte]{doubt: own.minority()}
}

// usualPoint decides the cells that have two readings, as if the column had no others.
func (d *decider) usualPoint() choice[byte] {
	e, t := &d.e, d.target
	file := d.file.point.without(d.field)
	keepsFractions := func(point byte) bool { return e.thousandsUnder(point) == 0 }

	switch record := t.Prior.Point; {
	case record != 0 && (!file.changed || file.value == record):
		return d.recordedPoint()
	case record != 0 && keepsFractions(record) && (keepsFractions(file.value) || !d.looksLikeThousands(file.value)):
		return d.recordedPoint()
	case record != 0 && (!keepsFractions(file.value) || d.recordHasThousands(record)):
		return choice[byte]{doubt: changedHabit}
	case file.value != 0 && keepsFractions(file.value):
		return file.choice
	case file.value != 0 && d.looksLikeThousands(file.value) && !lone(file.witnesses, e.thousandsUnder(file.value)):
		return file.choice
	case file.value != 0:
		return choice[byte]{doubt: "looks like fractions, but another column has the other decimal separator"}
	case t.Declared && t.Type.IsInteger() && d.mostlyPointGroups():
		return choice[byte]{doubt: "holds whole numbers, but nothing proves that its points separate thousands"}
	case keepsFractions('.'):
		return choice[byte]{value: '.', assumed: true}
	}
	return choice[byte]{}
}

// mostlyPointGroups reports whether many cells are like 15.950, and no other has a fraction.
func (d *decider) mostlyPointGroups() bool {
	e := &d.e
	cells := e.count(traitPointOrGroup)
	return e.has(traitFraction) && !e.has(traitPoint) && 2*cells > e.count(classNumber)
}

// recordedPoint follows the record. That a source writes 4,5 does not yet say that it writes 1.234 for 1234, though.
func (d *decider) recordedPoint() choice[byte] {
	t := d.target
	point := t.Prior.Point
	threePlaces := t.Type.Scale >= 3 || t.Type == schema.TypeDouble
	ownLocale := d.rules.Semicolons == (point == ',')
	switch {
	case d.e.thousandsUnder(point) == 0, d.recordHasThousands(point), d.looksLikeThousands(point):
	case d.wouldLeap(point):
		return choice[byte]{doubt: "would be thousands by the source's record, but its last values were below 100"}
	case !t.Unconfirmed && ownLocale && !threePlaces:
	case point == ',' && !ownLocale && threePlaces && !d.e.has(traitCommaOrGroup):
		return choice[byte]{value: '.', assumed: true} // as in a download
	default:
		return choice[byte]{doubt: "looks like fractions, but the source has had the other decimal separator"}
	}
	return recorded(point, t)
}

func (d *decider) recordHasThousands(point byte) bool {
	return d.target.Prior.Thousands == notationOf(point).group && !d.target.Unconfirmed
}

// looksLikeThousands tells counts such as 987, 1.234, 12.345 from measurements, which all have their three places.
func (d *decider) looksLikeThousands(point byte) bool {
	e := &d.e
	integers, thousands := e.tally(traitInteger), e.thousandsUnder(point)
	switch {
	case integers > 0 && (e.Hundreds && !lone(integers, thousands) || 2*integers >= thousands):
		return true // unlike a 7 or a 0 that was typed among values like 7.385
	case d.wouldLeap(point):
		return false
	case d.target.Type.IsInteger():
		return true
	}

	// Hardly a test is reported with as many digits as 25,000 or 250.000 would have as fractions.
	whole := e.TwoWayWhole
	large := point == '.' && !d.rules.Semicolons && whole > 1 || (point == '.' || d.rules.CommaLocale) && whole > 2
	return large && d.target.Type.Scale != 3
}

// wouldLeap reports whether a separator would make thousands of a column whose last values were like 7,41.
func (d *decider) wouldLeap(point byte) bool {
	mustBeWhole := d.target.Declared && d.target.Type.IsInteger()
	before, now := d.target.Small, d.e.thousandsUnder(point)
	showsScale := min(before, now) > 0 && (now > handful || lone(1, before)) // two tiny files show none
	return showsScale && !mustBeWhole && !d.e.Hundreds
}

// groupsAreStrays recognizes a 7,385 that was typed among values like 7.385, or among many that are as small as 7.4.
func (d *decider) groupsAreStrays(n notation) bool {
	e := &d.e
	expected := d.rules.Thousands != 0 || e.has(n.groups) || d.recordHasThousands(n.point)
	cells := e.count(n.ambiguousGroup)
	rest := e.count(classNumber) - cells
	outOfScale := e.has(n.fraction) && e.Whole < 3 && lone(cells, rest)
	return !expected && (outOfScale || e.has(n.ambiguousFraction) && few(cells, rest))
}

// setSeparators records the separators in the form if they differ from the file's rules.
func (d *decider) setSeparators(n notation, point choice[byte]) {
	e, form := &d.e, &d.out.Form
	var grouped Occurrence
	switch {
	case d.rules.Thousands != 0 && d.target.Point == 0:
		d.out.Proven = Form{Point: n.point, Thousands: d.rules.Thousands}
		return
	case e.has(n.groups) || e.has(n.ambiguousGroup) && !d.groupsAreStrays(n):
		form.Thousands, grouped = n.group, e.sum(n.groups, n.ambiguousGroup)
	case e.has(traitSpaceGroups):
		form.Thousands, grouped = ' ', e.Classes[traitSpaceGroups]
	case e.has(traitApostropheGroups):
		form.Thousands, grouped = '\'', e.Classes[traitApostropheGroups]
	}
	if form.Thousands == n.group && !d.confirmsThousands(n) {
		d.out.Thousands = d.unconfirmedMark(n)
	}
	d.learnSeparators(n, point, grouped.Count)

	note := Note{What: "decimal", Value: string(n.point), Line: point.line, Assumed: point.assumed, Weight: Routine}
	switch {
	case form.Thousands != 0:
		form.Point = n.point
		note.Warn, note.Line = true, cmp.Or(point.line, grouped.Line)
		why := cmp.Or(point.why, provenBy(n.point, grouped.Line).why)
		if d.out.Thousands != nil {
			note.Weight = Serious
			if !d.out.Thousands.OfCounts {
				note.Finding = finding.MisreadNumber
			}
			why += d.out.Thousands.warning()
		}
		d.note(note, "was read with %s, %s", form, why)
	case d.target.Point != 0:
		form.Point = n.point
	case d.rules.Point != 0:
	case !e.hasFractions():
		if n.point == ',' && d.target.Prior.Point == ',' {
			form.Point = ',' // so that a speculation survives the first fraction
		}
	case n.point == ',':
		form.Point, note.Warn = ',', true
		d.note(note, "was read with %s, %s", form, point.why)
	case point.why != "":
		d.note(note, "was read with decimal=., %s", point.why)
	case e.has(traitPointOrGroup):
		note.Line, note.Weight = e.Classes[traitPointOrGroup].Line, Unusual
		note.Warn = d.rules.CommaLocale || d.file.point.without(d.field).split || e.has(traitInteger) ||
			d.target.Type.IsInteger() || d.target.Prior.Point == ','
		d.note(note, "is ambiguous: the point (line %d) was read as the decimal separator, but may separate "+
			"thousands; declare decimal=. or thousands=.", note.Line)
		if d.target.Type.IsInteger() || d.target.Prior.Point == ',' { // the column has had no such fractions
			d.doubt(finding.MisreadNumber)
		}
	}
}

// learnSeparators keeps what was declared, or what the column's own cells prove beyond a slip of the finger.
func (d *decider) learnSeparators(n notation, point choice[byte], grouped int64) {
	own, numbers := d.e.pointProof(), d.e.count(classNumber)
	declared := cmp.Or(d.target.Point, d.rules.Point) != 0
	isDefault := n.point == '.' && d.target.Prior.Point != ','
	proven := !point.assumed && own.Count > 0 && !own.contradicted && (isDefault || !lone(own.Count, numbers))
	if d.target.Numeric || !declared && !proven {
		return
	}
	d.out.Proven.Point = n.point
	if d.out.Thousands == nil && (declared || !lone(grouped, numbers)) {
		d.out.Proven.Thousands = d.out.Form.Thousands
	}
}
