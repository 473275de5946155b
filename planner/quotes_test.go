package planner_test

import (
	"testing"

	"github.com/assaydb/assay/planner"
)

// TestAnsiQuotes checks that "x" is a name when that is asked for, and stays one in a view that others read.
func TestAnsiQuotes(t *testing.T) {
	n := newNode(t, false)
	loadResults(t, n)
	for _, c := range []struct {
		sql  string
		ansi bool
		want string
	}{
		{`SELECT "a word" FROM results LIMIT 1`, false, "a word"},
		{`SELECT "hospital" FROM results LIMIT 1`, true, "H1"},
		{`CREATE VIEW wards AS SELECT MIN("hospital") AS "the first", '"x"' AS b FROM "results"`, true, ""},
		{"SELECT * FROM wards", false, `H1|"x"`},
		{`SELECT "the first" FROM wards`, true, "H1"},
	} {
		rows, _, err := texts(t.Context(), n.engine, &planner.Request{SQL: c.sql, AnsiQuotes: c.ansi})
		if err != nil || joined(rows) != c.want {
			t.Errorf("%s with ansi quotes %t: %q, %v", c.sql, c.ansi, joined(rows), err)
		}
	}
}
