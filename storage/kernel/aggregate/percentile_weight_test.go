package aggregate_test

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/kernel/aggregate"
	"github.com/assaydb/assay/storage/kernel/aggregate/accum"
	"github.com/assaydb/assay/storage/schema"
)

// weightedPercentile divides rows of (value, weight) between two states, and combines those in three ways: as threads,
// nodes and a spill file do.
func weightedPercentile(t *testing.T, rows [][2]int64, fraction float64, way int) (int64, error) {
	t.Helper()
	spec, err := aggregate.Resolve("percentile_disc", []schema.Type{schema.TypeInt64, schema.TypeInt64}, false,
		[]schema.Value{schema.FloatValue(fraction)}, nil)
	if err != nil {
		t.Fatal(err)
	}

	empty := func() accum.State {
		state, err := aggregate.New(spec)
		if err != nil {
			t.Fatal(err)
		}
		state.Grow(1)
		return state
	}

	var halves []accum.State
	for _, half := range [][][2]int64{rows[:len(rows)/2], rows[len(rows)/2:]} {
		values, weights := batch.NewBuilder(schema.TypeInt64, len(half)), batch.NewBuilder(schema.TypeInt64, len(half))
		for _, row := range half {
			values.Int64(row[0])
			weights.Int64(row[1])
		}
		state := empty()
		args := []*batch.Vector{values.Finish(), weights.Finish()}
		if err := state.Update(&accum.Rows{Len: len(half)}, args); err != nil {
			return 0, err
		}
		halves = append(halves, state)
	}

	whole := halves[0]
	switch way {
	case 0:
		err = whole.Absorb(halves[1], all(1), all(1))
	case 1:
		partial := batch.NewBuilder(schema.TypeBinary, 1)
		halves[1].AppendState([]*batch.Builder{partial}, all(1))
		err = whole.Merge(&accum.Rows{Len: 1}, []*batch.Vector{partial.Finish()})
	default:
		whole, err = empty().(accum.Selector).Select(func(visit func(accum.State)) error {
			visit(halves[0])
			visit(halves[1])
			return nil
		})
	}
	if err != nil {
		return 0, err
	}
	out := batch.NewBuilder(spec.Result, 1)
	if err := whole.Result(out, all(1)); err != nil {
		return 0, err
	}
	return out.Finish().Int64(0), nil
}

func TestWeightRepeatsItsValue(t *testing.T) {
	r := rand.New(rand.NewPCG(7, 9))
	for i := range 300 {
		var rows [][2]int64
		var repeated []int64
		for range 1 + r.IntN(60) {
			value, weight := r.Int64N(80)-40, 1+r.IntN(9)
			rows = append(rows, [2]int64{value, int64(weight)})
			repeated = append(repeated, slices.Repeat([]int64{value}, weight)...)
		}
		slices.Sort(repeated)

		percent := r.IntN(101)
		want := repeated[max((percent*len(repeated)+99)/100-1, 0)]
		if got, err := weightedPercentile(t, rows, float64(percent)/100, i%3); err != nil || got != want {
			t.Fatalf("percentile %d of %v is %d, %v; want %d", percent, rows, got, err, want)
		}
	}
}

func TestWeightsOutOfRange(t *testing.T) {
	for _, rows := range [][][2]int64{{{1, 0}}, {{1, -1}}, {{1, 1 << 62}}, {{1, 1 << 50}, {2, 1}}} {
		for way := range 2 {
			_, err := weightedPercentile(t, rows, 0.5, way)
			if e := errs.As(err); e == nil || e.Code != "out-of-range" {
				t.Errorf("%v: %v", rows, err)
			}
		}
	}
}
