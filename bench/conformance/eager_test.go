package conformance_test

import (
	"errors"
	"slices"
	"testing"

	"github.com/assaydb/assay/bench/conformance"
	"github.com/assaydb/assay/planner"
)

// eager starts a node with the tables of eager.slt.
func eager(t *testing.T) (*conformance.Assay, *conformance.Script) {
	t.Helper()
	s, err := conformance.ReadScript(scriptDir + "eager.slt")
	if err != nil {
		t.Fatal(err)
	}

	a := node(t, t.TempDir(), "2")
	for _, b := range s.Blocks {
		if b.Kind != "table" {
			continue
		}
		if err := a.Create(t.Context(), b.Table); err != nil {
			t.Fatal(errors.Join(err, a.Close()))
		}
	}
	return a, s
}

// TestEagerPlans checks that enough queries in eager.slt actually use eager aggregation.
func TestEagerPlans(t *testing.T) {
	a, s := eager(t)
	defer a.Close()
	explain := func(sql string, d planner.Debug) [][]*string {
		rows, _, err := a.Ask(t.Context(), &planner.Request{SQL: "EXPLAIN " + sql, Debug: d})
		if err != nil {
			t.Fatal(err)
		}
		return rows
	}
	early := 0
	for _, b := range s.Blocks {
		if b.Kind != "query" {
			continue
		}
		with, without := conformance.Render(explain(b.SQL, planner.Debug{}), false, false),
			conformance.Render(explain(b.SQL, planner.Debug{NoEager: true}), false, false)
		if !slices.Equal(with, without) {
			early++
		}
	}

	if early < 10 {
		t.Errorf("%d questions are grouped below a join, at least 10 should be", early)
	}
}

// Strings too long for HISTOGRAM must not fail a query if the join drops their rows, even with eager aggregation.
func TestLongHistogramOfUnmatchedRows(t *testing.T) {
	a, _ := eager(t)
	defer a.Close()
	for _, sql := range []string{
		`CREATE TABLE notes AS SELECT hospital, age, CONCAT(cost, REPEAT('x', CASE WHEN hospital = 'H3' AND age = 70 ` +
			`THEN 800000 ELSE 1 END)) AS note FROM visits`,
		`SELECT w.ward, HISTOGRAM(n.note) FROM notes n JOIN wards w ON n.hospital = w.hospital AND w.least > n.age ` +
			`GROUP BY w.ward`,
	} {
		if _, _, err := a.Ask(t.Context(), &planner.Request{SQL: sql}); err != nil {
			t.Fatalf("%s: %v", sql, err)
		}
	}
}
