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
	switch o := newInterpolator(c); c.Arg.Class() {
	case schema.ClassInt128:
		return decimalState{newDecimalState(o, c.KeepWide)}
	case schema.ClassBytes:
		return newTextState(o)
	default:
		return newNumberState(o)
	}
}
