package conformance_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/assaydb/assay/bench/conformance"
	"github.com/assaydb/assay/storage/testtier"
)

// historyTable has intervals of three keys, with ties, gaps and open ends. Most lie around a change of the clocks in
// Berlin or around the end of a month.
func historyTable(r *rand.Rand, name string, rows int) conformance.Table {
	table := conformance.Table{Name: name, Columns: []string{
		"id INT", "k INT", "t0 DATETIME", "t1 DATETIME", "d DATE", "v DECIMAL(6,2)", "n INT",
	}}
	for id := range rows {
		around := time.Date(2025, []time.Month{3, 10, 1, 2}[id%4], []int{30, 26, 31, 28}[id%4], 1, 0, 0, 0, time.UTC)
		step := []time.Duration{10 * time.Minute, 10 * time.Minute, 5 * time.Hour, 30 * 24 * time.Hour}[r.IntN(4)]
		t0 := around.Add(time.Duration(r.IntN(40)-20) * step)
		t1 := t0.Add(time.Duration(r.IntN(10)-1) * step)
		cells := []string{
			fmt.Sprint(id), fmt.Sprint(r.IntN(3)), t0.Format(time.DateTime), t1.Format(time.DateTime),
			t0.Format(time.DateOnly), fmt.Sprintf("%.2f", float64(r.IntN(200)-50)/100), fmt.Sprint(r.IntN(40) - 10),
		}
		if c := 1 + r.IntN(20); c < len(cells) {
			cells[c] = ""
		}
		table.Rows = append(table.Rows, strings.Join(cells, ","))
	}
	return table
}

// A search for a range must find the pairs that a test of all pairs does.
func TestRangesOfDifferencesAndOpenEnds(t *testing.T) {
	r := rand.New(rand.NewPCG(59, 1))
	one := func(list ...string) string { return list[r.IntN(len(list))] }
	db := newPlans(t, historyTable(r, "a", 200), historyTable(r, "b", 300)).one
	searches, skips := wayNamed("sorted for inequalities"), wayNamed("have ended")
	before := skips.Hits()

	conditions := []string{
		"TIMESTAMPDIFF($unit, x.t0, y.t0) $op $n", "TIMESTAMPDIFF($unit, x.d, y.d) $op $n",
		"TIMESTAMPDIFF($unit, x.t0, y.t1) BETWEEN $n AND 3", "ABS(TIMESTAMPDIFF($unit, x.t0, y.t0)) <= 1",
		"TIMESTAMPDIFF(MINUTE, x.t0, y.t0) BETWEEN -20 AND 30", "$n $op DATEDIFF(x.t0, y.d)", "ABS(x.d - y.d) < 2.5",
		"x.t0 - y.t0 $op INTERVAL $n HOUR", "EPOCH(x.t0 - y.t0) $op 1200", "x.v - y.v $op 0.29", "ABS(x.n - y.n) = 2",
		"CAST(x.n AS BIGINT) * 1000000000000 - y.n * 1000000000000 $op 1000000000000",
		"x.t0 >= y.t0 AND (x.t0 <= y.t1 OR y.t1 IS NULL)", "(y.t1 IS NULL OR x.t0 < y.t1 OR x.t0 IS NULL)",
		"(x.t0 >= y.d OR y.d IS NULL) AND (x.t0 < y.t1 OR y.n IS NULL)", "x.t0 BETWEEN y.t0 AND y.t1",
		"x.v > y.v AND x.t0 <= y.t1 AND x.t1 >= y.t0", "x.n > y.n AND ABS(x.v - y.v) > 1",
		"(x.t0 BETWEEN y.t0 AND y.t1 OR y.t1 IS NULL)",
	}
	for i := range testtier.Size(t, 3, 25) * len(conditions) {
		tables := one("ab", "ba")
		on := strings.NewReplacer("x.", tables[:1]+".", "y.", tables[1:]+".", "$op", one("<", "<=", "=", ">=", ">"),
			"$unit", one("SECOND", "HOUR", "HOUR", "DAY", "WEEK", "MONTH", "MONTH", "QUARTER", "YEAR"),
			"$n", fmt.Sprint(r.IntN(5)-2)).Replace(conditions[i%len(conditions)]) + one("", " AND a.k = b.k")
		zone := one("UTC", "Europe/Berlin")

		for _, sql := range []string{
			"SELECT COUNT(*), SUM(a.id * b.id) FROM a " + one("", "LEFT ") + "JOIN b ON " + on,
			"SELECT SUM(id) FROM a WHERE " + one("", "NOT ", "n < 0 OR ") + "EXISTS (SELECT 1 FROM b WHERE " + on + ")",
		} {
			hits := searches.Hits()
			got := askRowsIn(t, db, zone, sql)
			if searches.Hits() == hits && strings.Contains(sql, "JOIN") {
				t.Errorf("all pairs were tested: %s", sql)
			}
			if want := askRowsIn(t, db, zone, "SET STATEMENT assay_disable = 'join_ranges' FOR "+sql); !slices.Equal(got, want) {
				t.Errorf("in %s: %s\n  got %q, want %q", zone, sql, got, want)
			}
		}
	}
	if skips.Hits() == before {
		t.Error("no join skipped intervals")
	}
}

// One of the plans that must agree has no rules, and so builds all pairs.
func TestSpellingsOfTheNearestRow(t *testing.T) {
	r := rand.New(rand.NewPCG(59, 2))
	one := func(list ...string) string { return list[r.IntN(len(list))] }
	p := newPlans(t, historyTable(r, "a", 150), historyTable(r, "b", 200))

	const ranked = "SELECT * FROM (SELECT a.id, b.v, %s() OVER (PARTITION BY %s ORDER BY %s) r FROM %s ON $on) x WHERE r = 1"
	for _, c := range []struct {
		asof bool
		sql  string
	}{
		{true, "SELECT a.id, x.* FROM a $join LATERAL (SELECT v, n FROM b WHERE $on ORDER BY $order LIMIT 1) x ON TRUE"},
		{true, "SELECT id, (SELECT SIGN(v) FROM b WHERE $on ORDER BY $order, b.n DESC LIMIT 1) FROM a"},
		{true, "SELECT id, (SELECT $extreme FROM b WHERE $on) FROM a"},
		{true, "SELECT a.n, $extreme FROM a $join b ON $on GROUP BY a.n WITH ROLLUP"},
		{true, "SELECT a.n, $extreme FROM a JOIN a c USING (id) $join b ON $on GROUP BY a.n"},
		{true, fmt.Sprintf(ranked, "ROW_NUMBER", "a.id", "$order", "a $join b")},
		{true, fmt.Sprintf(ranked, "ROW_NUMBER", "a.n", "a.k, $order", "b JOIN a")},
		{false, fmt.Sprintf(ranked, "ROW_NUMBER", "a.id, b.n", "$order", "a $join b")},
		{false, fmt.Sprintf(ranked, "ROW_NUMBER", "a.id", "b.n - a.n, $order", "a $join b")},
		{false, fmt.Sprintf(ranked, "ROW_NUMBER", "a.id", "$order", "b LEFT JOIN a")},
		{false, "SELECT a.n, $extreme FROM (SELECT * FROM a ORDER BY id LIMIT 3) a $join b ON $on GROUP BY a.n"},
	} {
		for range testtier.Size(t, 1, 6) {
			time, op := one("t0", "d"), one("<", "<=", ">", ">=")
			order, extreme := "b."+time, "MIN(b."+time+")"
			if op[0] == '<' {
				order, extreme = order+" DESC", "MAX(b."+time+")"
			}
			on := "b." + time + op + "a." + time + one("", " AND a.k = b.k", " AND a.k <=> b.k AND a.id <> b.id")
			sql := strings.NewReplacer("$on", on, "$order", order, "$extreme", extreme,
				"$join", one("JOIN", "LEFT JOIN")).Replace(c.sql)
			p.ask(sql)
			if plan := strings.Join(askRows(t, p.one, "EXPLAIN "+sql), "\n"); strings.Contains(plan, "first by") != c.asof {
				t.Errorf("%s\nshould be an ASOF join: %v\n%s", sql, c.asof, plan)
			}
		}
	}
}

func TestNearestTimeNeedsNoDomain(t *testing.T) {
	r := rand.New(rand.NewPCG(91, 1))
	p, direct := newPlans(t, historyTable(r, "a", 150), historyTable(r, "b", 100)), wayNamed("without a domain")
	byHand := func(filter, inner, outer string) string {
		return "SELECT a.id, x.* FROM a LEFT JOIN (SELECT d.k, d.t0, MAX(b.t0) m FROM (SELECT DISTINCT k, t0 FROM a" +
			filter + ") d JOIN b ON b.t0 < d.t0 AND b.k " + inner + " d.k GROUP BY 1, 2) x ON x.t0 = a.t0" + outer
	}
	const earlier = "(SELECT MAX(b.t0) FROM b WHERE b.k = a.k AND b.t0 < a.t0)"
	const later = "(SELECT MIN(b.d) FROM b WHERE b.k <=> a.k AND b.d >= a.d)"
	for _, c := range []struct {
		direct bool
		sql    string
	}{
		{true, "SELECT id, " + earlier + " FROM a"},
		{true, "SELECT id, " + earlier + ", " + later + " FROM a"},
		{true, byHand("", "=", " AND x.k = a.k")},
		{true, byHand("", "<=>", " AND x.k <=> a.k")},
		{false, byHand("", "<=>", " AND x.k = a.k")},
		{false, byHand("", "=", " AND x.k = a.n")},
		{false, byHand("", "=", "")},
		{false, byHand(" WHERE n > 3", "=", " AND x.k = a.k")},
	} {
		before := direct.Hits()
		p.ask(c.sql)
		if got := direct.Hits() > before; got != c.direct {
			t.Errorf("%s\nwithout its domain: %v", c.sql, got)
		}
	}
}

func TestExistsAsAValue(t *testing.T) {
	r := rand.New(rand.NewPCG(59, 3))
	p := newPlans(t, historyTable(r, "a", 60), historyTable(r, "b", 20))
	for _, on := range []string{
		"b.k = a.k AND b.t0 < a.t0", "b.n <=> a.n AND b.k <> a.k", "b.v > a.v + 1 OR a.n IS NULL",
		"b.k = a.k AND (b.n > 28 OR EXISTS (SELECT 1 FROM b c WHERE c.n > b.n + 20 AND c.v < a.v))",
	} {
		got := p.ask("SELECT id, EXISTS (SELECT 1 FROM b WHERE " + on + ") FROM a")
		on = strings.ReplaceAll(on, "EXISTS (SELECT 1", "0 < (SELECT COUNT(*)")
		if want := p.ask("SELECT id, 0 < (SELECT COUNT(*) FROM b WHERE " + on + ") FROM a"); !slices.Equal(got, want) {
			t.Errorf("%s\n  got  %q\n  want %q", on, got, want)
		}
	}
}

func TestHistoriesAreLookedUp(t *testing.T) {
	r := rand.New(rand.NewPCG(59, 5))
	one := func(list ...string) string { return list[r.IntN(len(list))] }
	p, lookups := newPlans(t, historyTable(r, "a", 120), historyTable(r, "b", 90)), wayNamed("all earlier matches")

	const ranked = "SELECT * FROM (SELECT a.id, b.v, $rank() OVER (PARTITION BY %s ORDER BY %s) r " +
		"FROM a $join b ON $on) x WHERE r <= 3"
	const totals = "COUNT(*), COUNT(b.v), SUM(b.v), AVG(b.n), MIN(b.d), MAX(b.v), SUM(IF(b.n > 3, 1, 7)), COUNT(b.v > 0)"
	for _, c := range []struct {
		lookup bool
		sql    string
	}{
		{true, "SELECT a.id, x.* FROM a $join LATERAL (SELECT " + totals + " FROM b WHERE $on) x ON TRUE"},
		{true, "SELECT a.id, x.* FROM a, LATERAL (SELECT COUNT(DISTINCT b.n), MEDIAN(b.v), STDDEV(b.v), " +
			"SUM(CAST(b.v AS DOUBLE)), ARG_MAX(b.v, b.n), CORR(b.v, b.n) FROM b WHERE $on) x"},
		{true, "SELECT id FROM a WHERE v > (SELECT AVG(v) FROM b WHERE $on)"},
		{true, "SELECT id, (SELECT AVG(IF(b.n > 3, b.v / 18.016, b.v / b.n)) FROM b WHERE $on) FROM a"},
		{true, "SELECT id, (SELECT MAX(IF(b.k IS NULL, 2, 1) * 9223372036854775807) FROM b WHERE $on AND b.k = a.k) FROM a"},
		{true, "SELECT a.n % 3, " + totals + " FROM a $join b ON $on GROUP BY 1"},
		{true, "SELECT " + totals + " FROM a $join b ON $on"},
		{true, "SELECT " + totals + " FROM a $join (SELECT * FROM b WHERE n % 100 > 50) b ON $on"},
		{true, "SELECT a.*, " + totals + " FROM (SELECT DISTINCT k, t0, d, n FROM a) a $join b ON $on GROUP BY ALL"},
		{true, "SELECT a.id, x.* FROM a, LATERAL (SELECT v FROM b WHERE $on ORDER BY $order LIMIT 2 OFFSET 1) x"},
		{true, "SELECT a.id, (SELECT c.v FROM b JOIN b c ON c.id = b.n WHERE $on ORDER BY $order LIMIT 1) FROM a"},
		{true, fmt.Sprintf(ranked, "a.id", "$order, a.v - b.v")},
		{true, fmt.Sprintf(ranked, "a.n", "a.k, $order")},
		{false, fmt.Sprintf(ranked, "a.id", "b.n, $order")},
		{false, "SELECT a.n, COUNT(DISTINCT b.n) FROM a $join b ON $on GROUP BY 1"},
		{false, "SELECT a.n, SUM(b.v - a.v) FROM a $join b ON $on GROUP BY 1"},
		{false, "SELECT a.n, COUNT(*) FROM a $join b ON $on AND b.v > a.v GROUP BY 1"},
		{false, "SELECT a.n, COUNT(*) FROM (SELECT * FROM a ORDER BY id LIMIT 3) a $join b ON $on GROUP BY 1"},
	} {
		for _, bound := range testtier.OneIn(t, 3, [][2]string{
			{"b.t0", "b.t0 $op a.t0"},
			{"b.d", "b.d $op a.d"},
			{"b.t0", "DATE(b.t0) $op DATE(a.t0)"},
			{"b.t0", "DATEDIFF(b.t0, a.d) $op -1"},
			{"b.d", "(b.d, b.n) $op (a.d, a.n)"},
			{"b.t0 + INTERVAL 1 HOUR", "b.t0 + INTERVAL 1 HOUR $op a.t0 AND a.k = b.k"},
		}) {
			time, op := bound[0], one("<", "<=", ">", ">=")
			on := strings.Replace(bound[1], "$op", op, 1) + one("", " AND a.k = b.k", " AND a.k <=> b.k")
			if op[0] == '<' {
				time += " DESC"
			}
			sql := strings.NewReplacer("$on", on, "$order", time, "$rank", one("RANK", "ROW_NUMBER"),
				"$join", one("JOIN", "LEFT JOIN")).Replace(c.sql)
			before := lookups.Hits()
			if p.ask(sql); lookups.Hits() > before != c.lookup {
				t.Errorf("%s\nshould be a lookup: %v", sql, c.lookup)
			}
		}
	}
}

func TestDistancesAreLookedUp(t *testing.T) {
	r := rand.New(rand.NewPCG(59, 7))
	one := func(list ...string) string { return list[r.IntN(len(list))] }
	p, lookups := newPlans(t, historyTable(r, "a", 120), historyTable(r, "b", 150)), wayNamed("all earlier matches")

	const from = " FROM b WHERE b.k = a.k"
	for _, sql := range []string{
		"SELECT a.id, l.* FROM a, LATERAL (SELECT COUNT(*), SUM(b.v), MIN($d), MAX($d)" + from + " AND $d $op $n) l",
		"SELECT a.n, COUNT(*), MIN($d), MAX($d) FROM a $join b ON b.k = a.k AND $n $op $d GROUP BY 1",
		"SELECT a.id, l.* FROM a, LATERAL (SELECT b.id" + from + " AND $d $op $n ORDER BY $d $near, b.v LIMIT 2) l",
		"SELECT a.id, (SELECT b.id" + from + " ORDER BY ABS($d), b.n DESC LIMIT 1) FROM a",
		"SELECT a.id, l.* FROM a, LATERAL (SELECT b.id" + from + " ORDER BY ABS($d) NULLS LAST, b.v LIMIT 3) l",
		"SELECT a.id, MIN(ABS($d)) FROM a $join b ON b.k = a.k GROUP BY 1",
		"SELECT * FROM (SELECT a.id, b.v, RANK() OVER (PARTITION BY a.id ORDER BY ABS($d)) r " +
			"FROM a $join b ON b.k = a.k AND b.t0 IS NOT NULL) l WHERE r = 1",
	} {
		for _, distance := range []string{
			"TIMESTAMPDIFF(MINUTE, x.t0, y.t0)", "TIMESTAMPDIFF(HOUR, x.t0, y.t0)", "TIMESTAMPDIFF(DAY, x.d, y.t0)",
			"TIMESTAMPDIFF(MONTH, x.t0, y.t1)", "TIMESTAMPDIFF(YEAR, x.t0, y.d)", "DATEDIFF(x.t0, y.d)",
			"EPOCH(x.t0 - y.t0)", "UNIX_TIMESTAMP(x.t0) - UNIX_TIMESTAMP(y.t0)", "x.v - y.v", "x.n - y.n",
		} {
			for _, zone := range []string{"UTC", "Europe/Berlin", "Europe/Berlin"}[testtier.Size(t, 2, 0):] {
				tables, op := one("ab", "ba"), one("<", "<=", ">", ">=")
				sql := strings.NewReplacer("$op", op, "$near", map[byte]string{'<': "DESC"}[op[0]],
					"$d", strings.NewReplacer("x.", tables[:1]+".", "y.", tables[1:]+".").Replace(distance),
					"$n", fmt.Sprint(r.IntN(3)-1), "$join", one("JOIN", "LEFT JOIN")).Replace(sql) + " ORDER BY 1, 2"
				before := lookups.Hits()
				got := askRowsIn(t, []*conformance.Assay{p.one, p.three}[r.IntN(2)], zone, sql)
				months := strings.Contains(sql, "MONTH") || strings.Contains(sql, "YEAR")
				if lookups.Hits() == before && (!months || strings.Contains(sql, "COUNT")) {
					t.Errorf("all pairs were built: %s", sql)
				}
				want := askRowsIn(t, p.one, zone, "SET STATEMENT assay_disable = 'eager, join_ranges' FOR "+sql)
				if !slices.Equal(got, want) {
					t.Errorf("in %s: %s\n  got %q, want %q", zone, sql, got, want)
				}
			}
		}
	}
}

// The second lookup follows the first, and must know that it serves as many rows.
func TestClosestRowInALargerTableIsLookedUpBothWays(t *testing.T) {
	r := rand.New(rand.NewPCG(59, 8))
	p := newPlans(t, historyTable(r, "a", 150), historyTable(r, "b", 900))
	const sql = "SELECT a.id, (SELECT b.v FROM b WHERE b.k = a.k ORDER BY ABS(EPOCH(b.t0 - a.t0)), b.id LIMIT 1) FROM a"
	p.ask(sql)
	if plan := strings.Join(askRowsIn(t, p.one, "UTC", "EXPLAIN "+sql), "\n"); strings.Count(plan, "join asof") != 2 {
		t.Errorf("want a lookup in each direction:\n%s", plan)
	}
}

// Each query is compared with one whose shape keeps the condition or the join away from the subquery's domain.
func TestDomainsFollowTheOuterQuery(t *testing.T) {
	r := rand.New(rand.NewPCG(59, 6))
	p := newPlans(t, historyTable(r, "a", 60), historyTable(r, "b", 80))
	const count = "(SELECT COUNT(*) c FROM b o WHERE o.k = a.k AND o.t0 < a.t0 AND o.v > a.v)"
	same := func(sql, other string) {
		t.Helper()
		if got, want := p.ask(sql), p.ask(other); !slices.Equal(got, want) || len(got) == 0 {
			t.Errorf("%s\n  got  %q\n  want %q", sql, got, want)
		}
	}

	for _, sql := range []string{
		"SELECT a.id, c FROM a, LATERAL " + count + " x WHERE $",
		"SELECT a.id, x.c, y.c FROM a, LATERAL " + count + " x, LATERAL " + count + " y WHERE $ AND y.c > 0",
		"SELECT b.id, c FROM a JOIN LATERAL " + count + " x ON c > 1 RIGHT JOIN b ON b.id = a.id WHERE $",
		"SELECT * FROM (SELECT n, " + count + " FROM a) a WHERE $",
		"WITH x AS (SELECT id, n, " + count + " c FROM a) SELECT a.c, y.c FROM x a JOIN x y ON y.id = a.id + 1 WHERE $",
		"SELECT b.id, c FROM b JOIN a ON a.k = b.k, LATERAL " + count + " x WHERE $ AND b.n > 20",
	} {
		const cond = "(a.n > 17 OR a.n IS NULL)"
		same(strings.Replace(sql, "$", cond, 1), strings.Replace(sql, "$", cond+" = (SELECT MAX(id) > 0 FROM b)", 1))
	}
	for _, line := range askRows(t, p.one, "EXPLAIN SELECT c FROM a, LATERAL "+count+" x WHERE a.n > 17") {
		if strings.Contains(line, "Scan a") && !strings.Contains(line, "n > 17") {
			t.Errorf("a scan lacks the filter: %s", line)
		}
	}

	const latest = " AND b.t0 = (SELECT MAX(t0) FROM b o WHERE o.k = %s.k AND o.t0 <= a.t0)"
	for _, from := range []string{
		"a JOIN b ON a.k = b.k", "b, a WHERE a.k = b.k", "a JOIN b USING (k) JOIN a c ON c.id = a.id WHERE TRUE",
	} {
		for _, table := range []string{"a", "b"} {
			same("SELECT a.id, b.id FROM "+from+" AND b.n > 0"+fmt.Sprintf(latest, table),
				"SELECT a.id, b.id FROM a ASOF JOIN b o ON o.k = a.k AND o.t0 <= a.t0 "+
					"JOIN b ON b.k = a.k AND b.t0 = o.t0 AND b.n > 0")
		}
	}
	for _, table := range []string{"a", "b"} {
		for _, from := range []string{"a LEFT JOIN b", "b RIGHT JOIN a"} {
			sql := "SELECT * FROM " + from + " ON a.k = b.k AND b.n IN (SELECT n FROM a)" + fmt.Sprintf(latest, table)
			same(sql, sql+" + INTERVAL 0 DAY")
		}
	}
}

func TestDifferenceOfHugeIntegersStillOverflows(t *testing.T) {
	table := conformance.Table{Name: "a", Columns: []string{"n BIGINT"}, Rows: []string{"-9223372036854775800"}}
	for n := range 100 {
		table.Rows = append(table.Rows, fmt.Sprint(n))
	}
	db := newPlans(t, table).one
	const sql = "SELECT COUNT(*) FROM a x JOIN a y ON ABS(x.n - y.n) <= 1 WHERE x.n >= 0"
	wantRows(t, db, sql+" AND y.n >= 0", "298")
	if _, err := db.Query(t.Context(), sql); err == nil || !strings.Contains(err.Error(), "out of range") {
		t.Errorf("got %v, want an overflow", err)
	}
}
