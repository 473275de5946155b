package expr

import (
	"unsafe"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/decimal"
	"github.com/assaydb/assay/storage/kernel"
	"github.com/assaydb/assay/storage/kernel/sortkey"
	"github.com/assaydb/assay/storage/schema"
)

// compareNode is a comparison of two operands of one type.
type compareNode struct {
	op       kernel.Op
	a, b     node
	class    schema.Class // of the current operands
	wide     [2]*narrower // for wide DECIMALs, which are compared in 64 bits where they fit
	unsigned bool
	buf      buffer
	x, y     []int64
	fx, fy   []float64
	wx, wy   []decimal.Int128
	sel      []int32
	truth    entryTruth
	heads    [2]sortkey.TextHeads
}

func newCompareNode(op kernel.Op, c *Call, args []node) *compareNode {
	t := c.Operands[0].Type()
	n := &compareNode{op: op, a: args[0], b: args[1], class: t.Class(), unsigned: t.Kind == schema.Uint64}
	if n.class == schema.ClassInt128 {
		n.wide = [2]*narrower{newNarrower(t, t.Scale), newNarrower(t, t.Scale)}
		readNarrow(n.a)
		readNarrow(n.b)
	}
	return n
}

func (n *compareNode) operands(b *batch.Batch, rows []int32) (va, vb *batch.Vector, err error) {
	if va, vb, err = evalBoth(n.a, n.b, b, rows); err != nil || n.wide[0] == nil || va.AllNull() || vb.AllNull() {
		return va, vb, err
	}

	if x, y := n.wide[0].narrow(va), n.wide[1].narrow(vb); x != nil && y != nil {
		n.class = schema.ClassInt64
		return x, y, nil
	}
	n.class = schema.ClassInt128
	return n.wide[0].restore(va), n.wide[1].restore(vb), nil
}

func (n *compareNode) eval(b *batch.Batch, rows []int32) (*batch.Vector, error) {
	va, vb, err := n.operands(b, rows)
	if err != nil {
		return nil, err
	}
	return n.compared(b, rows, va, vb), nil
}

func (n *compareNode) compared(b *batch.Batch, rows []int32, va, vb *batch.Vector) *batch.Vector {
	if va.AllNull() || vb.AllNull() {
		return constant(schema.NullValue(schema.TypeBoolean), b.Len)
	}
	if va.Enc == batch.Const && vb.Enc == batch.Const {
		c := va.Value(0).Compare(vb.Value(0))
		return constant(schema.BoolValue(n.op.Holds(c)), b.Len)
	}
	out := n.buf.reset(schema.TypeBoolean, b.Len)
	n.compare(out.I, va, vb, rows)
	mergeValid(&n.buf, out, va, vb)
	return out
}

func (n *compareNode) compare(dst []int64, va, vb *batch.Vector, rows []int32) {
	switch n.class {
	case schema.ClassInt64:
		n.compareInts(dst, va, vb)
	case schema.ClassFloat64:
		if vb.Enc == batch.Const {
			kernel.CompareFloatConst(n.op, dst, flatFloats(va, &n.fx), vb.F[0])
			return
		}
		kernel.CompareFloat(n.op, dst, flatFloats(va, &n.fx), flatFloats(vb, &n.fy))
	case schema.ClassInt128:
		kernel.CompareWide(n.op, dst, flatInt128s(va, &n.wx), flatInt128s(vb, &n.wy))
	default:
		n.compareTexts(dst, va, vb, rows)
	}
}

func (n *compareNode) compareInts(dst []int64, va, vb *batch.Vector) {
	x := flatInts(va, &n.x)
	if vb.Enc == batch.Const {
		if n.unsigned {
			kernel.CompareConst(n.op, dst, asUnsigned(x), uint64(vb.I[0]))
			return
		}
		kernel.CompareConst(n.op, dst, x, vb.I[0])
		return
	}

	y := flatInts(vb, &n.y)
	if n.unsigned {
		kernel.Compare(n.op, dst, asUnsigned(x), asUnsigned(y))
		return
	}
	kernel.Compare(n.op, dst, x, y)
}

// asUnsigned reinterprets BIGINT UNSIGNED payloads without copying.
func asUnsigned(x []int64) []uint64 {
	return unsafe.Slice((*uint64)(unsafe.Pointer(unsafe.SliceData(x))), len(x))
}

// filter builds the selection straight from the payloads where it can: a 64-bit column against a constant.
func (n *compareNode) filter(b *batch.Batch, rows, dst []int32) ([]int32, error) {
	va, vb, err := n.operands(b, rows)
	if err != nil {
		return nil, err
	}
	if va.AllNull() || vb.AllNull() {
		return dst, nil
	}
	if n.class == schema.ClassInt64 {
		if out, done := n.filterInts(va, vb, rows, dst); done {
			return out, nil
		}
	}

	if n.class != schema.ClassInt64 || vb.Enc != batch.Const || va.Enc == batch.Const {
		return selectTrue(n.compared(b, rows, va, vb), rows, dst), nil
	}

	x, begin := flatInts(va, &n.x), len(dst)
	if n.unsigned {
		dst = kernel.SelectConst(n.op, dst, asUnsigned(x), uint64(vb.I[0]), rows)
	} else {
		dst = kernel.SelectConst(n.op, dst, x, vb.I[0], rows)
	}
	return withoutNullRows(dst, begin, rowValid(va)), nil
}

// filterInts handles the cases that need not decode dictionaries for unselected rows.
func (n *compareNode) filterInts(va, vb *batch.Vector, rows, dst []int32) ([]int32, bool) {
	switch {
	case va.Enc == batch.Dict && vb.Enc == batch.Const:
		return n.filterEntries(n.op, va, vb, rows, dst)
	case va.Enc == batch.Const && vb.Enc == batch.Dict:
		return n.filterEntries(n.op.Swap(), vb, va, rows, dst)
	case va.Enc == batch.Const || vb.Enc == batch.Const:
		return dst, false
	}
	return n.filterPairs(va, vb, rows, dst), true
}

// nullSafeNode is <=>.
type nullSafeNode struct {
	equal *compareNode
	buf   buffer
	valid [2]buffer
}

func (n *nullSafeNode) eval(b *batch.Batch, rows []int32) (*batch.Vector, error) {
	va, vb, err := n.equal.operands(b, rows)
	if err != nil {
		return nil, err
	}
	equal := n.equal.compared(b, rows, va, vb)
	if equal.Valid == nil {
		return equal, nil
	}

	out := n.buf.reset(schema.TypeBoolean, b.Len)
	decodeInto(out.I, func(v *batch.Vector) []int64 { return v.I }, equal)
	x, y := n.valid[0].validityOf(va), n.valid[1].validityOf(vb)
	for i := range out.I {
		out.I[i] = out.I[i]&int64(x[i]&y[i]) | int64((x[i]|y[i])^1)
	}
	return out, nil
}
