package permissions_test

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/assaydb/assay/planner"
	"github.com/assaydb/assay/storage/testtier"
)

// A reader gets the same answers with late hashing and the page cache's marks as without, while the list changes.
func TestShortcutsKeepProtectedAnswers(t *testing.T) {
	const plainly = "SET STATEMENT assay_disable = 'page_cache,kernels' FOR "
	for _, c := range []struct{ typ, perSource, first, second string }{
		{"TEXT", "PER SOURCE", "P%08d", "P%08d"},
		{"TEXT", "", "%08d", "'%08d"},
		{"TEXT", "PER SOURCE", "P%d", `" P%d"`},
		{"TEXT", "", "%08x-0000-4000-8000-00000000000a", "%08x-0000-4000-8000-00000000000a"},
		{"INT", "PER SOURCE", "%d", "%d"},
	} {
		db, rng := open(t), rand.New(rand.NewPCG(1, 2))
		db.must(fmt.Sprintf("CREATE TABLE r (patient %s, n INT) SUBJECT (patient) %s PROTECTED", c.typ, c.perSource),
			"CREATE USER ada", "GRANT SELECT ON r TO ada", "GRANT SELECT (n) ON r TO ada")
		for source, format := range []string{c.first, c.second} {
			var csv strings.Builder
			csv.WriteString("patient,n\n,0\n")
			for n := range 10_000 {
				fmt.Fprintf(&csv, format+",%d\n", rng.IntN(8000), n)
			}
			slot := fmt.Sprint("approve&period=2025-01&source=H", source)
			if _, err := db.send(db.as("token"), "r", slot, csv.String()); err != nil {
				t.Fatal(err)
			}
		}
		ask := func(sql string, debug planner.Debug) string {
			text, _, err := db.query(db.as("ada"), &planner.Request{SQL: sql, Cache: "bypass", Debug: debug})
			if err != nil {
				t.Fatalf("%s: %v", sql, err)
			}
			return text
		}

		for round := range testtier.Size(t, 1, 2) {
			db.must(fmt.Sprint("INSERT INTO opt_outs SELECT _source, patient FROM r WHERE n % 50 = ", round+1))
			some := strings.Fields(ask("SELECT patient FROM r WHERE n > 9000 ORDER BY n LIMIT 2", planner.Debug{}))
			for _, sql := range []string{
				"SELECT COUNT(*), SUM(n), COUNT(DISTINCT patient) FROM r",
				"SELECT COUNT(patient), COUNT(DISTINCT _subject), MIN(patient) FROM r WHERE n % 3 > 0",
				"SELECT n % 3, COUNT(DISTINCT patient) FROM r WHERE n NOT IN (5, 52, 9001) GROUP BY 1",
				"SELECT patient, COUNT(*) FROM r GROUP BY 1 ORDER BY 2 DESC LIMIT 9",
				"SELECT DISTINCT patient FROM r LIMIT 5",
				"SELECT patient FROM r WHERE n < 900 INTERSECT SELECT patient FROM r WHERE n > 9000 ORDER BY 1",
				"SELECT COUNT(DISTINCT p) FROM (SELECT patient AS p FROM r WHERE n < 50 UNION ALL SELECT '" +
					some[0] + "' UNION ALL SELECT _subject FROM r WHERE n > 9000) u",
				"SELECT _subject, COUNT(*) FROM r, generate_series(1, n % 3) g WHERE n < 30 GROUP BY 1",
				"SELECT COUNT(DISTINCT IF(n > 9000, _subject, NULL)), COUNT(DISTINCT _subject) FROM r",
				"SELECT _source, COUNT(DISTINCT IF(n < 700, _subject, NULL)), MIN(IF(n < 9, patient, NULL)) FROM r " +
					"GROUP BY 1",
				"SELECT COALESCE(a.patient, b.patient), COUNT(*) FROM (SELECT * FROM r WHERE n < 9) a " +
					"FULL JOIN (SELECT * FROM r WHERE n > 9990) b ON a.patient = b.patient GROUP BY 1",
				"SELECT MAX(patient) FROM (SELECT patient FROM r ORDER BY n DESC, _source LIMIT 7) latest",
				"SELECT patient, SUM(n) FROM r WHERE n < 9 GROUP BY 1 WITH ROLLUP",
				"SELECT SUM(n) FROM r WHERE patient = '" + some[round] + "'",
				"SELECT SUM(n) FROM r WHERE patient IN ('" + some[0] + "', '" + some[1] + "')",
			} {
				if got, want := ask(sql, planner.Debug{}), ask(plainly+sql, planner.Debug{NoRules: true}); got != want {
					t.Errorf("%v: %s: got\n%swant\n%s", c, sql, got, want)
				}
			}
		}
	}
}
