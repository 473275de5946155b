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
)

// joinedStatement draws a grouping over joins of the tables in eager.slt, by itself or read twice.
func joinedStatement(r *rand.Rand) string {
	one := func(list ...string) string { return list[r.IntN(len(list))] }
	some := func(least, most int, list ...string) []string {
		r.Shuffle(len(list), func(i, k int) { list[i], list[k] = list[k], list[i] })
		return list[:least+r.IntN(most-least+1)]
	}
	from := "visits v " + one("JOIN", "JOIN", "LEFT JOIN") + " wards w ON v.hospital " + one("=", "=", "=", "<=>") +
		" w.hospital" +
		one("", "", " AND v.age > w.least", " AND (v.age + w.least > 80 OR w.beds = 10)", " AND w.ward <> 'b'")
	keys := some(0, 2, "w.ward", "v.age", "v.hospital", "YEAR(v.day)", "w.beds > 15",
		"v.age - w.least", "UPPER(w.ward)")
	switch r.IntN(4) {
	case 0:
		from += " JOIN regions r ON r.ward = w.ward"
		keys = append(keys, one("r.region", "r.ward"))
	case 1:
		from += " " + one("JOIN", "LEFT JOIN") + " beds b ON b.hospital = v.hospital" + one("", " AND b.size < w.least")
		keys = append(keys, one("b.ward", "b.size"))
	}

	if r.IntN(3) == 0 {
		from += " WHERE " + one("v.cost > 1", "w.ward <> 'a'", "v.age > COALESCE(w.least, 0)", "v.ratio IS NOT NULL",
			"EXISTS (SELECT 1 FROM beds x WHERE x.hospital = v.hospital AND x.size > w.least)")
	}

	calls := some(1, 3, "COUNT(*)", "SUM(v.cost)", "MIN(v.day)", "AVG(v.age)", "SUM(v.ratio)", "MAX(v.cost * 2)",
		"COUNT(v.cost)")
	switch r.IntN(5) {
	case 0:
		calls = some(1, 3, "COUNT(*)", "SUM(w.beds)", "MAX(w.least)", "COUNT(w.beds)")
	case 1:
		calls = append(calls, one("SUM(v.age * w.beds)", "COUNT(DISTINCT v.cost)", "MAX(w.beds)", "STDDEV_SAMP(v.age)"))
	}

	var list, group []string
	for i, k := range keys {
		list, group = append(list, fmt.Sprintf("%s AS k%d", k, i)), append(group, k)
	}

	for i, c := range calls {
		list = append(list, fmt.Sprintf("%s AS c%d", c, i))
	}

	sql := "SELECT " + strings.Join(list, ", ") + " FROM " + from
	if len(group) > 0 {
		sql += " GROUP BY " + strings.Join(group, ", ")
	}
	if r.IntN(3) > 0 {
		return sql
	}

	on := "1 = 1"
	if len(keys) > 0 {
		on = one("x.k0 = y.k0", "x.k0 <=> y.k0", "x.k0 < y.k0")
	}

	return "WITH q AS (" + sql + ") " + one("SELECT x.c0, y.* FROM q x JOIN q y ON "+on,
		"SELECT COUNT(*), MIN(x.c0) FROM q x LEFT JOIN q y ON "+on,
		"SELECT * FROM q WHERE c0 = (SELECT MAX(c0) FROM q)", "SELECT c0 FROM q UNION ALL SELECT c0 FROM q")
}

// TestRandomRewrites checks that eager aggregation and common subplans preserve results on one and three nodes.
func TestRandomRewrites(t *testing.T) {
	a, _ := eager(t)
	defer a.Close()
	three := *a
	spread(t, &three, 1)
	defer three.Cluster().Close()

	ask := func(a *conformance.Assay, sql string, d planner.Debug) []string {
		rows, _, err := a.Ask(t.Context(), &planner.Request{SQL: sql, Debug: d})
		if err != nil {
			return []string{err.Error()}
		}
		return conformance.Render(rows, true, false)
	}
	statements := 1000
	if testing.Short() {
		statements = testtier.Size(t, 40, 150)
	}

	r := rand.New(rand.NewPCG(3, 7))
	changed := 0
	for range statements {
		sql := joinedStatement(r)
		want := ask(a, sql, planner.Debug{NoRules: true})
		for name, got := range map[string][]string{
			"one node": ask(a, sql, planner.Debug{}),
			"three":    ask(&three, sql, planner.Debug{Exchange: int64(1 - 2*r.IntN(2))}),
		} {
			if !slices.Equal(got, want) {
				t.Errorf("%s, %s\n  got  %.300q\n  want %.300q", name, sql, got, want)
			}
		}

		off := planner.Debug{NoEager: true, NoShare: true}
		if !slices.Equal(ask(a, "EXPLAIN "+sql, planner.Debug{}), ask(a, "EXPLAIN "+sql, off)) {
			changed++
		}
		if t.Failed() {
			return
		}
	}

	if changed < statements/4 {
		t.Errorf("only %d of %d statements are planned otherwise", changed, statements)
	}
}
