package expr

import (
	"math"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/decimal"
	"github.com/assaydb/assay/storage/kernel"
	"github.com/assaydb/assay/storage/schema"
)

// arithmeticNode is the fast path for +, - and * over 64-bit operands of one scale (any scales for *), which covers
// nearly all queries. Everything else falls back to the row node.
type arithmeticNode struct {
	slow    *rowNode
	op      byte
	checked bool // BIGINT can overflow; a DECIMAL result type is always wide enough
	wide    bool // the result has 128 bits
	a, b    node
	buf     buffer
	x, y    []int64
	ends    []int32 // run ends
}

// newArithmeticNode returns the fastest node that supports the call.
func newArithmeticNode(c *Call, args []node) node {
	slow := newRowNode(c, args, true, arithmeticRow(c))
	if len(args) != 2 || len(c.Name) != 1 || c.Name == "/" || c.Name == "%" {
		return slow
	}

	ta, tb := c.Operands[0].Type(), c.Operands[1].Type()
	if ta.Kind == schema.Double {
		return &doubleNode{slow: slow, op: c.Name[0], a: args[0], b: args[1]}
	}
	if n := newProductNode(c, args, slow); n != nil {
		return n
	}
	if ta.Class() != schema.ClassInt64 || tb.Class() != schema.ClassInt64 || c.Typ.Kind == schema.Uint64 ||
		ta.Kind == schema.Uint64 || tb.Kind == schema.Uint64 {
		return slow
	}

	n := &arithmeticNode{
		slow:    slow,
		op:      c.Name[0],
		checked: c.Typ.Kind == schema.Int64,
		wide:    c.Typ.Class() == schema.ClassInt128,
		a:       args[0],
		b:       args[1],
	}
	if c.Name == "*" {
		if int(ta.Scale)+int(tb.Scale) != int(c.Typ.Scale) {
			return slow
		}
		return n
	}

	if n.a = atScale(args[0], ta, c.Typ.Scale); n.a == nil {
		return slow
	}
	if n.b = atScale(args[1], tb, c.Typ.Scale); n.b == nil {
		return slow
	}
	return n
}

// atScale brings a 64-bit operand to a larger scale; nil when 64 bits may not hold it.
func atScale(arg node, t schema.Type, scale uint8) node {
	if t.Scale == scale {
		return arg
	}
	p, _ := digitsOf(t)
	up := int(scale) - int(t.Scale)
	if up < 0 || p+up > schema.MaxInt64Digits {
		return nil
	}
	return &scaleNode{arg: arg, typ: schema.DecimalType(p+up, int(scale)), factor: decimal.Pow10Int64[up]}
}

func (n *arithmeticNode) eval(b *batch.Batch, rows []int32) (*batch.Vector, error) {
	va, err := n.a.eval(b, rows)
	if err != nil {
		return nil, err
	}

	vb, err := n.b.eval(b, rows)
	if err != nil {
		return nil, err
	}
	if va.Enc == batch.Const && vb.Enc == batch.Const || va.AllNull() || vb.AllNull() {
		return n.byRow(b, rows, va, vb)
	}
	if out := n.perRun(va, vb, b.Len); out != nil {
		return out, nil
	}

	out := n.buf.reset(n.slow.typ, b.Len)
	if n.wide {
		n.computeWide(out.W, va, vb)
	} else if n.compute(out.I, va, vb) && n.checked {
		// Some row overflowed. The row node decides whether it is a selected, non-NULL row.
		return n.byRow(b, rows, va, vb)
	}
	mergeValid(&n.buf, out, va, vb)
	return out, nil
}

// byRow falls back to the row function, which expects the operands before rescaling.
func (n *arithmeticNode) byRow(b *batch.Batch, rows []int32, va, vb *batch.Vector) (*batch.Vector, error) {
	if n.a != n.slow.args[0] {
		va = n.a.(*scaleNode).in
	}
	if n.b != n.slow.args[1] {
		vb = n.b.(*scaleNode).in
	}
	return n.slow.evalWith(b, rows, va, vb)
}

func (n *arithmeticNode) compute(dst []int64, va, vb *batch.Vector) (overflow bool) {
	switch {
	case vb.Enc == batch.Const:
		return n.constRight(dst, flatInts(va, &n.x), vb.I[0])
	case va.Enc == batch.Const:
		return n.constLeft(dst, va.I[0], flatInts(vb, &n.y))
	}

	x, y := flatInts(va, &n.x), flatInts(vb, &n.y)
	switch n.op {
	case '+':
		return kernel.Add(dst, x, y)
	case '-':
		return kernel.Sub(dst, x, y)
	}
	return kernel.Mul(dst, x, y)
}

func (n *arithmeticNode) constRight(dst, x []int64, c int64) bool {
	switch {
	case n.op == '*':
		return kernel.MulConst(dst, x, c)
	case n.op == '+':
		return kernel.AddConst(dst, x, c)
	case c == math.MinInt64:
		n.y = resize(n.y, len(x))
		fillInts(n.y, c)
		return kernel.Sub(dst, x, n.y)
	}
	return kernel.AddConst(dst, x, -c)
}

func (n *arithmeticNode) constLeft(dst []int64, c int64, y []int64) bool {
	if n.op == '-' {
		return kernel.RSubConst(dst, y, c)
	}
	return n.constRight(dst, y, c)
}

func (n *arithmeticNode) computeWide(dst []decimal.Int128, va, vb *batch.Vector) {
	x, y := flatInts(va, &n.x), flatInts(vb, &n.y)
	switch n.op {
	case '+':
		kernel.AddWide(dst, x, y)
	case '-':
		kernel.SubWide(dst, x, y)
	default:
		kernel.MulWide(dst, x, y)
	}
}
