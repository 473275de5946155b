package quantile

import (
	"math"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/kernel/aggregate/accum"
	"github.com/assaydb/assay/storage/schema"
)

// unitsPerWeight turns a DOUBLE weight into a count, so that sums are exact in any order. A discrete percentile does
// not change if all weights are multiplied by one number.
const unitsPerWeight = 10_000

// weightedState computes a discrete percentile of 64-bit values, whose weights are the second argument.
type weightedState struct{ *numberState }

// NewWeighted returns an empty state for the arguments (value, weight). The weight is a BIGINT or a DOUBLE. The
// percentile must be discrete.
func NewWeighted(c Config) accum.State { return weightedState{newNumberState(newInterpolator(c))} }

func (q weightedState) Update(r *accum.Rows, args []*batch.Vector) error {
	q.invalidate()
	values, weights := args[0], args[1]
	var err error
	r.Each(values, func(row int, g int32) {
		if err != nil || weights.IsNull(row) {
			return
		}
		var count int64
		if count, err = countOf(weights, row); err == nil {
			q.counts.addAll(g, []int64{q.key(values, row)}, []int64{count})
			err = q.checkTotal(g)
		}
	})
	return err
}

func (q weightedState) Merge(r *accum.Rows, state []*batch.Vector) error {
	q.invalidate()
	var err error
	r.Each(state[0], func(row int, g int32) {
		switch {
		case err != nil:
		case q.mergeState(g, state[0].Bytes(row)):
			err = q.checkTotal(g)
		default:
			err = accum.CorruptState("percentile")
		}
	})
	return err
}

func (q weightedState) Absorb(other accum.State, from, to []int32) error {
	if err := q.numberState.Absorb(other, from, to); err != nil {
		return err
	}
	for _, g := range to[:len(from)] {
		if err := q.checkTotal(g); err != nil {
			return err
		}
	}
	return nil
}

func countOf(weights *batch.Vector, row int) (int64, error) {
	var weight, count float64
	if weights.Type.Kind == schema.Double {
		weight = weights.Float64(row)
		count = math.Round(weight * unitsPerWeight)
	} else {
		weight = float64(weights.Int64(row))
		count = weight
	}

	switch {
	case weight < 1 || math.IsNaN(weight):
		e := errs.New(errs.Meaning, "out-of-range",
			"the weights of APPROX_PERCENTILE and PERCENTILE_DISC must be at least 1")
		e.MySQL = 1690
		return 0, e.WithHint("write APPROX_PERCENTILE(x, 1000 * weight, 0.5) FILTER (WHERE weight > 0): " +
			"a common factor changes nothing, and there is no argument for the accuracy")
	case count > maxCountedRows:
		return 0, errWeightsTooLarge()
	}
	return int64(count), nil
}

// checkTotal keeps a group within what a partial state may claim.
func (q weightedState) checkTotal(g int32) error {
	if int(g) < len(q.counts.groups) && q.counts.groups[g].rows > maxCountedRows {
		return errWeightsTooLarge()
	}
	return nil
}

func errWeightsTooLarge() error {
	e := errs.New(errs.Meaning, "out-of-range", "the weights of a percentile add up to too much")
	e.MySQL = 1690
	return e.WithHint("integers may add up to 10^15 in each group, and other weights to 10^11; round or divide them")
}
