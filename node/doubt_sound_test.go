package node_test

import (
	"fmt"
	"strings"
	"testing"
)

// withPotassium gives K 100 sound results, beside tests that have limits, words and several units.
func (s site) withPotassium() site {
	s.sql("CREATE TABLE labs (id INT, patient TEXT, test TEXT, value DECIMAL(9,1), value__comparator TEXT, " +
		"value__text TEXT, unit TEXT)")
	var csv strings.Builder
	csv.WriteString("id,patient,test,value,unit\n")
	for id := range 100 {
		fmt.Fprintf(&csv, "%d,P%d,K,4.%d,mmol/L\n", id, id%7, id%10)
	}
	csv.WriteString("100,P1,HB,haemolysed,g/L\n101,P1,HB,120,g/L\n102,P2,HB,140,g/L\n" +
		"103,P1,PROT,2+,g/L\n104,P1,PROT,1,g/L\n105,P1,CRP,3,mg/L\n106,P1,CRP,<5,mg/L\n" +
		"107,P1,GLU,5,mmol/L\n108,P1,GLU,90,mg/dL\n")
	s.deliver("labs", "H1", "2025-01", csv.String())
	return s.standardize(usualColumns)
}

func TestOnlyAWordWithDigitsMakesAFigureDoubtful(t *testing.T) {
	s := openQuietSite(t, nil).withPotassium()
	statements := map[string]bool{
		"SELECT value FROM labs WHERE test = 'HB'":                                       true, // it is shown as NULL
		"SELECT SQRT(value) FROM labs WHERE test = 'HB'":                                 true,
		"SELECT AVG(IF(test = 'HB', value, NULL)), COUNT(*) FROM labs WHERE test <> 'K'": false,
	}
	for _, sql := range []string{
		"SELECT AVG(value), MAX(value), COUNT(value) FROM labs WHERE test = 'HB'",
		"SELECT COUNT(*) FROM labs WHERE test = 'HB' AND value IS NOT NULL",
		"SELECT value FROM labs WHERE test = 'HB' AND value > 0",
		"SELECT value FROM labs WHERE test = 'HB' AND value > 0 LIMIT 5",
		"SELECT value FROM labs WHERE test = 'HB' ORDER BY value DESC LIMIT 1",
		"SELECT value FROM labs WHERE test = 'HB' QUALIFY RANK() OVER (ORDER BY value DESC) = 1",
		"SELECT FLOOR(value / 10), COUNT(*) FROM labs WHERE test = 'HB' GROUP BY 1",
		"SELECT AVG(v) FROM (SELECT SQRT(value) AS v FROM labs WHERE test = 'HB') x",
		"SELECT AVG(value) FROM (SELECT DISTINCT value FROM labs WHERE test = 'HB') x",
	} {
		statements[sql] = false
		statements[strings.Replace(sql, "'HB'", "'PROT'", 1)] = true
	}
	s.warnsOf("words-as-null", statements)
}

func TestBothSpellingsOfTheLiterAreOneUnit(t *testing.T) {
	s := openQuietSite(t, nil).withPotassium()
	statements := map[string]bool{}
	for pair, differ := range map[[2]string]bool{
		{"mmol/l", "mmol/L"}: false, {"mg/dl", "mg/dL"}: false, {"fl", "fL"}: false, {"l/l", "L/L"}: false,
		{"10^3/µl", "10^3/µL"}: false, {"ml/min/1.73m2", "mL/min/1.73m2"}: false, {"g/100ml", "g/100mL"}: false,
		{"mU/l", "MU/L"}: true, {"mg/dl", "mg/L"}: true, {"mmol", "mmoL"}: true,
	} {
		s.sql(fmt.Sprintf("INSERT INTO labs (id, patient, test, value, unit) "+
			"VALUES (1, 'P1', '%s%s', 1, '%[1]s'), (2, 'P1', '%[1]s%[2]s', 2, '%[2]s')", pair[0], pair[1]))
		rows := "(SELECT * FROM labs WHERE test = '" + pair[0] + pair[1] + "')"
		statements["SELECT AVG(value) FROM "+rows+" x"] = differ
		statements["SELECT value FROM "+rows+" x LIMIT 5"] = differ
		statements["SELECT x.value / y.value FROM "+rows+" x JOIN "+rows+" y USING (patient, test)"] = differ
	}
	s.warnsOf("mixed-units", statements)
}

func TestRecursionIsJudgedByItsRows(t *testing.T) {
	s := openQuietSite(t, nil).withPotassium()
	const numbered = "WITH RECURSIVE r AS (SELECT value AS v, ROW_NUMBER() OVER (ORDER BY id) AS i FROM labs " +
		"WHERE test = '%s'), e AS (SELECT i, CAST(v AS DOUBLE) AS z FROM r WHERE i = 1 UNION ALL "
	const movingAverage = numbered +
		"SELECT r.i, 0.1 * r.v + 0.9 * e.z FROM e JOIN r ON r.i = e.i + 1) SELECT MAX(z) AS z FROM e"

	for test, want := range map[string]string{"K": "", "GLU": "mixed-units", "CRP": "limits-as-values"} {
		sql := fmt.Sprintf(movingAverage, test)
		s.sql("CREATE OR REPLACE VIEW smoothed AS " + sql)
		for _, sql := range []string{sql, sql, "SELECT * FROM smoothed"} {
			got := s.doubtsOf(sql)
			if code, _, _ := strings.Cut(got, ":"); code != want || strings.Count(got, "\n") != strings.Count("\n"+got, "\n"+want+": ") {
				t.Errorf("%s: warnings %q, want %q", sql, got, want)
			}
		}
	}

	// Over the rows of all rounds, this LIMIT would take another row than it does in the last round.
	const nextOnly = numbered +
		"(SELECT r.i, r.v FROM e JOIN r ON r.i = e.i + 1 ORDER BY r.i LIMIT 1)) SELECT MAX(z) FROM e"
	s.sql("INSERT INTO labs (id, patient, test, value, unit) VALUES (0, 'P1', 'CRP', 2, 'mg/L')")
	s.warnsOf("limits-as-values", map[string]bool{
		fmt.Sprintf(nextOnly, "CRP"): true,
		fmt.Sprintf(nextOnly, "GLU"): false,
	})
}

func TestPseudonymsWarnOnlyBesideClearText(t *testing.T) {
	s := openQuietSite(t, nil).withPotassium().withUsers()
	s.sql("ALTER TABLE labs SET SUBJECT (patient) PER SOURCE", "ALTER TABLE labs SET PROTECTED",
		"GRANT SELECT ON labs TO ana")
	ana := s.as("ana")
	pseudonym := ana.sql("SELECT patient FROM labs WHERE test = 'GLU' LIMIT 1").rows
	ana.expect("SELECT COUNT(*) FROM labs WHERE test = 'GLU' AND patient = '"+pseudonym+"'", "2", "")

	ana.warnsOf("masked-column", map[string]bool{
		"SELECT * FROM labs_standard": false,
		"SELECT COUNT(DISTINCT _subject), COUNT(DISTINCT _source, patient) FROM labs":               false,
		"SELECT patient, COUNT(*) FROM labs WHERE patient IS NOT NULL GROUP BY 1":                   false,
		"SELECT COUNT(*) FROM labs a JOIN labs b USING (_subject)":                                  false,
		"SELECT ROW_NUMBER() OVER (PARTITION BY _subject ORDER BY test) FROM labs":                  false,
		"SELECT COUNT(*) FROM labs WHERE patient IN (SELECT patient FROM labs)":                     false,
		"SELECT COUNT(*) FROM labs JOIN (VALUES ('" + pseudonym + "')) l (patient) USING (patient)": false,
		"WITH RECURSIVE e AS (SELECT patient, 1 AS n FROM labs UNION " +
			"SELECT patient, n + 1 FROM e JOIN labs USING (patient) WHERE n < 3) SELECT COUNT(*) FROM e": false,

		"SELECT COUNT(*) FROM labs WHERE patient LIKE 'P%'":                                  true,
		"SELECT COUNT(*) FROM labs WHERE UPPER(patient) = 'P1'":                              true,
		"SELECT COUNT(*) FROM labs JOIN (VALUES ('P1'), ('P2')) l (patient) USING (patient)": true,
	})
	for _, sql := range []string{
		"SELECT COUNT(*) FROM labs WHERE patient = 'P1'",
		"SELECT COUNT(*) FROM labs WHERE 7 <> patient",
		"SELECT COUNT(*) FROM labs_standard WHERE _subject = 'H1/P1'",
		"SELECT COUNT(*) FROM (SELECT patient AS p FROM labs GROUP BY 1) x WHERE p NOT IN ('P1', 'P2')",
	} {
		ana.refuses(sql, "not-a-pseudonym")
		s.sql("SET STATEMENT assay_accept = 'not-a-number' FOR " + sql)
	}
}
