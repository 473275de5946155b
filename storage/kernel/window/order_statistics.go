package window

import (
	"cmp"
	"math/bits"
	"slices"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/kernel/aggregate"
	"github.com/assaydb/assay/storage/kernel/aggregate/accum"
	"github.com/assaydb/assay/storage/kernel/aggregate/quantile"
	"github.com/assaydb/assay/storage/kernel/sortkey"
	"github.com/assaydb/assay/storage/schema"
)

// orderedRows is the mean frame length above which one sort costs less than a selection in each frame.
const orderedRows = 8

// needsOrder reports whether an aggregate is a percentile or MODE, over frames that overlap much.
func needsOrder(s *Spec, f frames, b *Block) bool {
	isRanked := s.Name == "mode" || aggregate.IsPercentile(*s.Aggregate)
	if !isRanked || aggregate.HasWeight(*s.Aggregate) { // the tree counts each row once
		return false
	}
	_, rows := f.measure(0, b.Len)
	return rows > orderedRows*b.Len
}

// evalOrdered computes a percentile or MODE. It sorts each partition once, and slides a rankTree over it.
func evalOrdered(s *Spec, arg *batch.Vector, f frames, b *Block, stop func() error) (*batch.Vector, error) {
	wayOrdered.Hit()
	t := &rankTree{arg: arg, mode: s.Name == "mode", distinct: s.Aggregate.Distinct}
	var picker *quantile.Picker
	if !t.mode {
		picker = aggregate.NewPicker(*s.Aggregate)
	}

	out := batch.NewBuilder(s.Result, b.Len)
	err := b.eachPartition(func(lo, hi int) error {
		t.reset(lo, hi)
		at := newCursor(f, lo)
		for i := lo; i < hi; i++ {
			if i%resultBatchRows == 0 {
				if err := stop(); err != nil {
					return err
				}
			}
			at.slideTo(i, t.count)
			if t.mode {
				t.appendMode(out)
			} else if err := picker.Append(out, arg, int(t.nodes[1]), t.rowOf); err != nil {
				return err
			}
		}
		return nil
	})
	return out.Finish(), err
}

// rankTree counts the values of a frame by their rank in the partition. It is a binary heap whose leaves are the
// counts. A parent is the sum of its children, which leads to the k-th value, or for MODE the larger of them.
type rankTree struct {
	arg            *batch.Vector
	mode, distinct bool

	first  int
	ranks  []int32 // by row from first; -1 for NULL
	rows   []int32 // by rank: a row with that value
	counts []int32 // by rank; a leaf of DISTINCT is at most 1
	nodes  []int32 // the root is 1, and the leaves are the second half
	sorted []keyedRow
}

type keyedRow struct {
	key uint64
	row int32
}

// reset ranks the values of a partition, and empties the frame.
func (t *rankTree) reset(lo, hi int) {
	t.first, t.ranks, t.sorted = lo, accum.Resize(t.ranks, hi-lo), slices.Grow(t.sorted[:0], hi-lo)
	for i := lo; i < hi; i++ {
		if t.ranks[i-lo] = -1; !t.arg.IsNull(i) {
			t.sorted = append(t.sorted, keyedRow{sortkey.Rank(t.arg, i), int32(i)})
		}
	}

	order := func(a, b keyedRow) int {
		if a.key != b.key {
			return cmp.Compare(a.key, b.key)
		}
		return compare(t.arg, int(a.row), t.arg, int(b.row))
	}
	slices.SortFunc(t.sorted, order)
	t.rows = t.rows[:0]
	for i, x := range t.sorted {
		if i == 0 || order(t.sorted[i-1], x) != 0 {
			t.rows = append(t.rows, x.row)
		}
		t.ranks[int(x.row)-lo] = int32(len(t.rows) - 1)
	}

	t.counts, t.nodes = accum.Resize(t.counts, len(t.rows)), accum.Resize(t.nodes, 2<<bits.Len(uint(len(t.rows))))
	clear(t.counts)
	clear(t.nodes)
}

// count adds a row to the frame (by 1), or removes it (by -1).
func (t *rankTree) count(row, by int32) {
	rank := t.ranks[int(row)-t.first]
	if rank < 0 {
		return
	}
	nodes, at := t.nodes, len(t.nodes)/2+int(rank)
	if t.distinct {
		t.counts[rank] += by
		by = min(t.counts[rank], 1) - nodes[at]
	}

	if t.mode {
		for nodes[at] += by; at > 1; at /= 2 {
			nodes[at/2] = max(nodes[at], nodes[at^1])
		}
		return
	}
	for ; at > 0; at /= 2 {
		nodes[at] += by
	}
}

// rowOf returns a row with the k-th smallest value of the frame.
func (t *rankTree) rowOf(k int) int32 {
	nodes, at, left := t.nodes, 1, int32(k)
	for 2*at < len(nodes) {
		below := nodes[2*at]
		right := (below - left - 1) >> 31 // all ones if left >= below; a branch would be a coin toss
		at, left = 2*at-int(right), left-below&right
	}
	return t.rows[at-len(nodes)/2]
}

// appendMode appends the most frequent value of the frame, the smallest on ties.
func (t *rankTree) appendMode(out *batch.Builder) {
	nodes, at := t.nodes, 1
	if nodes[1] == 0 {
		out.Null()
		return
	}
	for 2*at < len(nodes) {
		if at *= 2; nodes[at] != nodes[1] {
			at++
		}
	}

	v := t.arg.Value(int(t.rows[at-len(nodes)/2]))
	if v.Type.Kind == schema.Double && v.F == 0 {
		v.F = 0 // not -0
	}
	out.Value(v)
}
