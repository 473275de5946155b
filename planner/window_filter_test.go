package planner_test

import (
	"context"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/assaydb/assay/planner"
)

// A join's keys reach the scan below a window only through PARTITION BY, and only if no function can fail.
func TestJoinKeysPassWindows(t *testing.T) {
	n := newNode(t, false)
	loadResults(t, n)
	windowRows := regexp.MustCompile(`Window .* rows=(\d+)`)
	for window, filtered := range map[string]bool{
		"ROW_NUMBER() OVER (PARTITION BY code ORDER BY taken, age)":    true,
		"SUM(age) OVER (PARTITION BY age, code ORDER BY taken)":        true,
		"RANK() OVER (PARTITION BY age ORDER BY code)":                 false,
		"SUM(age * 1e0) OVER (PARTITION BY code ORDER BY taken, age)":  false,
		"LAG(code) OVER (PARTITION BY code, age ORDER BY taken, code)": true,
	} {
		numbered := "(SELECT code, " + window + " AS w FROM results) r"
		sql := "SELECT code, w FROM " + numbered + " WHERE code IN (SELECT MIN(code) FROM results WHERE age > 0)"
		got, err := resultText(context.Background(), n, sql, planner.Debug{})
		if err != nil {
			t.Fatal(err)
		}
		all, err := resultText(context.Background(), n, "SELECT code, w FROM "+numbered, planner.Debug{})
		if err != nil || len(got) == 0 {
			t.Fatal(got, err)
		}
		code, _, _ := strings.Cut(got[0], "|")
		want := slices.DeleteFunc(slices.Clone(all), func(row string) bool { return !strings.HasPrefix(row, code+"|") })
		if slices.Sort(got); !slices.Equal(got, slices.Sorted(slices.Values(want))) {
			t.Errorf("%s: %v, want %v", window, got, want)
		}

		plan, err := resultText(context.Background(), n, "EXPLAIN ANALYZE "+sql, planner.Debug{})
		if err != nil {
			t.Fatal(err)
		}
		rows, _ := strconv.Atoi(windowRows.FindStringSubmatch(strings.Join(plan, "\n"))[1])
		if rows < len(all) != filtered {
			t.Errorf("%s: the window has %d of %d rows", window, rows, len(all))
		}
	}
}
