package permissions_test

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/assaydb/assay/planner"
	"github.com/assaydb/assay/storage/testtier"
)

// A reader gets the same answers with the cohort in the scan, and with joins and windows by the texts behind
// pseudonyms, as with neither. Cached results follow the cohort too.
func TestShortcutsKeepACohortsAnswers(t *testing.T) {
	const plainly = "SET STATEMENT assay_disable = 'page_cache,kernels,join_filters,runs' FOR "
	for _, perSource := range [][2]string{{"PER SOURCE", "PER SOURCE (source)"}, {"", ""}}[:testtier.Size(t, 1, 2)] {
		db, rng := open(t), rand.New(rand.NewPCG(3, 4))
		db.must("CREATE TABLE r (patient TEXT, n INT, k INT) SUBJECT (patient) "+perSource[0]+" PROTECTED",
			"CREATE TABLE chosen (source TEXT, patient TEXT) SUBJECT (patient) "+perSource[1],
			"CREATE USER ada", "GRANT SELECT ON r TO ada", "GRANT SELECT (n, k) ON r TO ada",
			"CREATE ROW POLICY study ON r USING (patient IN (SELECT patient FROM chosen)) TO ada")
		for i, format := range []string{"%08d", `" %08d"`, "'%08d", "Ö/%d"} {
			var csv strings.Builder
			csv.WriteString("patient,n,k\n,0,0\n")
			for n, patient := 0, 0; n < 4000; n++ {
				if rng.IntN(4) == 0 {
					patient = rng.IntN(900)
				}
				fmt.Fprintf(&csv, format+",%d,%d\n", patient, n, rng.IntN(12))
			}
			slot := fmt.Sprintf("period=2025-0%d&source=H%d&approve", i+1, i/2)
			if _, err := db.send(db.as("token"), "r", slot, csv.String()); err != nil {
				t.Fatal(err)
			}
		}
		ask := func(req planner.Request) string {
			text, _, err := db.query(db.as("ada"), &req)
			if err != nil {
				t.Fatalf("%s: %v", req.SQL, err)
			}
			return text
		}

		for _, change := range []string{
			"INSERT INTO chosen SELECT IF(n % 7 = 0, NULL, _source), patient FROM r WHERE n % 5 = 0",
			"DELETE FROM chosen WHERE patient LIKE '%3'",
			"INSERT INTO opt_outs SELECT _source, patient FROM r WHERE n % 40 = 1",
		} {
			db.must(change)
			for _, sql := range []string{
				"SELECT COUNT(*), SUM(n) FROM r WHERE k = 3",
				"SELECT _source, COUNT(*), COUNT(DISTINCT _subject) FROM r WHERE _subject IS NOT NULL GROUP BY 1",
				"SELECT _subject, MAX(IF(k = 1, n, NULL)), SUM(IF(k = 2, n, NULL)) FROM r GROUP BY 1",
				"SELECT a._subject, b.patient, b.n FROM r a JOIN r b ON a._subject = b._subject WHERE a.n < 30",
				"SELECT a.patient, b.patient FROM r a LEFT JOIN r b ON a.n = b.n AND a.patient < b.patient WHERE a.n < 30",
				"SELECT COUNT(*) FROM r a JOIN r b ON a._subject = LOWER(b._subject) AND a.k = b.k",
				"SELECT a.n, b.n, b._subject FROM (SELECT _subject AS p, n FROM r WHERE n > 3950) a " +
					"ASOF LEFT JOIN r b ON b._subject = a.p AND b.n < a.n",
				"SELECT a.n, b.patient FROM (SELECT n FROM r WHERE n < 40) a ASOF JOIN r b ON b.n < a.n",
				"SELECT k, COUNT(*) FROM r WHERE _subject NOT IN (SELECT _subject FROM r WHERE k = 1) GROUP BY 1",
				"SELECT _subject, n FROM r QUALIFY ROW_NUMBER() OVER (PARTITION BY _subject ORDER BY k) = 2",
				"SELECT patient, LAG(patient) OVER (ORDER BY k), ROW_NUMBER() OVER (ORDER BY n) FROM r WHERE n < 30",
				"SELECT k, ANY_VALUE(patient), GROUP_CONCAT(_subject) FROM r WHERE n < 30 GROUP BY 1",
				"SELECT patient FROM r WHERE n < 30 UNION SELECT _subject FROM r WHERE n = 77",
				"SELECT SUM(x.n) FROM r x LEFT JOIN r y ON y._subject = x._subject AND y.n > x.n WHERE y.k IS NULL",
			} {
				want := ask(planner.Request{SQL: plainly + sql, Cache: "bypass", Debug: planner.Debug{NoRules: true}})
				if got := ask(planner.Request{SQL: sql}); got != want || strings.HasPrefix(got, "warning") {
					t.Errorf("%v: %s: got\n%.600s\nwant\n%.600s", perSource, sql, got, want)
				}
			}
		}

		plan := ask(planner.Request{SQL: "EXPLAIN SELECT COUNT(*) FROM r a JOIN r b ON a._subject = b._subject"})
		if plan, _, _ = strings.Cut(plan, "warning"); strings.Contains(plan, "HASH") || !strings.Contains(plan, "COHORT") {
			t.Errorf("%v: the plan hashes, or joins the list:\n%s", perSource, plan)
		}
	}
}
