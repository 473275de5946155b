package quantile

import (
	"slices"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/decimal"
	"github.com/assaydb/assay/storage/kernel"
	"github.com/assaydb/assay/storage/kernel/aggregate/accum"
)

// wideState computes percentiles of 128-bit decimals. Any product or difference of columns has such a type, but hardly
// ever such values. They stay in a numberState, until one needs more than 64 bits and all move to a genericState.
// Partial states are always those of the genericState.
type wideState struct {
	finalizingState // narrow or wide
	narrow          *numberState
	wide            *genericState[decimal.Int128] // set in place of narrow

	in   accum.Loader[decimal.Int128]
	ints []int64 // scratch
}

type finalizingState interface {
	accum.ResultFinalizer
	MayFail() bool
}

func newWideState(o interpolator) *wideState {
	narrow := &numberState{interpolator: o}
	return &wideState{finalizingState: narrow, narrow: narrow, in: accum.Loader[decimal.Int128]{Payload: accum.Int128s}}
}

func (q *wideState) Bytes() int64 {
	return q.finalizingState.Bytes() + 2*q.in.Bytes() + int64(8*cap(q.ints))
}

func (q *wideState) Update(r *accum.Rows, args []*batch.Vector) error {
	q.add(q.in.Load(r, args[0]))
	return nil
}

func (q *wideState) add(f accum.Dense[decimal.Int128]) {
	if q.ints = accum.Resize(q.ints, len(f.Values)); q.narrow != nil && kernel.Narrow(q.ints, f.Values) {
		q.narrow.invalidate()
		q.narrow.add(q.ints, f.Groups, f.Runs)
		return
	}
	q.widen()
	q.wide.invalidate()
	q.wide.add(f.Values, f.Groups, f.Runs)
}

// widen moves the values to a genericState, unless they are there.
func (q *wideState) widen() {
	narrow := q.narrow
	if narrow == nil {
		return
	}
	wayQuantileWidened.Hit()
	q.wide = &genericState[decimal.Int128]{interpolator: narrow.interpolator, codec: accum.Int128Codec{}}
	q.finalizingState, q.narrow = q.wide, nil
	q.wide.Grow(narrow.groups)
	groups := accum.GroupIDs(narrow.groups)
	q.copyNarrow(narrow, groups, groups)
}

// copyNarrow adds groups of a numberState to the genericState.
func (q *wideState) copyNarrow(o *numberState, from, to []int32) {
	o.indexShared()
	q.wide.invalidate()
	for i, g := range from {
		o.eachUncounted(g, 0, 1, func(x int64, _ int) { q.wide.push(decimal.FromInt64(x), to[i]) })
	}
}

func (q *wideState) Absorb(other accum.State, from, to []int32) error {
	o := other.(*wideState)
	switch {
	case o.narrow == nil:
		q.widen()
		return q.wide.Absorb(o.wide, from, to)
	case q.narrow != nil:
		return q.narrow.Absorb(o.narrow, from, to)
	}
	q.copyNarrow(o.narrow, from, to)
	return nil
}

func (q *wideState) Merge(r *accum.Rows, state []*batch.Vector) error {
	var err error
	var values []decimal.Int128
	r.Each(state[0], func(row int, g int32) {
		b := state[0].Bytes(row)
		if len(b)%16 != 1 || b[0] != accum.StateVersion {
			err = accum.CorruptState("percentile")
			return
		}
		for b = b[1:]; len(b) > 0; {
			for values = values[:0]; len(b) > 0 && len(values) < batch.MaxRows; {
				x, rest, _ := accum.Int128Codec{}.Decode(b)
				values, b = append(values, x), rest
			}
			q.add(accum.Dense[decimal.Int128]{Values: values, Runs: []accum.Run{{End: int32(len(values)), Group: g}}})
		}
	})
	return err
}

func (q *wideState) AppendState(out []*batch.Builder, groups []int32) {
	q.AppendPart(out, groups, 0, 1)
}

// AppendPart implements accum.Divisible.
func (q *wideState) AppendPart(out []*batch.Builder, groups []int32, p, n int) {
	if q.narrow == nil {
		q.wide.AppendPart(out, groups, p, n)
		return
	}
	var buf []byte
	var values []int64
	for _, g := range groups {
		values = values[:0]
		q.narrow.eachUncounted(g, p, n, func(x int64, _ int) { values = append(values, x) })
		slices.Sort(values)
		buf = append(buf[:0], accum.StateVersion)
		for _, x := range values {
			buf = accum.Int128Codec{}.Append(buf, decimal.FromInt64(x))
		}
		out[0].Bytes(buf)
	}
}

// Select implements accum.Selector.
func (q *wideState) Select(replay func(visit func(accum.State)) error) (accum.State, error) {
	q.widen()
	s := &selection[decimal.Int128]{valueHolder: q, at: q.wide.at}
	return s, s.run(q.wide.groups, q.wide.codec.Compare, replay)
}

func (q *wideState) eachValue(g int32, f func(x decimal.Int128, times int)) {
	if q.narrow == nil {
		q.wide.eachValue(g, f)
		return
	}
	q.narrow.eachValue(g, func(x int64, times int) { f(decimal.FromInt64(x), times) })
}

// emit serves the result of Select, which has widened q.
func (q *wideState) emit(out *batch.Builder, lo, hi, frac decimal.Int128) error {
	return q.wide.emit(out, lo, hi, frac)
}
