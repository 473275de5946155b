package expr

import (
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/kernel"
	"github.com/assaydb/assay/storage/schema"
)

// extremumNode is LEAST or GREATEST of signed 64-bit payloads.
type extremumNode struct {
	args  []node
	typ   schema.Type
	least bool
	buf   buffer
	x     []int64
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

		switch x := flatInts(v, &n.x); {
		case k == 0:
			copy(out.I, x)
		case n.least:
			for i := range out.I {
				out.I[i] = min(out.I[i], x[i])
			}
		default:
			for i := range out.I {
				out.I[i] = max(out.I[i], x[i])
			}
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
