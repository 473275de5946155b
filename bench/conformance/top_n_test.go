package conformance_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/assaydb/assay/bench/conformance"
	"github.com/assaydb/assay/planner"
	"github.com/assaydb/assay/storage/ways"
)

func wayNamed(part string) *ways.Counter {
	all := ways.All()
	return all[slices.IndexFunc(all, func(c *ways.Counter) bool { return strings.Contains(c.Way, part) })]
}

// Where the first key ties in most rows, the scan prunes pages by the later keys. That must not change the first rows.
func TestTopNPrunesByLaterKeys(t *testing.T) {
	r := rand.New(rand.NewPCG(12, 26))
	one := func(list ...string) string { return list[r.IntN(len(list))] }
	table := conformance.Table{Name: "t", Columns: []string{"id INT", "few INT", "code TEXT", "rising INT", "x DOUBLE"}}
	for i := range 150_000 {
		rising := fmt.Sprint(i / 1000)
		if i%40_000 == 39_999 {
			rising = ""
		}
		row := fmt.Sprintf("%d,%s,%s,%s,%de-1", i, one("0", "0", "1", ""), one("K", "NA1", ""), rising, -i/7)
		table.Rows = append(table.Rows, row)
	}
	a := node(t, t.TempDir(), "2")
	defer a.Close()
	if err := a.Create(t.Context(), table); err != nil {
		t.Fatal(err)
	}

	ask := func(sql string) []string {
		rows, _, err := a.Ask(t.Context(), &planner.Request{SQL: sql})
		if err != nil {
			t.Fatalf("%s: %v", sql, err)
		}
		return conformance.Render(rows, false, false)
	}
	later := wayNamed("later keys")
	before := later.Hits()
	for range 40 {
		keys := []string{one("few", "code"), one("id", "rising", "x", "rising + few", "-id"), "id"}
		for i := range keys {
			keys[i] += one("", " DESC") + one("", " NULLS FIRST", " NULLS LAST")
		}
		sql := "SELECT * FROM t" + one("", " WHERE id % 3 > 0") + " ORDER BY " + strings.Join(keys, ", ") +
			" LIMIT " + one("1", "10", "1000", "20 OFFSET 9000")
		if got, want := ask(sql), ask("SET STATEMENT assay_disable = 'top_n' FOR "+sql); !slices.Equal(got, want) {
			t.Errorf("%s\n  got  %.200q\n  want %.200q", sql, got, want)
		}
	}
	if later.Hits() == before {
		t.Error("no page was pruned")
	}
}
