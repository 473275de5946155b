package conformance_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/assaydb/assay/bench/conformance"
	"github.com/assaydb/assay/planner"
	"github.com/assaydb/assay/storage/testtier"
)

// totalsStatement draws up to three windows over the visits of eager.slt, most of them totals.
func totalsStatement(r *rand.Rand) string {
	one := func(list ...string) string { return list[r.IntN(len(list))] }
	list := []string{"hospital", "age"}
	for i := range 1 + r.IntN(3) {
		call := one("COUNT(*)", "SUM(cost)", "cost - AVG(cost)", "MAX(day)", "COUNT(DISTINCT age)", "SUM(age / 7)",
			"STDDEV_SAMP(ratio)", "MIN(hospital)", "age / SUM(age * 2)")
		over := one("", "PARTITION BY hospital", "PARTITION BY age", "PARTITION BY NULLIF(hospital, 'H1'), age > 40",
			"PARTITION BY IF(age > 50, '', IF(age > 30, ' ', NULL))", "PARTITION BY YEAR(day)", "PARTITION BY ratio",
			"PARTITION BY age / 3", "PARTITION BY hospital ORDER BY age",
			"ORDER BY age ROWS BETWEEN UNBOUNDED PRECEDING AND UNBOUNDED FOLLOWING")
		list = append(list, fmt.Sprintf("%s OVER (%s) AS w%d", call, over, i))
	}

	from := one("visits", "visits", "(SELECT * FROM visits ORDER BY age, cost, day LIMIT 5) v",
		"(SELECT * FROM visits QUALIFY RANK() OVER (PARTITION BY hospital ORDER BY age) = 1) v")
	sql := "SELECT " + strings.Join(list, ", ") + " FROM " + from + one("", "", " WHERE cost > 1", " WHERE age > 999")
	return one(sql, "SELECT * FROM ("+sql+") q WHERE age > 40", "SELECT COUNT(w0), MAX(w0) FROM ("+sql+") q")
}

func TestWindowTotalsAsJoins(t *testing.T) {
	a, _ := eager(t)
	defer a.Close()
	three := *a
	spread(t, &three, 1)
	defer three.Cluster().Close()

	ask := func(a *conformance.Assay, sql string, d planner.Debug) []string {
		rows, _, err := a.Ask(t.Context(), &planner.Request{SQL: sql, Debug: d})
		if err != nil {
			t.Fatalf("%s: %v", sql, err)
		}
		return conformance.Render(rows, true, false)
	}
	statements := testtier.Size(t, 60, 400)
	r, joined := rand.New(rand.NewPCG(6, 2)), 0
	for range statements {
		sql := totalsStatement(r)
		want := ask(a, sql, planner.Debug{NoRules: true})
		for _, db := range []*conformance.Assay{a, &three} {
			if got := ask(db, sql, planner.Debug{}); !slices.Equal(got, want) {
				t.Fatalf("%s\n  got  %.300q\n  want %.300q", sql, got, want)
			}
		}
		if strings.Contains(strings.Join(ask(a, "EXPLAIN "+sql, planner.Debug{}), ""), "Hash join") {
			joined++
		}
	}
	if joined < statements/4 {
		t.Errorf("only %d of %d statements are planned as joins", joined, statements)
	}
}

func TestSecondScanYieldsToMaxBytes(t *testing.T) {
	a, _ := eager(t)
	defer a.Close()
	const sql = "SELECT age, SUM(cost) OVER (PARTITION BY hospital) FROM visits ORDER BY 1, 2"
	ask := func(req planner.Request) []string {
		rows, _, err := a.Ask(t.Context(), &req)
		if err != nil {
			t.Fatal(err)
		}
		return conformance.Render(rows, false, false)
	}
	estimate := func(d planner.Debug) (bytes int64) {
		plan := ask(planner.Request{SQL: "EXPLAIN " + sql, Debug: d})
		if _, err := fmt.Sscanf(plan[0], "estimate: bytes=%d", &bytes); err != nil {
			t.Fatal(plan[0], err)
		}
		return bytes
	}

	once, twice := estimate(planner.Debug{NoWindowJoin: true}), estimate(planner.Debug{})
	if twice <= once {
		t.Fatalf("the join reads %d bytes and the window %d", twice, once)
	}
	if got, want := ask(planner.Request{SQL: sql, MaxBytes: once}), ask(planner.Request{SQL: sql}); !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
