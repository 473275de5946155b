package conformance_test

import (
	"slices"
	"testing"

	"github.com/assaydb/assay/bench/conformance"
	"github.com/assaydb/assay/planner"
)

// A text that occurs under several sort keys is placed by the lowest.
func TestConcatOfManyDistinctTexts(t *testing.T) {
	a, _ := eager(t)
	defer a.Close()
	const numbers = "WITH RECURSIVE n (i) AS (SELECT 0 UNION ALL SELECT i + 1 FROM n WHERE i < 499) "
	var answers [2][]string
	for i, sql := range []string{
		"SELECT i % 2, GROUP_CONCAT(DISTINCT i * 7 % 41 ORDER BY i * 13 % 503) FROM n GROUP BY 1",
		"SELECT g, GROUP_CONCAT(x ORDER BY k) FROM " +
			"(SELECT i % 2 AS g, i * 7 % 41 AS x, MIN(i * 13 % 503) AS k FROM n GROUP BY 1, 2) q GROUP BY 1",
	} {
		rows, _, err := a.Ask(t.Context(), &planner.Request{SQL: numbers + sql})
		if err != nil {
			t.Fatal(err)
		}
		answers[i] = conformance.Render(rows, true, false)
	}
	if !slices.Equal(answers[0], answers[1]) {
		t.Errorf("got  %q\nwant %q", answers[0], answers[1])
	}
}
