package planner_test

import (
	"fmt"
	"strconv"
	"testing"

	"github.com/assaydb/assay/planner"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/errs"
)

// queryAllWays runs a statement under every planner configuration and returns its result.
func (n *node) queryAllWays(t *testing.T, sql string) string {
	t.Helper()
	out := ""
	for i, d := range []planner.Debug{
		{}, {NoMetadata: true}, {NoRules: true, NoPrune: true}, {NoMetadata: true, LazySegments: 1},
	} {
		rows, _, err := texts(t.Context(), n.engine, &planner.Request{SQL: sql, Debug: d})
		if err != nil {
			t.Fatalf("%s: %v", sql, err)
		}
		if i > 0 && joined(rows) != out {
			t.Errorf("%s with %+v gave %s, else %s", sql, d, joined(rows), out)
		}
		out = joined(rows)
	}
	return out
}

// TestAsOf reads past and current versions of a table in one query.
func TestAsOf(t *testing.T) {
	n := newNode(t, false)
	n.propose(t, &catalog.PutTable{Table: resultsTable()})
	var at []uint64
	for _, count := range []int{10, 20, 30} {
		n.load(t, "results", "A1", "2025-01", rowsOf(1, 1, count))
		at = append(at, n.catalog.Snapshot().Index())
	}

	for i, want := range []string{"10", "20", "30"} {
		if got := n.queryAllWays(t,
			fmt.Sprintf("SELECT COUNT(*) FROM results FOR VERSION AS OF %d", at[i])); got != want {
			t.Errorf("as of %d there were %s rows, want %s", at[i], got, want)
		}
	}

	both := fmt.Sprintf("SELECT COUNT(*), COUNT(then.taken) FROM results AS now LEFT JOIN results FOR VERSION AS OF "+
		"%d AS then ON now.taken = then.taken AND now.age = then.age WHERE now.age >= 0", at[0])
	if got := n.queryAllWays(t, both); got != "30|10" {
		t.Errorf("%s gave %s", both, got)
	}

	tab, _ := n.catalog.Snapshot().Table("results")
	n.propose(t, &catalog.RevertDelivery{
		Delivery: n.catalog.Snapshot().Slot(tab.ID, "A1", "2025-01")[0].ID, At: clock().UnixMicro(),
	})
	if got := n.queryAllWays(t, "SELECT COUNT(*) FROM results"); got != "20" {
		t.Errorf("after the revert there are %s rows", got)
	}

	before, after := clock().Add(-1).Format("2006-01-02 15:04:05"), clock().AddDate(0, 0, 1).Format("2006-01-02")
	if got := n.queryAllWays(t, "SELECT COUNT(*) FROM results FOR TIMESTAMP AS OF TIMESTAMP '"+after+"'"); got != "20" {
		t.Errorf("a day later there are %s rows", got)
	}
	if got := n.queryAllWays(t, "SELECT COUNT(*) FROM results FOR TIMESTAMP AS OF '"+before+"'"); got != "30" {
		t.Errorf("a second before the revert there were %s rows", got)
	}
	_, _, err := texts(t.Context(), n.engine, &planner.Request{SQL: "SELECT 1 FROM results FOR VERSION AS OF 1000000"})
	want(t, err, errs.Invalid, "index-ahead")
}

// TestSample checks that a sample has about its share of the rows, is the same however the statement is planned, and
// that a filter takes its rows out of the sample.
func TestSample(t *testing.T) {
	n := newNode(t, false)
	loadResults(t, n)
	number := func(sql string) int {
		k, err := strconv.Atoi(n.queryAllWays(t, sql))
		if err != nil {
			t.Fatal(err)
		}
		return k
	}
	all := number("SELECT COUNT(*) FROM results")
	for _, percent := range []int{0, 10, 50, 90, 100} {
		k := number(fmt.Sprintf("SELECT COUNT(*) FROM results TABLESAMPLE BERNOULLI (%d)", percent))
		if off := k - all*percent/100; off < -all/20 || off > all/20 {
			t.Errorf("%d percent of %d rows are %d", percent, all, k)
		}
	}

	const sample = "results TABLESAMPLE (50) REPEATABLE (3)"
	parts := number("SELECT COUNT(*) FROM "+sample+" WHERE age < 40") +
		number("SELECT COUNT(*) FROM "+sample+" WHERE age >= 40")
	if whole := number("SELECT COUNT(*) FROM " + sample); parts != whole {
		t.Errorf("filters leave %d rows of a sample of %d", parts, whole)
	}
	if n.queryAllWays(t, "SELECT * FROM "+sample+" ORDER BY taken, age LIMIT 5") == n.queryAllWays(t,
		"SELECT * FROM results TABLESAMPLE (50) REPEATABLE (4) ORDER BY taken, age LIMIT 5") {
		t.Error("the seed changes nothing")
	}
	n.queryAllWays(t, "SELECT taken FROM "+sample+" LIMIT 3")
}
