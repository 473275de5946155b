package quantile

import (
	"slices"
	"sync"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/decimal"
	"github.com/assaydb/assay/storage/kernel"
	"github.com/assaydb/assay/storage/kernel/aggregate/accum"
)

// numberState computes percentiles of values that order as 64-bit integers. It appends every value to a log of chunks:
// in 32 bits if the batch fits, and with one group ID per run where possible. Pre-aggregated rows are counted by value
// instead. A result is found by gathering one group's values and selecting among them, without sorting.
type numberState struct {
	interpolator
	in       accum.Loader[int64]
	floats   *accum.Loader[float64]
	unsigned bool
	entries  narrowEntries
	sorter   accum.GroupSorter
	sorted   []int64 // scratch

	groups   int
	log      []numberChunk
	counts   valueCounts // pre-aggregated rows, and logged values after Shrink
	unshrunk int         // values left in the log when Shrink last gave up

	mu     sync.Mutex
	spans  *spanIndex      // indexes the log by group; built on demand
	bounds [][2]int64      // the two values around each group's position, once finalized
	sizes  []int           // values per group, once finalized
	bufs   []*gatherBuffer // free buffers for FinalizePart
}

func (q *numberState) Grow(n int) { q.groups = max(q.groups, n) }

func (q *numberState) Bytes() int64 {
	log := int64(0)
	for i := range q.log {
		log += q.log[i].bytes()
	}
	// Selection copies a group's values, which for a single group is the whole log.
	n := log + log/int64(min(max(q.groups, 1), 8))
	n += q.in.Bytes() + q.entries.bytes() + q.sorter.Bytes() + q.counts.bytes()
	n += int64(24*cap(q.bounds) + 8*cap(q.sorted))
	if q.spans != nil {
		n += q.spans.bytes()
	}
	return n
}

func (q *numberState) Update(r *accum.Rows, args []*batch.Vector) error {
	q.invalidate()
	if q.floats != nil {
		f := q.floats.Load(r, args[0])
		vals := make([]int64, len(f.Values))
		for i, x := range f.Values {
			vals[i] = kernel.FloatKey(x)
		}
		q.add(vals, f.Groups, f.Runs)
		return nil
	}

	if codes, ok := q.in.Codes(r, args[0]); ok && !q.unsigned && r.Len > 0 {
		if entries := q.entries.get(args[0].Dict); entries != nil {
			q.addCodes(entries, codes, r.Groups, q.in.RunsOf(r))
			return nil
		}
	}

	f := q.in.Load(r, args[0])
	if q.unsigned {
		f.Values = slices.Clone(f.Values)
		flipSigns(f.Values)
	}
	q.add(f.Values, f.Groups, f.Runs)
	return nil
}

// UpdateWeighted implements accum.Weighted.
func (q *numberState) UpdateWeighted(r *accum.Rows, args []*batch.Vector, weights []int64) error {
	wayWeightedQuantile.Hit()
	q.invalidate()
	v := args[0]
	if r.Sel == nil && q.floats == nil && !q.unsigned && v.Enc == batch.Flat && !v.HasNulls() {
		if runs := q.in.RunsOf(r); runs != nil {
			at := int32(0)
			for _, run := range runs {
				q.counts.addAll(run.Group, v.I[at:run.End], weights[at:run.End])
				at = run.End
			}
			return nil
		}
	}
	r.Each(v, func(row int, g int32) { q.counts.add(g, q.key(v, row), weights[row]) })
	return nil
}

// key returns a value in its stored, order-preserving form.
func (q *numberState) key(v *batch.Vector, row int) int64 {
	switch {
	case q.floats != nil:
		return kernel.FloatKey(v.Float64(row))
	case q.unsigned:
		return v.Int64(row) ^ -1<<63
	}
	return v.Int64(row)
}

// flipSigns makes unsigned values order correctly as signed ones.
func flipSigns(vals []int64) {
	for i := range vals {
		vals[i] ^= -1 << 63
	}
}

// Absorb moves the other state's log if all its groups are absorbed, and copies values otherwise.
func (q *numberState) Absorb(other accum.State, from, to []int32) error {
	q.invalidate()
	o := other.(*numberState)
	if len(from) == o.groups && len(from) > 0 && o.spans == nil {
		groups := make([]int32, o.groups)
		for i, g := range from {
			groups[g] = to[i]
		}

		for _, p := range o.log {
			p.translate(groups)
			q.log = append(q.log, p)
		}

		o.log = nil
		wayQuantileLinked.Hit()
		for g, to := range groups {
			q.absorbCounts(o, int32(g), to)
		}
		return nil
	}

	buf := &gatherBuffer{}
	o.indexShared()
	wayQuantileCopied.HitIf(len(from) > 0)
	for i, g := range from {
		if vals := o.spans.gatherWide(o.log, g, buf); len(vals) > 0 {
			q.add(vals, nil, []accum.Run{{End: int32(len(vals)), Group: to[i]}})
		}
		q.absorbCounts(o, g, to[i])
	}
	return nil
}

func (q *numberState) absorbCounts(o *numberState, from, to int32) {
	if t := o.counts.group(from); t != nil {
		q.counts.addAll(to, t.values, t.counts)
	}
}

func (q *numberState) Result(out *batch.Builder, groups []int32) error {
	q.index()
	buf := &gatherBuffer{}
	for _, g := range groups {
		lo, hi, n := q.boundsOf(g, buf)
		if n == 0 {
			out.Null()
			continue
		}
		_, frac := q.at.locate(n)
		if err := q.emit(out, lo, hi, frac); err != nil {
			return err
		}
	}
	return nil
}

// boundsOf returns the values around the position in a group, and the group's size.
func (q *numberState) boundsOf(g int32, buf *gatherBuffer) (lo, hi int64, n int) {
	if q.bounds != nil {
		return q.bounds[g][0], q.bounds[g][1], q.sizes[g]
	}
	if n = q.size(g); n == 0 {
		return 0, 0, 0
	}
	lo, hi = q.selectBounds(g, n, buf)
	return lo, hi, n
}

// size returns the number of non-NULL rows in a group.
func (q *numberState) size(g int32) int { return q.spans.size(g) + q.counts.size(g) }

// selectBounds selects the values around the position in a group of n rows.
func (q *numberState) selectBounds(g int32, n int, buf *gatherBuffer) (lo, hi int64) {
	k, _ := q.at.locate(n)
	t := q.counts.group(g)
	if t == nil {
		return q.spans.selectAt(q.log, g, k, buf)
	}
	wayCountedMixed.HitIf(q.spans.size(g) > 0)
	return t.selectAt(q.spans.gatherWide(q.log, g, buf), k)
}

// emit appends the value between lo and hi in the result's type.
func (q *numberState) emit(out *batch.Builder, lo, hi int64, frac decimal.Int128) error {
	switch {
	case q.floats != nil:
		out.Float64(q.interpolate(accum.FloatFromKey(lo), accum.FloatFromKey(hi), frac))
		return nil
	case q.unsigned:
		return q.emitExact(out, decimal.FromUint64(uint64(lo)^1<<63), decimal.FromUint64(uint64(hi)^1<<63), frac)
	}
	return q.emitExact(out, decimal.FromInt64(lo), decimal.FromInt64(hi), frac)
}

// invalidate discards everything derived from the log.
func (q *numberState) invalidate() { q.spans, q.bounds, q.sizes, q.bufs = nil, nil, nil, nil }

// indexShared is index for a state that several goroutines are absorbing from.
func (q *numberState) indexShared() {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.index()
}

func (q *numberState) index() {
	if q.spans == nil {
		q.log = arrangeLog(q.log, q.groups)
		q.spans = newSpanIndex(q.log, q.groups)
	}
}

// hasChunkOf reports whether some chunk has at least that many values, as merged partial states often do.
func (q *numberState) hasChunkOf(values int) bool {
	return slices.ContainsFunc(q.log, func(p numberChunk) bool { return p.len() >= values })
}

// PendingParts implements accum.Finalizer. A small state is not worth parallelizing.
func (q *numberState) PendingParts() int {
	if q.bounds != nil || q.groups == 0 || len(q.log) <= 2 && !q.hasChunkOf(maxChunkValues/4) {
		return 0
	}
	return min(q.groups, finalizeParts)
}

// FinalizePart selects the results of part of the groups. The first caller builds the index while the others wait.
func (q *numberState) FinalizePart(p int) {
	q.mu.Lock()
	if q.sizes == nil {
		q.index()
		q.sizes = make([]int, q.groups)
		q.bufs = append(q.bufs, &gatherBuffer{})
	}

	bounds := q.bounds
	if bounds == nil {
		bounds = make([][2]int64, q.groups)
		q.bounds = bounds
	}

	buf := &gatherBuffer{}
	if n := len(q.bufs); n > 0 {
		buf, q.bufs = q.bufs[n-1], q.bufs[:n-1]
	}
	q.mu.Unlock()
	parts := min(q.groups, finalizeParts)
	for g := p; g < q.groups; g += parts {
		n := q.size(int32(g))
		if q.sizes[g] = n; n > 0 {
			bounds[g][0], bounds[g][1] = q.selectBounds(int32(g), n, buf)
		}
	}

	q.mu.Lock()
	q.bufs = append(q.bufs, buf)
	q.mu.Unlock()
}

// FinalizesResultsOnly implements accum.ResultFinalizer.
func (q *numberState) FinalizesResultsOnly() {}

// EndFinalize implements accum.Finalizer.
func (q *numberState) EndFinalize() { q.bufs = nil }

// chunkFor returns a chunk of the given representation with capacity for n more values.
func (q *numberState) chunkFor(n int, narrow, runs bool) *numberChunk {
	size := minChunkValues
	for k := len(q.log) - 1; k >= max(0, len(q.log)-openChunks); k-- {
		p := &q.log[k]
		free := cap(p.wide) - len(p.wide)
		if p.narrow != nil {
			free = cap(p.narrow) - len(p.narrow)
		}
		if free >= n && (p.narrow != nil) == narrow && (p.groups == nil) == runs && p.remap == nil {
			return p
		}
		size = max(size, min(2*max(cap(p.narrow), cap(p.wide)), maxChunkValues))
	}

	size = max(size, n)
	p := numberChunk{}
	if narrow {
		p.narrow = make([]int32, 0, size)
		wayQuantileNarrowLate.HitIf(len(q.log) > 0 && q.log[0].wide != nil)
		wayQuantileNarrow.Hit()
	} else {
		p.wide = make([]int64, 0, size)
		wayQuantileNarrowLeft.HitIf(len(q.log) > 0 && q.log[0].narrow != nil)
	}

	if !runs {
		p.groups = make([]int32, 0, size)
	}
	q.log = append(q.log, p)
	return &q.log[len(q.log)-1]
}

// add appends values whose groups are given per value or as runs.
func (q *numberState) add(vals []int64, groups []int32, runs []accum.Run) {
	if len(vals) == 0 {
		return
	}
	if groups != nil && q.sortingPays(len(vals)) {
		order, sortedRuns := q.sorter.Sort(kernel.FirstRows(len(vals)), groups[:len(vals)], q.groups)
		q.sorted = accum.Resize(q.sorted, len(vals))
		batch.Take(q.sorted, vals, order)
		vals, groups, runs = q.sorted, nil, sortedRuns
	}

	p := q.chunkFor(len(vals), fitsNarrow(vals), groups == nil)
	base := p.len()
	if p.narrow != nil {
		p.narrow = p.narrow[:base+len(vals)]
		for i, x := range vals {
			p.narrow[base+i] = int32(x)
		}
	} else {
		p.wide = append(p.wide, vals...)
	}
	p.appendGroups(groups, runs, base)
}

// addNarrow appends the values of a group as appendNarrow wrote them.
func (q *numberState) addNarrow(text []byte, g int32) {
	n := len(text) / 4
	if n == 0 {
		return
	}
	p := q.chunkFor(n, true, true)
	base := len(p.narrow)
	p.narrow = p.narrow[:base+n]
	copy(accum.AsBytes(p.narrow[base:]), text)
	p.appendGroups(nil, []accum.Run{{End: int32(n), Group: g}}, base)
}

// sortingPays reports whether a batch has so few groups that each is better stored as one run of values.
func (q *numberState) sortingPays(rows int) bool {
	pays := q.groups*8 <= rows
	wayQuantileSorted.HitIf(pays)
	return pays
}

// addCodes appends the entries of codes.
func (q *numberState) addCodes(entries, codes, groups []int32, runs []accum.Run) {
	wayQuantileCodes.Hit()
	if groups != nil && q.sortingPays(len(codes)) {
		codes, runs = q.sorter.Sort(codes, groups[:len(codes)], q.groups)
		groups = nil
	}

	p := q.chunkFor(len(codes), true, groups == nil)
	base := len(p.narrow)
	p.narrow = p.narrow[:base+len(codes)]
	dst := p.narrow[base:]
	for i, c := range codes {
		dst[i] = entries[c]
	}
	p.appendGroups(groups, runs, base)
}

// eachUncounted visits part p of n of the values in the log.
func (q *numberState) eachUncounted(g int32, p, n int, f func(x int64, times int)) {
	q.index()
	for _, s := range q.spans.spansOf(g) {
		chunk := &q.log[s.chunk]
		if chunk.narrow != nil {
			for _, x := range accum.SlicePart(chunk.narrow[s.from:s.to], p, n) {
				f(int64(x), 1)
			}
			continue
		}
		for _, x := range accum.SlicePart(chunk.wide[s.from:s.to], p, n) {
			f(x, 1)
		}
	}
}
