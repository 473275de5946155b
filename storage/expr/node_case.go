package expr

import (
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/kernel"
	"github.com/assaydb/assay/storage/schema"
)

// caseNode evaluates each branch for the rows that reach it and merges the results.
type caseNode struct {
	expr         *Case
	typ          schema.Type
	maxTextBytes int    // limit on the text bytes of one batch
	whens, thens []node // the last of thens is the ELSE
	buf          buffer
	branchRows   [][]int32 // rows per branch
	rest         [2][]int32
	branch       []int32 // per row, the branch it took
	vecs         []*batch.Vector
	cells        []cell
	labels       *batch.Dictionary // set if every branch is a text constant
	codes        []int32           // per branch, its code in labels; -1 is NULL
	rowCodes     []int32
}

func compileCase(c *Case, env *Env) (node, error) {
	whens, err := compileAll(c.Whens, env)
	if err != nil {
		return nil, err
	}

	branches := append([]Expr{}, c.Thens...)
	if c.Else != nil {
		branches = append(branches, c.Else)
	} else {
		branches = append(branches, &Literal{schema.NullValue(c.Typ)})
	}

	thens, err := compileAll(branches, env)
	if err != nil {
		return nil, err
	}

	n := &caseNode{
		expr:         c,
		typ:          c.Typ,
		maxTextBytes: batchTextLimit(env),
		whens:        whens,
		thens:        thens,
		branchRows:   make([][]int32, len(thens)),
		vecs:         make([]*batch.Vector, len(thens)),
		cells:        make([]cell, len(thens)),
	}
	n.findLabels(branches)
	return n, nil
}

// findLabels makes a dictionary of the branches when all are constant texts, so that grouping by the CASE works on
// codes.
func (n *caseNode) findLabels(branches []Expr) {
	if n.typ.Class() != schema.ClassBytes {
		return
	}

	b := batch.NewBuilder(n.typ, len(branches))
	seen := map[string]int32{}
	codes := make([]int32, len(branches))
	for i, e := range branches {
		l, ok := e.(*Literal)
		if !ok {
			return
		}
		if l.Value.Null {
			codes[i] = -1
			continue
		}

		c, ok := seen[l.Value.S]
		if !ok {
			c = int32(len(seen))
			seen[l.Value.S] = c
			b.Text(l.Value.S)
		}
		codes[i] = c
	}

	if b.Len() > 0 {
		n.labels, n.codes = &batch.Dictionary{Values: b.Finish()}, codes
	}
}

func (n *caseNode) eval(b *batch.Batch, rows []int32) (*batch.Vector, error) {
	if err := n.route(b, rows); err != nil {
		return nil, err
	}

	if n.labels != nil {
		return n.labelled(b.Len), nil
	}

	for k, matched := range n.branchRows {
		n.vecs[k] = nil
		if len(matched) == 0 {
			continue
		}
		if len(matched) == b.Len {
			return n.thens[k].eval(b, nil)
		}

		v, err := n.thens[k].eval(b, matched)
		if err != nil {
			return nil, err
		}
		n.vecs[k] = expandRuns(v)
	}
	if n.typ.Class() == schema.ClassBytes {
		return n.assembleTexts(b.Len)
	}
	return n.assembleNumbers(b.Len), nil
}

// filter selects within each branch, without assembling the results.
func (n *caseNode) filter(b *batch.Batch, rows, dst []int32) ([]int32, error) {
	if err := n.route(b, rows); err != nil {
		return nil, err
	}
	found, spare := n.rest[0][:0], n.rest[1]
	for k, matched := range n.branchRows {
		if len(matched) == 0 {
			continue
		}
		var err error
		if n.branch, err = filterNode(n.thens[k], b, selection(matched, b), n.branch[:0]); err != nil {
			return nil, err
		}
		found, spare = kernel.Union(spare[:0], found, n.branch), found
	}
	n.rest = [2][]int32{found, spare}
	return append(dst, found...), nil
}

// route decides which rows take which branch.
func (n *caseNode) route(b *batch.Batch, rows []int32) error {
	for k := range n.branchRows {
		n.branchRows[k] = n.branchRows[k][:0]
	}

	for k, w := range n.whens {
		matched, err := filterNode(w, b, rows, n.branchRows[k][:0])
		if err != nil {
			return err
		}

		n.branchRows[k] = matched
		if len(matched) == 0 {
			continue
		}

		rest := kernel.Subtract(n.rest[k%2][:0], rows, matched, b.Len)
		n.rest[k%2] = rest
		if rows = rest; len(rows) == 0 {
			return nil
		}
	}

	last := len(n.branchRows) - 1
	n.branchRows[last] = kernel.SelectValid(n.branchRows[last], nil, rows, b.Len)
	return nil
}

func (n *caseNode) labelled(length int) *batch.Vector {
	out := n.buf.reset(n.typ, length)
	*out = batch.Vector{Type: n.typ, Enc: batch.Dict, Len: length, Dict: n.labels}
	n.rowCodes = resize(n.rowCodes, length)
	out.Codes = n.rowCodes
	clear(out.Codes)
	for k, matched := range n.branchRows {
		for _, r := range matched {
			if code := n.codes[k]; code >= 0 {
				out.Codes[r] = code
			} else {
				n.buf.setNull(out, int(r))
			}
		}
	}
	return out
}

// assembleNumbers copies one branch at a time into its rows.
func (n *caseNode) assembleNumbers(length int) *batch.Vector {
	out := n.buf.reset(n.typ, length)
	for k, v := range n.vecs {
		if v == nil {
			continue
		}

		c, rows := bindCell(v), n.branchRows[k]
		switch class := n.typ.Class(); {
		case v.AllNull():
		case class == schema.ClassInt64:
			scatter(out.I, c.vec.I, c, rows)
		case class == schema.ClassInt128:
			scatter(out.W, c.vec.W, c, rows)
		default:
			scatter(out.F, c.vec.F, c, rows)
		}
		if v.Valid != nil {
			if out.Valid == nil {
				out.Valid = n.buf.allValid(length)
			}
			scatter(out.Valid, v.Valid, cell{fixed: c.fixed}, rows)
		}
	}
	return out
}

// scatter copies the listed rows. c tells how values is indexed.
func scatter[T any](dst, values []T, c cell, rows []int32) {
	switch {
	case c.fixed:
		x := values[0]
		for _, r := range rows {
			dst[r] = x
		}
	case c.codes != nil:
		for _, r := range rows {
			dst[r] = values[c.codes[r]]
		}
	default:
		for _, r := range rows {
			dst[r] = values[r]
		}
	}
}

// assembleTexts appends the rows in order.
func (n *caseNode) assembleTexts(length int) (*batch.Vector, error) {
	n.branch = resize(n.branch, length)
	kernel.Fill(n.branch, -1)
	for k, v := range n.vecs {
		if v != nil {
			n.cells[k] = bindCell(v)
			scatter(n.branch, []int32{int32(k)}, cell{fixed: true}, n.branchRows[k])
		}
	}

	out := n.buf.reset(n.typ, length)
	out.Off = append(out.Off, 0)
	for i, k := range n.branch {
		if k >= 0 {
			if c := &n.cells[k]; c.move(i) {
				out.Data = append(out.Data, c.vec.Data[c.vec.Off[c.k]:c.vec.Off[c.k+1]]...)
			} else {
				n.buf.setNull(out, i)
			}
		}
		out.Off = append(out.Off, uint32(len(out.Data)))
		if len(out.Data) > n.maxTextBytes {
			return nil, batchTooLarge(n.expr, n.maxTextBytes)
		}
	}
	n.buf.retainText(out)
	return out, nil
}
