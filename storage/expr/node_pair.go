package expr

import (
	"slices"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/schema"
)

// maxPairs bounds the combinations of two dictionaries: beyond it, too few rows of a row group would share one.
const maxPairs = 1 << 14

// pairNode is dictNode for an expression over texts of two columns, such as CONCAT(ward, test). If their dictionaries
// are small, it treats each combination of entries as an entry of one column. NULL counts as a last entry: with the
// entries [a, b] and [x], the row (b, NULL) has the code 1*2+1.
type pairNode struct {
	inner node
	cols  [2]int
	dict  dictNode // over the combined codes; its inner node is a pairEvaluator

	input   *batch.Batch // being evaluated
	dicts   [2]*batch.Dictionary
	rows    int          // seen with dicts
	entries *batch.Batch // all combinations, in the order of their codes; built on demand
	codes   batch.Vector
	coded   batch.Batch
}

// newPairNode wraps n if e handles texts itself. Numbers and connectives are as fast row by row.
func newPairNode(e Expr, n node, cols []int, env *Env) node {
	isText := func(e Expr) bool { return e.Type().Kind == schema.Varchar }
	if !isText(e) && !slices.ContainsFunc(e.Args(), isText) {
		return n
	}
	p := &pairNode{inner: n, cols: [2]int(cols)}
	p.dict = dictNode{inner: pairEvaluator{p}, typ: e.Type(), speculation: env.speculation}
	p.coded.Cols = []*batch.Vector{&p.codes}
	return p
}

func (n *pairNode) eval(b *batch.Batch, rows []int32) (*batch.Vector, error) {
	if !n.combine(b) {
		return n.inner.eval(b, rows)
	}
	return n.dict.eval(&n.coded, rows)
}

func (n *pairNode) filter(b *batch.Batch, rows, dst []int32) ([]int32, error) {
	if !n.combine(b) {
		return filterNode(n.inner, b, rows, dst)
	}
	return n.dict.filter(&n.coded, rows, dst)
}

// combine fills coded with the combined codes of b. It returns false if there would be too many for the rows so far.
func (n *pairNode) combine(b *batch.Batch) bool {
	x, y := b.Cols[n.cols[0]], b.Cols[n.cols[1]]
	if x.Enc != batch.Dict || y.Enc != batch.Dict {
		return false
	}
	nullX, nullY := x.Dict.Values.Len, y.Dict.Values.Len
	pairs := (nullX + 1) * (nullY + 1)
	if pairs > maxPairs {
		return false
	}

	if dicts := [2]*batch.Dictionary{x.Dict, y.Dict}; n.dicts != dicts {
		n.dicts, n.rows, n.entries = dicts, 0, nil
		n.codes.Dict = &batch.Dictionary{Values: &batch.Vector{Len: pairs}} // only pairEvaluator sees the values
	}
	if n.rows += b.Len; n.rows < 2*pairs { // computed dictionaries may last for one batch only
		return false
	}
	wayPairs.Hit()
	n.codes.Enc, n.codes.Len, n.codes.Codes = batch.Dict, b.Len, resize(n.codes.Codes, b.Len)
	clear(n.codes.Codes)
	addCodes(n.codes.Codes, x, int32(nullY+1))
	addCodes(n.codes.Codes, y, 1)
	n.input, n.coded.Len = b, b.Len
	return true
}

func addCodes(dst []int32, v *batch.Vector, stride int32) {
	if v.Valid == nil {
		for i, c := range v.Codes[:len(dst)] {
			dst[i] += c * stride
		}
		return
	}
	null, valid := int32(v.Dict.Values.Len), v.Valid[:len(dst)]
	for i, c := range v.Codes[:len(dst)] {
		dst[i] += (null + (c-null)*int32(valid[i])) * stride
	}
}

// combinations returns a batch with one row per combined code.
func (n *pairNode) combinations() *batch.Batch {
	if n.entries != nil {
		return n.entries
	}

	pairs, stride := n.codes.Dict.Values.Len, n.dicts[1].Values.Len+1
	n.entries = &batch.Batch{Len: pairs, Cols: make([]*batch.Vector, max(n.cols[0], n.cols[1])+1)}
	for side, d := range n.dicts {
		v := &batch.Vector{
			Type: n.input.Cols[n.cols[side]].Type, Enc: batch.Dict, Len: pairs, Dict: d,
			Codes: make([]int32, pairs), Valid: make([]byte, pairs),
		}
		for i := range pairs {
			if code := [2]int{i / stride, i % stride}[side]; code < d.Values.Len {
				v.Codes[i], v.Valid[i] = int32(code), 1
			}
		}
		n.entries.Cols[n.cols[side]] = v
	}
	return n.entries
}

// pairEvaluator evaluates the expression for a pairNode's dictNode: over the real rows, or over all combinations.
type pairEvaluator struct{ pair *pairNode }

func (p pairEvaluator) batch(b *batch.Batch) *batch.Batch {
	if b == &p.pair.coded {
		return p.pair.input
	}
	return p.pair.combinations()
}

func (p pairEvaluator) eval(b *batch.Batch, rows []int32) (*batch.Vector, error) {
	return p.pair.inner.eval(p.batch(b), rows)
}

func (p pairEvaluator) filter(b *batch.Batch, rows, dst []int32) ([]int32, error) {
	return filterNode(p.pair.inner, p.batch(b), rows, dst)
}
