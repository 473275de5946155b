package expr

import (
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/kernel"
	"github.com/assaydb/assay/storage/schema"
)

// caseNode evaluates each branch for the rows that reach it and merges the results.
type caseNode struct {
	typ          schema.Type
	whens, thens []node // the last of thens is the ELSE
	buf          buffer
	branchRows   [][]int32 // rows per branch
	rest         [2][]int32
	passed       []int32
	vecs         []*batch.Vector
	texts        textChoice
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

	return &caseNode{
		typ:        c.Typ,
		whens:      whens,
		thens:      thens,
		branchRows: make([][]int32, len(thens)),
		vecs:       make([]*batch.Vector, len(thens)),
		texts:      newTextChoice(c, branches, env),
	}, nil
}

func (n *caseNode) eval(b *batch.Batch, rows []int32) (*batch.Vector, error) {
	if err := n.route(b, rows); err != nil {
		return nil, err
	}

	for k, matched := range n.branchRows {
		n.vecs[k] = nil
		if len(matched) == 0 {
			continue
		}
		if len(matched) == b.Len && !n.texts.allConstant { // whose one dictionary serves all batches
			return n.thens[k].eval(b, nil)
		}

		v, err := n.thens[k].eval(b, matched)
		if err != nil {
			return nil, err
		}
		n.vecs[k] = expandRuns(v)
	}
	if n.typ.Class() == schema.ClassBytes {
		return n.texts.assemble(n.vecs, n.branchRows, b.Len)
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
		if n.passed, err = filterNode(n.thens[k], b, selection(matched, b), n.passed[:0]); err != nil {
			return nil, err
		}
		found, spare = kernel.Union(spare[:0], found, n.passed), found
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
		n.buf.scatterValid(out, v, rows)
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
