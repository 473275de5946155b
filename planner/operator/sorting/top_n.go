package sorting

import (
	"cmp"

	"github.com/assaydb/assay/planner/fragment"
	"github.com/assaydb/assay/planner/operator"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/kernel"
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

	bound      *batch.Batch // the last row that is currently within the limit
	keys       abbreviator
	rows, tied []int32
}

func (t *topN) candidates(b *batch.Batch) []int32 {
	if t.limit == 0 {
		return []int32{}
	}
	if t.bound == nil || !t.prefilter || len(t.order) == 0 {
		return b.Sel
	}

	wayTopThreshold.Hit()
	if t.keys.order = t.order; t.ties > 0 {
		t.keys.order = t.order[:t.ties]
	}
	bound := t.keys.abbreviate(t.bound, []int32{0})[0]
	t.rows = kernel.SelectValid(t.rows[:0], nil, b.Sel, b.Len)
	t.tied = t.tied[:0]
	kept := t.rows[:0]
	for i, word := range t.keys.abbreviate(b, t.rows) {
		if word < bound {
			kept = append(kept, t.rows[i])
		} else if word == bound {
			t.tied = append(t.tied, t.rows[i])
		}
	}

	for _, key := range t.keys.order {
		kept = t.breakTies(kept, b.Cols[key.Column], key)
	}
	if t.ties > 0 {
		kept = append(kept, t.tied...)
	}
	return kept
}

// breakTies compares one key of the tied rows with the bound. It moves those that sort first to kept, and drops those
// that sort later.
func (t *topN) breakTies(kept []int32, v *batch.Vector, key fragment.SortKey) []int32 {
	bound, n := t.bound.Cols[key.Column], 0
	isInt := v.Enc == batch.Flat && v.Valid == nil && !bound.IsNull(0) &&
		v.Type.Class() == schema.ClassInt64 && v.Type.Kind != schema.Uint64
	c, lastCode := 0, int32(-1)
	for _, row := range t.tied {
		switch {
		case isInt:
			c = cmp.Compare(v.I[row], bound.I[0])
		case v.Enc != batch.Dict || v.Valid != nil && v.Valid[row] == 0:
			c, lastCode = compareRows(v, int(row), bound, 0), -1
		case v.Codes[row] != lastCode: // ties mostly have the same entry
			c, lastCode = compareRows(v, int(row), bound, 0), v.Codes[row]
		}

		if c == 0 {
			t.tied[n] = row
			n++
		} else if (c < 0) != key.Desc {
			kept = append(kept, row)
		}
	}
	t.tied = t.tied[:n]
	return kept
}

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
	t.bound = gatherRows(b, idx[n-1:n])
	for t.ties > 0 && n < len(idx) && t.order[:t.ties].compare(b, int(idx[n]), t.bound, 0) == 0 {
		n++
	}
	return idx[:n]
}
