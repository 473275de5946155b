package conformance_test

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/assaydb/assay/bench/conformance"
	"github.com/assaydb/assay/planner"
)

// startAsking starts Assay and returns a function that gives the result of a statement as text.
func startAsking(t *testing.T) (*conformance.Assay, func(sql string) string) {
	t.Helper()
	a, err := conformance.StartAssay(t.Context(), t.TempDir(), nil)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { a.Close() })
	return a, func(sql string) string {
		t.Helper()
		rows, _, err := a.Ask(t.Context(), &planner.Request{SQL: sql})
		if err != nil {
			t.Fatal(err)
		}
		return strings.Join(conformance.Render(rows, false, false), "\n")
	}
}

// In each query a visit has one partner per table, by a computed key or a range. A good order never pairs two tables
// that no condition connects, and never joins by a coarse key first.
func TestJoinOrderFollowsConditions(t *testing.T) {
	const visits, patients, days, bands = 4500, 300, 100, 20
	_, ask := startAsking(t)
	fill := func(table, columns string, n int, row func(i int) string) {
		var rows []string
		for i := range n {
			rows = append(rows, "("+row(i)+")")
		}
		ask(fmt.Sprintf("CREATE TABLE %s (%s)", table, columns))
		ask(fmt.Sprintf("INSERT INTO %s VALUES %s", table, strings.Join(rows, ", ")))
	}
	day := func(i int) string { return fmt.Sprintf("2026-%02d-%02d", 1+i%days/25, 1+i%25) }
	fill("v", "id INT, mrn VARCHAR(9), at TIMESTAMP, age INT, code VARCHAR(9)", visits, func(i int) string {
		return fmt.Sprintf("%d, 'M%d', '%s 08:%02d:00', %d, 'K%02d.%d'", i, i%patients, day(i), i%59, i%100, i%bands, i%7)
	})
	fill("p", "mrn VARCHAR(9), first_id INT", patients, func(i int) string { return fmt.Sprintf("'m%d', %[1]d", i) })
	fill("d", "day DATE", days, func(i int) string { return "'" + day(i) + "'" })
	fill("b", "lo INT, hi INT", bands, func(i int) string { return fmt.Sprintf("%d, %d", 5*i, 5*i+4) })
	fill("s", "pattern VARCHAR(9)", bands, func(i int) string { return fmt.Sprintf("'K%02d%%'", i) })

	join := regexp.MustCompile(`Hash join inner.* rows([=~])(\d+)`) // found, or estimated
	for _, from := range []string{
		"d, p, v WHERE DATE(v.at) = d.day AND LOWER(v.mrn) = p.mrn",
		"v w, d, v WHERE DATE(v.at) = d.day AND w.id + 1 = v.id + 1",
		"b, p, v WHERE v.age BETWEEN b.lo AND b.hi AND LOWER(v.mrn) = p.mrn",
		"b, s, v WHERE v.age BETWEEN b.lo AND b.hi AND v.code LIKE s.pattern",
		"v, v w, p WHERE LOWER(v.mrn) = p.mrn AND w.id = p.first_id AND DATE(w.at) = DATE(v.at) AND w.age = v.age",
	} {
		sql := "SELECT COUNT(*) FROM " + from
		if got := ask(sql); got != strconv.Itoa(visits) {
			t.Errorf("%s: got %s, want %d", sql, got, visits)
		}

		plan := ask("EXPLAIN ANALYZE " + sql)
		joins, wasteful := join.FindAllStringSubmatch(plan, -1), strings.Contains(plan, "Hash join inner rows~")
		for _, m := range joins {
			rows, _ := strconv.Atoi(m[2])
			wasteful = wasteful || rows > visits && m[1] == "=" || rows > 10*visits
		}
		if wasteful || len(joins) != 4 {
			t.Errorf("%s:\n%s", sql, plan)
		}
	}
}
