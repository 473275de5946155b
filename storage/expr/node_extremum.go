package expr

import (
	"bytes"
	"math"
	"slices"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/decimal"
	"github.com/assaydb/assay/storage/kernel"
	"github.com/assaydb/assay/storage/kernel/sortkey"
	"github.com/assaydb/assay/storage/schema"
)

// extremumNode is LEAST or GREATEST of doubles, decimals or other signed payloads.
type extremumNode struct {
	args  []node
	typ   schema.Type
	least bool
	buf   buffer
	x     []int64
	f     []float64
	w     []decimal.Int128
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

		switch n.typ.Class() {
		case schema.ClassFloat64:
			n.mergeFloats(out.F, flatFloats(v, &n.f), k == 0)
		case schema.ClassInt128:
			n.mergeWides(out.W, flatInt128s(v, &n.w), k == 0)
		default:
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

// mergeWides selects by a mask, since the outcome is hard to predict.
func (n *extremumNode) mergeWides(best, x []decimal.Int128, first bool) {
	if first {
		copy(best, x)
		return
	}
	flip := uint64(boolInt(!n.least))
	for i, y := range x[:len(best)] {
		b := best[i]
		take := -(uint64(boolInt(y.Less(b))) ^ flip)
		best[i] = decimal.Int128{Hi: b.Hi ^ (b.Hi^y.Hi)&int64(take), Lo: b.Lo ^ (b.Lo^y.Lo)&take}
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
	heads  []sortkey.TextHeads
	best   []uint64 // the head of the best text so far, by position in the rows
	chosen []int32  // its argument
	ties   []int32
	texts  textChoice
}

func newTextExtremumNode(c *Call, args []node, env *Env) node {
	n := &textExtremumNode{
		args: args, better: 1, texts: newTextChoice(c, c.Operands, env),
		vecs: make([]*batch.Vector, len(args)), rows: make([][]int32, len(args)), cells: make([]cell, len(args)),
		heads: make([]sortkey.TextHeads, len(args)),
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
		n.cells[k] = bindCell(n.vecs[k])
	}
	if slices.ContainsFunc(n.vecs, (*batch.Vector).AllNull) {
		return constant(schema.NullValue(n.texts.expr.Type()), b.Len), nil
	}

	if rows == nil {
		rows = kernel.FirstRows(b.Len)
	}
	n.choose(rows)
	for k := range n.args {
		list, count := resize(n.rows[k], len(rows)), 0
		for i, chosen := range n.chosen {
			list[count] = rows[i]
			count += boolInt(chosen == int32(k))
		}
		if n.rows[k] = list[:count]; count == 0 {
			n.vecs[k] = nil // keeps its dictionary out of the result
		}
	}
	return n.texts.assemble(n.vecs, n.rows, b.Len)
}

// choose finds the argument that is the result of each row: one that is NULL, or the best.
func (n *textExtremumNode) choose(rows []int32) {
	n.best = append(n.best[:0], n.heads[0].Load(n.vecs[0], rows)...)
	n.chosen, n.ties = resize(n.chosen, len(rows)), resize(n.ties, len(rows))
	clear(n.chosen)
	for k := 1; k < len(n.args); k++ {
		n.challenge(int32(k), rows)
	}
	for k, v := range n.vecs {
		for i := 0; v.Enc != batch.Const && v.Valid != nil && i < len(rows); i++ {
			n.chosen[i] += (int32(k) - n.chosen[i]) * int32(v.Valid[rows[i]]^1)
		}
	}
}

// challenge chooses argument k where it is better. Like compareTexts, it reads whole texts only where their heads tie.
func (n *textExtremumNode) challenge(k int32, rows []int32) {
	best, chosen, ties := n.best, n.chosen, 0
	flip := uint64(0)
	if n.better > 0 {
		flip = math.MaxUint64
	}
	for i, head := range n.heads[k].Load(n.vecs[k], rows) {
		x, y := head^flip, best[i]^flip
		best[i], n.ties[ties] = min(x, y)^flip, int32(i)
		chosen[i] += (k - chosen[i]) * int32(boolInt(x < y))
		ties += boolInt(x == y)
	}
	for _, i := range n.ties[:ties] {
		if bytes.Compare(n.cells[k].textAt(rows[i]), n.cells[chosen[i]].textAt(rows[i])) == n.better {
			chosen[i] = k
		}
	}
}
