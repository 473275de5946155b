package expr

import (
	"math"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/decimal"
	"github.com/assaydb/assay/storage/kernel"
	"github.com/assaydb/assay/storage/schema"
)

// arithmeticNode is the fast path for +, - and * over exact values that fit 64 bits, which covers nearly all queries.
// Everything else falls back to wideArithmetic or the row node.
type arithmeticNode struct {
	slow    *rowNode
	long    *wideArithmetic // may be nil
	op      byte
	checked bool // BIGINT can overflow; a DECIMAL result type is always wide enough
	wide    bool // the result has 128 bits
	narrow  bool // see narrowSource
	a, b    *narrower
	buf     buffer
	x, y    []int64
	ends    []int32 // run ends
}

// newArithmeticNode returns the fastest node that supports the call.
func newArithmeticNode(c *Call, args []node) node {
	slow := newRowNode(c, args, true, arithmeticRow(c))
	if (c.Name == "%" || c.Name == "div") && !areLiterals(c.Operands[1:]) {
		return slow.withColumnFunc(divideKernel(c))
	}
	if len(args) != 2 || len(c.Name) != 1 || c.Name == "%" {
		return newNumberNode(c, slow)
	}

	ta, tb := c.Operands[0].Type(), c.Operands[1].Type()
	if ta.Kind == schema.Double {
		return slow.withColumnFunc(doubleKernel(c.Name[0]))
	}

	if c.Name == "/" && c.Typ.Kind == schema.Decimal {
		return newDivisionNode(c, args)
	}

	n := &arithmeticNode{
		slow:    slow,
		long:    newWideArithmetic(c),
		op:      c.Name[0],
		checked: c.Typ.Kind == schema.Int64,
		wide:    c.Typ.Class() == schema.ClassInt128,
	}
	switch {
	case c.Name == "+" || c.Name == "-":
		n.a, n.b = newNarrower(ta, c.Typ.Scale), newNarrower(tb, c.Typ.Scale)
	case c.Name == "*" && int(ta.Scale)+int(tb.Scale) == int(c.Typ.Scale):
		n.a, n.b = newNarrower(ta, ta.Scale), newNarrower(tb, tb.Scale)
	}
	if n.a == nil || n.b == nil || c.Typ.Kind == schema.Uint64 {
		if n.long != nil {
			return slow.withColumnFunc(func(in *kernelNode) *batch.Vector {
				return n.long.apply(in.args[0], in.args[1])
			})
		}
		return slow
	}
	readNarrow(args[0])
	readNarrow(args[1])
	return n
}

func (n *arithmeticNode) keepNarrow() { n.narrow = n.wide }

func (n *arithmeticNode) eval(b *batch.Batch, rows []int32) (*batch.Vector, error) {
	va, vb, err := evalBoth(n.slow.args[0], n.slow.args[1], b, rows)
	if err != nil {
		return nil, err
	}
	if out := n.byColumn(va, vb, b.Len); out != nil {
		return out, nil
	}
	if va, vb = n.a.restore(va), n.b.restore(vb); n.long != nil && suitsColumns(va, vb) {
		if out := n.long.apply(va, vb); out != nil {
			return out, nil
		}
	}
	return n.slow.evalWith(b, rows, va, vb)
}

// byColumn returns nil if the row node must decide, such as whether a row that overflows is selected and not NULL.
func (n *arithmeticNode) byColumn(va, vb *batch.Vector, length int) *batch.Vector {
	if !suitsColumns(va, vb) {
		return nil
	}
	if va, vb = n.a.narrow(va), n.b.narrow(vb); va == nil || vb == nil {
		return nil
	}
	if out := n.perRun(va, vb, length); out != nil {
		return out
	}

	if n.narrow {
		if out := n.buf.reset(schema.TypeInt64, length); !n.compute(out.I, va, vb) {
			wayNarrowResults.Hit()
			mergeValid(&n.buf, out, va, vb)
			return out
		}
	}

	out := n.buf.reset(n.slow.typ, length)
	if n.wide {
		n.computeWide(out.W, va, vb)
	} else if n.compute(out.I, va, vb) && n.checked {
		return nil
	}
	mergeValid(&n.buf, out, va, vb)
	return out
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
		kernel.Fill(n.y, c)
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
