package expr

import (
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/kernel"
	"github.com/assaydb/assay/storage/schema"
)

// divideNode computes DIV or % of exact numbers whose divisor is not constant. Values that are too large for
// kernel.DivRem send their batch to the row node.
type divideNode struct {
	slow      *rowNode
	remainder bool
	a, b      *narrower
	buf       buffer

	x, y, divisors, quotients, rests []int64
}

func newDivideNode(c *Call, slow *rowNode) node {
	ta, tb := c.Operands[0].Type(), c.Operands[1].Type()
	scale := max(ta.Scale, tb.Scale)
	n := &divideNode{slow: slow, remainder: c.Name == "%", a: newNarrower(ta, scale), b: newNarrower(tb, scale)}
	if n.a == nil || n.b == nil || c.Typ.IsUnsigned() || n.remainder && c.Typ.Scale != scale {
		return slow
	}
	return n
}

func (n *divideNode) eval(b *batch.Batch, rows []int32) (*batch.Vector, error) {
	return n.slow.evalPair(b, rows, n.byColumn)
}

func (n *divideNode) byColumn(va, vb *batch.Vector) *batch.Vector {
	if va, vb = n.a.narrow(va), n.b.narrow(vb); va == nil || vb == nil {
		return nil
	}
	x, y := flatInts(va, &n.x), flatInts(vb, &n.y)
	if max(measure(x).bits, measure(y).bits) > kernel.DivRemBits {
		return nil
	}

	out := n.buf.reset(n.slow.typ, len(x))
	mergeValid(&n.buf, out, va, vb)
	divisors := y
	if lowest, _ := kernel.Bounds(y); lowest <= 0 {
		divisors = n.positiveDivisors(out, y)
	}
	n.quotients, n.rests = resize(n.quotients, len(x)), resize(n.rests, len(x))
	kernel.DivRem(n.quotients, n.rests, x, 1, divisors, false)

	switch {
	case !n.remainder:
		for i, q := range n.quotients {
			out.I[i] = q * (y[i]>>63 | 1)
		}
	case out.Type.Class() == schema.ClassInt128:
		kernel.Widen(out.W, n.rests)
	default:
		copy(out.I, n.rests)
	}
	return out
}

// positiveDivisors returns the magnitudes of y. It replaces 0 by 1, and makes the result NULL there.
func (n *divideNode) positiveDivisors(out *batch.Vector, y []int64) []int64 {
	if out.Valid == nil {
		out.Valid = n.buf.allValid(len(y))
	}
	n.divisors = resize(n.divisors, len(y))
	for i, d := range y {
		n.divisors[i] = max(d, -d, 1)
		out.Valid[i] &= byte(boolInt(d != 0))
	}
	return n.divisors
}
