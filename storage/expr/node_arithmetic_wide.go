package expr

import (
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/decimal"
	"github.com/assaydb/assay/storage/kernel"
	"github.com/assaydb/assay/storage/schema"
)

// productNode multiplies a 128-bit number by a 64-bit one, as in price * quantity * tax. The product cannot overflow
// while the wide values fit 64 bits, which is nearly always. Other batches fall back to the row node.
type productNode struct {
	slow         *rowNode
	wide, narrow node
	buf          buffer
	x            []decimal.Int128
	y            []int64
}

// newProductNode returns nil when the call is not such a product.
func newProductNode(c *Call, args []node, slow *rowNode) node {
	ta, tb := c.Operands[0].Type(), c.Operands[1].Type()
	wide, narrow := args[0], args[1]
	if tb.Class() == schema.ClassInt128 {
		wide, narrow, ta, tb = narrow, wide, tb, ta
	}
	if c.Name != "*" || ta.Class() != schema.ClassInt128 || tb.Class() != schema.ClassInt64 ||
		tb.Kind == schema.Uint64 || !tb.IsExact() ||
		c.Typ.Precision != decimal.MaxDigits || int(ta.Scale)+int(tb.Scale) != int(c.Typ.Scale) {
		return nil
	}
	return &productNode{slow: slow, wide: wide, narrow: narrow}
}

func (n *productNode) eval(b *batch.Batch, rows []int32) (*batch.Vector, error) {
	va, err := n.wide.eval(b, rows)
	if err != nil {
		return nil, err
	}

	vb, err := n.narrow.eval(b, rows)
	if err != nil {
		return nil, err
	}
	if va.Enc == batch.Const && vb.Enc == batch.Const || va.AllNull() || vb.AllNull() {
		return n.byRow(b, rows, va, vb)
	}

	x := va.W
	if va.Enc != batch.Flat {
		if cap(n.x) < va.Len {
			n.x = make([]decimal.Int128, max(va.Len, batch.MaxRows))
		}
		x = n.x[:va.Len]
		decodeInto(x, func(p *batch.Vector) []decimal.Int128 { return p.W }, va)
	}

	out := n.buf.reset(n.slow.typ, b.Len)
	if !kernel.MulWideBy(out.W, x[:va.Len], flatInts(vb, &n.y)) {
		return n.byRow(b, rows, va, vb)
	}
	mergeValid(&n.buf, out, va, vb)
	return out, nil
}

// byRow falls back to the row function with the operands in their original order.
func (n *productNode) byRow(b *batch.Batch, rows []int32, wide, narrow *batch.Vector) (*batch.Vector, error) {
	if n.wide == n.slow.args[0] {
		return n.slow.evalWith(b, rows, wide, narrow)
	}
	return n.slow.evalWith(b, rows, narrow, wide)
}
