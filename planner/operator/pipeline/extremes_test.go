package pipeline_test

import (
	"math"
	"slices"
	"testing"

	"github.com/assaydb/assay/planner/fragment"
	"github.com/assaydb/assay/planner/operator"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// TestGroupsOfWholeRanges groups by two columns, one with both 32-bit extremes in its dictionary. Neither may be
// mistaken for NULL.
func TestGroupsOfWholeRanges(t *testing.T) {
	integer := func(i int64) schema.Value { return schema.IntValue(schema.TypeInt64, i) }
	side := func(rows ...[]schema.Value) *fragment.Values {
		return &fragment.Values{
			Names: []string{"k", "i"}, Types: []schema.Type{schema.TypeInt64, schema.TypeInt64}, Rows: rows,
		}
	}
	key := []expr.Expr{&expr.Column{Index: 0, Name: "k", Typ: schema.TypeInt64}}
	for _, lowest := range []int64{math.MinInt32, math.MinInt32 + 1, math.MinInt32 - 1} {
		rows := side([]schema.Value{integer(1), integer(lowest)}, []schema.Value{integer(1), integer(math.MaxInt32)},
			[]schema.Value{integer(1), schema.NullValue(schema.TypeInt64)})
		plan := &fragment.Aggregate{
			Input: &fragment.HashJoin{
				Probe: side([]schema.Value{integer(1), integer(5)}), Build: rows, ProbeKeys: key, BuildKeys: key,
			},
			Keys: []int{1, 3}, Mode: fragment.Complete,
			Calls: []fragment.AggregateCall{call(t, "count", false, nil, nil)},
		}
		got, _ := run(t, operator.Env{Parallelism: 1}, plan)
		want := []string{"5|" + integer(lowest).String() + "|1", "5|2147483647|1", "5|NULL|1"}
		if slices.Sort(got); !slices.Equal(got, sorted(want)) {
			t.Errorf("from %d: %q, want %q", lowest, got, want)
		}
	}
}
