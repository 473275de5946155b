package convert

import (
	"bytes"
	"time"

	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/timefmt"
)

// Spelling is how a file writes the numbers or dates of one field, as far as its own cells tell. It is zero if they
// mean the same in every notation.
type Spelling struct {
	Point byte
	Date  *timefmt.Pattern
	ISO   bool // all dates are ISO 8601

	Assumed  bool // another field proves it
	Doubtful bool // there are cells like 1.234 or 01/02/2025, and nothing decides them
	Flagged  bool // some numbers have a flag that the load will cut
}

// Notation names the decimal separator or date format, or is "".
func (s Spelling) Notation() string {
	if s.ISO {
		return "ISO 8601"
	}
	return Form{Point: s.Point, Date: s.Date}.String()
}

// Spellings returns the Spelling of each field. Declared notations do not count, since they hold for every file alike.
func (n *Inference) Spellings() []Spelling {
	out := make([]Spelling, len(n.evidence))
	file := n.conventions(make([]Target, len(out)))
	for field := range out {
		e := &n.evidence[field]
		d := decider{e: *e, target: &Target{Type: schema.TypeDate}, rules: &n.rules, field: field, file: file}
		separated := e.sum(traitPoint, traitComma, traitPointOrGroup, traitCommaOrGroup,
			traitPointGroups, traitCommaGroups)

		switch hasDates := e.dates().Count > e.count(classNumber); {
		case e.has(classDeclaredDate):
		case hasDates && e.has(classLocalDate):
			order, hint := d.chooseOrder(e.mainLayout())
			out[field] = Spelling{
				Date: dateLayouts[e.mainLayout()][order.value], Assumed: order.assumed, Doubtful: hint != NoHint,
			}
		case hasDates:
			out[field].ISO = true
		case separated.Count > 0 && n.rules.Point == 0:
			out[field].Doubtful = true
			if point := d.choosePoint(); point.why != "" {
				out[field] = Spelling{Point: point.value, Assumed: point.assumed}
				out[field].Flagged = e.has(traitFlagged) && n.rules.cutsFlags(field)
			}
		}
	}
	return out
}

// Respell appends a number with a decimal point and no groups, or a date in ISO 8601. It reports false for
// any other cell, which stays as it is.
func (s Spelling) Respell(dst, cell []byte) ([]byte, bool) {
	cell = trim(cell)
	if s.Date != nil {
		var m moment
		ok := m.parseLocal(s.Date, cell) == OK
		return m.appendISO(dst), ok
	}

	var flag []byte
	if number := cutFlag(cell); s.Flagged && number != nil {
		cell, flag = number, cell[len(number):]
	}

	var n numeral
	comparator, digits := cutComparator(cell)
	if s.Point == 0 || !n.scan(digits) || n.point == 0 && n.group == 0 || !n.fits(s.Point, notationOf(s.Point).group) {
		return dst, false
	}
	start := len(dst)
	dst = n.appendPlain(append(dst, comparator...), s.Point)
	if i := bytes.IndexByte(dst[start:], ','); i >= 0 {
		dst[start+i] = '.'
	}
	return append(dst, flag...), true
}

func (m *moment) appendISO(dst []byte) []byte {
	layout := time.DateOnly
	switch {
	case m.hasOffset:
		layout = time.RFC3339Nano
	case m.hasTime:
		layout = "2006-01-02T15:04:05.999999"
	}
	return time.UnixMicro(m.wall-m.offset).UTC().AppendFormat(dst, layout)
}
