package expr

import (
	"slices"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/kernel"
	"github.com/assaydb/assay/storage/schema"
)

// rowNode evaluates a row function over the rows of a batch.
type rowNode struct {
	call         Expr
	typ          schema.Type
	strict       bool // NULL in, NULL out, without a call
	f            rowFunc
	cut          cutFunc       // the essence of f, or nil
	concat       *concatenator // set if f is CONCAT
	args         []node
	buf          buffer
	r            row
	moving       []*cell // those of r that are not constant
	present      []int32 // rows without a NULL argument
	vecs         []*batch.Vector
	flat         []buffer
	stop         func() error // Env.Stop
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
		if v.Enc == batch.Runs || v.Enc == batch.Numbered || v.Enc == batch.UUIDs {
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

func evalBoth(first, second node, b *batch.Batch, rows []int32) (x, y *batch.Vector, err error) {
	if x, err = first.eval(b, rows); err == nil {
		y, err = second.eval(b, rows)
	}
	return x, y, err
}

func (n *rowNode) arg(i int, b *batch.Batch, rows []int32, known []*batch.Vector) (*batch.Vector, error) {
	if i < len(known) {
		return known[i], nil
	}
	return n.args[i].eval(b, rows)
}

func (n *rowNode) loop(length int, rows []int32) (*batch.Vector, error) {
	out := n.buf.reset(n.typ, length)
	if n.r.out = out; rows == nil {
		rows = kernel.FirstRows(length)
	}
	if n.typ.Class() != schema.ClassBytes {
		return out, n.evalRows(rows)
	}

	if n.concat != nil && n.concat.fill(out, n.r.in, n.withoutNulls(rows), n.maxTextBytes) {
		n.buf.retainText(out)
		return out, nil
	}

	out.Off = append(slices.Grow(out.Off, length+1), 0)
	if err := n.evalRows(rows); err != nil {
		return nil, err
	}
	skipTexts(out, length)
	n.buf.retainText(out)
	return out, nil
}

// evalRows computes rows of the result, in ascending order.
func (n *rowNode) evalRows(rows []int32) error {
	if n.strict {
		rows = n.withoutNulls(rows)
	}
	n.moving = n.moving[:0]
	for i := range n.r.in {
		if c := &n.r.in[i]; !c.fixed {
			n.moving = append(n.moving, c)
		}
	}

	if n.cut != nil && len(n.moving) == 1 && n.moving[0] == &n.r.in[0] {
		return n.cutRows(rows)
	}

	r, text := &n.r, n.typ.Class() == schema.ClassBytes
	for k, i := range rows {
		if k%stopRows == 0 && n.stop != nil {
			if err := n.stop(); err != nil {
				return err
			}
		}

		r.at, r.set = int(i), false
		for _, c := range n.moving {
			if c.k = int(i); c.codes != nil {
				c.k = int(c.codes[i])
			}
		}
		if err := n.f(r); err != nil {
			return inExpr(err, n.call)
		}
		if !r.set {
			n.buf.setNull(r.out, int(i))
		}
		if text {
			if err := n.endText(); err != nil {
				return err
			}
		}
	}
	return nil
}

// cutRows is evalRows for a function that cuts texts by constants, which needs no bookkeeping per row.
func (n *rowNode) cutRows(rows []int32) error {
	in, out := &n.r.in[0], n.r.out
	off, data := out.Off, out.Data
	for _, i := range rows {
		for len(off) <= int(i) {
			off = append(off, uint32(len(data)))
		}
		if data = append(data, n.cut(in.textAt(i), &n.r)...); len(data) > n.maxTextBytes {
			return batchTooLarge(n.call, n.maxTextBytes)
		}
		off = append(off, uint32(len(data)))
	}
	out.Off, out.Data = off, data
	return nil
}

// markNulls makes the result NULL wherever an argument is.
func (n *rowNode) markNulls() {
	out := n.r.out
	for i := range n.r.in {
		c := &n.r.in[i]
		if c.valid == nil || c.fixed && c.valid[0] != 0 {
			continue
		}
		if out.Valid == nil {
			out.Valid = n.buf.allValid(out.Len)
		}
		if c.fixed {
			clear(out.Valid)
		} else {
			out.Valid = kernel.MergeValid(out.Valid, out.Valid, c.valid[:out.Len])
		}
	}
}

// withoutNulls is markNulls that returns the other rows.
func (n *rowNode) withoutNulls(rows []int32) []int32 {
	n.markNulls()
	out := n.r.out
	if out.Valid == nil || len(rows) == 0 {
		return rows
	}
	if len(rows) == out.Len {
		rows = nil // all of them, which is faster
	}
	n.present = kernel.SelectValid(n.present[:0], out.Valid, rows, out.Len)
	return n.present
}

// endText records the end of the current row's text.
func (n *rowNode) endText() error {
	out := n.r.out
	start := skipTexts(out, n.r.at)
	switch {
	case len(out.Data)-start > MaxTextBytes:
		return tooLong(n.call)
	case len(out.Data) > n.maxTextBytes:
		return batchTooLarge(n.call, n.maxTextBytes)
	case !n.r.set:
		out.Data = out.Data[:start]
	}
	out.Off = append(out.Off, uint32(len(out.Data)))
	return nil
}

// skipTexts gives the missing rows before row an empty text, so that v is well formed. It returns where row starts.
func skipTexts(v *batch.Vector, row int) int {
	start := v.Off[len(v.Off)-1]
	for len(v.Off) <= row {
		v.Off = append(v.Off, start)
	}
	return int(start)
}
