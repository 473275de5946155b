package pipeline_test

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/assaydb/assay/planner/fragment"
	"github.com/assaydb/assay/planner/operator"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// orderedGroups returns GROUP BY keys ORDER BY some of them, with NULLS LAST as the planner writes it.
func orderedGroups(t *testing.T, r *rand.Rand) *fragment.Sort {
	keys := []int{colHospital, colTest, colPatient, colKey, colHour, colValue, colRatio, colLong}
	in := scanOf(keys...)
	r.Shuffle(len(keys), func(i, j int) { keys[i], keys[j] = keys[j], keys[i] })
	agg := &fragment.Aggregate{Input: in, Keys: keys[:1+r.IntN(3)], Mode: fragment.Complete}
	agg.Calls = append(agg.Calls, call(t, "count", false, nil, nil),
		call(t, "sum", false, nil, []schema.Type{schema.TypeDouble}, colRatio))

	p := &fragment.Project{Input: agg}
	sort := &fragment.Sort{Input: p, Limit: 1 + r.Int64N(40), Offset: r.Int64N(3)}
	for c, f := range agg.Fields() {
		column, desc := &expr.Column{Index: c, Typ: f.Type}, r.IntN(2) == 0
		exprs := []expr.Expr{must(expr.NewCall("is null", column)), column}[r.IntN(2):]
		for _, e := range exprs {
			sort.Keys = append(sort.Keys, fragment.SortKey{Column: len(p.Exprs), Desc: desc})
			p.Exprs, p.Names = append(p.Exprs, e), append(p.Names, "")
		}
	}
	sort.Keys = sort.Keys[:1+r.IntN(len(sort.Keys))]
	if r.IntN(4) == 0 {
		sort.Ties, sort.Offset = 1+r.IntN(len(sort.Keys)), 0
	}
	return sort
}

// Dropping the rows of groups beyond a limit changes neither which groups are first nor their aggregates.
func TestFirstGroups(t *testing.T) {
	tables := []*memory{newMemory(7, 4000, 217, true), inRuns(7, 4000, 300)}
	for seed := range testRows(200) {
		r := rand.New(rand.NewPCG(uint64(seed), 2))
		plan, table := orderedGroups(t, r), tables[seed%2]
		want, _ := run(t, operator.Env{Storage: table, Parallelism: 1, Debug: operator.Debug{NoLateGroups: true}}, plan)
		got, _ := run(t, operator.Env{
			Storage: table, Parallelism: 1 + r.IntN(3), TempDir: t.TempDir(),
			Debug: operator.Debug{LogGroups: 1 + r.IntN(100), SpillAlways: seed%5 == 0},
		}, plan)
		if !slices.Equal(got, want) {
			t.Errorf("seed %d: %s", seed, firstDifference(got, want))
		}
	}
}

// A sum that overflows is an error even in a group beyond the limit, whenever its rows arrive.
func TestFirstGroupsKeepErrors(t *testing.T) {
	in := &fragment.Values{Names: []string{"k", "x"}, Types: []schema.Type{schema.TypeInt64, schema.TypeDouble}}
	add := func(k int64, x float64) {
		in.Rows = append(in.Rows, []schema.Value{schema.IntValue(schema.TypeInt64, k), schema.FloatValue(x)})
	}
	for k := range int64(40_000) {
		add(k, 1)
	}
	add(39_000, math.MaxFloat64)
	add(39_000, math.MaxFloat64)
	plan := &fragment.Sort{Keys: []fragment.SortKey{{Column: 0}}, Limit: 3, Input: &fragment.Aggregate{
		Input: in, Keys: []int{0}, Mode: fragment.Complete,
		Calls: []fragment.AggregateCall{call(t, "sum", false, nil, in.Types[1:], 1)},
	}}

	_, _, want := tryRun(operator.Env{Parallelism: 1, Debug: operator.Debug{NoFirstGroups: true}}, plan)
	_, _, got := tryRun(operator.Env{Parallelism: 1, Debug: operator.Debug{BatchRows: 1000}}, plan)
	if want == nil || fmt.Sprint(got) != want.Error() {
		t.Errorf("error %v, want %v", got, want)
	}
}
