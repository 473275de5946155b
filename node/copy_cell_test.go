package node_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/assaydb/assay/planner"
)

// openCellSite has the highest glucose, the only zinc result and the only note "rare" at P1, whose number another
// hospital uses too. Two patients have the highest potassium.
func openCellSite(t *testing.T) site {
	s := openSite(t, nil).withUsers()
	s.sql("CREATE TABLE labs (id INT, patient TEXT, test TEXT, value INT, note TEXT) "+
		"SUBJECT (patient) PER SOURCE PROTECTED", "GRANT SELECT (patient, test, value) ON labs TO ana")
	const header = "id,patient,test,value,note\n"
	s.deliver("labs", "H1", "2025-01", header+"1,P1,GLU,90,rare\n2,P2,GLU,5,ok\n3,P3,GLU,5,ok\n4,P1,ZN,77,ok\n"+
		"5,P1,K,4,ok\n6,P2,K,4,ok\n7,P3,K,3,ok\n")
	s.deliver("labs", "H2", "2025-01", header+"8,P1,GLU,8,ok\n")
	return s
}

// shareCopy stores a query whose last column is v, and grants that.
func (s site) shareCopy(kind, name, query string) {
	s.Helper()
	s.as("sam").sql(fmt.Sprintf("CREATE %s %s AS %s", kind, name, query))
	s.sql("GRANT SELECT (v) ON " + name + " TO ana")
}

func TestCellOfOnePatientFollowsThatPatient(t *testing.T) {
	const byTest, withoutZinc = " AS v FROM labs WHERE test <> 'ZN' GROUP BY test", " FROM labs WHERE test <> 'ZN'"
	left := map[string]string{ // what remains without P1 of H1
		"SELECT MAX(value)" + byTest:                           "4",
		"SELECT MIN(-value)" + byTest:                          "-4",
		"SELECT MIN(value)" + byTest:                           "3 | 5",
		"SELECT ARG_MAX(note, value)" + byTest:                 "ok",
		"SELECT ANY_VALUE(note ORDER BY id)" + byTest:          "",
		"SELECT MAX(note COLLATE utf8mb4_general_ci)" + byTest: "ok",
		"SELECT MODE(value)" + byTest:                          "4 | 5",
		"SELECT MODE(-value * id)" + byTest:                    "-24",
		"SELECT PERCENTILE_DISC(value, 0.9)" + byTest:          "4",
		"SELECT PERCENTILE_CONT(value, 1.0)" + byTest:          "4.0000",
		"SELECT MEDIAN(value)" + byTest:                        "4.0000 | 6.5000",
		"SELECT COUNT(*)" + byTest:                             "3 | 4",
		"SELECT SUM(IF(value > 50, 1, 0))" + byTest:            "0 | 1",
		"SELECT COUNT(*)" + byTest + " HAVING MAX(value) > 0":  "3 | 4",

		"SELECT MAX(value) AS v" + withoutZinc + " GROUP BY ROLLUP(test)":                              "4",
		"SELECT PERCENTILE_DISC(value, 0.8) AS v" + withoutZinc + " GROUP BY ROLLUP(test)":             "4 | 8",
		"SELECT MAX(value) OVER (PARTITION BY test) AS v" + withoutZinc:                                "4 | 4",
		"SELECT SUM(v) AS v FROM (SELECT MAX(value) AS v FROM labs WHERE test <> 'K' GROUP BY test) t": "",
		"SELECT SUM(v) AS v FROM (SELECT MAX(value) AS v FROM labs GROUP BY test) t":                   "171",

		"SELECT AVG(CASE WHEN test = 'ZN' THEN value END) AS v FROM labs":                     "",
		"SELECT SUM(value) FILTER (WHERE test = 'ZN') AS v FROM labs GROUP BY _source":        "NULL",
		"SELECT SUM(IF(test = 'ZN', value, 0)) AS v FROM labs GROUP BY _source":               "0",
		"SELECT SUM(value * (test = 'ZN')) AS v FROM labs":                                    "",
		"SELECT SUM(z) AS v FROM (SELECT IF(test = 'ZN', value, 0) AS z FROM labs) t":         "",
		"SELECT SUM(value) FILTER (WHERE test = 'K') AS v FROM labs":                          "11",
		"SELECT SUM(IF(test = 'ZN', value, NULL)) OVER (PARTITION BY _source) AS v FROM labs": "NULL",

		"SELECT patient, SUM(value) AS v FROM labs WHERE _source = 'H1' GROUP BY ROLLUP(patient)":          "188 | 8 | 9",
		"SELECT _subject AS who, SUM(value) AS v FROM labs WHERE _source = 'H1' GROUP BY ROLLUP(_subject)": "188 | 8 | 9",

		// Both calls take the row of P2, since the first one breaks the tie.
		"SELECT ARG_MAX(-id, value) AS w, ARG_MAX(id, value) AS v FROM labs WHERE test = 'K'": "6",
	}

	s, names := openCellSite(t), map[string]string{}
	for query := range left {
		names[query] = fmt.Sprint("t", len(names))
		s.shareCopy("TABLE", names[query], query)
	}
	s.shareCopy("MATERIALIZED VIEW", "m", "SELECT _period AS period, test, PERCENTILE_DISC(value, 0.9) AS w, "+
		"MAX(value) AS v FROM labs GROUP BY 1, 2")
	s.shareCopy("TABLE", "notes", "SELECT test, MAX(value) AS value, ARG_MAX(note, value) AS v FROM labs GROUP BY test")
	check := func(reader site) {
		for query, want := range left {
			if got, err := reader.try(planner.Request{SQL: "SELECT v FROM " + names[query]}); err != nil || got.rows != want {
				t.Errorf("%s: got %q, %v; want %q", query, got.rows, err, want)
			}
		}
	}

	s.sql("INSERT INTO opt_outs VALUES ('H1', 'P1')")
	check(s.as("ana"))
	if rows := s.as("ana").sql("SELECT v FROM m").rows; rows != "4" && rows != "4 | 8" { // it may be refreshed already
		t.Errorf("the materialized view shows %s", rows)
	}
	s.sql("REFRESH MATERIALIZED VIEW m")
	s.as("ana").expect("SELECT v FROM m", "4 | 8", "")

	s.sql("DELETE FROM opt_outs")
	s.as("ana").expect("SELECT v FROM notes", "ok | ok | rare", "")
	if report := s.erase("P1@H1"); !strings.Contains(fmt.Sprint(report.Tables), "notes") {
		t.Errorf("the report names only %v", report.Tables)
	}
	check(s)
}

func TestStoredTotalsLeaveOutEarlierOptOuts(t *testing.T) {
	s := openCellSite(t)
	sam, ana := s.as("sam"), s.as("ana")
	s.shareCopy("TABLE", "earlier", "SELECT test, value AS v FROM labs")
	s.sql("INSERT INTO opt_outs VALUES ('H1', 'P1')")

	for i, query := range []string{
		"SELECT SUM(value) AS v FROM labs",
		"SELECT SUM(value) AS v FROM labs GROUP BY test",
		"SELECT MAX(value) AS v FROM labs GROUP BY ROLLUP(test)",
		"SELECT COUNT(DISTINCT _subject) AS v FROM labs GROUP BY test",
		"SELECT COUNT(*) AS v FROM labs WHERE test = 'ZN'",
		"SELECT SUM(v) AS v FROM (SELECT SUM(value) AS v FROM labs GROUP BY _subject) t",
		"SELECT SUM(v) AS v FROM (SELECT DISTINCT value AS v FROM labs) t",
		"SELECT SUM(a.value + b.value) AS v FROM labs a JOIN labs b USING (test)",
		"SELECT SUM(a.value) AS v FROM labs a LEFT JOIN labs b ON b.value = a.value + 85",
		"SELECT COUNT(*) AS v FROM labs a FULL JOIN labs b ON b.value = a.value + 85",
		"SELECT COUNT(*) AS v FROM GENERATE_SERIES(1, 99) AS g (n) WHERE n IN (SELECT value FROM labs)",
		"SELECT SUM(value) OVER (PARTITION BY test) AS v, RANK() OVER (PARTITION BY test) AS r FROM labs",
		"SELECT (SELECT SUM(value) FROM labs o WHERE o.test = l.test) AS v, value FROM labs l",
		"WITH RECURSIVE r (v) AS (SELECT SUM(value) FROM labs UNION SELECT v FROM r) SELECT v FROM r",
	} {
		name := fmt.Sprint("t", i)
		s.shareCopy("TABLE", name, query)
		ana.expect("SELECT v FROM "+name, ana.sql("SELECT v FROM ("+query+") q").rows, "")
	}

	s.shareCopy("TABLE", "later", "SELECT 0 AS k, SUM(v) AS v FROM earlier")
	sam.sql("INSERT INTO later SELECT 1, SUM(value) FROM labs", "INSERT INTO later VALUES (2, 0)",
		"SET STATEMENT assay_reveal_hidden = 1 FOR UPDATE later SET v = (SELECT SUM(value) FROM labs) "+
			"WHERE k = 2 AND (SELECT COUNT(*) FROM labs) = 8")
	ana.expect("SELECT v FROM later", "25 | 25 | 25", "")

	// Nothing can take a patient out of an untraced copy, so its totals are closed with it.
	sam.sql("CREATE TABLE pairs AS SELECT a.value, b.value AS other FROM labs a, labs b")
	s.shareCopy("TABLE", "of_pairs", "SELECT SUM(value) AS v FROM pairs")
	ana.refuses("SELECT v FROM of_pairs", "copy-closed")

	// Copies of rows keep the patient, and show them again once the opt-out is lifted.
	copies := map[string]string{
		"SELECT value AS v FROM labs WHERE value > 50":                            "77 | 90",
		"SELECT DISTINCT value AS v FROM labs WHERE value > 50":                   "77 | 90",
		"SELECT MAX(value) AS v FROM labs WHERE value > 50 GROUP BY id":           "77 | 90",
		"SELECT SUM(value) AS v FROM labs WHERE value > 50 GROUP BY _subject":     "167",
		"SELECT value AS v FROM labs WHERE value = (SELECT MAX(value) FROM labs)": "90",
	}
	names := map[string]string{}
	for query := range copies {
		names[query] = fmt.Sprint("c", len(names))
		s.shareCopy("TABLE", names[query], query)
		ana.expect("SELECT v FROM "+names[query], "", "")
	}
	s.sql("DELETE FROM opt_outs")
	for query, want := range copies {
		ana.expect("SELECT v FROM "+names[query], want, "")
	}
}

func TestQueryOfAMaterializedViewNamesNoPatientToItsManager(t *testing.T) {
	s := openCellSite(t)
	s.sql("CREATE DATABASE d", "GRANT ALL ON d.* TO ana",
		"CREATE MATERIALIZED VIEW d.named AS SELECT value FROM assay.labs WHERE patient = 'P1'",
		"CREATE MATERIALIZED VIEW d.plain AS SELECT value FROM assay.labs WHERE test = 'K'",
		"GRANT ALL ON d.named TO ana", "GRANT ALL ON d.plain TO ana")
	s.as("ana").refuses("SHOW CREATE VIEW d.named", "names-patient")
	s.as("ana").sql("SHOW CREATE VIEW d.plain")
	s.as("adam").sql("SHOW CREATE VIEW d.named")
}
