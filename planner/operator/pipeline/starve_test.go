package pipeline_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/assaydb/assay/planner/fragment"
	"github.com/assaydb/assay/planner/operator"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/testtier"
)

// limited returns a query with a memory limit on a node that has plenty.
func limited(t *testing.T, m *memory, threads int, bytes int64) operator.Env {
	grant := operator.NewGrant(1 << 30).Child(bytes)
	t.Cleanup(func() {
		if grant.Used() != 0 || grant.Peak() > 2*bytes {
			t.Errorf("limit %d: peak %d, %d bytes not given back", bytes, grant.Peak(), grant.Used())
		}
	})
	return operator.Env{Storage: m, Parallelism: threads, Memory: grant, TempDir: t.TempDir()}
}

func callOf(t *testing.T, name string, distinct bool, column int, params ...schema.Value) fragment.AggregateCall {
	return call(t, name, distinct, params, []schema.Type{tableOf().Columns[column].Type}, column)
}

func grouped(in fragment.Node, keys []int, calls ...fragment.AggregateCall) *fragment.Aggregate {
	return &fragment.Aggregate{Input: in, Keys: keys, Calls: calls, Mode: fragment.Complete}
}

// TestNoOperatorStarves puts each blocking operator on each other one, and sweeps the limit across the size at which
// the lower one just fits.
func TestNoOperatorStarves(t *testing.T) {
	m, number := newMemory(23, 8000, 500, false), manyCalls(t)[0]
	scan := func() fragment.Node { return scanOf(everyColumn...) }
	byKey := joinCase{keys: []int{colKey}}
	lower := map[string]fragment.Node{
		"window":   overRows(scan(), []int{colPatient}, nil, number),
		"sort":     &fragment.Sort{Input: scan(), Keys: []fragment.SortKey{{Column: colKey}}, Limit: -1},
		"join":     byKey.node(t, fragment.InnerJoin, scan(), scan()),
		"grouping": grouped(scan(), everyColumn, callOf(t, "count", true, colLong)),
	}
	slacks := []int64{0, -64 << 10, 64 << 10, 256 << 10}
	if testing.Short() {
		slacks = slacks[:1]
	}

	for below, in := range testtier.OneNameIn(t, 4, lower) {
		alone := operator.NewGrant(0)
		run(t, operator.Env{Storage: m, Parallelism: 1, Memory: alone}, in)
		for above, plan := range map[string]fragment.Node{
			"distinct": grouped(in, []int{colHospital}, callOf(t, "count", true, colPatient)),
			"median":   grouped(in, nil, callOf(t, "median", false, colKey)),
			"window":   overRows(in, []int{colHospital}, nil, number),
			"sort":     &fragment.Sort{Input: in, Keys: []fragment.SortKey{{Column: colValue}}, Limit: -1},
			"join":     byKey.node(t, fragment.SemiJoin, scan(), in),
		} {
			t.Run(above+" above "+below, func(t *testing.T) {
				want, _ := run(t, operator.Env{Storage: m, Parallelism: 1}, plan)
				for i, slack := range slacks {
					got, _ := run(t, limited(t, m, 1+i%2, alone.Peak()+slack), plan)
					if !slices.Equal(sorted(got), sorted(want)) {
						t.Errorf("%d bytes to spare: %s", slack, firstDifference(got, want))
					}
				}

				env := limited(t, m, 2, alone.Peak())
				env.Memory.Force(alone.Peak() / 2) // like the buffered rows of a common subplan
				defer env.Memory.Release(alone.Peak() / 2)
				if got, _ := run(t, env, plan); !slices.Equal(sorted(got), sorted(want)) {
					t.Errorf("beside buffered rows: %s", firstDifference(got, want))
				}
			})
		}
	}
}

// skewed has nearly unique values. Hour 0 has the first two thirds of the rows, and thousands of hours share the rest.
func skewed(batches int) *memory {
	const size = 4096
	m, rng := &memory{table: tableOf(), failAt: -1}, rand.New(rand.NewPCG(8, 8))
	for i := range batches {
		rows := make([][]schema.Value, size)
		for k := range rows {
			row := drawRow(rng, batches*size)
			row[colRatio] = schema.FloatValue(rng.NormFloat64())
			row[colHour] = schema.IntValue(schema.TypeInt64, int64(3*i/(2*batches))*rng.Int64N(20_000))
			rows[k] = row
		}
		m.batches = append(m.batches, makeBatch(rng, m.table, rows))
	}
	return m
}

// TestLargeGroupsSpill finishes groups whose values are several times the query's memory.
func TestLargeGroupsSpill(t *testing.T) {
	batches := 60
	if testing.Short() {
		batches = 15
	}

	m := skewed(batches)
	calls := []fragment.AggregateCall{
		callOf(t, "median", false, colRatio), callOf(t, "median", false, colValue), callOf(t, "median", true, colKey),
		callOf(t, "percentile_cont", false, colKey, schema.FloatValue(0.999)),
		callOf(t, "percentile_disc", false, colPatient, schema.FloatValue(0.3)),
		callOf(t, "count", true, colPatient), callOf(t, "sum", true, colRatio), callOf(t, "mode", false, colValue),
		callOf(t, "avg", false, colValue),
	}
	for _, keys := range testtier.OneIn(t, 3, [][]int{nil, {colHospital}, {colHour}}) {
		whole := grouped(scanOf(everyColumn...), keys, calls...)
		partial := grouped(whole.Input, keys, calls...)
		final := grouped(partial, make([]int, len(keys)), calls...)
		partial.Mode, final.Mode = fragment.Partial, fragment.Final

		want, _ := run(t, operator.Env{Storage: m, Parallelism: 1}, whole)
		for i, plan := range []fragment.Node{whole, final} {
			t.Run(fmt.Sprint(keys, i), func(t *testing.T) {
				got, stats := run(t, limited(t, m, 2, 1<<20), plan)
				if !slices.Equal(sorted(got), sorted(want)) || stats.SpilledBytes == 0 {
					t.Errorf("%d bytes spilled: %s", stats.SpilledBytes, firstDifference(got, want))
				}
			})
		}
	}
}

// TestMedianOfMillions uses a permutation of 0 to n-1, whose median is known.
func TestMedianOfMillions(t *testing.T) {
	const n = 1 << 21
	m := &memory{table: tableOf(), failAt: -1}
	for at := 0; at < n; at += batch.MaxRows {
		col := batch.NewBuilder(schema.TypeDouble, batch.MaxRows)
		for i := range batch.MaxRows {
			col.Float64(float64((at + i) * 1_000_003 % n))
		}
		m.batches = append(m.batches, &batch.Batch{Len: batch.MaxRows, Cols: []*batch.Vector{colRatio: col.Finish()}})
	}

	plan := grouped(scanOf(colRatio), nil, call(t, "median", false, nil, []schema.Type{schema.TypeDouble}, 0))
	got, stats := run(t, limited(t, m, 1, 16<<20), plan)
	if got[0] != schema.FloatValue((n-1)/2.0).String() || stats.SpilledBytes == 0 {
		t.Errorf("median %s, %d bytes spilled", got, stats.SpilledBytes)
	}
}

func TestMemoryErrorNamesAggregate(t *testing.T) {
	plan := grouped(scanOf(everyColumn...), nil, callOf(t, "median", false, colKey),
		callOf(t, "histogram", false, colKey))
	_, _, err := tryRun(limited(t, skewed(8), 1, 1<<20), plan)
	if err == nil || !strings.Contains(err.Error(), "HISTOGRAM of a large group") {
		t.Errorf("got %v", err)
	}
}
