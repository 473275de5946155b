package expr

import (
	"math"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/decimal"
	"github.com/assaydb/assay/storage/kernel"
	"github.com/assaydb/assay/storage/schema"
)

// intKernel computes a function of 64-bit values into dst, which is not x. False means that a result overflowed.
type intKernel func(dst, x []int64) bool

// exactNode computes a cast or a function of one exact number, such as ROUND(x, 1) or x % 7, a column at a time. If
// a value or a result does not fit, the row node takes the batch.
type exactNode struct {
	slow   *rowNode
	in     *narrower
	kernel intKernel // nil for the identity
	unit   float64   // of the values, if the result is a DOUBLE
	lo, hi int64     // the results that fit
	narrow bool      // see narrowSource
	buf    buffer
	x, y   []int64
}

// newExactNode brings the first argument to a scale and applies k. It returns slow if the types do not allow that.
func newExactNode(slow *rowNode, from schema.Type, scale uint8, k intKernel) node {
	n := &exactNode{slow: slow, in: newNarrower(from, scale), kernel: k, lo: math.MinInt64, hi: math.MaxInt64}
	switch to := slow.typ; {
	case n.in == nil || !from.IsExact() || to.Kind == schema.Uint64:
		return slow
	case to.Kind == schema.Double && int(scale) < len(pow10Float):
		n.unit, n.lo, n.hi = pow10Float[scale], 1-1<<53, 1<<53-1 // only the division rounds
	case to.IsInteger():
		n.lo, n.hi = intRange(to.Kind)
	case to.Kind != schema.Decimal:
		return slow
	case to.Precision <= schema.MaxInt64Digits:
		n.hi = decimal.Pow10Int64[to.Precision] - 1
		n.lo = -n.hi
	}
	readNarrow(slow.args[0])
	return n
}

func (n *exactNode) keepNarrow() { n.narrow = n.slow.typ.Class() == schema.ClassInt128 }

func (n *exactNode) eval(b *batch.Batch, rows []int32) (*batch.Vector, error) {
	v, err := n.slow.args[0].eval(b, rows)
	if err != nil {
		return nil, err
	}
	if v.Enc == batch.Const {
		return n.slow.evalWith(b, rows, n.in.restore(v))
	}
	if out := n.byColumn(v); out != nil {
		return out, nil
	}

	v = n.in.restore(v)
	if n.unit != 0 && n.kernel == nil && v.Enc == batch.Flat && v.Type.Class() == schema.ClassInt128 && rows == nil {
		return n.longToDoubles(v), nil
	}
	return n.slow.evalWith(b, rows, v)
}

// longToDoubles converts decimals of many digits, such as a load makes of doubles that were printed in full.
func (n *exactNode) longToDoubles(v *batch.Vector) *batch.Vector {
	out, scale := n.buf.reset(n.slow.typ, v.Len), int(n.in.typ.Scale)
	for i, x := range v.W[:v.Len] {
		out.F[i] = x.ScaledFloat64(scale)
	}
	out.Valid = rowValid(v)
	return out
}

func (n *exactNode) byColumn(v *batch.Vector) *batch.Vector {
	if v = n.in.narrow(v); v == nil {
		return nil
	}
	x := flatInts(v, &n.x)
	if n.kernel != nil {
		if n.y = resize(n.y, len(x)); !n.kernel(n.y, x) {
			return nil
		}
		x = n.y
	}

	if n.lo > math.MinInt64 {
		if lo, hi := kernel.Bounds(x); lo < n.lo || hi > n.hi {
			return nil
		}
	}

	typ := n.slow.typ
	if n.narrow {
		typ = schema.TypeInt64
	}
	out := n.buf.reset(typ, v.Len)
	switch out.Type.Class() {
	case schema.ClassInt64:
		copy(out.I, x)
	case schema.ClassInt128:
		kernel.Widen(out.W, x)
	default:
		toDoubles(out.F, x, n.unit)
	}
	out.Valid = rowValid(v)
	return out
}

func toDoubles(dst []float64, x []int64, unit float64) {
	dst = dst[:len(x)]
	if unit == 1 {
		for i, value := range x {
			dst[i] = float64(value)
		}
		return
	}
	for i, value := range x {
		dst[i] = float64(value) / unit
	}
}

// newRescaleNode rounds the first argument to some decimals, which may be negative, at the result's scale.
func newRescaleNode(slow *rowNode, from schema.Type, decimals int, mode kernel.Rounding) node {
	drop, pad := int(from.Scale)-decimals, int(slow.typ.Scale)-decimals
	switch {
	case drop <= 0:
		return newExactNode(slow, from, slow.typ.Scale, nil)
	case drop > schema.MaxInt64Digits || pad < 0 || pad > schema.MaxInt64Digits:
		return slow
	}
	return newExactNode(slow, from, from.Scale, func(dst, x []int64) bool {
		kernel.DivConst(dst, x, decimal.Pow10Int64[drop], mode)
		return pad == 0 || !kernel.MulConst(dst, dst, decimal.Pow10Int64[pad])
	})
}

// newNumberNode returns a node that computes a function of one number and constants a column at a time, or slow.
func newNumberNode(c *Call, slow *rowNode) node {
	if len(c.Operands) == 0 || len(c.Operands) > 2 {
		return slow
	}
	var second schema.Value
	if len(c.Operands) == 2 {
		l, ok := c.Operands[1].(*Literal)
		if ok && !l.Value.Null && c.Name == "pow" {
			return newPowerNode(l.Value.F, slow)
		}
		if !ok || l.Value.Null || l.Value.Type.Class() != schema.ClassInt64 || l.Value.Type.Kind == schema.Uint64 {
			return slow
		}
		second = l.Value
	}

	from := c.Operands[0].Type()
	if from.Kind == schema.Double || c.Typ.Kind == schema.Double {
		return newDoubleFunctionNode(c, second.I, slow)
	}
	switch decimals := int(min(max(second.I, -40), 40)); c.Name {
	case "-":
		return newExactNode(slow, from, c.Typ.Scale, func(dst, x []int64) bool { return !kernel.RSubConst(dst, x, 0) })
	case "abs":
		return newExactNode(slow, from, c.Typ.Scale, absInts)
	case "ceil":
		return newRescaleNode(slow, from, 0, kernel.Ceiling)
	case "floor":
		return newRescaleNode(slow, from, 0, kernel.Floor)
	case "round":
		return newRescaleNode(slow, from, decimals, kernel.HalfAwayFromZero)
	case "truncate":
		return newRescaleNode(slow, from, decimals, kernel.TowardZero)
	case "%", "div":
		return newQuotientNode(slow, from, second, c.Name == "%")
	}
	return slow
}

func absInts(dst, x []int64) bool {
	var signs int64
	for i, value := range x {
		dst[i] = max(value, -value)
		signs |= dst[i]
	}
	return signs >= 0
}

// newQuotientNode divides by a positive constant.
func newQuotientNode(slow *rowNode, from schema.Type, by schema.Value, remainder bool) node {
	scale := max(from.Scale, by.Type.Scale)
	w, ok := by.Wide().Rescale(int(by.Type.Scale), int(scale))
	d, fits := w.Int64()
	if !ok || !fits || d <= 0 {
		return slow
	}
	return newExactNode(slow, from, scale, func(dst, x []int64) bool {
		kernel.DivConst(dst, x, d, kernel.TowardZero)
		for i := 0; remainder && i < len(x); i++ {
			dst[i] = x[i] - dst[i]*d
		}
		return true
	})
}
