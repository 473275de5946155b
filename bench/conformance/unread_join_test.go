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

// A left join whose right side nobody reads is left out only if it repeats no row.
func TestUnreadLeftJoins(t *testing.T) {
	r := rand.New(rand.NewPCG(12, 27))
	one := func(list ...string) string { return list[r.IntN(len(list))] }
	table := conformance.Table{Name: "t", Columns: []string{"id INT", "a INT", "b TEXT", "x DOUBLE"}}
	for i := range 60 {
		table.Rows = append(table.Rows,
			fmt.Sprintf("%d,%s,%s,%s", i, one("1", "2", "3", ""), one("1", "01", "2", ""), one("0", "-0", "1", "")))
	}
	a := node(t, t.TempDir(), "2")
	if err := a.Create(t.Context(), table); err != nil {
		t.Fatal(err)
	}

	dropped := 0
	queries := testtier.Size(t, 60, 400)
	for range queries {
		lookup := one(
			"SELECT DISTINCT a, b FROM t", "SELECT a, MAX(b) AS b FROM t GROUP BY a", "SELECT a, b FROM t GROUP BY a, b, x",
			"SELECT a DIV 2 AS a, b FROM t GROUP BY t.a, b", "SELECT a, b FROM t GROUP BY a, b WITH ROLLUP",
			"SELECT COUNT(*) % 2 AS a, b FROM t GROUP BY b HAVING MIN(id) > 0", "SELECT MIN(a) AS a, MIN(b) AS b FROM t",
			"SELECT DISTINCT x AS a, '1' AS b FROM t ORDER BY 1 LIMIT 2", "SELECT a, b FROM t",
		)
		condition := func() string {
			return one("l.a = t.a", "t.a + 1 = l.a", "l.b <=> t.b", "l.b = t.b", "l.b = t.a", "l.a = l.a", "l.a = 1",
				"l.a <=> t.x", "l.a > t.a", "(l.a = t.a OR t.id = 3)")
		}
		sql := "WITH l AS (" + lookup + ") SELECT t.id, COUNT(*) FROM t LEFT JOIN l ON " + condition() + " AND " + condition() +
			one("", " WHERE t.a IN (SELECT a FROM l)", " JOIN l m ON m.b = t.b") + " GROUP BY t.id ORDER BY t.id"

		got := askRows(t, a, sql)
		if !strings.Contains(strings.Join(askRows(t, a, "EXPLAIN "+sql), ""), "join left") {
			dropped++
		}
		a.Debug = planner.Debug{NoRules: true}
		want := resultText(t, a, sql, true)
		if a.Debug = (planner.Debug{}); !slices.Equal(got, want) {
			t.Errorf("%s\n  got  %.200q\n  want %.200q", sql, got, want)
		}
	}
	if dropped < queries/10 || dropped > queries*3/4 {
		t.Errorf("%d of %d joins were left out", dropped, queries)
	}
}
