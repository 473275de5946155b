package scan

import (
	"cmp"
	"math"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/kernel"
	"github.com/assaydb/assay/storage/kernel/sortkey"
	"github.com/assaydb/assay/storage/schema"
)

// TopN tells a scan that only the first Rows rows, ordered by one column, are needed. The scan drops rows that are
// certain to sort later and keeps ties; the consumer still has to sort.
//
// For ORDER BY x LIMIT 3, once the readers have returned 4, 7 and 9, the threshold is 9. Segments, row groups and pages
// whose minimum exceeds 9 are pruned, and other rows above 9 are dropped before further columns are decoded. Values are
// compared by their 64-bit sort key prefix.
type TopN struct {
	Column int // ordinal in Columns
	Desc   bool
	Rows   int
}

// topThreshold is shared by the readers of a scan. It holds the best Rows prefixes returned so far.
type topThreshold struct {
	TopN
	limit atomic.Uint64 // largest prefix that still qualifies
	mu    sync.Mutex
	best  prefixHeap
}

func newTopThreshold(t *TopN) *topThreshold {
	if t == nil || t.Rows < 1 {
		return nil
	}
	b := &topThreshold{TopN: *t}
	b.limit.Store(math.MaxUint64)
	return b
}

// tighten records the prefixes of rows that a reader has returned.
func (t *topThreshold) tighten(prefixes []uint64) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, p := range prefixes {
		t.best.add(p, t.Rows)
	}
	if len(t.best) == t.Rows {
		t.limit.Store(t.best[0])
	}
}

// excludes reports whether every value within b is beyond the threshold.
func (t *topThreshold) excludes(b schema.Bound) bool {
	limit := t.limit.Load()
	return limit < math.MaxUint64 && t.bestPrefix(b) > limit
}

// bestPrefix returns the smallest prefix that a value within b can have.
func (t *topThreshold) bestPrefix(b schema.Bound) uint64 {
	best := b.Min
	if t.Desc {
		best = b.Max
	}
	if best.Null || b.Nulls > 0 && !t.Desc {
		return 0
	}
	return sortkey.Prefix(batch.NewConst(best, 1), 0, t.Desc)
}

// prefixHeap is a bounded max-heap that retains the smallest prefixes.
type prefixHeap []uint64

func (h *prefixHeap) add(p uint64, capacity int) {
	switch {
	case len(*h) < capacity:
		*h = append(*h, p)
		if len(*h) == capacity {
			slices.SortFunc(*h, func(a, b uint64) int { return cmp.Compare(b, a) }) // a descending list is a heap
		}
	case p < (*h)[0]:
		(*h)[0] = p
		h.siftDown()
	}
}

func (h *prefixHeap) siftDown() {
	s, i := *h, 0
	for {
		child := 2*i + 1
		if child >= len(s) {
			return
		}
		if child+1 < len(s) && s[child+1] > s[child] {
			child++
		}
		if s[child] <= s[i] {
			return
		}
		s[i], s[child] = s[child], s[i]
		i = child
	}
}

// topFilter is the per-reader state of a TopN.
type topFilter struct {
	threshold *topThreshold
	prefixes  []uint64 // scratch for flat vectors
	selected  []uint64 // prefixes of the rows that apply selected
	sel       []int32
	local     prefixHeap

	dict    *batch.Dictionary
	entries []uint64 // prefix per entry
	table   []byte   // 1 for entries within limit
	limit   uint64
}

// apply selects the rows of a window that are within the threshold and among the window's own best Rows. A nil rows
// means all rows.
func (f *topFilter) apply(v *batch.Vector, rows []int32) []int32 {
	limit := f.threshold.limit.Load()
	if limit < math.MaxUint64 {
		rows = f.selectWithin(v, rows, limit)
	}

	n := v.Len
	if rows != nil {
		n = len(rows)
	}

	f.selected = f.selected[:0]
	for i := range n {
		f.selected = append(f.selected, f.prefix(v, rowAt(rows, i)))
	}

	if n <= f.threshold.Rows {
		return rows
	}

	f.local = f.local[:0]
	for _, p := range f.selected {
		f.local.add(p, f.threshold.Rows)
	}
	return f.narrow(rows, f.local[0])
}

func rowAt(rows []int32, i int) int {
	if rows == nil {
		return i
	}
	return int(rows[i])
}

// narrow keeps the selected rows whose prefix is at most limit.
func (f *topFilter) narrow(rows []int32, limit uint64) []int32 {
	out, k := f.sel[:0], 0
	for i, p := range f.selected {
		if p <= limit {
			out = append(out, int32(rowAt(rows, i)))
			f.selected[k] = p
			k++
		}
	}
	f.selected, f.sel = f.selected[:k], out
	return out
}

// prefix returns the sort key prefix of a row. Prefixes of dictionary entries are cached.
func (f *topFilter) prefix(v *batch.Vector, row int) uint64 {
	if v.Enc == batch.Dict && !v.IsNull(row) {
		f.cachePrefixes(v.Dict)
		return f.entries[v.Codes[row]]
	}
	return sortkey.Prefix(v, row, f.threshold.Desc)
}

func (f *topFilter) cachePrefixes(d *batch.Dictionary) {
	if f.dict != d {
		f.dict, f.entries, f.table = d, sortkey.Prefixes(f.entries[:0], d.Values, d.Values.Len, f.threshold.Desc),
			f.table[:0]
	}
}

// selectWithin selects the rows whose prefix is within the limit.
func (f *topFilter) selectWithin(v *batch.Vector, rows []int32, limit uint64) []int32 {
	nullWanted := sortkey.Prefix(batch.NewConst(schema.NullValue(v.Type), 1), 0, f.threshold.Desc) <= limit
	simple := v.Valid == nil || !nullWanted
	switch {
	case v.Enc == batch.Const:
		if sortkey.Prefix(v, 0, f.threshold.Desc) > limit {
			return []int32{}
		}
		return rows
	case v.Enc == batch.Dict && simple:
		f.markEntries(v.Dict, limit)
		f.sel = kernel.SelectCode(f.sel[:0], v.Codes[:v.Len], f.table, v.Valid, rows)
	case v.Enc == batch.Flat && v.Valid == nil:
		f.prefixes = sortkey.Prefixes(f.prefixes[:0], v, v.Len, f.threshold.Desc)
		f.sel = kernel.SelectConst(kernel.LE, f.sel[:0], f.prefixes, limit, rows)
	default:
		f.selectRowByRow(v, rows, limit)
	}
	return f.sel
}

func (f *topFilter) markEntries(d *batch.Dictionary, limit uint64) {
	f.cachePrefixes(d)
	if len(f.table) > 0 && f.limit == limit {
		return
	}
	f.table, f.limit = f.table[:0], limit
	for _, p := range f.entries {
		bit := byte(0)
		if p <= limit {
			bit = 1
		}
		f.table = append(f.table, bit)
	}
}

func (f *topFilter) selectRowByRow(v *batch.Vector, rows []int32, limit uint64) {
	n := v.Len
	if rows != nil {
		n = len(rows)
	}
	f.sel = f.sel[:0]
	for i := range n {
		if row := rowAt(rows, i); f.prefix(v, row) <= limit {
			f.sel = append(f.sel, int32(row))
		}
	}
}
