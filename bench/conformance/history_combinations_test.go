package conformance_test

import (
	"math/rand/v2"
	"os"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/assaydb/assay/storage/testtier"
)

// historyQuery fills in the parts of a query about rows of a and their history in b.
func historyQuery(r *rand.Rand, sql string) string {
	one := func(list ...string) string { return list[r.IntN(len(list))] }
	op := one("<", "<=", ">", ">=")
	on := one("b.t0"+op+"a.t0", "b.t0"+op+"a.t0", "(b.t0, b.n)"+op+"(a.t0, a.n)") + " AND a.k " + one("=", "<=>") + " b.k"
	return os.Expand(sql, func(part string) string {
		return map[string]string{
			"on":      on,
			"join":    one("JOIN", "LEFT JOIN"),
			"side":    one("a", "b"),
			"nearest": "b.t0" + map[byte]string{'<': " DESC"}[op[0]],
			"rank":    one("RANK", "ROW_NUMBER"),
			"peak": one("b.v", "b.t0", "b.t1", "b.n", "CAST(b.v AS DOUBLE)", "CAST(b.v AS CHAR)") + one("", " DESC") +
				one("", " NULLS FIRST", " NULLS LAST"),
		}[part]
	})
}

func TestCombinedQuestionsBuildFewPairs(t *testing.T) {
	r := rand.New(rand.NewPCG(59, 10))
	p := newPlans(t, historyTable(r, "a", 200), historyTable(r, "b", 240), historyTable(r, "c", 30))
	const fewPairs = 2000 // of about 7,000
	joinRows := regexp.MustCompile(`Hash join \w+ rows=(\d+)`)

	for _, sql := range []string{
		"SELECT id, (SELECT COUNT(*) FROM b WHERE $on), (SELECT SUM(v) FROM b WHERE $on), " +
			"(SELECT MAX(t0) FROM b WHERE $on) FROM a",
		"WITH x AS (SELECT a.id, b.t0, b.v FROM a $join b ON $on) SELECT * FROM (SELECT id, COUNT(v) FROM x GROUP BY 1) n " +
			"JOIN (SELECT id, v FROM x b QUALIFY $rank() OVER (PARTITION BY id ORDER BY $nearest) = 1) m USING (id)",
		"SELECT id, (SELECT b.id FROM b WHERE $on ORDER BY $peak LIMIT 1) FROM a",
		"SELECT a.id, b.id FROM a $join b ON $on QUALIFY $rank() OVER (PARTITION BY a.n ORDER BY a.k, $peak) = 1",
		"SELECT b.k, a.id, COUNT(*) FROM a JOIN b ON $on GROUP BY 1, 2",
		"SELECT DISTINCT a.n, a.k FROM a JOIN b ON $on",
		"SELECT b.k, COUNT(DISTINCT b.id), SUM(DISTINCT b.n), MIN(b.v) FROM a JOIN b ON $on GROUP BY 1",
		"SELECT a.n, MAX(a.v), COUNT(DISTINCT a.id), COUNT(*), AVG(b.v) FROM a $join b ON $on GROUP BY 1",
		"SELECT a.id, c.d, COUNT(*), SUM(b.v) FROM a $join b ON $on $join c ON c.n = a.n GROUP BY 1, 2",
		"SELECT e.k, COUNT(*), SUM(c.v) FROM a JOIN b ON $on $join c ON c.n = b.n $join c e ON e.id = a.n GROUP BY 1",
		"SELECT a.id, COUNT(c.v) FROM a LEFT JOIN b ON $on LEFT JOIN c ON c.id = b.n GROUP BY 1",
		"SELECT a.id, b.id, c.id FROM a JOIN b ON $on $join c ON c.n = $side.n " +
			"QUALIFY $rank() OVER (PARTITION BY a.id ORDER BY $nearest) = 1",
		"SELECT a.id, MIN(ABS(EPOCH(a.t0 - b.t0))) FROM a JOIN b USING (k) $join c ON c.id = $side.n GROUP BY 1",
		"SELECT a.id, COUNT(*) FROM a JOIN b ON $on WHERE $side.n IN (SELECT id FROM c) GROUP BY 1",
		"SELECT a.id, COUNT(*) FROM a JOIN b ON $on WHERE $side.n NOT IN (SELECT n FROM c WHERE n > 20) GROUP BY 1",
	} {
		for range testtier.Size(t, 1, 8) {
			sql := historyQuery(r, sql)
			p.ask(sql)
			plan := strings.Join(askRows(t, p.one, "EXPLAIN ANALYZE "+sql), "\n")
			most := 0
			for _, match := range joinRows.FindAllStringSubmatch(plan, -1) {
				rows, _ := strconv.Atoi(match[1])
				most = max(most, rows)
			}
			if most == 0 || most > fewPairs {
				t.Errorf("a join returned %d rows: %s", most, sql)
			}
		}
	}
}

// Some of these joins must keep their order, and some calls must see every pair.
func TestLaterJoinsKeepTheirResults(t *testing.T) {
	r := rand.New(rand.NewPCG(59, 11))
	one := func(list ...string) string { return list[r.IntN(len(list))] }
	p := newPlans(t, historyTable(r, "a", 80), historyTable(r, "b", 100), historyTable(r, "c", 30))
	for range testtier.Size(t, 15, 150) {
		from := " FROM " + one("a $join b", "a $join b", "b $join a") + " ON $on $join c ON " +
			one("c.n = $side.n", "c.n <=> $side.n", "c.id = COALESCE($side.n, 1)", "c.id = a.n AND c.k = b.k", "c.id = 3") +
			one("", " $join c e ON e.n = c.id", " $join c e ON e.id = $side.n") +
			one("", "", " WHERE NOT EXISTS (SELECT 1 FROM c x WHERE x.n = $side.n)")
		p.ask(historyQuery(r, one(
			"SELECT "+one("a.n, ", "$side.k, ")+one("COUNT(*)", "SUM(c.v)", "MAX(b.t0)", "MIN(c.v), COUNT(b.v)", "SUM(a.v)",
				"GROUP_CONCAT(DISTINCT a.id)")+from+" GROUP BY 1",
			"SELECT DISTINCT a.id, c.k"+from,
			"SELECT a.id, b.id, c.id"+from+" QUALIFY $rank() OVER (PARTITION BY a.id, $side.k ORDER BY "+
				one("$nearest", "$peak", "c.v", "b.v / 3", "b.v / b.n DESC")+") <= "+one("1", "1", "2"))))
	}
}

func TestLookupsThatWouldCostMoreAreLeftOut(t *testing.T) {
	r := rand.New(rand.NewPCG(59, 12))
	p := newPlans(t, historyTable(r, "a", 200), historyTable(r, "b", 240))
	p.yieldsToMaxBytes("WITH w AS (SELECT a.id, b.k, b.v FROM a LEFT JOIN b ON a.k = b.k AND b.t0 < a.t0) " +
		"SELECT id, COUNT(*) FROM w GROUP BY id UNION ALL SELECT k, MIN(v) FROM w GROUP BY k")

	lookups := func(sql string) int {
		return strings.Count(strings.Join(askRows(t, p.one, "EXPLAIN "+sql), "\n"), "join asof")
	}

	const short = " FROM b WHERE b.n = a.n AND b.t0 < a.t0)"
	for _, sql := range []string{
		"SELECT a.id, SUM(b.v) FROM a JOIN b ON a.k = b.k AND b.t0 < a.t0 JOIN b many ON many.n = b.n GROUP BY 1",
		"SELECT (SELECT COUNT(*)" + short + ", (SELECT SUM(v)" + short + " FROM a",
	} {
		if n := lookups(sql); n > 0 {
			t.Errorf("%d lookups in %s", n, sql)
		}
	}

	for _, first := range []string{"b.v DESC) = 1", "b.t0 DESC) <= 2"} {
		sql := "SELECT * FROM b"
		for range 9 {
			sql = "SELECT a.k, a.t0, b.v FROM a JOIN (" + sql + ") b ON a.k = b.k AND b.t0 < a.t0 " +
				"QUALIFY RANK() OVER (PARTITION BY a.id ORDER BY " + first
		}
		if n := lookups(sql); n == 0 || n > 9 {
			t.Errorf("%d lookups for nine levels by %s", n, first)
		}
	}
}
