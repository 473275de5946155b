package aggregate_test

import (
	"math/rand/v2"
	"testing"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/kernel/aggregate"
	"github.com/assaydb/assay/storage/schema"
)

// TestSelectInPasses compares selection over the serialised parts of a state with the state's own answer: at both
// ends, with ties, with counted values, and for an empty group.
func TestSelectInPasses(t *testing.T) {
	const groups, parts = 3, 4
	types := []schema.Type{schema.TypeInt64, schema.TypeUint64, schema.TypeDouble, schema.DecimalType(30, 2)}
	for seed := range 60 {
		rng, typ := rand.New(rand.NewPCG(uint64(seed), 6)), types[seed%4]
		fraction := schema.FloatValue([]float64{0, 0.0001, 0.5, 0.77, 1}[seed%5])
		spec, err := aggregate.Resolve("percentile_cont", []schema.Type{typ}, false, []schema.Value{fraction}, nil)
		succeed(t, err)

		whole := fresh(t, spec, groups)
		for range 1 + rng.IntN(5) {
			col := batch.NewBuilder(typ, batch.MaxRows)
			for range batch.MaxRows {
				col.Value(anyValue(typ, rng.IntN([]int{2, 9000, 1 << 30}[seed%3])))
			}
			rows := aggregate.Rows{Len: batch.MaxRows, Runs: []aggregate.Run{{End: 1, Group: 2}, {End: batch.MaxRows}}}
			succeed(t, whole.Update(&rows, []*batch.Vector{col.Finish()}))
			if s, ok := whole.(aggregate.Shrinker); ok && rng.IntN(2) == 0 {
				s.Shrink()
			}
		}

		var pieces [parts]aggregate.State
		for p := range pieces {
			out := batch.NewBuilder(schema.TypeBinary, groups)
			whole.(aggregate.Divisible).AppendPart([]*batch.Builder{out}, all(groups), p, parts)
			pieces[p] = fresh(t, spec, groups)
			succeed(t, pieces[p].Merge(&aggregate.Rows{Len: groups, Groups: all(groups)}, []*batch.Vector{out.Finish()}))
		}
		selected, err := fresh(t, spec, groups).(aggregate.Selector).Select(func(visit func(aggregate.State)) error {
			for _, st := range pieces {
				visit(st)
			}
			return nil
		})
		succeed(t, err)

		out := batch.NewBuilder(spec.Result, 2*groups)
		succeed(t, selected.Result(out, all(groups)))
		succeed(t, whole.Result(out, all(groups)))
		for g, v := 0, out.Finish(); g < groups; g++ {
			if got, want := v.Value(g).String(), v.Value(groups+g).String(); got != want {
				t.Errorf("seed %d, group %d: %s, want %s", seed, g, got, want)
			}
		}
	}
}
