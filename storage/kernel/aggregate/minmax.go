package aggregate

import (
	"math"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/decimal"
	"github.com/assaydb/assay/storage/kernel"
	"github.com/assaydb/assay/storage/kernel/aggregate/accum"
	"github.com/assaydb/assay/storage/schema"
)

// newMinMax implements MIN, MAX and ANY_VALUE. ANY_VALUE is MIN, which makes it deterministic.
func newMinMax(s Spec) (accum.State, []schema.Type) {
	types := []schema.Type{s.Args[0]}
	largest := s.Name == "max"
	switch s.Args[0].Class() {
	case schema.ClassBytes:
		return &textMinMax{max: largest}, types
	case schema.ClassInt128:
		return &wideMinMax{in: accum.Loader[decimal.Int128]{Payload: accum.Int128s}, max: largest}, types
	case schema.ClassFloat64:
		return &minMax{float: true, max: largest, floats: accum.Loader[float64]{Payload: accum.Float64s}}, types
	}

	e := &minMax{max: largest, in: accum.Loader[int64]{Payload: accum.Int64s}}
	if s.Args[0].Kind == schema.Uint64 {
		e.flip = math.MinInt64
	}
	return e, types
}

// minMax tracks the smallest key of each group. Keys order like the values: unsigned integers have their top bit
// flipped, doubles use kernel.FloatKey, and for MAX every key is complemented.
type minMax struct {
	in     accum.Loader[int64]
	floats accum.Loader[float64]
	keys   []int64
	best   []int64
	seen   []byte
	flip   int64
	float  bool
	max    bool
}

func (e *minMax) Grow(n int) {
	old := len(e.best)
	e.best, e.seen = accum.Grow(e.best, n), accum.Grow(e.seen, n)
	for i := old; i < len(e.best); i++ {
		e.best[i] = math.MaxInt64
	}
}

func (e *minMax) Bytes() int64 {
	return int64(9*cap(e.best)+8*cap(e.keys)) + e.in.Bytes() + e.floats.Bytes()
}

// mask turns a value into its key and back.
func (e *minMax) mask() int64 {
	if e.max {
		return ^e.flip
	}
	return e.flip
}

func (e *minMax) load(r *accum.Rows, v *batch.Vector) accum.Dense[int64] {
	if !e.float {
		return e.in.Load(r, v)
	}
	f := e.floats.Load(r, v)
	e.keys = accum.Resize(e.keys, len(f.Values))
	kernel.FloatKeys(e.keys, f.Values)
	return accum.Dense[int64]{Values: e.keys, Groups: f.Groups, Runs: f.Runs}
}

func (e *minMax) Update(r *accum.Rows, args []*batch.Vector) error {
	if e.updateEncoded(r, args[0]) {
		return nil
	}

	f := e.load(r, args[0])
	mask := e.mask()
	if f.Groups != nil {
		best := e.best
		groups := f.Groups[:len(f.Values)]
		for i, x := range f.Values {
			g := groups[i]
			if x ^= mask; x < best[g] || x == math.MaxInt64 && x == best[g] { // an empty group holds the largest key
				best[g], e.seen[g] = x, 1
			}
		}
		return nil
	}

	from := int32(0)
	for _, run := range f.Runs {
		if int(from) < len(f.Values) && run.End > from {
			e.add(run.Group, smallest(f.Values[from:run.End], mask))
		}
		from = run.End
	}
	return nil
}

// updateEncoded is the fast path for constants and dictionaries. For a sorted dictionary it compares codes instead of
// values.
func (e *minMax) updateEncoded(r *accum.Rows, v *batch.Vector) bool {
	if v.Enc == batch.Const && v.Valid == nil && r.Groups == nil {
		wayExtremeConstant.Hit()
		key, from := e.key(v, 0), int32(0)
		for _, run := range e.in.RunsOf(r) {
			if run.End > from {
				e.add(run.Group, key)
			}
			from = run.End
		}
		return true
	}

	codes, ok := e.in.Codes(r, v)
	if !ok {
		return false
	}
	if r.Groups != nil {
		return !e.float && e.scatterCodes(v.Dict.Values.I, codes, r.Groups)
	}
	if !v.Dict.Ascending {
		return false
	}

	wayExtremeSorted.Hit()
	from := int32(0)
	for _, run := range e.in.RunsOf(r) {
		if run.End > from {
			e.add(run.Group, e.key(v.Dict.Values, int(e.extremeCode(codes[from:run.End]))))
		}
		from = run.End
	}
	return true
}

func (e *minMax) extremeCode(codes []int32) int32 {
	if e.max {
		return maxCode(codes)
	}
	return minCode(codes)
}

// key returns the key of value k of v.
func (e *minMax) key(v *batch.Vector, k int) int64 {
	if e.float {
		return kernel.FloatKey(v.F[k]) ^ e.mask()
	}
	return v.I[k] ^ e.mask()
}

func (e *minMax) scatterCodes(entries []int64, codes, groups []int32) bool {
	wayExtremeCodes.Hit()
	mask, best := e.mask(), e.best
	groups = groups[:len(codes)]
	for i, code := range codes {
		g := groups[i]
		if x := entries[code] ^ mask; x < best[g] || x == math.MaxInt64 && x == best[g] {
			best[g], e.seen[g] = x, 1
		}
	}
	return true
}

func smallest(vals []int64, mask int64) int64 {
	best := vals[0] ^ mask
	for _, x := range vals {
		best = min(best, x^mask)
	}
	return best
}

func (e *minMax) add(g int32, key int64) {
	e.best[g] = min(e.best[g], key)
	e.seen[g] = 1
}

func (e *minMax) Merge(r *accum.Rows, state []*batch.Vector) error { return e.Update(r, state) }

func (e *minMax) Absorb(other accum.State, from, to []int32) error {
	o := other.(*minMax)
	for i, g := range from {
		if o.seen[g] != 0 {
			e.add(to[i], o.best[g])
		}
	}
	return nil
}

func (e *minMax) AppendState(out []*batch.Builder, groups []int32) { e.emit(out[0], groups) }

func (e *minMax) Result(out *batch.Builder, groups []int32) error {
	e.emit(out, groups)
	return nil
}

func (e *minMax) emit(out *batch.Builder, groups []int32) {
	mask := e.mask()
	if !e.float {
		values := out.Int64s(e.seen, groups)
		for i, g := range groups {
			values[i] = e.best[g] ^ mask
		}
		return
	}
	for _, g := range groups {
		if e.seen[g] == 0 {
			out.Null()
		} else {
			out.Float64(accum.FloatFromKey(e.best[g] ^ mask))
		}
	}
}

// wideMinMax is minMax for 128-bit decimals.
type wideMinMax struct {
	in   accum.Loader[decimal.Int128]
	best []decimal.Int128
	seen []byte
	max  bool
}

func (e *wideMinMax) Grow(n int)   { e.best, e.seen = accum.Grow(e.best, n), accum.Grow(e.seen, n) }
func (e *wideMinMax) Bytes() int64 { return int64(17*cap(e.best)) + 2*e.in.Bytes() }

func (e *wideMinMax) add(g int32, x decimal.Int128) {
	if e.seen[g] == 0 || e.max == e.best[g].Less(x) {
		e.best[g] = x
	}
	e.seen[g] = 1
}

func (e *wideMinMax) Update(r *accum.Rows, args []*batch.Vector) error {
	f := e.in.Load(r, args[0])
	for i, g := range f.Groups[:min(len(f.Groups), len(f.Values))] {
		e.add(g, f.Values[i])
	}

	from := int32(0)
	for _, run := range f.Runs {
		for _, x := range f.Values[from:run.End] {
			e.add(run.Group, x)
		}
		from = run.End
	}
	return nil
}

func (e *wideMinMax) Merge(r *accum.Rows, state []*batch.Vector) error { return e.Update(r, state) }

func (e *wideMinMax) Absorb(other accum.State, from, to []int32) error {
	o := other.(*wideMinMax)
	for i, g := range from {
		if o.seen[g] != 0 {
			e.add(to[i], o.best[g])
		}
	}
	return nil
}

func (e *wideMinMax) AppendState(out []*batch.Builder, groups []int32) {
	for _, g := range groups {
		if e.seen[g] == 0 {
			out[0].Null()
			continue
		}
		out[0].Int128(e.best[g])
	}
}

func (e *wideMinMax) Result(out *batch.Builder, groups []int32) error {
	e.AppendState([]*batch.Builder{out}, groups)
	return nil
}
