package quantile_test

import (
	"math/rand/v2"
	"testing"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/decimal"
	"github.com/assaydb/assay/storage/kernel/aggregate"
	"github.com/assaydb/assay/storage/kernel/aggregate/accum"
	"github.com/assaydb/assay/storage/schema"
)

// TestSelectInPasses compares selection over the serialised parts of a state with the state's own result: at both
// ends, with ties, with counted values, and for an empty group.
func TestSelectInPasses(t *testing.T) {
	const groups, parts = 3, 4
	types := []schema.Type{schema.TypeInt64, schema.TypeUint64, schema.TypeDouble, schema.DecimalType(30, 2)}
	for seed := range 60 {
		rng, typ := rand.New(rand.NewPCG(uint64(seed), 6)), types[seed%4]
		fraction := schema.FloatValue([]float64{0, 0.0001, 0.5, 0.77, 1}[seed%5])
		spec, err := aggregate.Resolve("percentile_cont", []schema.Type{typ}, false, []schema.Value{fraction}, nil)
		succeed(t, err)

		whole := newState(t, spec, groups)
		for range 1 + rng.IntN(5) {
			col := batch.NewBuilder(typ, batch.MaxRows)
			for range batch.MaxRows {
				col.Value(anyValue(typ, rng.IntN([]int{2, 9000, 1 << 30}[seed%3])))
			}
			rows := accum.Rows{Len: batch.MaxRows, Runs: []accum.Run{{End: 1, Group: 2}, {End: batch.MaxRows}}}
			succeed(t, whole.Update(&rows, []*batch.Vector{col.Finish()}))
			if s, ok := whole.(accum.Shrinker); ok && rng.IntN(2) == 0 {
				s.Shrink()
			}
		}

		var states [parts]accum.State
		for p := range states {
			out := batch.NewBuilder(schema.TypeBinary, groups)
			whole.(accum.Divisible).AppendPart([]*batch.Builder{out}, accum.GroupIDs(groups), p, parts)
			states[p] = newState(t, spec, groups)
			succeed(t,
				states[p].Merge(&accum.Rows{Len: groups, Groups: accum.GroupIDs(groups)},
					[]*batch.Vector{out.Finish()}))
		}
		selected, err := newState(t, spec, groups).(accum.Selector).Select(func(visit func(accum.State)) error {
			for _, st := range states {
				visit(st)
			}
			return nil
		})
		succeed(t, err)

		out := batch.NewBuilder(spec.Result, 2*groups)
		succeed(t, selected.Result(out, accum.GroupIDs(groups)))
		succeed(t, whole.Result(out, accum.GroupIDs(groups)))
		for g, v := 0, out.Finish(); g < groups; g++ {
			if got, want := v.Value(g).String(), v.Value(groups+g).String(); got != want {
				t.Errorf("seed %d, group %d: %s, want %s", seed, g, got, want)
			}
		}
	}
}

// anyValue maps k to a number of the given type.
func anyValue(typ schema.Type, k int) schema.Value {
	x := uint64(k) * 0x9e3779b97f4a7c15
	return schema.Value{Type: typ, I: int64(x), F: float64(k) / 7, W: decimal.Int128{Hi: int64(k), Lo: x}}
}

func newState(t *testing.T, s aggregate.Spec, groups int) accum.State {
	t.Helper()
	st, err := aggregate.New(s)
	if err != nil {
		t.Fatal(err)
	}
	st.Grow(groups)
	return st
}

func succeed(t testing.TB, err error) {
	if err != nil {
		t.Helper()
		t.Fatal(err)
	}
}
