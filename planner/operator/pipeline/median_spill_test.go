package pipeline_test

import (
	"slices"
	"testing"

	"github.com/assaydb/assay/planner/fragment"
	"github.com/assaydb/assay/planner/operator"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/testtier"
)

// TestMedianSpillsUnderTinyGrant: the values of all groups do not fit into memory, those of one do.
func TestMedianSpillsUnderTinyGrant(t *testing.T) {
	testtier.Integration(t, "takes long")
	dec, dbl := []schema.Type{schema.DecimalType(12, 3)}, []schema.Type{schema.TypeDouble}
	checkSpillsWithSameResult(t, 4<<20, &fragment.Aggregate{
		Input: scanOf(colKey, colValue, colRatio), Keys: []int{0}, Mode: fragment.Complete,
		Calls: []fragment.AggregateCall{call(t, "median", false, nil, dec, 1), call(t, "median", false, nil, dbl, 2)},
	})
}

// TestMedianCountsUnderTinyGrant: the values of the only group fit in memory only as (value, count) pairs.
func TestMedianCountsUnderTinyGrant(t *testing.T) {
	testtier.Integration(t, "takes long")
	hour := &fragment.Aggregate{
		Input: scanOf(colHour), Mode: fragment.Complete,
		Calls: []fragment.AggregateCall{call(t, "median", false, nil, []schema.Type{schema.TypeInt64}, 0)},
	}
	m := newMemory(41, 1_500_000, 4096, false)
	want, _ := run(t, operator.Env{Storage: m, Parallelism: 1}, hour)
	grant := operator.NewGrant(2 << 20)
	got, _ := run(t, operator.Env{Storage: m, Parallelism: 2, Memory: grant, TempDir: t.TempDir()}, hour)
	if !slices.Equal(got, want) || grant.Used() != 0 {
		t.Errorf("got %v, want %v; %d bytes were not given back", got, want, grant.Used())
	}
}

// TestModeSpillsByValue: the values of the only group do not fit into memory.
func TestModeSpillsByValue(t *testing.T) {
	testtier.Integration(t, "takes long")
	dec, dbl := []schema.Type{schema.DecimalType(12, 3)}, []schema.Type{schema.TypeDouble}
	checkSpillsWithSameResult(t, 4<<20, &fragment.Aggregate{
		Input: scanOf(colKey, colValue, colRatio), Mode: fragment.Complete,
		Calls: []fragment.AggregateCall{
			call(t, "mode", false, nil, dbl, 2), call(t, "mode", false, nil, dec, 1),
			call(t, "arg_max", false, nil, append(dec, dbl...), 1, 2),
		},
	})
}

// checkSpillsWithSameResult runs an aggregation with ample and with little memory. The latter must spill and give the
// same result.
func checkSpillsWithSameResult(t *testing.T, memory int64, plan *fragment.Aggregate) {
	t.Helper()
	m := newMemory(41, 120_000, 4096, false)
	want, _ := run(t, operator.Env{Storage: m, Parallelism: 1}, plan)
	grant := operator.NewGrant(memory)
	got, stats := run(t, operator.Env{Storage: m, Parallelism: 2, Memory: grant, TempDir: t.TempDir()}, plan)
	if !slices.Equal(sorted(got), sorted(want)) {
		t.Errorf("%d rows, want %d: %s", len(got), len(want), firstDifference(got, want))
	}
	if stats.SpilledBytes == 0 {
		t.Error("nothing was spilled")
	}

	if grant.Used() != 0 {
		t.Errorf("%d bytes of the grant were not given back", grant.Used())
	}
}
