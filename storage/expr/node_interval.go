package expr

import (
	"math"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/kernel"
	"github.com/assaydb/assay/storage/schema"
)

// intervalNode is the AND of several bounds of one column, as in t >= a AND t < b. It filters flat values in one pass.
type intervalNode struct {
	*logicNode // of the comparisons
	column     int
	lo, hi     int64
}

func (n *intervalNode) filter(b *batch.Batch, rows, dst []int32) ([]int32, error) {
	v := b.Cols[n.column]
	switch {
	case n.lo > n.hi:
		return dst, nil
	case v.Enc != batch.Flat:
		return n.logicNode.filter(b, rows, dst)
	}
	wayInterval.Hit()
	return withoutNullRows(kernel.SelectBetween(dst, v.I[:b.Len], n.lo, n.hi, rows), len(dst), v.Valid), nil
}

// withIntervals returns the compiled operands of l, with one node in place of all the bounds that an AND has for a
// column.
func withIntervals(l *Logic, args []node, env *Env) (out []node) {
	if l.Op != And || env.NoKernels {
		return args
	}

	bounds := map[int]int{}
	for _, e := range l.Operands {
		if column, _, _, ok := asBound(e); ok {
			bounds[column]++
		}
	}

	intervals := map[int]*intervalNode{}
	for i, e := range l.Operands {
		column, lo, hi, ok := asBound(e)
		if !ok || bounds[column] < 2 {
			out = append(out, args[i])
			continue
		}
		n := intervals[column]
		if n == nil {
			n = &intervalNode{newLogicNode(l, nil, env), column, math.MinInt64, math.MaxInt64}
			intervals[column], out = n, append(out, n)
		}
		n.args, n.lo, n.hi = append(n.args, args[i]), max(n.lo, lo), min(n.hi, hi)
	}
	return out
}

// asBound returns the values that a comparison of a signed 64-bit column with a constant admits.
func asBound(e Expr) (column int, lo, hi int64, ok bool) {
	op, operand, v, ok := comparedWithConstant(e)
	c, isColumn := operand.(*Column)
	if !ok || !isColumn || op == kernel.NE || c.Typ.Class() != schema.ClassInt64 || c.Typ.Kind == schema.Uint64 {
		return 0, 0, 0, false
	}
	lo, hi, ok = kernel.Interval(op, v.I)
	return c.Index, lo, hi, ok
}

// comparedWithConstant takes apart operand op v, where v has the operand's type and is not NULL.
func comparedWithConstant(e Expr) (op kernel.Op, operand Expr, v schema.Value, ok bool) {
	c, ok := e.(*Call)
	if !ok {
		return 0, nil, v, false
	}
	if op, ok = comparison(c.Name); !ok {
		return 0, nil, v, false
	}
	operand, constant := c.Operands[0], c.Operands[1]
	if _, swapped := isLiteral(operand); swapped {
		op, operand, constant = op.Swap(), constant, operand
	}
	v, ok = isLiteral(constant)
	return op, operand, v, ok && !v.Null && v.Type == operand.Type()
}
