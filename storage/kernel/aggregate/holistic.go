package aggregate

import (
	"github.com/assaydb/assay/storage/decimal"
	"github.com/assaydb/assay/storage/kernel/aggregate/accum"
	"github.com/assaydb/assay/storage/kernel/aggregate/distinct"
	"github.com/assaydb/assay/storage/kernel/aggregate/quantile"
	"github.com/assaydb/assay/storage/schema"
)

// newQuantile implements MEDIAN, PERCENTILE_CONT and PERCENTILE_DISC.
func newQuantile(s Spec) (accum.State, []schema.Type) {
	if HasWeight(s) {
		return quantile.NewWeighted(quantileConfig(s)), []schema.Type{schema.TypeBinary}
	}
	return quantile.New(quantileConfig(s)), []schema.Type{schema.TypeBinary}
}

// NewPicker computes a percentile from values that are already in order. It leaves DISTINCT to the caller.
func NewPicker(s Spec) *quantile.Picker { return quantile.NewPicker(quantileConfig(s)) }

func quantileConfig(s Spec) quantile.Config {
	c := quantile.Config{
		Name:     s.Name,
		Arg:      s.Args[0],
		Result:   s.Result,
		Num:      decimal.FromInt64(1),
		Den:      decimal.FromInt64(2),
		Discrete: s.Name == "percentile_disc",
		KeepWide: s.NoEstimates,
	}
	if len(s.Params) > 0 {
		c.Num, c.Den, _ = fraction(s.Params[0])
	}
	return c
}

// newDistinct implements an aggregate with DISTINCT. newState constructs the same aggregate without it.
func newDistinct(s Spec, newState func(Spec) (accum.State, []schema.Type)) (accum.State, []schema.Type) {
	s.Distinct = false
	c := distinct.Config{Args: s.Args, KeepRepeats: s.KeepRepeats}
	if s.Name == "count" {
		c.FromCounts = func(counts []int64) accum.State { return &count{n: counts} }
	} else {
		c.NewPlain = func() accum.State {
			st, _ := newState(s)
			return st
		}
	}
	return distinct.New(c), []schema.Type{schema.TypeBinary}
}
