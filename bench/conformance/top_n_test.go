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
	for range testtier.Size(t, 8, 80) {
		keys := []string{
			one("few", "code", "few > 0", "CONCAT(code, few)", "x", "MD5(rising)", "rising - few", "rising / 7"),
			one("id", "rising", "x", "rising + few", "-id"), "id",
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

	early := wayNamed("top-N below a left join")
	before = early.Hits()
	for range testtier.Size(t, 4, 30) {
		sql := "SELECT " + one("t.id, d.n", "d.n, t.id", "d.*, t.*", "t.code, n, t.x") + " FROM t LEFT JOIN (SELECT " +
			one("id AS k, x AS n FROM t WHERE id % 3 = 0", "id DIV 3 AS k, code AS n FROM t",
				"id AS k, COUNT(*) AS n FROM t GROUP BY id", "rising AS k, COUNT(*) AS n FROM t GROUP BY rising") +
			") d ON k = " + one("t.id", "t.id AND t.few = 0", "t.id + 1") +
			one("", " WHERE t.id > 40", " WHERE n IS NULL", " LEFT JOIN t e ON e.id = k") +
			one("", " ORDER BY t.rising", " ORDER BY t.x, n DESC", " ORDER BY t.few DESC", " ORDER BY t.rising DESC, n") +
			" LIMIT " + one("1", "10", "20 OFFSET 1500")
		if got, want := ask(sql), ask("SET STATEMENT assay_disable = 'top_n, join_filters' FOR "+sql); !slices.Equal(got, want) {
			t.Errorf("%s\n  got  %.200q\n  want %.200q", sql, got, want)
		}
	}
	if early.Hits() == before {
		t.Error("no top N went below a join")
	}

	for range testtier.Size(t, 1, 12) { // a preview of a window shows its first rows
		partition, order := one("", "code", "rising"), one("x", "few DESC", "id")
		over := "ORDER BY " + order
		if partition != "" {
			over, order = "PARTITION BY "+partition+" "+over, partition+", "+order
		}
		sql := "SELECT id, " + one("LAG(x)", "LEAD(x)", "SUM(few)", "ROW_NUMBER()") + " OVER (" + over + ") FROM t"
		got := ask(sql + " LIMIT 30 OFFSET 5")
		if want := ask("SET STATEMENT assay_disable = 'rules' FOR " + sql + " ORDER BY " + order +
			", id LIMIT 30 OFFSET 5"); !slices.Equal(got, want) {
			t.Errorf("%s\n  got  %.200q\n  want %.200q", sql, got, want)
		}
	}

	for range testtier.Size(t, 1, 12) { // a top N by rank cuts the window short, unless ABS hides the rank
		rank := one("ROW_NUMBER", "RANK", "DENSE_RANK") + "() OVER (" + one("", "PARTITION BY code ") + "ORDER BY " +
			one("rising", "x DESC", "few, rising DESC") + ")"
		sql := "SELECT id, " + rank + " AS n FROM t ORDER BY %s, id DESC LIMIT " + one("1", "10", "30 OFFSET 2000")
		if got, want := ask(fmt.Sprintf(sql, "n")), ask(fmt.Sprintf(sql, "ABS(n)")); !slices.Equal(got, want) {
			t.Errorf("%s\n  got  %.200q\n  want %.200q", sql, got, want)
		}
	}

	for range testtier.Size(t, 1, 12) { // a page by row number is a top N too, unless ABS hides its bound
		order := one("few", "code DESC", "rising NULLS LAST") + one(", rising", ", x DESC", ", rising DESC, few")
		sql := "SELECT id, n FROM (SELECT *, " + one("ROW_NUMBER", "RANK") + "() OVER (ORDER BY " + order +
			") AS n FROM t) q WHERE %s " + one("BETWEEN 1 AND 1", "BETWEEN 101 AND 1500", "> 100", ">= 3") +
			" ORDER BY n, id LIMIT " + one("2000", "7 OFFSET 3")
		if got, want := ask(fmt.Sprintf(sql, "n")), ask(fmt.Sprintf(sql, "ABS(n)")); !slices.Equal(got, want) {
			t.Errorf("%s\n  got  %.200q\n  want %.200q", sql, got, want)
		}
	}
}
