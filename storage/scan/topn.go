package scan

import (
	"cmp"
	"math"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/expr"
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
	Column    int // ordinal in Columns
	Desc      bool
	NullsHigh bool // NULL sorts above all values instead of below
	Rows      int

	required atomic.Pointer[expr.Expr]
}

// Require tells a running scan that only rows which satisfy cond, a predicate over its columns, are still needed. The
// consumer knows all sort keys, so this prunes pages that tie with the threshold. It is safe for concurrent use.
func (t *TopN) Require(cond expr.Expr) { t.required.Store(&cond) }

// nullPrefix returns the prefix of NULL.
func (t *TopN) nullPrefix() uint64 {
	if t.Desc == t.NullsHigh {
		return 0
	}
	return math.MaxUint64
}

// topThreshold is shared by the readers of a scan. It holds the best Rows prefixes returned so far.
type topThreshold struct {
	*TopN
	limit atomic.Uint64 // largest prefix that still qualifies
	mu    sync.Mutex
	best  prefixHeap
}

func newTopThreshold(t *TopN) *topThreshold {
	if t == nil || t.Rows < 1 {
		return nil
	}
	b := &topThreshold{TopN: t}
	b.limit.Store(math.MaxUint64)
	return b
}

// tighten records the prefixes of rows that a reader has returned.
func (t *topThreshold) tighten(prefixes []uint64) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.best.addAll(prefixes, t.Rows)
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
	if best.Null || b.Nulls != 0 && t.nullPrefix() == 0 {
		return 0
	}
	return sortkey.Prefix(batch.NewConst(best, 1), 0, t.Desc)
}

// prefixHeap is a bounded max-heap that retains the smallest prefixes.
type prefixHeap []uint64

// addAll begins at the better end, so that sorted prefixes replace no others.
func (h *prefixHeap) addAll(prefixes []uint64, capacity int) {
	i, step := 0, 1
	if last := len(prefixes) - 1; last > 0 && prefixes[last] < prefixes[0] {
		i, step = last, -1
	}
	for ; uint(i) < uint(len(prefixes)); i += step {
		if p := prefixes[i]; len(*h) < capacity || p < (*h)[0] {
			h.add(p, capacity)
		}
	}
}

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
	table   []byte   // 1 for entries within the limit
	marked  []int32  // those entries
}

// apply selects the rows of a window that are within the threshold and among the window's own best Rows. A nil rows
// means all rows.
func (f *topFilter) apply(v *batch.Vector, rows []int32) []int32 {
	limit := f.threshold.limit.Load()
	if limit < math.MaxUint64 {
		if rows = f.selectWithin(v, rows, limit); f.onlyTies(v, limit) {
			f.selected = f.selected[:0]
			return rows
		}
	}

	if f.selected = f.load(f.selected, v, rows); len(f.selected) <= f.threshold.Rows {
		return rows
	}
	f.local = f.local[:0]
	f.local.addAll(f.selected, f.threshold.Rows)
	return f.narrow(rows, f.local[0])
}

// onlyTies reports whether no value of v beats the limit, as soon happens in a column of few values.
func (f *topFilter) onlyTies(v *batch.Vector, limit uint64) bool {
	if v.Enc != batch.Dict || v.Valid != nil && f.threshold.nullPrefix() <= limit {
		return limit == 0
	}
	return !slices.ContainsFunc(f.marked, func(code int32) bool { return f.entries[code] < limit })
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

// load returns the prefixes of the listed rows, reusing dst. Those of dictionary entries are cached.
func (f *topFilter) load(dst []uint64, v *batch.Vector, rows []int32) []uint64 {
	n, desc := v.Len, f.threshold.Desc
	if rows != nil {
		n = len(rows)
	}

	switch dst = dst[:0]; {
	case v.Enc == batch.Const:
		prefix := sortkey.Prefix(v, 0, desc)
		if v.AllNull() {
			prefix = f.threshold.nullPrefix()
		}
		dst = slices.Grow(dst, n)[:n]
		kernel.Fill(dst, prefix)
		return dst
	case v.Enc == batch.Flat && rows == nil:
		dst = sortkey.Prefixes(dst, v, n, desc)
	case v.Enc == batch.Flat && 4*n > v.Len:
		dst = sortkey.Prefixes(dst, v, v.Len, desc)
		batch.Take(dst, dst, rows) // rows ascend, so none is overwritten before it is read
		dst = dst[:n]
	case v.Enc == batch.Dict:
		f.cachePrefixes(v.Dict)
		for i := range n {
			dst = append(dst, f.entries[v.Codes[rowAt(rows, i)]])
		}
	default:
		for i := range n {
			dst = append(dst, sortkey.Prefix(v, rowAt(rows, i), desc))
		}
	}

	for i, null := 0, f.threshold.nullPrefix(); v.Valid != nil && i < n; i++ {
		if v.IsNull(rowAt(rows, i)) {
			dst[i] = null
		}
	}
	return dst
}

func (f *topFilter) cachePrefixes(d *batch.Dictionary) {
	if f.dict != d {
		f.dict, f.entries, f.table = d, sortkey.Prefixes(f.entries[:0], d.Values, d.Values.Len, f.threshold.Desc),
			f.table[:0]
	}
}

// selectWithin selects the rows whose prefix is within the limit.
func (f *topFilter) selectWithin(v *batch.Vector, rows []int32, limit uint64) []int32 {
	switch {
	case v.Enc == batch.Const:
		if f.prefixes = f.load(f.prefixes, v, []int32{0}); f.prefixes[0] > limit {
			return []int32{}
		}
		return rows
	case v.Enc == batch.Dict && (v.Valid == nil || f.threshold.nullPrefix() > limit):
		f.markEntries(v.Dict, limit)
		f.sel = kernel.SelectCode(f.sel[:0], v.Codes[:v.Len], f.table, v.Valid, rows)
	default:
		f.prefixes = f.load(f.prefixes, v, nil)
		f.sel = kernel.SelectConst(kernel.LE, f.sel[:0], f.prefixes, limit, rows)
	}
	return f.sel
}

func (f *topFilter) markEntries(d *batch.Dictionary, limit uint64) {
	f.cachePrefixes(d)
	if len(f.table) == 0 {
		f.table = append(f.table, make([]byte, len(f.entries))...)
		f.marked = kernel.SelectConst(kernel.LE, f.marked[:0], f.entries, limit, nil)
		for _, code := range f.marked {
			f.table[code] = 1
		}
		return
	}

	// The limit only falls.
	f.marked = slices.DeleteFunc(f.marked, func(code int32) bool {
		if f.entries[code] > limit {
			f.table[code] = 0
		}
		return f.table[code] == 0
	})
}
