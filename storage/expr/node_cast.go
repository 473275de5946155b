package expr

import (
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/kernel"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/timefmt"
)

func newCastNode(c *Cast, arg node, env *Env) (node, error) {
	from := c.Operand.Type()
	if from.Kind == schema.Null || sameBits(from, c.To) {
		return &retypeNode{arg: arg, typ: c.To, null: from.Kind == schema.Null}, nil
	}
	if from.Kind == schema.Timestamp && c.To.Kind == schema.Date {
		return newDatePartNode("date", c.To, func(day int64) int64 { return day }, nil, arg, env), nil
	}
	if zone := zoneOf(env); from.Kind == schema.Date && c.To.Kind == schema.Timestamp && !env.NoKernels {
		midnight := func(day int64) int64 { return zone.Instant(day * timefmt.MicrosPerDay) }
		return newDatePartNode("midnight", c.To, midnight, nil, arg, env), nil
	}
	if from.Kind == schema.Timestamp && c.To.Kind == schema.Time {
		return newDatePartNode("time", c.To, nil, func(micros int64) int64 { return micros }, arg, env), nil
	}

	f := castFunc(from, c.To, zoneOf(env))
	if f == nil {
		return nil, badCast(c.Operand, c.To)
	}
	if c.Warn {
		warn := env.warner(notADate(c.Operand, c.To))
		return newRowNode(c, []node{arg}, true, func(r *row) error {
			if !f(r) {
				warn()
			}
			return nil
		}), nil
	}

	slow := newRowNode(c, []node{arg}, true, func(r *row) error {
		if !f(r) && !c.Try {
			if from.IsNumeric() {
				return rangeError{c.To}
			}
			return badCast(c.Operand, c.To)
		}
		return nil
	})
	switch {
	case env.NoKernels:
		return slow, nil
	case from.Kind == schema.Double:
		return newDoubleCastNode(slow), nil
	case c.To.Kind == schema.Double:
		return newExactNode(slow, from, from.Scale, nil), nil
	}
	return newRescaleNode(slow, from, int(c.To.Scale), kernel.HalfAwayFromZero), nil
}

// losslessDecimal reports whether every value of an exact type fits a DECIMAL type.
func losslessDecimal(from, to schema.Type) bool {
	p, s := digitsOf(from)
	return p-s <= int(to.Precision)-int(to.Scale) && s <= int(to.Scale)
}

// sameBits reports whether every value of one type is a value of the other with the same payload.
func sameBits(from, to schema.Type) bool {
	switch {
	case from.Class() != to.Class():
		return false
	case from.IsText() && to.Kind == schema.Varchar, to.Kind == schema.Binary && from.IsText():
		return true
	case from.Kind == schema.Decimal && to.Kind == schema.Decimal:
		return from.Scale == to.Scale && from.Precision <= to.Precision
	case (from.IsInteger() || from.Kind == schema.Boolean) && to.Kind == schema.Decimal:
		return from.Kind != schema.Uint64 && to.Scale == 0 && losslessDecimal(from, to)
	case from.Kind == schema.Boolean && to.IsInteger():
		return true
	case from.IsInteger() && to.IsInteger():
		return intKindContains(to.Kind, from.Kind)
	}
	return false
}

func intKindContains(to, from schema.Kind) bool {
	if to == schema.Uint64 || from == schema.Uint64 {
		return to == from || to == schema.Uint64 && from >= schema.Uint8
	}
	lo, hi := intRange(from)
	l, h := intRange(to)
	return l <= lo && hi <= h
}

// retypeNode changes a vector's type without touching its payload.
type retypeNode struct {
	arg  node
	typ  schema.Type
	null bool // the operand is an untyped NULL
	out  retyped
}

// retyped is a vector under another type. Its dictionary gets that type too, since functions go by the type of the
// vector that holds the payload.
type retyped struct {
	vec      batch.Vector
	from, to *batch.Dictionary
}

func (r *retyped) of(v *batch.Vector, typ schema.Type) *batch.Vector {
	r.vec = *v
	if r.vec.Type = typ; v.Enc != batch.Dict {
		return &r.vec
	}
	if r.from != v.Dict {
		dict, values := *v.Dict, *v.Dict.Values
		values.Type, dict.Values = typ, &values
		r.from, r.to = v.Dict, &dict
	}
	r.vec.Dict = r.to
	return &r.vec
}

func (n *retypeNode) eval(b *batch.Batch, rows []int32) (*batch.Vector, error) {
	v, err := n.arg.eval(b, rows)
	if err != nil {
		return nil, err
	}
	if n.null || v.AllNull() {
		return constant(schema.NullValue(n.typ), b.Len), nil
	}
	return n.out.of(v, n.typ), nil
}
