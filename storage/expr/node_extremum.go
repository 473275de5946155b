package expr

import (
	"bytes"
	"slices"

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

// textExtremumNode is LEAST or GREATEST of texts. It finds the argument that supplies each row, as CASE does.
type textExtremumNode struct {
	args   []node
	better int // the result of a comparison with the best so far that replaces it
	vecs   []*batch.Vector
	rows   [][]int32 // per argument
	cells  []cell
	texts  textChoice
}

func newTextExtremumNode(c *Call, args []node, env *Env) node {
	n := &textExtremumNode{
		args: args, better: 1, texts: newTextChoice(c, c.Operands, env),
		vecs: make([]*batch.Vector, len(args)), rows: make([][]int32, len(args)), cells: make([]cell, len(args)),
	}
	if c.Name == "least" {
		n.better = -1
	}
	return n
}

func (n *textExtremumNode) eval(b *batch.Batch, rows []int32) (*batch.Vector, error) {
	for k, arg := range n.args {
		v, err := arg.eval(b, rows)
		if err != nil {
			return nil, err
		}
		n.vecs[k] = expandRuns(v)
		n.cells[k], n.rows[k] = bindCell(n.vecs[k]), n.rows[k][:0]
	}
	if slices.ContainsFunc(n.vecs, (*batch.Vector).AllNull) {
		return constant(schema.NullValue(n.texts.expr.Type()), b.Len), nil
	}

	if rows == nil {
		rows = kernel.FirstRows(b.Len)
	}
	for _, r := range rows {
		k := n.choose(r)
		n.rows[k] = append(n.rows[k], r)
	}
	return n.texts.assemble(n.vecs, n.rows, b.Len)
}

// choose returns the argument that is the result of a row: one that is NULL, or the best.
func (n *textExtremumNode) choose(row int32) (chosen int) {
	var best []byte
	for k := range n.cells {
		c := &n.cells[k]
		if !c.move(int(row)) {
			return k
		}
		if text := c.vec.Data[c.vec.Off[c.k]:c.vec.Off[c.k+1]]; k == 0 || bytes.Compare(text, best) == n.better {
			chosen, best = k, text
		}
	}
	return chosen
}
