package expr

import (
	"cmp"
	"slices"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/kernel"
	"github.com/assaydb/assay/storage/schema"
)

// caseNode evaluates each branch for the rows that reach it and merges the results.
type caseNode struct {
	typ          schema.Type
	whens, thens []node       // the last of thens is the ELSE; after a switch, a when is only its residual
	switches     []*rowSwitch // by when: one that starts there
	otherwise    *Literal     // the ELSE, if it is a constant and no text; its rows are then not listed
	few          []*fewRows   // by branch; nil for texts, columns and constants
	buf          buffer
	branchRows   [][]int32 // rows per branch
	rest         [2][]int32
	passed       []int32
	places       []int32 // by row: its place in the copy that its branch has evaluated
	vecs         []*batch.Vector
	texts        textChoice
}

func compileCase(c *Case, env *Env) (node, error) {
	branches := append(slices.Clone(c.Thens), cmp.Or[Expr](c.Else, &Literal{schema.NullValue(c.Typ)}))
	n := &caseNode{
		typ:        c.Typ,
		few:        make([]*fewRows, len(branches)),
		branchRows: make([][]int32, len(branches)),
		vecs:       make([]*batch.Vector, len(branches)),
		texts:      newTextChoice(c, branches, env),
	}

	err := n.compileWhens(c.Whens, env)
	if err == nil {
		n.thens, err = compileAll(branches, env)
	}
	if c.Typ.Class() == schema.ClassBytes {
		return n, err
	}

	n.otherwise, _ = branches[len(branches)-1].(*Literal)
	for k, branch := range branches {
		if len(branch.Args()) > 0 && !env.NoKernels {
			n.few[k] = &fewRows{columns: Columns(branch)}
		}
	}
	return n, err
}

func (n *caseNode) compileWhens(whens []Expr, env *Env) (err error) {
	whens, n.switches = slices.Clone(whens), make([]*rowSwitch, len(whens))
	for k := 0; k < len(whens); k++ {
		if n.switches[k], err = newRowSwitch(whens[k:], env); err != nil {
			return err
		}
		if s := n.switches[k]; s != nil {
			k += copy(whens[k:], s.residuals) - 1
		}
	}
	n.whens, err = compileConditions(whens, env)
	return err
}

func (n *caseNode) eval(b *batch.Batch, rows []int32) (*batch.Vector, error) {
	if err := n.route(b, rows, n.otherwise == nil); err != nil {
		return nil, err
	}
	if n.typ.Class() != schema.ClassBytes {
		return n.evalNumbers(b)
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
	return n.texts.assemble(n.vecs, n.branchRows, b.Len)
}

// filter selects within each branch, without assembling the results.
func (n *caseNode) filter(b *batch.Batch, rows, dst []int32) ([]int32, error) {
	if err := n.route(b, rows, n.otherwise == nil || !n.otherwise.Value.Null && n.otherwise.Value.I != 0); err != nil {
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

// route decides which rows take which branch. It lists those of the ELSE only if asked to.
func (n *caseNode) route(b *batch.Batch, rows []int32, withElse bool) (err error) {
	for k := range n.branchRows {
		n.branchRows[k] = n.branchRows[k][:0]
	}

	last := len(n.whens)
	for k := 0; k < last; k++ {
		s, first := n.switches[k], k
		if s == nil {
			n.branchRows[k], err = filterNode(n.whens[k], b, rows, n.branchRows[k])
		} else {
			k, err = k+len(s.armOf)-1, n.routeBySwitch(s, first, b, rows)
		}

		switch {
		case err != nil || k == last-1 && !withElse:
			return err
		case s != nil:
			rows = s.union(n.rest[1][:0], s.rows, b.Len)
		case len(n.branchRows[k]) > 0:
			rows = kernel.Subtract(n.rest[1][:0], rows, n.branchRows[k], b.Len)
		default:
			continue
		}
		if n.rest = [2][]int32{rows, n.rest[0]}; len(rows) == 0 {
			return nil
		}
	}
	n.branchRows[last] = kernel.SelectValid(n.branchRows[last], nil, rows, b.Len)
	return nil
}

// routeBySwitch moves rows from the lists of s to its branches, of which first is the first.
func (n *caseNode) routeBySwitch(s *rowSwitch, first int, b *batch.Batch, rows []int32) error {
	err := s.route(b, rows)
	for i := 0; err == nil && i < len(s.armOf); i++ {
		open, matched, residual := &s.rows[s.armOf[i]], &n.branchRows[first+i], n.whens[first+i]
		switch {
		case len(*open) == 0:
		case residual == nil:
			*open, *matched = *matched, *open
		default:
			if *matched, err = filterNode(residual, b, selection(*open, b), *matched); len(*matched) > 0 {
				*open, n.passed = kernel.Subtract(n.passed[:0], *open, *matched, b.Len), *open
			}
		}
	}
	return err
}

// evalNumbers copies one branch at a time into its rows.
func (n *caseNode) evalNumbers(b *batch.Batch) (*batch.Vector, error) {
	var out *batch.Vector
	for k, rows := range n.branchRows {
		switch len(rows) {
		case 0:
			continue
		case b.Len:
			return n.thens[k].eval(b, nil)
		}
		v, c, err := n.evalBranch(k, b)
		if err != nil {
			return nil, err
		}
		if out == nil {
			out = n.startNumbers(b.Len)
		}

		switch class := n.typ.Class(); {
		case v.AllNull():
		case class == schema.ClassInt64:
			scatter(out.I, c.vec.I, c, rows)
		case class == schema.ClassInt128:
			scatter(out.W, c.vec.W, c, rows)
		default:
			scatter(out.F, c.vec.F, c, rows)
		}
		n.setValidity(out, v, c, rows)
	}
	if out == nil { // all rows take a constant ELSE, or none is listed
		return constant(cmp.Or(n.otherwise, &Literal{schema.NullValue(n.typ)}).Value, b.Len), nil
	}
	return out, nil
}

// evalBranch returns the results of a branch, and how to find each row's.
func (n *caseNode) evalBranch(k int, b *batch.Batch) (*batch.Vector, cell, error) {
	rows := n.branchRows[k]
	copied := n.few[k].copyOf(b, rows)
	if copied != nil {
		n.places = resize(n.places, b.Len)
		for i, r := range rows {
			n.places[r] = int32(i)
		}
		b, rows = copied, nil
	}

	v, err := n.thens[k].eval(b, rows)
	switch {
	case err != nil:
		return nil, cell{}, err
	case copied != nil && v.Enc != batch.Const:
		v = v.Flatten()
		return v, cell{vec: v, codes: n.places}, nil
	}
	v = expandRuns(v)
	return v, bindCell(v), nil
}

// startNumbers returns the vector for the results, filled with a constant ELSE.
func (n *caseNode) startNumbers(length int) *batch.Vector {
	out := n.buf.reset(n.typ, length)
	if n.otherwise == nil {
		return out
	}
	v := n.otherwise.Value
	kernel.Fill(out.I, v.I)
	kernel.Fill(out.W, v.W)
	if kernel.Fill(out.F, v.F); v.Null {
		n.buf.valid = resize(n.buf.valid, length)
		out.Valid = n.buf.valid
		clear(out.Valid)
	}
	return out
}

func (n *caseNode) setValidity(out, v *batch.Vector, c cell, rows []int32) {
	switch {
	case v.Valid == nil && n.otherwise != nil && n.otherwise.Value.Null:
		scatter(out.Valid, []byte{1}, cell{fixed: true}, rows)
	case v.Valid == nil:
	case v.Enc == batch.Flat && c.codes != nil: // of a copy
		if out.Valid == nil {
			out.Valid = n.buf.allValid(out.Len)
		}
		scatter(out.Valid, v.Valid, c, rows)
	default:
		n.buf.scatterValid(out, v, rows)
	}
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
