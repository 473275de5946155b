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

// skewedTable has a few frequent keys and many rare ones. In every other batch, each comes in a run.
func skewedTable(r *rand.Rand, rows int) *memory {
	const batchRows = 400
	m := &memory{table: tableOf(), failAt: -1}
	for len(m.batches)*batchRows < rows {
		var values [][]schema.Value
		for len(values) < batchRows {
			key := int64(math.Pow(10_000, math.Sqrt(r.Float64())))
			for range 1 + len(m.batches)%2*r.IntN(6) {
				row := drawRow(r, rows)
				row[colKey], row[colPatient] = schema.IntValue(schema.TypeInt64, key), schema.TextValue(fmt.Sprint("é", key))
				values = append(values, row)
			}
		}
		m.batches = append(m.batches, makeBatch(r, m.table, values))
	}
	return m
}

// frequentGroups returns a GROUP BY with a HAVING, a LIMIT or both on its counts. Not all of them spare any group.
func frequentGroups(t *testing.T, r *rand.Rand) fragment.Node {
	hour := []schema.Type{schema.TypeInt64}
	agg := &fragment.Aggregate{
		Input: scanOf(colHospital, colTest, colPatient, colKey, colHour), Mode: fragment.Complete,
		Keys: [][]int{{colKey}, {colPatient}, {colKey, colPatient}}[r.IntN(3)],
		Calls: []fragment.AggregateCall{
			call(t, "count", false, nil, nil), call(t, "count", true, nil, hour, colHour),
			call(t, "sum", false, nil, hour, colHour),
		},
	}
	test := func() expr.Expr {
		c, op := len(agg.Keys)+r.IntN(3), []string{">", ">", ">=", "=", "<"}[r.IntN(5)]
		limit := &expr.Literal{Value: schema.IntValue(schema.TypeInt64, r.Int64N(9))}
		return must(expr.NewCall(op, &expr.Column{Index: c, Typ: agg.Fields()[c].Type}, limit))
	}

	plan := []fragment.Node{
		agg, &fragment.Filter{Input: agg, Cond: test()},
		&fragment.Filter{Input: agg, Cond: must(expr.NewLogic(expr.And, test(), test()))},
		&fragment.Filter{Input: agg, Cond: must(expr.NewLogic(expr.Or, test(), test()))},
	}[r.IntN(4)]
	keys := []fragment.SortKey{{Column: len(agg.Keys) + r.IntN(5)/2, Desc: r.IntN(5) > 0}, {Column: 0}}
	return &fragment.Sort{Input: plan, Keys: keys, Limit: []int64{-1, 1, 3, 20}[r.IntN(4)]}
}

func TestRareGroupsChangeNoResult(t *testing.T) {
	table := skewedTable(rand.New(rand.NewPCG(5, 1)), 30_000)
	for seed := range testRows(80) {
		r := rand.New(rand.NewPCG(uint64(seed), 3))
		plan := frequentGroups(t, r)
		want, _ := run(t, operator.Env{Storage: table, Parallelism: 1, Debug: operator.Debug{NoRowLogs: true}}, plan)
		got, _ := run(t, operator.Env{
			Storage: table, Parallelism: 1 + r.IntN(3), Debug: operator.Debug{LogGroups: 1 + r.IntN(600)},
		}, plan)
		if !slices.Equal(got, want) {
			t.Errorf("seed %d: %s", seed, firstDifference(got, want))
		}
	}
}

// A sum that overflows is an error even in a group that HAVING rejects.
func TestRareGroupsKeepErrors(t *testing.T) {
	in := &fragment.Values{Names: []string{"k", "x"}, Types: []schema.Type{schema.TypeInt64, schema.TypeDouble}}
	for k := range int64(4000) {
		row := []schema.Value{schema.IntValue(schema.TypeInt64, min(k, 3998)<<40), schema.FloatValue(math.MaxFloat64)}
		in.Rows = append(in.Rows, row)
	}
	three := &expr.Literal{Value: schema.IntValue(schema.TypeInt64, 3)}
	plan := &fragment.Filter{
		Cond: must(expr.NewCall(">=", &expr.Column{Index: 1, Typ: schema.TypeInt64}, three)),
		Input: &fragment.Aggregate{
			Input: in, Keys: []int{0}, Mode: fragment.Complete,
			Calls: []fragment.AggregateCall{call(t, "count", false, nil, nil), call(t, "sum", false, nil, in.Types[1:], 1)},
		},
	}

	_, _, want := tryRun(operator.Env{Parallelism: 1, Debug: operator.Debug{NoLateGroups: true}}, plan)
	_, _, got := tryRun(operator.Env{Parallelism: 1, Debug: operator.Debug{BatchRows: 100, LogGroups: 1}}, plan)
	if want == nil || fmt.Sprint(got) != want.Error() {
		t.Errorf("error %v, want %v", got, want)
	}
}
