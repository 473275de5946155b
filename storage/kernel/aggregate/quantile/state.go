package quantile

import (
	"math"
	"sync"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/decimal"
	"github.com/assaydb/assay/storage/kernel"
	"github.com/assaydb/assay/storage/kernel/aggregate/accum"
)

// state holds the values of all groups and selects their results. T is the type that can represent every value. A
// group's values may be spread over all of the logs and the counts.
type state[T any] struct {
	interpolator
	valueType[T]

	groups    int
	narrow    valueLog[int32]
	wide      valueLog[int64]
	others    valueLog[T] // what 64 bits cannot hold
	counts    valueCounts
	textBytes int64 // that others points to

	sorter accum.GroupSorter
	sorted []int64 // scratch

	mu        sync.Mutex
	indexed   bool
	results   []result[T] // by group, once finalized
	selectors *sync.Pool  // of *selector[T], while finalizing
}

// valueType describes the T of a state.
type valueType[T any] struct {
	codec interface {
		Compare(a, b T) int
		Append(dst []byte, x T) []byte
		Decode(b []byte) (T, []byte, bool)
	}
	fromInt func(int64) T // nil for texts
	// emit appends the value that lies frac of the way from lo to hi.
	emit func(out *batch.Builder, lo, hi T, frac decimal.Int128) error
}

// result has the two values around the position among the n values of a group.
type result[T any] struct {
	lo, hi T
	n      int
}

func (q *state[T]) base() *state[T] { return q }

func baseOf[T any](st accum.State) *state[T] { return st.(interface{ base() *state[T] }).base() }

func (q *state[T]) Grow(n int) { q.groups = max(q.groups, n) }

func (q *state[T]) Bytes() int64 {
	logs := q.narrow.bytes() + q.wide.bytes() + q.others.bytes()
	logs += logs / int64(min(max(q.groups, 1), 8)) // selection copies a group, which may be the whole log
	return logs + q.textBytes + q.counts.bytes() + q.sorter.Bytes() + int64(40*cap(q.results)+8*cap(q.sorted))
}

// invalidate must precede any change.
func (q *state[T]) invalidate() {
	q.indexed, q.results = false, nil
	q.narrow.dropIndex()
	q.wide.dropIndex()
	q.others.dropIndex()
}

// index must precede reading a group. It is safe for concurrent use.
func (q *state[T]) index() {
	q.mu.Lock()
	defer q.mu.Unlock()
	if !q.indexed {
		wayQuantileWidths.HitIf(len(q.narrow.chunks) > 0 && len(q.wide.chunks) > 0)
		q.narrow.index(q.groups)
		q.wide.index(q.groups)
		q.others.index(q.groups)
		q.indexed = true
	}
}

// addInts appends values whose groups are given per value or as runs.
func (q *state[T]) addInts(values []int64, groups []int32, runs []accum.Run) {
	if q.sortingPays(len(values), groups) {
		var order []int32
		order, runs = q.sorter.Sort(kernel.FirstRows(len(values)), groups[:len(values)], q.groups)
		q.sorted = accum.Resize(q.sorted, len(values))
		batch.Take(q.sorted, values, order)
		values, groups = q.sorted, nil
	}

	if !fitsNarrow(values) {
		copy(q.wide.extend(len(values), groups, runs), values)
		return
	}
	wayQuantileNarrow.Hit()
	narrow := q.narrow.extend(len(values), groups, runs)
	for i, x := range values {
		narrow[i] = int32(x)
	}
}

// sortingPays reports whether a batch has so few groups that each is better stored as one run of values.
func (q *state[T]) sortingPays(rows int, groups []int32) bool {
	pays := groups != nil && q.groups*8 <= rows
	wayQuantileSorted.HitIf(pays)
	return pays
}

func fitsNarrow(values []int64) bool {
	lo, hi := kernel.Bounds(values)
	return lo >= math.MinInt32 && hi <= math.MaxInt32
}

// countTexts accounts for the memory of values that were added to others.
func (q *state[T]) countTexts(values []T) {
	texts, _ := any(values).([]string)
	for _, s := range texts {
		q.textBytes += int64(len(s))
	}
}

// Absorb moves the other state's logs if all its groups are absorbed, and copies values otherwise.
func (q *state[T]) Absorb(other accum.State, from, to []int32) error {
	q.invalidate()
	o := baseOf[T](other)
	for i, g := range from {
		if t := o.counts.group(g); t != nil {
			q.counts.addAll(to[i], t.values, t.counts)
		}
	}

	if len(from) == o.groups && len(from) > 0 && !o.indexed {
		wayQuantileLinked.Hit()
		remap := make([]int32, o.groups)
		for i, g := range from {
			remap[g] = to[i]
		}
		q.narrow.take(&o.narrow, remap)
		q.wide.take(&o.wide, remap)
		q.others.take(&o.others, remap)
		q.textBytes, o.textBytes = q.textBytes+o.textBytes, 0
		return nil
	}

	o.index()
	wayQuantileCopied.HitIf(len(from) > 0)
	for i, g := range from {
		q.narrow.copyGroup(&o.narrow, g, to[i])
		q.wide.copyGroup(&o.wide, g, to[i])
		q.countTexts(q.others.copyGroup(&o.others, g, to[i]))
	}
	return nil
}

// eachInt visits part p of n of a group's values in the two integer logs.
func (q *state[T]) eachInt(g int32, p, n int, visit func(int64)) {
	for x := range q.narrow.part(g, p, n) {
		visit(int64(x))
	}
	for x := range q.wide.part(g, p, n) {
		visit(x)
	}
}

// eachLogged is eachInt for all logs.
func (q *state[T]) eachLogged(g int32, p, n int, visit func(T)) {
	q.eachInt(g, p, n, func(x int64) { visit(q.fromInt(x)) })
	for x := range q.others.part(g, p, n) {
		visit(x)
	}
}

func (q *state[T]) Result(out *batch.Builder, groups []int32) error {
	if q.results != nil {
		return q.appendResults(out, groups, func(g int32) result[T] { return q.results[g] })
	}
	q.index()
	s := &selector[T]{state: q}
	return q.appendResults(out, groups, s.selectFrom)
}

func (q *state[T]) appendResults(out *batch.Builder, groups []int32, resultOf func(g int32) result[T]) error {
	for _, g := range groups {
		r := resultOf(g)
		if r.n == 0 {
			out.Null()
			continue
		}
		_, frac := q.at.locate(r.n)
		if err := q.emit(out, r.lo, r.hi, frac); err != nil {
			return err
		}
	}
	return nil
}

const (
	finalizeParts     = 32      // the most parallel tasks that select results
	minFinalizeValues = 1 << 12 // fewer are not worth parallelizing
)

// PendingParts implements accum.Finalizer.
func (q *state[T]) PendingParts() int {
	if q.results != nil || q.narrow.len()+q.wide.len()+q.others.len() < minFinalizeValues {
		return 0
	}
	return min(q.groups, finalizeParts)
}

// FinalizePart selects the results of part of the groups. The first caller builds the index while the others wait.
func (q *state[T]) FinalizePart(p int) {
	q.index()
	q.mu.Lock()
	if q.results == nil {
		q.results = make([]result[T], q.groups)
		q.selectors = &sync.Pool{New: func() any { return &selector[T]{state: q} }}
	}
	q.mu.Unlock()

	s := q.selectors.Get().(*selector[T])
	for g := p; g < q.groups; g += min(q.groups, finalizeParts) {
		q.results[g] = s.selectFrom(int32(g))
	}
	q.selectors.Put(s)
}

// FinalizesResultsOnly implements accum.ResultFinalizer.
func (q *state[T]) FinalizesResultsOnly() {}

// EndFinalize implements accum.Finalizer.
func (q *state[T]) EndFinalize() { q.selectors = nil }

// selector holds the buffers for selecting from one group after another.
type selector[T any] struct {
	state     *state[T]
	narrow    []int32
	wide      []int64
	others    []T
	histogram histogram
}

// selectFrom copies the values of a group in the narrowest type that holds them all, and selects among them.
func (s *selector[T]) selectFrom(g int32) (r result[T]) {
	q := s.state
	narrow, wide, others := q.narrow.size(g), q.wide.size(g), q.others.size(g)
	var counted groupCounts
	if t := q.counts.group(g); t != nil {
		wayCountedMixed.HitIf(narrow+wide > 0)
		counted = *t
	}
	if r.n = narrow + wide + others + counted.rows; r.n == 0 {
		return r
	}

	var lo, hi int64
	switch k, _ := q.at.locate(r.n); {
	case others == r.n && len(q.others.spansOf(g)) == 1: // this selection loses no value, so it needs no copy
		r.lo, r.hi = comparisonSelect(q.others.valuesOf(q.others.spansOf(g)[0]), k, q.codec.Compare)
		return r
	case others > 0:
		s.others = q.others.gather(accum.Resize(s.others, r.n-counted.rows)[:0], g)
		q.eachInt(g, 0, 1, func(x int64) { s.others = append(s.others, q.fromInt(x)) })
		if counted.rows > 0 {
			r.lo, r.hi = q.selectMixed(s.others, counted, k)
		} else {
			r.lo, r.hi = comparisonSelect(s.others, k, q.codec.Compare)
		}
		return r
	case wide > 0:
		s.wide = q.wide.gather(accum.Resize(s.wide, narrow+wide)[:0], g)
		for x := range q.narrow.part(g, 0, 1) {
			s.wide = append(s.wide, int64(x))
		}
		lo, hi = radixSelect(s.wide, counted.values, counted.counts, k, &s.histogram)
	default:
		s.narrow = q.narrow.gather(s.narrow[:0], g)
		lo, hi = radixSelect(s.narrow, counted.values, counted.counts, k, &s.histogram)
	}
	r.lo, r.hi = q.fromInt(lo), q.fromInt(hi)
	return r
}
