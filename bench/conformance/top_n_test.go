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

func askRows(t *testing.T, a *conformance.Assay, sql string) []string {
	t.Helper()
	return askRowsIn(t, a, "UTC", sql)
}

func askRowsIn(t *testing.T, a *conformance.Assay, zone, sql string) []string {
	t.Helper()
	rows, _, err := a.Ask(t.Context(), &planner.Request{SQL: sql, Zone: zone})
	if err != nil {
		t.Fatalf("%s: %v", sql, err)
	}
	return conformance.Render(rows, false, false)
}

// A top N's bound prunes pages by tied and computed keys, and below joins and unions. That must not change its rows.
func TestTopNBoundKeepsTheFirstRows(t *testing.T) {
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

	ask := func(sql string) []string { return askRows(t, a, sql) }
	sources := []string{
		"t", "t", "t WHERE id % 3 > 0", "t WHERE id NOT IN (SELECT id * 2 FROM t WHERE id > 74000)",
		"t JOIN (SELECT code, few AS other FROM t WHERE id < 9) d USING (code)",
		"t LEFT JOIN (SELECT id, code AS other FROM t WHERE few = 1) d USING (id)",
		"(SELECT id, few AS other FROM t WHERE id % 5 = 0) d LEFT JOIN (SELECT * FROM t WHERE few = 0) e USING (id)",
		"(WITH c AS (SELECT * FROM t) SELECT * FROM c UNION ALL SELECT -id, 1, code, few, NULL FROM c) u",
	}
	pruned := wayNamed("top-N prunes a page")
	before := pruned.Hits()
	for range 80 {
		keys := []string{
			one("few", "code", "few > 0", "CONCAT(code, few)", "x"), one("id", "rising", "x", "rising + few", "-id"), "id",
		}
		for i := range keys {
			keys[i] += one("", " DESC") + one("", " NULLS FIRST", " NULLS LAST")
		}
		sql := "SELECT * FROM " + one(sources...) + " ORDER BY " + strings.Join(keys[:1+r.IntN(3)], ", ") +
			" LIMIT " + one("1", "10", "1000", "20 OFFSET 9000", "20 OFFSET 66000")
		if got, want := ask(sql), ask("SET STATEMENT assay_disable = 'top_n' FOR "+sql); !slices.Equal(got, want) {
			t.Errorf("%s\n  got  %.200q\n  want %.200q", sql, got, want)
		}
	}
	if pruned.Hits() == before {
		t.Error("no page was pruned")
	}

	for range 12 { // a top N by rank cuts the window short, unless ABS hides the rank
		rank := one("ROW_NUMBER", "RANK", "DENSE_RANK") + "() OVER (" + one("", "PARTITION BY code ") + "ORDER BY " +
			one("rising", "x DESC", "few, rising DESC") + ")"
		sql := "SELECT id, " + rank + " AS n FROM t ORDER BY %s, id DESC LIMIT " + one("1", "10", "30 OFFSET 2000")
		if got, want := ask(fmt.Sprintf(sql, "n")), ask(fmt.Sprintf(sql, "ABS(n)")); !slices.Equal(got, want) {
			t.Errorf("%s\n  got  %.200q\n  want %.200q", sql, got, want)
		}
	}

	for range 12 { // a page by row number is a top N too, unless ABS hides its bound
		order := one("few", "code DESC", "rising NULLS LAST") + one(", rising", ", x DESC", ", rising DESC, few")
		sql := "SELECT id, n FROM (SELECT *, " + one("ROW_NUMBER", "RANK") + "() OVER (ORDER BY " + order +
			") AS n FROM t) q WHERE %s BETWEEN " + one("1 AND 1", "101 AND 1500") + " ORDER BY n, id"
		if got, want := ask(fmt.Sprintf(sql, "n")), ask(fmt.Sprintf(sql, "ABS(n)")); !slices.Equal(got, want) {
			t.Errorf("%s\n  got  %.200q\n  want %.200q", sql, got, want)
		}
	}
}
