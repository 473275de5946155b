package expr

import (
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/kernel"
	"github.com/assaydb/assay/storage/schema"
)

// divider computes DIV or % of exact numbers whose divisor is not constant, if they are small enough for kernel.DivRem.
type divider struct {
	remainder bool
	a, b      *narrower

	x, y, divisors, quotients, rests []int64
	nonZero                          []byte
}

func divideKernel(c *Call) columnFunc {
	ta, tb := c.Operands[0].Type(), c.Operands[1].Type()
	scale := max(ta.Scale, tb.Scale)
	n := &divider{remainder: c.Name == "%", a: newNarrower(ta, scale), b: newNarrower(tb, scale)}
	if n.a == nil || n.b == nil || c.Typ.IsUnsigned() || n.remainder && c.Typ.Scale != scale {
		return nil
	}
	return n.apply
}

func (n *divider) apply(in *kernelNode) *batch.Vector {
	va, vb := n.a.narrow(in.args[0]), n.b.narrow(in.args[1])
	if va == nil || vb == nil {
		return nil
	}
	x, y := flatInts(va, &n.x), flatInts(vb, &n.y)
	if max(measure(x).bits, measure(y).bits) > kernel.DivRemBits {
		return nil
	}

	out, divisors := in.result(), y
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
func (n *divider) positiveDivisors(out *batch.Vector, y []int64) []int64 {
	n.divisors, n.nonZero = resize(n.divisors, len(y)), resize(n.nonZero, len(y))
	for i, d := range y {
		n.divisors[i], n.nonZero[i] = max(d, -d, 1), byte(boolInt(d != 0))
	}
	out.Valid = kernel.MergeValid(n.nonZero, n.nonZero, out.Valid)
	return n.divisors
}
