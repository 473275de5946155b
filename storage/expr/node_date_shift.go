package expr

import (
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/kernel"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/timefmt"
)

// dateShiftNode adds an interval to a DATE, or to a TIMESTAMP in UTC, a column at a time. Months must be constant. If a
// result may be out of range, the row node takes the batch.
type dateShiftNode struct {
	slow      *rowNode
	by        interval
	unit      int64    // of the values, in microseconds
	days      dayCodes // for months: the days by which each day moves, plus shiftBias
	buf       buffer
	x, counts []int64
	midnights []int64
	varies    bool // by is multiplied by a count from each row
}

// maxShift bounds a count of units. Even that many hours are far from an overflow.
const maxShift = 1 << 30

// shiftBias exceeds the days of the calendar. It makes every shift a code, which may not be negative.
const shiftBias = 1 << 22

// newDateShiftNode returns a node for DATE_ADD or DATE_SUB, or slow.
func newDateShiftNode(c *Call, slow *rowNode, env *Env) node {
	u, _ := parseUnit(c.Operands[2].(*Literal).Value.S)
	v, constant := isLiteral(c.Operands[1])
	if !constant {
		v = schema.IntValue(c.Operands[1].Type(), 1)
	}
	from := c.Operands[0].Type().Kind
	if u.fields != nil || from != c.Typ.Kind && from != schema.Date || !hasDate(c.Typ) {
		return slow
	}
	if !constant && u.one.months != 0 ||
		v.Null || !v.Type.IsInteger() || v.Type.Kind == schema.Uint64 || v.I < -maxShift || v.I > maxShift {
		return slow
	}

	if c.Name == "date_sub" {
		v.I = -v.I
	}
	n := &dateShiftNode{slow: slow, by: interval{u.one.months * v.I, u.one.days * v.I, u.one.micros * v.I}, unit: 1}
	if n.varies = !constant; c.Typ.Kind == schema.Date {
		n.unit = timefmt.MicrosPerDay
	} else if !zoneOf(env).IsUTC() {
		return slow
	}
	n.days.add = func(day int64) int32 {
		wall, _ := addInterval(day*timefmt.MicrosPerDay, n.by, 1)
		return int32(schema.DayOf(wall) - day + shiftBias)
	}
	return n
}

func (n *dateShiftNode) eval(b *batch.Batch, rows []int32) (*batch.Vector, error) {
	v, err := n.slow.args[0].eval(b, rows)
	if err != nil {
		return nil, err
	}
	if n.varies {
		return n.shiftEach(b, rows, v)
	}
	if v.Enc == batch.Const || v.Len == 0 {
		return n.slow.evalWith(b, rows, v)
	}

	x := n.payloads(v)
	if lo, hi := kernel.Bounds(x); !n.staysInRange(lo, 1) || !n.staysInRange(hi, 1) {
		return n.slow.evalWith(b, rows, v)
	}

	out, perDay := n.buf.reset(n.slow.typ, v.Len), timefmt.MicrosPerDay/n.unit
	out.Valid = rowValid(v)
	if n.by.months == 0 {
		shift := n.by.days*perDay + n.by.micros
		for i, value := range x {
			out.I[i] = value + shift
		}
		return out, nil
	}
	for i, code := range n.days.encode(x, n.unit == 1, nil, nil) {
		out.I[i] = x[i] + int64(code-shiftBias)*perDay
	}
	return out, nil
}

func (n *dateShiftNode) shiftEach(b *batch.Batch, rows []int32, v *batch.Vector) (*batch.Vector, error) {
	c, err := n.slow.args[1].eval(b, rows)
	if err != nil {
		return nil, err
	}
	if v.Enc == batch.Const || c.Enc == batch.Const || v.Len == 0 {
		return n.slow.evalWith(b, rows, v, c)
	}

	x, counts := n.payloads(v), flatInts(c, &n.counts)
	lo, hi := kernel.Bounds(x)
	least, most := kernel.Bounds(counts)
	if least < -maxShift || most > maxShift || !n.staysInRange(lo, least) || !n.staysInRange(lo, most) ||
		!n.staysInRange(hi, least) || !n.staysInRange(hi, most) {
		return n.slow.evalWith(b, rows, v, c)
	}

	out, step := n.buf.reset(n.slow.typ, v.Len), n.by.days*(timefmt.MicrosPerDay/n.unit)+n.by.micros
	for i, value := range x {
		out.I[i] = value + counts[i]*step
	}
	mergeValid(&n.buf, out, v, c)
	return out, nil
}

// payloads returns the values of v in the unit of the result, which is a TIMESTAMP if hours are added to a DATE.
func (n *dateShiftNode) payloads(v *batch.Vector) []int64 {
	x := flatInts(v, &n.x)
	if v.Type.Kind == n.slow.typ.Kind {
		return x
	}
	n.midnights = resize(n.midnights, len(x))
	for i, day := range x {
		n.midnights[i] = day * timefmt.MicrosPerDay
	}
	return n.midnights
}

// staysInRange reports whether a payload, which is arbitrary in a NULL row, is valid before and after some shifts.
func (n *dateShiftNode) staysInRange(x, shifts int64) bool {
	if n.unit != 1 && !timefmt.DayInRange(x) || !timefmt.WallInRange(x*n.unit) {
		return false
	}
	_, ok := addInterval(x*n.unit, interval{n.by.months * shifts, n.by.days * shifts, n.by.micros * shifts}, 1)
	return ok
}
