package expr

import (
	"math"

	"github.com/assaydb/assay/storage/batch"
)

// doubleNode is + - * over DOUBLE.
type doubleNode struct {
	slow *rowNode
	op   byte
	a, b node
	buf  buffer
	x, y []float64
}

func (n *doubleNode) eval(b *batch.Batch, rows []int32) (*batch.Vector, error) {
	va, err := n.a.eval(b, rows)
	if err != nil {
		return nil, err
	}

	vb, err := n.b.eval(b, rows)
	if err != nil {
		return nil, err
	}
	if va.Enc == batch.Const && vb.Enc == batch.Const || va.AllNull() || vb.AllNull() {
		return n.slow.evalWith(b, rows, va, vb)
	}

	out := n.buf.reset(n.slow.typ, b.Len)
	if !n.compute(out.F, flatFloats(va, &n.x), flatFloats(vb, &n.y)) {
		return n.slow.evalWith(b, rows, va, vb)
	}
	mergeValid(&n.buf, out, va, vb)
	return out, nil
}

// compute reports whether every result is finite. If not, the row node distinguishes overflow from infinite input.
func (n *doubleNode) compute(dst, x, y []float64) bool {
	y = y[:len(x)]
	switch n.op {
	case '+':
		for i := range x {
			dst[i] = x[i] + y[i]
		}
	case '-':
		for i := range x {
			dst[i] = x[i] - y[i]
		}
	default:
		for i := range x {
			dst[i] = normalizeZero(x[i] * y[i])
		}
	}

	var sum float64
	for _, f := range dst[:len(x)] {
		sum += f * 0 // NaN for infinities and NaN, else 0
	}
	return !math.IsNaN(sum)
}
