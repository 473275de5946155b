package expr

import (
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/kernel"
	"github.com/assaydb/assay/storage/schema"
)

// extremumNode is LEAST or GREATEST of doubles or signed 64-bit payloads.
type extremumNode struct {
	args  []node
	typ   schema.Type
	least bool
	buf   buffer
	x     []int64
	f     []float64
}

func (n *extremumNode) eval(b *batch.Batch, rows []int32) (*batch.Vector, error) {
	out, null := n.buf.reset(n.typ, b.Len), false
	for k, arg := range n.args {
		v, err := arg.eval(b, rows)
		if err != nil {
			return nil, err
		}
		if null = null || v.AllNull(); null {
			continue // a later argument may still fail
		}

		if n.typ.Kind == schema.Double {
			n.mergeFloats(out.F, flatFloats(v, &n.f), k == 0)
		} else {
			n.mergeInts(out.I, flatInts(v, &n.x), k == 0)
		}
		if valid := rowValid(v); valid != nil {
			n.buf.valid = kernel.MergeValid(n.buf.valid, out.Valid, valid)
			out.Valid = n.buf.valid
		}
	}

	if null {
		return constant(schema.NullValue(n.typ), b.Len), nil
	}
	return out, nil
}

func (n *extremumNode) mergeInts(best, x []int64, first bool) {
	switch {
	case first:
		copy(best, x)
	case n.least:
		for i := range best {
			best[i] = min(best[i], x[i])
		}
	default:
		for i := range best {
			best[i] = max(best[i], x[i])
		}
	}
}

// mergeFloats orders NaN last, and keeps the earlier of -0 and 0.
func (n *extremumNode) mergeFloats(best, x []float64, first bool) {
	if first {
		copy(best, x)
		return
	}
	op := kernel.GT
	if n.least {
		op = kernel.LT
	}
	n.x = resize(n.x, len(x))
	kernel.CompareFloat(op, n.x, x, best)
	for i, better := range n.x {
		best[i] = [2]float64{best[i], x[i]}[better&1]
	}
}
