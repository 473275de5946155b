package sorting

import (
	"math"

	"github.com/assaydb/assay/planner/operator"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// pruneRows is the minimum number of surplus rows that a top-N collects before it prunes.
const pruneRows = 4096

// topN is the sortPolicy of one worker of a Sort node. It retains the rows that can still be among the first limit.
type topN struct {
	order     rowOrder
	limit     int64 // -1 for all rows
	ties      int   // WITH TIES: the number of leading keys that define a tie
	prefilter bool

	publish func(expr.Expr) // passes each new bound to the scan below; may be nil

	better *expr.Program // selects the rows that may still be within the limit; nil until there is a bound
}

func (t *topN) candidates(b *batch.Batch) []int32 {
	if t.limit == 0 {
		return []int32{}
	}
	if !t.prefilter || t.limit < 0 || len(t.order) == 0 {
		return b.Sel
	}

	rows := b.Sel
	if t.better != nil {
		wayTopThreshold.Hit()
		rows = selectRows(t.better, b)
	}
	return t.narrowBySample(&batch.Batch{Cols: b.Cols, Len: b.Len, Sel: rows})
}

// minSampleStride is the factor by which a sample must promise to reduce the rows.
const minSampleStride = 6

// narrowBySample drops most rows of a batch in which many beat the bound, as when there is none yet or the input
// improves steadily. With a sample of every s-th row, about s*limit rows sort before the sample's limit-th.
func (t *topN) narrowBySample(b *batch.Batch) []int32 {
	n := b.NumSelected()
	stride := int(math.Sqrt(float64(n) / float64(t.limit)))
	if stride < minSampleStride || n < minChunkRows {
		return b.Sel
	}

	wayTopSample.Hit()
	var picks []int32
	for k := stride / 2; k < n; k += stride {
		picks = append(picks, int32(operator.RowAt(b, k)))
	}
	sample := gatherRows(b, picks)
	for i, v := range sample.Cols {
		sample.Cols[i] = v.Flatten()
	}
	last := t.order.permutation(sample)[t.limit-1:][:1]
	t.tighten(gatherRows(sample, last), true)
	return selectRows(t.better, b)
}

// tighten admits only rows that sort before the only row of bound or, with orEqual, not after it.
func (t *topN) tighten(bound *batch.Batch, orEqual bool) {
	keys := t.order[:min(len(t.order), maxBoundKeys)]
	if t.ties > 0 {
		keys = keys[:min(len(keys), t.ties)]
	}
	order, values := make([]operator.OrderKey, len(keys)), make([]schema.Value, len(keys))
	for i, k := range keys {
		order[i], values[i] = operator.OrderKey{Column: k.Column, Desc: k.Desc}, bound.Cols[k.Column].Value(0)
	}
	cond := before(order, values, orEqual || t.ties > 0 || len(keys) < len(t.order))
	if t.better, _ = expr.Compile(cond, nil); t.publish != nil {
		t.publish(cond)
	}
}

// selectRows applies a filter of comparisons. Those do not fail, and keeping a row is never wrong.
func selectRows(p *expr.Program, b *batch.Batch) []int32 {
	if p != nil {
		if rows, err := p.Filter(b); err == nil {
			return rows
		}
	}
	return b.Sel
}

// maxBoundKeys is the number of keys that are compared with the bound. Rows that tie in all of them are kept.
const maxBoundKeys = 8

// before returns a predicate for the rows that sort before the given values or, with orEqual, not after them. For keys
// a and b it is a <= A AND (a < A OR b < B), so that most rows are dropped by one comparison.
func before(keys []operator.OrderKey, values []schema.Value, orEqual bool) expr.Expr {
	if len(keys) == 1 {
		return keyBefore(keys[0], values[0], orEqual)
	}
	tied := either(keyBefore(keys[0], values[0], false), before(keys[1:], values[1:], orEqual))
	return &expr.Logic{Op: expr.And, Operands: []expr.Expr{keyBefore(keys[0], values[0], true), tied}}
}

func keyBefore(key operator.OrderKey, value schema.Value, orEqual bool) expr.Expr {
	column := &expr.Column{Index: key.Column, Typ: value.Type}
	test := func(name string, more ...expr.Expr) expr.Expr {
		return &expr.Call{Name: name, Operands: append([]expr.Expr{column}, more...), Typ: schema.TypeBoolean}
	}
	op, nullsLast := "<", key.Desc != key.NullsHigh
	if key.Desc {
		op = ">"
	}
	if orEqual {
		op += "="
	}

	switch {
	case value.Null && nullsLast == orEqual:
		return &expr.Literal{Value: schema.BoolValue(orEqual)}
	case value.Null && nullsLast:
		return test("is not null")
	case value.Null:
		return test("is null")
	case nullsLast:
		return test(op, &expr.Literal{Value: value})
	}
	return either(test("is null"), test(op, &expr.Literal{Value: value}))
}

func either(a, b expr.Expr) expr.Expr { return &expr.Logic{Op: expr.Or, Operands: []expr.Expr{a, b}} }

func (t *topN) arrange(b *batch.Batch, rows []int32) (arranged, starts []int32) {
	if rows == nil {
		rows = operator.AllRows(b.Len)
	}
	return rows, nil
}

func (t *topN) bytes() int64 { return 0 }

func (t *topN) pruneAt() int {
	if t.limit < 0 {
		return 0
	}
	return 2*int(t.limit) + pruneRows
}

// trim returns the rows within the limit, and their ties. The last of them becomes the bound.
func (t *topN) trim(b *batch.Batch, idx []int32) []int32 {
	if t.limit <= 0 || int64(len(idx)) < t.limit {
		return idx
	}
	n := int(t.limit)
	bound := gatherRows(b, idx[n-1:n])
	if t.prefilter && len(t.order) > 0 {
		t.tighten(bound, false)
	}
	for t.ties > 0 && n < len(idx) && t.order[:t.ties].compare(b, int(idx[n]), bound, 0) == 0 {
		n++
	}
	return idx[:n]
}
