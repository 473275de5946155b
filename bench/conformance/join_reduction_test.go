package conformance_test

import (
	"fmt"
	"testing"

	"github.com/assaydb/assay/bench/conformance"
	"github.com/assaydb/assay/planner"
)

// The plan without rules reads all rows, and must agree.
func TestKeysOfACohortReachTheOtherSide(t *testing.T) {
	columns := []string{"p INT", "day INT", "v DECIMAL(6,2)"}
	results := conformance.Table{Name: "r", Columns: columns, Rows: []string{",1,2.5", ",7,3.5"}}
	for i := range 6000 {
		results.Rows = append(results.Rows, fmt.Sprintf("%d,%d,%d.25", i*7%2000, i%11, i%97))
	}
	cohort := conformance.Table{Name: "c", Columns: columns, Rows: []string{"3,5,1", "3,9,1", "1999,0,1", "-4,5,1", ",5,1"}}
	p, reductions := newPlans(t, results, cohort), wayNamed("reduced by the other's keys")

	const means = "(SELECT p, AVG(v) m, COUNT(*) n FROM r GROUP BY p) x"
	for _, c := range []struct {
		reduced bool
		sql     string
	}{
		{true, "SELECT * FROM c ASOF LEFT JOIN r ON r.p = c.p AND r.day <= c.day"},
		{true, "SELECT * FROM c LEFT JOIN r ON r.p <=> c.p"},
		{true, "SELECT * FROM c LEFT JOIN r ON r.p = c.p AND r.day = c.day"},
		{true, "SELECT * FROM c WHERE NOT EXISTS (SELECT 1 FROM r WHERE r.p = c.p AND r.day > c.day)"},
		{true, "SELECT * FROM " + means + " JOIN c USING (p)"},
		{true, "SELECT *, (SELECT COUNT(*) FROM r WHERE r.p = c.p) FROM c"},
		{true, "WITH s AS (SELECT p, MAX(day) d FROM c GROUP BY p) " +
			"SELECT * FROM s LEFT JOIN " + means + " USING (p) WHERE d >= (SELECT MIN(d) FROM s)"},
		{true, "SELECT * FROM c JOIN (SELECT p, SUM(v) OVER (PARTITION BY p ORDER BY day) FROM r) x USING (p)"},
		{true, "SELECT * FROM c ASOF JOIN (SELECT p, day, RANK() OVER (PARTITION BY day ORDER BY v) FROM r) x " +
			"ON x.p = c.p AND x.day < c.day"},
		{false, "SELECT * FROM c JOIN r USING (p)"},
		{false, "SELECT * FROM c WHERE p NOT IN (SELECT p FROM r)"},
		{false, "SELECT COUNT(*), SUM(n) FROM " + means + " LEFT JOIN c USING (p)"},
	} {
		before := reductions.Hits()
		if p.ask(c.sql); reductions.Hits() > before != c.reduced {
			t.Errorf("%s\nshould be reduced: %v", c.sql, c.reduced)
		}
	}
	p.ask("SELECT * FROM c LEFT JOIN (SELECT p, SUM(v) FROM r GROUP BY p WITH ROLLUP) x ON x.p <=> c.p")
	p.ask("SELECT * FROM c LEFT JOIN (SELECT * FROM r ORDER BY v, p, day LIMIT 4000) x USING (p)")
	p.ask("SELECT COUNT(*), SUM(r.v) FROM c FULL JOIN r USING (p)")

	p.yieldsToMaxBytes("SELECT SUM(r.v) FROM c ASOF JOIN r USING (p, day)")
}

// yieldsToMaxBytes checks that a query runs within the bytes that it needs without a second scan.
func (p plans) yieldsToMaxBytes(sql string) {
	t := p.t
	t.Helper()
	var once int64
	plan := askRows(t, p.one, "SET STATEMENT assay_disable = 'eager' FOR EXPLAIN "+sql)
	if _, err := fmt.Sscanf(plan[0], "estimate: bytes=%d", &once); err != nil {
		t.Fatal(plan[0], err)
	}
	if _, _, err := p.one.Ask(t.Context(), &planner.Request{SQL: sql, MaxBytes: once}); err != nil {
		t.Errorf("the second scan does not yield to max_bytes: %v", err)
	}
}
