package expr

import (
	"math"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/kernel"
)

// doubleNode is + - * / over DOUBLE.
type doubleNode struct {
	slow    *rowNode
	op      byte
	a, b    node
	buf     buffer
	x, y    []float64
	nonZero []byte // of the divisors
}

func (n *doubleNode) eval(b *batch.Batch, rows []int32) (*batch.Vector, error) {
	va, vb, err := evalBoth(n.a, n.b, b, rows)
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
	if n.op == '/' && !kernel.AllValid(n.nonZero) {
		out.Valid = kernel.MergeValid(n.nonZero, n.nonZero, out.Valid)
	}
	return out, nil
}

// compute reports whether every result is finite. If not, the row node distinguishes overflow from infinite input.
func (n *doubleNode) compute(dst, x, y []float64) bool {
	if n.op != '/' {
		return kernel.CombineFloats(n.op, dst, x, y)
	}

	n.divide(dst, x, y[:len(x)])
	var special uint64 // the largest exponent carries into the top bit
	for _, f := range dst[:len(x)] {
		special |= math.Float64bits(f)&(0x7ff<<52) + 1<<52
	}
	return special>>63 == 0
}

// divide writes 0 where the divisor is 0.
func (n *doubleNode) divide(dst, x, y []float64) {
	n.nonZero = resize(n.nonZero, len(x))
	for i, d := range y {
		ok := boolInt(math.Float64bits(d)<<1 != 0)
		dst[i] = math.Float64frombits(math.Float64bits(normalizeZero(x[i]/d)) & -uint64(ok))
		n.nonZero[i] = byte(ok)
	}
}
