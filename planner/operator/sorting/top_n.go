package sorting

import (
	"cmp"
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

	bound    *topBound
	compiled *expr.Expr // the bound that program evaluates
	program  *expr.Program
}

func (t *topN) candidates(b *batch.Batch) []int32 {
	if t.limit == 0 {
		return []int32{}
	}
	if !t.prefilter || t.limit < 0 || len(t.order) == 0 {
		return b.Sel
	}

	rows := b.Sel
	if len(t.bound.scans) == 0 || b.NumSelected() >= minChunkRows { // otherwise a scan has most likely applied it
		rows = t.narrowBySample(&batch.Batch{Cols: b.Cols, Len: b.Len, Sel: t.withinBound(b)})
	}
	t.bound.observe(b, rows)
	return rows
}

func (t *topN) withinBound(b *batch.Batch) []int32 {
	if bound := t.bound.cond.Load(); bound != t.compiled {
		wayTopThreshold.Hit()
		t.compiled = bound
		t.program, _ = expr.Compile(*bound, nil)
	}
	return selectRows(t.program, b)
}

// sampleStride is a prime, so that rows which repeat with a round period do not mislead the sample.
const sampleStride = 31

// narrowBySample drops most rows of a batch in which many beat the bound, as when there is none yet or the input
// improves steadily. It guesses from a sample which row has just over limit rows before it, and counts them to be sure.
func (t *topN) narrowBySample(b *batch.Batch) []int32 {
	n, expected := b.NumSelected(), float64(t.limit)/sampleStride
	rank := int(expected + 3*math.Sqrt(expected) + 1) // three standard deviations to spare
	if n < minChunkRows || 2*rank*sampleStride > n {
		return b.Sel
	}

	wayTopSample.Hit()
	var picks []int32
	for k := sampleStride / 2; k < n; k += sampleStride {
		picks = append(picks, int32(operator.RowAt(b, k)))
	}
	sample := gatherRows(b, picks)
	for i, v := range sample.Cols {
		sample.Cols[i] = v.Flatten()
	}

	values := t.keysAt(sample, int(t.order.permutation(sample)[rank]))
	guess, _ := expr.Compile(expr.SortsBefore(t.bound.keys[:len(values)], values, true), nil)
	rows := selectRows(guess, b)
	if int64(len(rows)) < t.limit {
		return b.Sel
	}
	t.bound.tighten(values, true)
	return rows
}

// keysAt returns a row's values of the keys that a bound compares.
func (t *topN) keysAt(b *batch.Batch, row int) []schema.Value {
	values := make([]schema.Value, min(cmp.Or(t.ties, len(t.order)), maxBoundKeys))
	for i := range values {
		values[i] = b.Cols[t.order[i].Column].Value(row)
	}
	return values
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

func (t *topN) arrange(b *batch.Batch, rows []int32) (arranged, starts []int32) {
	if rows == nil {
		rows = operator.AllRows(b.Len)
	}
	return rows, nil
}

func (t *topN) bytes() int64 { return 0 }

func (t *topN) prune(r *rowBuffer) error {
	if int64(r.rows) > t.limit {
		b := r.drain()
		r.addAll(gatherRows(b, t.trim(b, t.order.permutation(b))))
	}
	return nil
}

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
	last := int(idx[n-1])
	if t.prefilter && len(t.order) > 0 {
		t.bound.tighten(t.keysAt(b, last), t.ties > 0 || len(t.order) > maxBoundKeys)
	}
	for t.ties > 0 && n < len(idx) && t.order[:t.ties].compare(b, int(idx[n]), b, last) == 0 {
		n++
	}
	return idx[:n]
}
