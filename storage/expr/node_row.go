package expr

import (
	"slices"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/schema"
)

// rowNode evaluates a row function over the rows of a batch.
type rowNode struct {
	call         Expr
	typ          schema.Type
	strict       bool // NULL in, NULL out, without a call
	f            rowFunc
	args         []node
	buf          buffer
	r            row
	vecs         []*batch.Vector
	flat         []buffer
	stop         func() error // Env.Stop
	sincePoll    int          // rows since stop was polled
	maxTextBytes int          // limit on the text bytes of one batch
}

// stopRows is the number of rows between polls of Env.Stop.
const stopRows = 32

func newRowNode(e Expr, args []node, strict bool, f rowFunc) *rowNode {
	return &rowNode{
		call: e, typ: e.Type(), strict: strict, f: f, args: args, maxTextBytes: maxWholeBytes,
		vecs: make([]*batch.Vector, len(args)), flat: make([]buffer, len(args)), r: row{in: make([]cell, len(args))},
	}
}

func (n *rowNode) eval(b *batch.Batch, rows []int32) (*batch.Vector, error) {
	return n.evalWith(b, rows)
}

// evalWith is eval with the leading arguments already evaluated. A node that falls back to the row function must pass
// them: re-evaluating at each of n levels would take 2^n steps.
func (n *rowNode) evalWith(b *batch.Batch, rows []int32, known ...*batch.Vector) (*batch.Vector, error) {
	constant := true
	for i := range n.args {
		v, err := n.arg(i, b, rows, known)
		if err != nil {
			return nil, err
		}
		if v.Enc == batch.Runs {
			v = v.Flatten()
		}
		n.vecs[i] = v
		n.r.in[i] = bindCell(v)
		constant = constant && v.Enc == batch.Const
	}

	if constant {
		out, err := n.loop(1, nil)
		if err != nil {
			return nil, err
		}
		out.Enc, out.Len = batch.Const, b.Len
		return out, nil
	}
	return n.loop(b.Len, rows)
}

func (n *rowNode) arg(i int, b *batch.Batch, rows []int32, known []*batch.Vector) (*batch.Vector, error) {
	if i < len(known) {
		return known[i], nil
	}
	return n.args[i].eval(b, rows)
}

func (n *rowNode) loop(length int, rows []int32) (*batch.Vector, error) {
	out := n.buf.reset(n.typ, length)
	n.r.out = out
	if n.typ.Class() == schema.ClassBytes {
		return out, n.textLoop(length, rows)
	}
	if rows == nil {
		for i := range length {
			if err := n.evalRow(i); err != nil {
				return nil, err
			}
		}
		return out, nil
	}

	for _, i := range rows {
		if err := n.evalRow(int(i)); err != nil {
			return nil, err
		}
	}
	return out, nil
}

// textLoop writes offsets for skipped rows too, so that the vector is well formed.
func (n *rowNode) textLoop(length int, rows []int32) error {
	out := n.r.out
	out.Off, out.Data = append(out.Off[:0], 0), out.Data[:0]
	out.Off = slices.Grow(out.Off, length)
	k := 0
	for i := range length {
		if rows != nil && (k == len(rows) || int(rows[k]) != i) {
			out.Off = append(out.Off, uint32(len(out.Data)))
			continue
		}

		k++
		start := len(out.Data)
		if err := n.evalRow(i); err != nil {
			return err
		}
		if len(out.Data)-start > MaxTextBytes {
			return tooLong(n.call)
		}
		if len(out.Data) > n.maxTextBytes {
			return batchTooLarge(n.call, n.maxTextBytes)
		}

		if !n.r.set {
			out.Data = out.Data[:start]
		}
		out.Off = append(out.Off, uint32(len(out.Data)))
	}
	n.buf.retainText(out)
	return nil
}

func (n *rowNode) evalRow(i int) error {
	if n.sincePoll++; n.stop != nil && n.sincePoll >= stopRows {
		n.sincePoll = 0
		if err := n.stop(); err != nil {
			return err
		}
	}

	n.r.at, n.r.set = i, false
	valid := true
	for a := range n.r.in {
		ok := n.r.in[a].move(i)
		valid = valid && ok
	}

	if valid || !n.strict {
		if err := n.f(&n.r); err != nil {
			return inExpr(err, n.call)
		}
	}
	if !n.r.set {
		n.buf.setNull(n.r.out, i)
	}
	return nil
}
