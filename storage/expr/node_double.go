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
	f := columnFunction(c.Name, digits)
	if f == nil || c.Operands[0].Type().Kind != c.Typ.Kind {
		return slow
	}
	return newUnaryDoubleNode(f, slow)
}

// doublesFunc computes a function for each x. dst is as long as x, and apart from it.
type doublesFunc func(dst, x []float64)

// columnFunction returns a function of one DOUBLE, or nil. The cheap ones have loops of their own, since a call per row
// would cost more than they do.
func columnFunction(name string, digits int64) doublesFunc {
	switch name {
	case "-":
		return func(dst, x []float64) { mapDoubles(dst, x, func(x float64) float64 { return -x }) }
	case "abs":
		return func(dst, x []float64) { mapDoubles(dst, x, func(x float64) float64 { return math.Abs(x) }) }
	case "ceil":
		return func(dst, x []float64) { mapDoubles(dst, x, func(x float64) float64 { return math.Ceil(x) }) }
	case "floor":
		return func(dst, x []float64) { mapDoubles(dst, x, func(x float64) float64 { return math.Floor(x) }) }
	case "ln", "log":
		return kernel.Logs
	case "log2":
		return kernel.Logs2
	case "log10":
		return kernel.Logs10
	case "exp":
		return kernel.Exps
	}

	f := lookup(name).double
	if name == "round" || name == "truncate" {
		f = doubleRounder(digits, name == "truncate")
	}
	if f == nil {
		return nil
	}
	return func(dst, x []float64) { mapDoubles(dst, x, f) }
}

// mapDoubles is small enough to be inlined, together with a literal f.
func mapDoubles(dst, x []float64, f func(float64) float64) {
	for i := range dst {
		dst[i] = f(x[i])
	}
}

// newPowerNode returns a node for POW with a constant exponent.
func newPowerNode(y float64, slow *rowNode) node {
	return newUnaryDoubleNode(func(dst, x []float64) { powers(dst, x, y) }, slow)
}

func newUnaryDoubleNode(f doublesFunc, slow *rowNode) node {
	var in, results []float64
	return &doubleFunctionNode{slow: slow, usual: func(out *batch.Vector, x []float64, rows, left []int32) []int32 {
		for tile := range slices.Chunk(rows, tileRows) {
			results = resize(results, len(tile))
			if isRange(tile) {
				f(results, x[tile[0]:][:len(tile)])
			} else {
				in = resize(in, len(tile))
				batch.Take(in, x, tile)
				f(results, in)
			}
			left = scatterFinite(out.F, results, tile, left)
		}
		return left
	}}
}

// scatterFinite writes values to their rows, and appends the rows of those that are not finite to left.
func scatterFinite(dst, values []float64, rows, left []int32) []int32 {
	for k, y := range values[:len(rows)] {
		if dst[rows[k]] = normalizeZero(y); y-y != 0 {
			left = append(left, rows[k])
		}
	}
	return left
}

// newDoubleCastNode returns a node that casts DOUBLE to DECIMAL, or slow.
//
// The shortest decimal text of a value defines the result. Below 2^40 units, that text and the product with the unit
// are both within 2^-12 of the exact value, so they round alike unless they are close to a tie.
func newDoubleCastNode(slow *rowNode) node {
	to := slow.typ
	if to.Kind != schema.Decimal || int(to.Scale) >= len(pow10Float) {
		return slow
	}

	unit, limit := pow10Float[to.Scale], float64(min(decimal.Pow10Int64[min(to.Precision, 18)], 1<<40))
	wide := to.Class() == schema.ClassInt128
	return &doubleFunctionNode{slow: slow, usual: func(out *batch.Vector, x []float64, rows, left []int32) []int32 {
		for _, i := range rows {
			units := x[i] * unit
			nearest := math.RoundToEven(units)
			switch certain := math.Abs(nearest) < limit && math.Abs(units-nearest) < 0.499; {
			case !certain:
				left = append(left, i)
			case wide:
				out.W[i] = decimal.FromInt64(int64(nearest))
			default:
				out.I[i] = int64(nearest)
			}
		}
		return left
	}}
}
