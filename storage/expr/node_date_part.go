package expr

import (
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/kernel"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/timefmt"
)

// datePartNode evaluates a function of the day, such as MONTH(t) or DATE_FORMAT(t, '%Y-%m'), or of the time of day.
// There are few distinct results, so it returns codes of a dictionary that is stable across batches; grouping and
// comparing then work on codes.
type datePartNode struct {
	arg    node
	name   string
	typ    schema.Type
	f      dayPart  // set for date fields
	t      timePart // set for time fields
	hourly bool     // for a format that shows hours: the hour takes the place of the day
	zone   *timefmt.Zone
	plain  bool // Env.NoDictionary, for numbers

	days           dayCodes
	book           *codebook
	buf            buffer
	x, wall, hours []int64
	out            batch.Vector
}

func newDatePartNode(name string, typ schema.Type, f dayPart, t timePart, arg node, env *Env) *datePartNode {
	n := &datePartNode{arg: arg, name: name, typ: typ, f: f, t: t, zone: zoneOf(env), plain: env.NoDictionary}
	n.book = newCodebook(typ)
	n.days.add = func(day int64) int32 { return n.book.number(f(day)) }
	return n
}

func newDayTextNode(format string, arg node, env *Env) *datePartNode {
	n := &datePartNode{arg: arg, typ: schema.TypeVarchar, hourly: timefmt.HasTime(format), zone: zoneOf(env)}
	n.book = newCodebook(n.typ)
	unit := int64(kernel.Day)
	if n.hourly {
		unit = kernel.Hour
	}

	var text []byte
	n.days.add = func(day int64) int32 {
		wayDailyTexts.Hit()
		text = timefmt.AppendFormat(text[:0], format, day*unit, false)
		return n.book.text(text)
	}
	return n
}

// dayFormat returns the format of a call whose text depends only on the day or the hour.
func dayFormat(c *Call) (format string, ok bool) {
	if len(c.Operands) == 0 || c.Operands[0].Type().Kind == schema.Time {
		return "", false
	}
	switch c.Name {
	case "dayname":
		return "%W", true
	case "monthname":
		return "%M", true
	case "date_format":
		l, ok := c.Operands[1].(*Literal)
		if !ok || l.Value.Null || timefmt.HasMinutes(l.Value.S) {
			return "", false
		}
		return l.Value.S, !timefmt.HasTime(l.Value.S) || c.Operands[0].Type().Kind == schema.Timestamp
	}
	return "", false
}

// maxDateParts bounds a dictionary; beyond it a new one begins with the next batch.
const maxDateParts = 1 << 16

func (n *datePartNode) eval(b *batch.Batch, rows []int32) (*batch.Vector, error) {
	v, err := n.arg.eval(b, rows)
	if err != nil {
		return nil, err
	}
	return n.apply(v, rows), nil
}

func (n *datePartNode) apply(v *batch.Vector, rows []int32) *batch.Vector {
	if v.AllNull() {
		return constant(schema.NullValue(n.typ), v.Len)
	}
	if v.Enc == batch.Const {
		return constant(n.apply(v.Slice(0, 1).Flatten(), nil).Value(0), v.Len)
	}

	valid := rowValid(v)
	if !n.plain {
		if codes := n.codes(n.clocks(v), v.Type, valid, rows); codes != nil {
			wayDatePartCodes.Hit()
			n.out = batch.Vector{Type: n.typ, Enc: batch.Dict, Len: v.Len, Codes: codes, Valid: valid}
			n.out.Dict = n.book.dictionary()
			return &n.out
		}
	}

	out := n.buf.reset(n.typ, v.Len)
	n.compute(out.I, n.clocks(v), v.Type)
	out.Valid = valid
	return out
}

// clocks returns the payloads, instants as wall clocks.
func (n *datePartNode) clocks(v *batch.Vector) []int64 {
	x := flatInts(v, &n.x)
	if v.Type.Kind == schema.Timestamp {
		x = n.zone.Walls(&n.wall, x)
	}
	return x
}

// codes returns the codes of the results, or nil if they are too many.
func (n *datePartNode) codes(x []int64, t schema.Type, valid []byte, rows []int32) []int32 {
	if n.book.values.Len > maxDateParts {
		n.book = newCodebook(n.typ)
		n.days.reset()
	}

	switch {
	case n.hourly:
		n.hours = resize(n.hours, len(x))
		kernel.DivConst(n.hours, x, kernel.Hour, kernel.Floor)
		return n.days.encode(n.hours, false, valid, rows)
	case n.t == nil:
		return n.days.encode(x, t.Kind == schema.Timestamp, valid, rows)
	case t.Kind != schema.Timestamp || n.name == "microsecond" || n.name == "time":
		return nil
	}

	n.days.codes = resize(n.days.codes, len(x))
	limit := int64(60)
	switch n.name {
	case "hour":
		limit = 24
		kernel.HourCodes(n.days.codes, x)
	case "minute":
		kernel.MinuteCodes(n.days.codes, x)
	default:
		kernel.SecondCodes(n.days.codes, x)
	}

	for k := int64(n.book.values.Len); k < limit; k++ {
		n.book.number(k)
	}
	return n.days.codes
}

// compute is the row-by-row reference implementation.
func (n *datePartNode) compute(dst, x []int64, t schema.Type) {
	for i, v := range x[:len(dst)] {
		switch {
		case n.t != nil:
			dst[i] = n.t(timeOfDay(v, t))
		case t.Kind == schema.Timestamp:
			dst[i] = n.f(schema.DayOf(v))
		default:
			dst[i] = n.f(v)
		}
	}
}

// timeOfDay is the time since midnight of a wall clock, or the length of a TIME; a DATE has none.
func timeOfDay(v int64, t schema.Type) int64 {
	switch t.Kind {
	case schema.Time:
		return max(v, -v)
	case schema.Timestamp:
		return v - schema.DayOf(v)*timefmt.MicrosPerDay
	}
	return 0
}
