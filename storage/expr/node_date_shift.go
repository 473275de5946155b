package expr

import (
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/kernel"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/timefmt"
)

// dateShift adds an interval to a DATE, or to a TIMESTAMP in UTC. Months must be constant.
type dateShift struct {
	by        interval
	varies    bool     // by is multiplied by a count from each row
	unit      int64    // of the results, in microseconds
	days      dayCodes // for months: the days by which each day moves, plus shiftBias
	midnights []int64
}

// maxShift bounds a count of units. Even that many hours are far from an overflow.
const maxShift = 1 << 30

// shiftBias exceeds the days of the calendar. It makes every shift a code, which may not be negative.
const shiftBias = 1 << 22

// shiftKernel returns the columnFunc of DATE_ADD or DATE_SUB, or nil.
func shiftKernel(c *Call, env *Env) columnFunc {
	u, _ := parseUnit(c.Operands[2].(*Literal).Value.S)
	v, constant := isLiteral(c.Operands[1])
	if !constant {
		v = schema.IntValue(c.Operands[1].Type(), 1)
	}
	from := c.Operands[0].Type().Kind
	if u.fields != nil || from != c.Typ.Kind && from != schema.Date || !hasDate(c.Typ) {
		return nil
	}
	if !constant && u.one.months != 0 ||
		v.Null || !v.Type.IsInteger() || v.Type.Kind == schema.Uint64 || v.I < -maxShift || v.I > maxShift {
		return nil
	}

	if c.Name == "date_sub" {
		v.I = -v.I
	}
	n := &dateShift{by: interval{u.one.months * v.I, u.one.days * v.I, u.one.micros * v.I}, unit: 1}
	if n.varies = !constant; c.Typ.Kind == schema.Date {
		n.unit = timefmt.MicrosPerDay
	} else if !zoneOf(env).IsUTC() {
		return nil
	}
	n.days.add = func(day int64) int32 {
		wall, _ := addInterval(day*timefmt.MicrosPerDay, n.by, 1)
		return int32(schema.DayOf(wall) - day + shiftBias)
	}
	return n.apply
}

func (n *dateShift) apply(in *kernelNode) *batch.Vector {
	x, least, most := in.ints(0), int64(1), int64(1)
	if in.args[0].Type.Kind != in.slow.typ.Kind { // hours are added to a DATE
		n.midnights = resize(n.midnights, len(x))
		kernel.MulConst(n.midnights, x, timefmt.MicrosPerDay)
		x = n.midnights
	}

	var counts []int64
	if n.varies {
		counts = in.ints(1)
		least, most = kernel.Bounds(counts)
	}
	lo, hi := kernel.Bounds(x)
	if least < -maxShift || most > maxShift || !n.staysInRange(lo, least) || !n.staysInRange(lo, most) ||
		!n.staysInRange(hi, least) || !n.staysInRange(hi, most) {
		return nil
	}

	out, perDay := in.result(), timefmt.MicrosPerDay/n.unit
	switch step := n.by.days*perDay + n.by.micros; {
	case n.varies:
		for i, value := range x {
			out.I[i] = value + counts[i]*step
		}
	case n.by.months == 0:
		kernel.AddConst(out.I, x, step)
	default:
		for i, code := range n.days.encode(x, n.unit == 1, nil, nil) {
			out.I[i] = x[i] + int64(code-shiftBias)*perDay
		}
	}
	return out
}

// staysInRange reports whether a payload, which is arbitrary in a NULL row, is valid before and after some shifts.
func (n *dateShift) staysInRange(x, shifts int64) bool {
	if n.unit != 1 && !timefmt.DayInRange(x) || !timefmt.WallInRange(x*n.unit) {
		return false
	}
	_, ok := addInterval(x*n.unit, interval{n.by.months * shifts, n.by.days * shifts, n.by.micros * shifts}, 1)
	return ok
}
