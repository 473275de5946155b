package expr

import (
	"math"
	"slices"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/decimal"
	"github.com/assaydb/assay/storage/kernel"
	"github.com/assaydb/assay/storage/schema"
)

// doubleFunctionNode computes a function or cast of one DOUBLE, a column at a time. The row node takes unusual rows.
type doubleFunctionNode struct {
	slow *rowNode
	// usual writes the results of the listed rows, and appends those that it cannot compute to left.
	usual func(out *batch.Vector, x []float64, rows, left []int32) []int32
	x     []float64
	left  []int32
}

func (n *doubleFunctionNode) eval(b *batch.Batch, rows []int32) (*batch.Vector, error) {
	r := &n.slow.r
	var v *batch.Vector
	for i, arg := range slices.Backward(n.slow.args) { // all but the first are constants
		var err error
		if v, err = arg.eval(b, rows); err != nil {
			return nil, err
		}
		r.in[i] = bindCell(expandRuns(v))
	}
	if v.Enc == batch.Const {
		return n.slow.evalWith(b, rows, v)
	}

	r.out = n.slow.buf.reset(n.slow.typ, b.Len)
	if rows == nil {
		rows = kernel.FirstRows(b.Len)
	}
	n.left = n.usual(r.out, flatFloats(v, &n.x), n.slow.withoutNulls(rows), n.left[:0])
	if len(n.left) == 0 {
		return r.out, nil
	}
	return r.out, n.slow.evalRows(n.left)
}

// newDoubleFunctionNode returns a node for a function of one DOUBLE and constant digits, or slow.
func newDoubleFunctionNode(c *Call, digits int64, slow *rowNode) node {
	f := lookup(c.Name).double
	switch c.Name {
	case "-":
		f = func(x float64) float64 { return -x }
	case "abs":
		f = math.Abs
	case "ceil":
		f = math.Ceil
	case "floor":
		f = math.Floor
	case "round", "truncate":
		f = doubleRounder(digits, c.Name == "truncate")
	}
	if f == nil || c.Operands[0].Type().Kind != c.Typ.Kind {
		return slow
	}
	return newUnaryDoubleNode(f, slow)
}

// newPowerNode returns a node for POW with a constant exponent.
func newPowerNode(y float64, slow *rowNode) node {
	if y == 2 {
		return newUnaryDoubleNode(func(x float64) float64 { return x * x }, slow)
	}
	return newUnaryDoubleNode(func(x float64) float64 { return power(x, y) }, slow)
}

func newUnaryDoubleNode(f func(float64) float64, slow *rowNode) node {
	return &doubleFunctionNode{slow: slow, usual: func(out *batch.Vector, x []float64, rows, left []int32) []int32 {
		for _, i := range rows {
			y := f(x[i])
			if out.F[i] = normalizeZero(y); y-y != 0 { // not finite
				left = append(left, i)
			}
		}
		return left
	}}
}

// newDoubleCastNode returns a node that casts DOUBLE to a 64-bit DECIMAL, or slow.
//
// The shortest decimal text of a value defines the result. Below 2^40 units, that text and the product with the unit
// are both within 2^-12 of the exact value, so they round alike unless they are close to a tie.
func newDoubleCastNode(slow *rowNode) node {
	to := slow.typ
	if to.Kind != schema.Decimal || to.Class() != schema.ClassInt64 {
		return slow
	}

	unit, limit := pow10Float[to.Scale], float64(min(decimal.Pow10Int64[to.Precision], 1<<40))
	return &doubleFunctionNode{slow: slow, usual: func(out *batch.Vector, x []float64, rows, left []int32) []int32 {
		for _, i := range rows {
			units := x[i] * unit
			nearest := math.RoundToEven(units)
			if math.Abs(nearest) < limit && math.Abs(units-nearest) < 0.499 {
				out.I[i] = int64(nearest)
			} else {
				left = append(left, i)
			}
		}
		return left
	}}
}
