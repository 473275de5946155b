package expr

import (
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/kernel"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/timefmt"
)

// dateShiftNode adds a constant interval to a DATE, or to a TIMESTAMP in UTC, a column at a time. If a result may be
// out of range, the row node takes the batch.
type dateShiftNode struct {
	slow *rowNode
	by   interval
	unit int64    // of the values, in microseconds
	days dayCodes // for months: the days by which each day moves, plus shiftBias
	buf  buffer
	x    []int64
}

// shiftBias exceeds the days of the calendar. It makes every shift a code, which may not be negative.
const shiftBias = 1 << 22

// newDateShiftNode returns a node for DATE_ADD or DATE_SUB, or slow.
func newDateShiftNode(c *Call, slow *rowNode, env *Env) node {
	u, _ := parseUnit(c.Operands[2].(*Literal).Value.S)
	count, constant := c.Operands[1].(*Literal)
	if !constant || u.fields != nil || c.Operands[0].Type().Kind != c.Typ.Kind {
		return slow
	}
	const maxCount = 1 << 30 // of hours, still far from an overflow
	v := count.Value
	if v.Null || !v.Type.IsInteger() || v.Type.Kind == schema.Uint64 || v.I < -maxCount || v.I > maxCount {
		return slow
	}

	if c.Name == "date_sub" {
		v.I = -v.I
	}
	n := &dateShiftNode{slow: slow, by: interval{u.one.months * v.I, u.one.days * v.I, u.one.micros * v.I}, unit: 1}
	if c.Typ.Kind == schema.Date {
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
	if v.Enc == batch.Const || v.Len == 0 {
		return n.slow.evalWith(b, rows, v)
	}

	x := flatInts(v, &n.x)
	if lo, hi := kernel.Bounds(x); !n.staysInRange(lo) || !n.staysInRange(hi) {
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

// staysInRange reports whether a payload, which is arbitrary in a NULL row, and its result are valid.
func (n *dateShiftNode) staysInRange(x int64) bool {
	if n.unit != 1 && !timefmt.DayInRange(x) || !timefmt.WallInRange(x*n.unit) {
		return false
	}
	_, ok := addInterval(x*n.unit, n.by, 1)
	return ok
}
