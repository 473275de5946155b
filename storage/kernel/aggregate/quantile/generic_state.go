package quantile

import (
	"math/bits"
	"slices"
	"sync"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/decimal"
	"github.com/assaydb/assay/storage/kernel/aggregate/accum"
)

// genericState computes percentiles of texts and 128-bit decimals. It appends every value to a log, and arranges the
// log by group when a result is needed. The log is a list of chunks, so it can grow and move to another state without
// being copied.
type genericState[T any] struct {
	interpolator
	codec codec[T]

	groups    int
	log       []genericChunk[T]
	sorted    []T   // the values by group, once arranged
	start     []int // offset of each group in sorted; nil until arranged
	heapBytes int64 // bytes of text that the elements point to

	mu     sync.Mutex
	bounds [][2]T // the two values around each group's position, once finalized
}

// codec orders and serializes the elements of a genericState.
type codec[T any] interface {
	Compare(a, b T) int
	Append(dst []byte, x T) []byte
	Decode(b []byte) (T, []byte, bool)
}

func (q *genericState[T]) Grow(n int) { q.groups = max(q.groups, n) }

func (q *genericState[T]) Bytes() int64 {
	const size = 16
	n := size*int64(cap(q.sorted)+2*cap(q.bounds)) + int64(8*cap(q.start)) + q.heapBytes
	for i := range q.log {
		n += size*int64(cap(q.log[i].vals)) + int64(4*cap(q.log[i].groups))
	}
	return n
}

// Update takes texts. Decimals come through a wideState.
func (q *genericState[T]) Update(r *accum.Rows, args []*batch.Vector) error {
	wayQuantileTexts.Hit()
	q.invalidate()
	texts := any(q).(*genericState[string])
	r.Each(args[0], func(row int, g int32) { texts.push(string(args[0].Bytes(row)), g) })
	return nil
}

func (q *genericState[T]) push(x T, g int32) {
	p := q.openChunk()
	p.vals, p.groups = append(p.vals, x), append(p.groups, g)
	if s, ok := any(x).(string); ok {
		q.heapBytes += int64(len(s))
	}
}

// values returns the values of a group.
func (q *genericState[T]) values(g int32) []T {
	q.arrange()
	if int(g)+1 >= len(q.start) {
		return nil
	}
	return q.sorted[q.start[g]:q.start[g+1]]
}

func (q *genericState[T]) Merge(r *accum.Rows, state []*batch.Vector) error {
	q.invalidate()
	var err error
	r.Each(state[0], func(row int, g int32) {
		b := state[0].Bytes(row)
		if len(b) == 0 || b[0] != accum.StateVersion {
			err = accum.CorruptState("percentile")
			return
		}

		for b = b[1:]; len(b) > 0; {
			x, rest, ok := q.codec.Decode(b)
			if !ok {
				err = accum.CorruptState("percentile")
				return
			}
			q.push(x, g)
			b = rest
		}
	})
	return err
}

// Absorb moves the other state's log if all its groups are absorbed, and copies values otherwise.
func (q *genericState[T]) Absorb(other accum.State, from, to []int32) error {
	q.invalidate()
	o := other.(*genericState[T])
	if o.start == nil && len(from) == o.groups && len(from) > 0 {
		q.moveLog(o, from, to)
		return nil
	}

	o.arrange()
	for i, g := range from {
		vals := o.values(g)
		q.add(vals, nil, []accum.Run{{End: int32(len(vals)), Group: to[i]}})
		for _, x := range vals {
			if s, ok := any(x).(string); ok {
				q.heapBytes += int64(len(s))
			}
		}
	}
	return nil
}

// AppendState writes version and the values, sorted, so that equal groups have equal bytes.
func (q *genericState[T]) AppendState(out []*batch.Builder, groups []int32) {
	q.AppendPart(out, groups, 0, 1)
}

// AppendPart implements accum.Divisible.
func (q *genericState[T]) AppendPart(out []*batch.Builder, groups []int32, p, n int) {
	var buf []byte
	for _, g := range groups {
		vals := accum.SlicePart(q.values(g), p, n)
		slices.SortFunc(vals, q.codec.Compare)
		buf = append(buf[:0], accum.StateVersion)
		for _, x := range vals {
			buf = q.codec.Append(buf, x)
		}
		out[0].Bytes(buf)
	}
}

func (q *genericState[T]) Result(out *batch.Builder, groups []int32) error {
	for _, g := range groups {
		n := len(q.values(g))
		if n == 0 {
			out.Null()
			continue
		}
		lo, hi, frac := q.boundsOf(g)
		if err := q.emit(out, lo, hi, frac); err != nil {
			return err
		}
	}
	return nil
}

// selectAt returns the k-th smallest value and its successor, or the last value twice.
func (q *genericState[T]) selectAt(vals []T, k int) (lo, hi T) {
	from, to := 0, len(vals) // of the values that may be the k-th; none before is larger, none after smaller
	for rounds := 2 * bits.Len(uint(to)); to-from > selectTiny && rounds > 0; rounds-- {
		less, greater := q.partition(vals[from:to], k-from)
		switch less, greater = from+less, from+greater; {
		case k < less:
			to = less
		case k >= greater:
			from = greater
		default:
			from, to = k, min(k+2, greater)
		}
	}

	slices.SortFunc(vals[from:to], q.codec.Compare)
	if k+1 == to && to < len(vals) {
		return vals[k], slices.MinFunc(vals[to:], q.codec.Compare)
	}
	return vals[k], vals[min(k+1, len(vals)-1)]
}

// partition splits values around one that a sample puts near the k-th. Those equal to it are vals[less:greater].
func (q *genericState[T]) partition(vals []T, k int) (less, greater int) {
	var sample [15]T
	for i := range sample {
		sample[i] = vals[i*len(vals)/len(sample)]
	}
	slices.SortFunc(sample[:], q.codec.Compare)
	pivot := sample[k*len(sample)/len(vals)]

	greater = len(vals)
	for i := 0; i < greater; {
		switch order := q.codec.Compare(vals[i], pivot); {
		case order < 0:
			vals[i], vals[less] = vals[less], vals[i]
			i, less = i+1, less+1
		case order > 0:
			greater--
			vals[i], vals[greater] = vals[greater], vals[i]
		default:
			i++
		}
	}
	return less, greater
}

// boundsOf returns the values around the position in a nonempty group, and the fraction between them.
func (q *genericState[T]) boundsOf(g int32) (lo, hi T, frac decimal.Int128) {
	vals := q.values(g)
	k, frac := q.at.locate(len(vals))
	if q.bounds != nil {
		return q.bounds[g][0], q.bounds[g][1], frac
	}
	lo, hi = q.selectAt(vals, k)
	return lo, hi, frac
}

// emit appends the value lo + (hi-lo)*frac/den in the result's type, rounded half away from zero.
func (q *genericState[T]) emit(out *batch.Builder, lo, hi T, frac decimal.Int128) error {
	switch lo := any(lo).(type) {
	case string:
		out.Text(lo)
	case decimal.Int128:
		return q.emitExact(out, lo, any(hi).(decimal.Int128), frac)
	}
	return nil
}

// genericChunk holds values and their groups. If remap is set, it translates the group IDs.
type genericChunk[T any] struct {
	vals   []T
	groups []int32
	remap  []int32
}

func (p *genericChunk[T]) eachGroup(f func(k int, g int32)) {
	if p.remap != nil {
		for k, g := range p.groups {
			f(k, p.remap[g])
		}
		return
	}
	for k, g := range p.groups {
		f(k, g)
	}
}

// openChunk returns the last chunk of the log, with capacity for at least one more value.
func (q *genericState[T]) openChunk() *genericChunk[T] {
	n := len(q.log)
	if n > 0 && len(q.log[n-1].vals) < cap(q.log[n-1].vals) && q.log[n-1].remap == nil {
		return &q.log[n-1]
	}
	size := minChunkValues
	if n > 0 {
		size = min(max(2*cap(q.log[n-1].vals), minChunkValues), maxChunkValues)
	}
	q.log = append(q.log, genericChunk[T]{vals: make([]T, 0, size), groups: make([]int32, 0, size)})
	return &q.log[n]
}

// add appends values whose groups are given per value or as runs.
func (q *genericState[T]) add(vals []T, groups []int32, runs []accum.Run) {
	for from := 0; from < len(vals); {
		p := q.openChunk()
		n := min(len(vals)-from, cap(p.vals)-len(p.vals))
		p.vals = append(p.vals, vals[from:from+n]...)
		if groups != nil {
			p.groups = append(p.groups, groups[from:from+n]...)
		} else {
			for i := from; i < from+n; i++ {
				for int(runs[0].End) <= i {
					runs = runs[1:]
				}
				p.groups = append(p.groups, runs[0].Group)
			}
		}
		from += n
	}
}

// arrange orders the log by group with a counting sort.
func (q *genericState[T]) arrange() {
	if q.start != nil {
		return
	}

	start := make([]int, q.groups+1)
	for _, p := range q.log {
		p.eachGroup(func(_ int, g int32) { start[g+1]++ })
	}

	next := make([]int, q.groups)
	for g := range q.groups {
		next[g] = start[g]
		start[g+1] += start[g]
	}

	q.sorted = make([]T, start[q.groups])
	for i, p := range q.log {
		p.eachGroup(func(k int, g int32) {
			q.sorted[next[g]] = p.vals[k]
			next[g]++
		})
		q.log[i] = genericChunk[T]{}
	}
	q.log, q.start = nil, start
}

// invalidate turns arranged values back into a log.
func (q *genericState[T]) invalidate() {
	if q.start == nil {
		return
	}
	vals, start := q.sorted, q.start
	q.sorted = nil
	q.start = nil
	q.bounds = nil
	for g := range len(start) - 1 {
		n := start[g+1] - start[g]
		q.add(vals[start[g]:start[g+1]], nil, []accum.Run{{End: int32(n), Group: int32(g)}})
	}
}

// moveLog appends the log of o to this one and leaves o empty.
func (q *genericState[T]) moveLog(o *genericState[T], from, to []int32) {
	groups := make([]int32, o.groups)
	for i, g := range from {
		groups[g] = to[i]
	}

	for _, p := range o.log {
		if p.remap != nil { // the chunk has moved before
			for k, g := range p.groups {
				p.groups[k] = p.remap[g]
			}
		}
		q.log = append(q.log, genericChunk[T]{vals: p.vals, groups: p.groups, remap: groups})
	}
	q.heapBytes += o.heapBytes
	o.log, o.heapBytes = nil, 0
}

// PendingParts implements accum.Finalizer. A small state is not worth parallelizing.
func (q *genericState[T]) PendingParts() int {
	if q.bounds != nil || len(q.log) <= 2 || q.groups == 0 {
		return 0
	}
	return min(q.groups, finalizeParts)
}

// FinalizePart selects the results of part of the groups. The first caller arranges the values while the others wait.
func (q *genericState[T]) FinalizePart(p int) {
	q.mu.Lock()
	if q.bounds == nil {
		q.arrange()
		q.bounds = make([][2]T, q.groups)
	}
	q.mu.Unlock()
	parts := min(q.groups, finalizeParts)
	for g := p; g < q.groups; g += parts {
		vals := q.values(int32(g))
		if len(vals) == 0 {
			continue
		}
		k, _ := q.at.locate(len(vals))
		q.bounds[g][0], q.bounds[g][1] = q.selectAt(vals, k)
	}
}

// FinalizesResultsOnly implements accum.ResultFinalizer.
func (q *genericState[T]) FinalizesResultsOnly() {}

// EndFinalize implements accum.Finalizer.
func (q *genericState[T]) EndFinalize() {}
