package expr

import (
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/kernel"
	"github.com/assaydb/assay/storage/schema"
)

// cachedDictionaries is the number of dictionaries whose results a node caches.
const cachedDictionaries = 16

// dictNode wraps a subexpression of exactly one column. For a dictionary vector it evaluates each entry once and maps
// the results through the codes; for a constant vector it evaluates once.
//
// For UPPER(c) over the entries [hb, k, Hb] and the codes [0 2 1 0], three evaluations give the dictionary [HB, K],
// recode = [0 1 0] and the output codes [0 0 1 0].
//
// An entry that no selected row uses must not fail the query, so any error falls back to row-by-row evaluation.
type dictNode struct {
	inner node
	typ   schema.Type
	col   int
	cache [cachedDictionaries]*entryResults
	next  int
	buf   buffer
	codes []int32
	nulls []int32 // the NULL rows of a batch

	speculation *speculation
}

// entryResults holds a subexpression's result for each entry of one dictionary.
type entryResults struct {
	dict    *batch.Dictionary
	seen    int           // selected rows seen before values was computed
	failed  bool          // computing them raised an error
	values  *batch.Vector // flat, one per entry; nil until computed
	results *codebook     // the distinct ones, for text and low-cardinality numbers
	recode  []int32       // input code to the code in results
	truth   []byte        // BOOLEAN: 1 where true
	null    *batch.Vector
	nullOK  bool
	// checked is non-nil if some entry warns. It marks the entries seen in a selected row; the last element stands for
	// NULL.
	checked []bool
}

// dictionaryNode wraps n in a dictNode if e is a computation over exactly one column, or in a pairNode for two.
func dictionaryNode(e Expr, n node, env *Env) node {
	switch x := n.(type) {
	case columnNode, *literalNode:
		return n
	case *isNode:
		if _, plain := x.arg.(columnNode); plain && x.testsNull() { // needs no entries
			return n
		}
	}

	switch cols := Columns(e); len(cols) {
	case 1:
		return &dictNode{inner: n, typ: e.Type(), col: cols[0], speculation: env.speculation}
	case 2:
		if CarriesTable(e) { // most pairs of a test and a unit never occur
			return n
		}
		return newPairNode(e, n, cols, env)
	}
	return n
}

func (n *dictNode) eval(b *batch.Batch, rows []int32) (*batch.Vector, error) {
	v := b.Cols[n.col]
	switch v.Enc {
	case batch.Dict:
		if t := n.lookup(v, b, rows); t != nil {
			wayDictionary.Hit()
			return n.mapped(v, t), nil
		}
	case batch.Const:
		return n.constant(b, v)
	}
	return n.inner.eval(b, rows)
}

// filter needs only the truth of each entry.
func (n *dictNode) filter(b *batch.Batch, rows, dst []int32) ([]int32, error) {
	v := b.Cols[n.col]
	if v.Enc == batch.Dict && n.typ.Kind == schema.Boolean {
		if t := n.lookup(v, b, rows); t != nil && (v.Valid == nil || t.null != nil && !isTrue(t.null, 0)) {
			wayCodeFilter.Hit()
			return selectCode(dst, v, t.truth, rows), nil
		}
	}
	if v.Enc == batch.Flat || v.Enc == batch.Dict && n.lookup(v, b, rows) == nil {
		return filterNode(n.inner, b, rows, dst)
	}

	out, err := n.eval(b, rows)
	if err != nil {
		return nil, err
	}
	return selectTrue(out, rows, dst), nil
}

func isTrue(v *batch.Vector, i int) bool { return !v.IsNull(i) && v.Int64(i) != 0 }

// lookup returns the results for v's dictionary, or nil if rows must be evaluated individually. Entries are evaluated
// only once the rows seen reach half the dictionary size, so a large dictionary with few selected rows costs at most
// three times the optimum.
func (n *dictNode) lookup(v *batch.Vector, b *batch.Batch, rows []int32) *entryResults {
	t := n.find(v.Dict)
	if t.failed {
		return nil
	}
	if t.values == nil {
		live := b.Len
		if rows != nil {
			live = len(rows)
		}
		t.seen += live
		if 2*t.seen < v.Dict.Values.Len {
			return nil
		}
		wayDictionaryLate.HitIf(t.seen > live)
		if !n.compute(t) {
			return nil
		}
	}

	if v.Valid != nil && !n.computeNull(t, v.Type) {
		return nil
	}
	if t.checked != nil && !n.raiseWarnings(t, b, rows) {
		return nil
	}
	return t
}

// speculate computes values of a dictionary without warnings: they may belong to rows that are filtered out or hidden.
func (n *dictNode) speculate(t *entryResults, values *batch.Vector) (*batch.Vector, error) {
	before := *n.speculation
	*n.speculation = speculation{active: true}
	out, err := n.inner.eval(n.batchOf(values), nil)
	if n.speculation.warned && t.checked == nil {
		t.checked = make([]bool, t.dict.Values.Len+1)
	}
	*n.speculation = before
	return out, err
}

// raiseWarnings re-evaluates the first selected row of each entry with warnings enabled. It reports success.
func (n *dictNode) raiseWarnings(t *entryResults, b *batch.Batch, rows []int32) bool {
	if n.speculation.active { // these are an outer node's entries; it comes back with the real rows
		n.speculation.warned = true
		return true
	}

	v := b.Cols[n.col]
	if rows == nil {
		rows = kernel.FirstRows(b.Len)
	}

	var first []int32
	for _, i := range rows {
		code := int(v.Codes[i])
		if v.Valid != nil && v.Valid[i] == 0 {
			code = len(t.checked) - 1
		}
		if !t.checked[code] {
			t.checked[code] = true
			first = append(first, i)
		}
	}

	if first == nil {
		return true
	}
	_, err := n.inner.eval(b, first)
	return err == nil
}

func (n *dictNode) find(d *batch.Dictionary) *entryResults {
	for _, t := range n.cache {
		if t != nil && t.dict == d {
			return t
		}
	}
	t := &entryResults{dict: d}
	n.cache[n.next] = t
	n.next = (n.next + 1) % cachedDictionaries
	return t
}

// batchOf returns a batch with v as the node's input column.
func (n *dictNode) batchOf(v *batch.Vector) *batch.Batch {
	b := &batch.Batch{Len: v.Len, Cols: make([]*batch.Vector, n.col+1)}
	b.Cols[n.col] = v
	return b
}

func (n *dictNode) compute(t *entryResults) bool {
	out, err := n.speculate(t, t.dict.Values)
	if err != nil {
		t.failed = true
		return false
	}

	t.values = cloneVector(out)
	switch {
	case n.typ.Kind == schema.Boolean:
		t.truth = make([]byte, t.values.Len)
		for i, x := range t.values.I[:t.values.Len] {
			t.truth[i] = byte(boolInt(x != 0))
		}
		t.truth = kernel.MergeValid(t.truth, t.truth, t.values.Valid)
	case n.typ.Class() == schema.ClassBytes || n.typ.Class() == schema.ClassInt64:
		t.distinct(n.typ)
	}
	return true
}

func (n *dictNode) computeNull(t *entryResults, typ schema.Type) bool {
	if t.null == nil && !t.nullOK {
		t.nullOK = true
		v := batch.NewConst(schema.NullValue(typ), 1)
		if out, err := n.speculate(t, v); err == nil {
			t.null = cloneVector(out)
		}
	}
	return t.null != nil
}

// distinct makes the dictionary of results, in which entries that became equal share a code. Numbers get one only if at
// most half are distinct, as with MONTH(day) or CASE ... THEN 1 ELSE 0. NULL results take code 0 and are marked by the
// rows' validity.
func (t *entryResults) distinct(typ schema.Type) {
	results, recode := newCodebook(typ), make([]int32, t.values.Len)
	rows := kernel.SelectValid(nil, t.values.Valid, nil, t.values.Len)
	if typ.Class() == schema.ClassBytes {
		results.encodeTexts(recode, t.values, rows)
	} else if !results.encodeNumbers(recode, t.values, rows, min(1+len(recode)/2, maxDistinctResults)) {
		return
	}
	t.results, t.recode = results, recode
}

// nullCode returns the code of the result for NULL, such as that of COALESCE(c, 'none'), which may be a new one.
func (t *entryResults) nullCode(typ schema.Type) int32 {
	if typ.Class() == schema.ClassBytes {
		return t.results.text(t.null.Bytes(0))
	}
	return t.results.number(t.null.I[0])
}

// mapped expands the per-entry results to rows.
func (n *dictNode) mapped(v *batch.Vector, t *entryResults) *batch.Vector {
	if t.recode != nil {
		return n.recoded(v, t)
	}

	out := n.buf.reset(n.typ, v.Len)
	codes := v.Codes[:v.Len]
	switch n.typ.Class() {
	case schema.ClassInt64:
		batch.Take(out.I, t.values.I, codes)
	case schema.ClassInt128:
		batch.Take(out.W, t.values.W, codes)
	case schema.ClassFloat64:
		batch.Take(out.F, t.values.F, codes)
	}
	if out.Valid = n.validity(v, t); v.Valid == nil || t.null.IsNull(0) {
		return out
	}

	n.nulls = kernel.SelectNull(n.nulls[:0], v.Valid[:v.Len], nil)
	switch fixed := (cell{fixed: true}); n.typ.Class() {
	case schema.ClassInt64:
		scatter(out.I, t.null.I, fixed, n.nulls)
	case schema.ClassInt128:
		scatter(out.W, t.null.W, fixed, n.nulls)
	case schema.ClassFloat64:
		scatter(out.F, t.null.F, fixed, n.nulls)
	}
	return out
}

// validity returns that of the results: of each row's entry or, for a NULL row, of the result for NULL.
func (n *dictNode) validity(v *batch.Vector, t *entryResults) []byte {
	nullStays := v.Valid != nil && t.null.IsNull(0)
	switch {
	case t.values.Valid == nil && nullStays:
		return v.Valid[:v.Len]
	case t.values.Valid == nil:
		return nil
	}

	n.buf.valid = resize(n.buf.valid, v.Len)
	batch.Take(n.buf.valid, t.values.Valid, v.Codes[:v.Len])
	if nullStays {
		return kernel.MergeValid(n.buf.valid, n.buf.valid, v.Valid)
	}
	for i, ok := range rowValid(v) {
		n.buf.valid[i] |= ok ^ 1
	}
	return n.buf.valid
}

// recoded returns the results as codes of their own dictionary.
func (n *dictNode) recoded(v *batch.Vector, t *entryResults) *batch.Vector {
	n.codes = resize(n.codes, v.Len)
	out := &n.buf.vec
	*out = batch.Vector{Type: n.typ, Enc: batch.Dict, Len: v.Len, Codes: n.codes, Valid: n.validity(v, t)}
	if ends := kernel.Recode(n.codes, t.recode, v); out.Valid == nil {
		out.Ends = ends
	}

	if v.Valid != nil && !t.null.IsNull(0) {
		null := t.nullCode(n.typ)
		for i, ok := range v.Valid[:v.Len] {
			n.codes[i] = null + (n.codes[i]-null)*int32(ok)
		}
	}
	out.Dict = t.results.dictionary()
	return out
}

func (n *dictNode) constant(b *batch.Batch, v *batch.Vector) (*batch.Vector, error) {
	one := *v
	one.Len = 1
	out, err := n.inner.eval(n.batchOf(&one), nil)
	if err != nil {
		return nil, err
	}
	return batch.NewConst(out.Value(0), b.Len), nil
}
