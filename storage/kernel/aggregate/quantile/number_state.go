package quantile

import (
	"math"
	"slices"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/decimal"
	"github.com/assaydb/assay/storage/kernel"
	"github.com/assaydb/assay/storage/kernel/aggregate/accum"
	"github.com/assaydb/assay/storage/schema"
)

// numberState computes percentiles of integers, decimals and doubles of 64 bits. It stores them as keys that order as
// signed integers.
type numberState struct {
	state[int64]
	ints   accum.Loader[int64]
	floats accum.Loader[float64]
	keys   []int64 // scratch

	dict     *batch.Dictionary // the last one
	entries  []int32           // its values; empty if they do not fit
	unshrunk int               // values left in the logs when Shrink last gave up
}

func newNumberState(o interpolator) *numberState {
	q := &numberState{
		ints:   accum.Loader[int64]{Payload: accum.Int64s},
		floats: accum.Loader[float64]{Payload: accum.Float64s},
	}
	q.interpolator = o
	q.valueType = valueType[int64]{accum.IntCodec{}, func(x int64) int64 { return x }, q.emitKeys}
	return q
}

func (q *numberState) Bytes() int64 {
	return q.state.Bytes() + q.ints.Bytes() + q.floats.Bytes() + int64(8*cap(q.keys)+4*cap(q.entries))
}

// keysAreValues reports whether values need no conversion.
func (q *numberState) keysAreValues() bool {
	return q.arg.Kind != schema.Double && q.arg.Kind != schema.Uint64
}

func (q *numberState) key(v *batch.Vector, row int) int64 {
	switch q.arg.Kind {
	case schema.Double:
		return kernel.FloatKey(v.Float64(row))
	case schema.Uint64:
		return v.Int64(row) ^ math.MinInt64
	}
	return v.Int64(row)
}

func (q *numberState) emitKeys(out *batch.Builder, lo, hi int64, frac decimal.Int128) error {
	switch q.arg.Kind {
	case schema.Double:
		out.Float64(q.interpolate(accum.FloatFromKey(lo), accum.FloatFromKey(hi), frac))
		return nil
	case schema.Uint64:
		return q.emitExact(out, decimal.FromUint64(uint64(lo)^1<<63), decimal.FromUint64(uint64(hi)^1<<63), frac)
	}
	return q.emitExact(out, decimal.FromInt64(lo), decimal.FromInt64(hi), frac)
}

func (q *numberState) Update(r *accum.Rows, args []*batch.Vector) error {
	q.invalidate()
	switch v := args[0]; {
	case q.arg.Kind == schema.Double:
		f := q.floats.Load(r, v)
		q.keys = accum.Resize(q.keys, len(f.Values))
		for i, x := range f.Values {
			q.keys[i] = kernel.FloatKey(x)
		}
		q.addInts(q.keys, f.Groups, f.Runs)
	case q.arg.Kind == schema.Uint64:
		f := q.ints.Load(r, v)
		q.keys = accum.Resize(q.keys, len(f.Values))
		for i, x := range f.Values {
			q.keys[i] = x ^ math.MinInt64
		}
		q.addInts(q.keys, f.Groups, f.Runs)
	case !q.addCodes(r, v):
		f := q.ints.Load(r, v)
		q.addInts(f.Values, f.Groups, f.Runs)
	}
	return nil
}

// addCodes is the fast path for a dictionary of 32-bit values without NULLs. It reports whether it applied.
func (q *numberState) addCodes(r *accum.Rows, v *batch.Vector) bool {
	codes, ok := q.ints.Codes(r, v)
	if ok && q.dict != v.Dict {
		values := v.Dict.Values.I[:v.Dict.Values.Len]
		if q.dict, q.entries = v.Dict, q.entries[:0]; fitsNarrow(values) {
			q.entries = slices.Grow(q.entries, len(values))
			for _, x := range values {
				q.entries = append(q.entries, int32(x))
			}
		}
	}
	if !ok || len(q.entries) == 0 {
		return false
	}

	wayQuantileCodes.Hit()
	groups, runs := r.Groups, q.ints.RunsOf(r)
	if q.sortingPays(len(codes), groups) {
		codes, runs = q.sorter.Sort(codes, groups[:len(codes)], q.groups)
		groups = nil
	}
	batch.Take(q.narrow.extend(len(codes), groups, runs), q.entries, codes)
	return true
}

// UpdateWeighted implements accum.Weighted.
func (q *numberState) UpdateWeighted(r *accum.Rows, args []*batch.Vector, weights []int64) error {
	wayWeightedQuantile.Hit()
	q.invalidate()
	v := args[0]
	if r.Sel != nil || r.Groups != nil || !q.keysAreValues() || v.Enc != batch.Flat || v.HasNulls() {
		r.Each(v, func(row int, g int32) { q.counts.addAll(g, []int64{q.key(v, row)}, weights[row:]) })
		return nil
	}

	at := int32(0)
	for _, run := range q.ints.RunsOf(r) {
		q.counts.addAll(run.Group, v.I[at:run.End], weights[at:run.End])
		at = run.End
	}
	return nil
}
