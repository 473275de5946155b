package quantile

import (
	"github.com/assaydb/assay/storage/decimal"
	"github.com/assaydb/assay/storage/kernel/aggregate/accum"
	"github.com/assaydb/assay/storage/schema"
)

// Config describes one percentile.
type Config struct {
	Name        string // of the SQL function, for errors
	Arg, Result schema.Type
	Num, Den    decimal.Int128 // the fraction, from 0 to 1; Den is at most 10^18
	Discrete    bool           // return an input value rather than interpolating
	KeepWide    bool           // store 128-bit decimals in full, however small they are
}

func newInterpolator(c Config) interpolator {
	return interpolator{name: c.Name, arg: c.Arg, result: c.Result, at: position{c.Num, c.Den, c.Discrete}}
}

// New returns an empty state.
func New(c Config) accum.State {
	o := newInterpolator(c)
	switch c.Arg.Class() {
	case schema.ClassInt128:
		q := newWideState(o)
		if c.KeepWide {
			q.widen()
		}
		return q
	case schema.ClassFloat64:
		return &numberState{interpolator: o, floats: &accum.Loader[float64]{Payload: accum.Float64s}}
	case schema.ClassBytes:
		return &genericState[string]{interpolator: o, codec: accum.TextCodec{}}
	}

	return &numberState{
		interpolator: o,
		in:           accum.Loader[int64]{Payload: accum.Int64s},
		unsigned:     c.Arg.Kind == schema.Uint64,
	}
}
