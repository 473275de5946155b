package expr

import (
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/kernel"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/timefmt"
)

// datePartNode extracts a date or time field. There are few distinct results, so it returns codes of a dictionary that
// is stable across batches; grouping and comparing then work on codes.
type datePartNode struct {
	arg   node
	name  string
	typ   schema.Type
	f     dayPart  // set for date fields
	t     timePart // set for time fields
	zone  *timefmt.Zone
	plain bool // Env.NoDictionary
	buf   buffer
	x     []int64
	wall  []int64
	days  dayCodes
	seen  numberCodes
	out   batch.Vector
}

func newDatePartNode(name string, typ schema.Type, f dayPart, t timePart, arg node, env *Env) *datePartNode {
	n := &datePartNode{
		arg:   arg,
		name:  name,
		typ:   typ,
		f:     f,
		t:     t,
		zone:  zoneOf(env),
		plain: env.NoDictionary,
		seen:  numberCodes{typ: typ},
	}
	n.days.add = func(day int64) int32 { return n.seen.code(f(day)) }
	return n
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
	if v.Enc == batch.Const {
		if v.IsNull(0) {
			return constant(schema.NullValue(n.typ), v.Len)
		}
		out := []int64{0}
		n.compute(out, n.clocks(v)[:1], v.Type)
		return constant(schema.IntValue(n.typ, out[0]), v.Len)
	}

	valid := rowValid(v)
	if !n.plain {
		if codes, dict := n.codes(n.clocks(v), v.Type, valid, rows); codes != nil {
			wayDatePartCodes.Hit()
			n.out = batch.Vector{Type: n.typ, Enc: batch.Dict, Len: v.Len, Codes: codes, Dict: dict, Valid: valid}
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

// codes gives the results as codes of a dictionary; nil where it is not worth it.
func (n *datePartNode) codes(x []int64, t schema.Type, valid []byte, rows []int32) ([]int32, *batch.Dictionary) {
	if n.t == nil {
		if len(n.seen.vals) > maxDateParts {
			n.seen = numberCodes{typ: n.typ}
			n.days.reset()
		}
		codes := n.days.encode(x, t.Kind == schema.Timestamp, valid, rows)
		return codes, n.seen.dictionary()
	}
	if t.Kind != schema.Timestamp || n.name == "microsecond" || n.name == "time" {
		return nil, nil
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

	for k := int64(len(n.seen.vals)); k < limit; k++ {
		n.seen.code(k)
	}
	return n.days.codes, n.seen.dictionary()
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
