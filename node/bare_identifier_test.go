package node_test

import (
	"strings"
	"testing"

	"github.com/assaydb/assay/planner"
	"github.com/assaydb/assay/storage/errs"
)

// withSharedNumbers gives H1 and H2 the numbers 1001 and 1002. H3 has 01001, which equals 1001 only as a number.
func (s site) withSharedNumbers() site {
	s.sql("CREATE TABLE labs (patient TEXT, test TEXT, value INT) SUBJECT (patient) PER SOURCE")
	s.deliver("labs", "H1", "2025-01", labColumns+"1001,GLU,5\n1002,K,4\n")
	s.deliver("labs", "H2", "2025-01", labColumns+"1001,GLU,9\n1002,GLU,9\n")
	s.deliver("labs", "H3", "2025-01", labColumns+"01001,K,3\n")
	return s
}

func patientsOf(source string) string {
	return "SELECT patient FROM labs WHERE _source = '" + source + "'"
}

func TestPatientsAreNotMergedInDisguise(t *testing.T) {
	s := openQuietSite(t, nil).withSharedNumbers()
	const code, count = "bare-identifier", "SELECT COUNT(DISTINCT patient) FROM labs "

	for sql, rows := range map[string]string{
		count + "GROUP BY _source WITH ROLLUP":           "1 | 2 | 2 | 5",
		count + "GROUP BY CUBE (_source)":                "1 | 2 | 2 | 5",
		count + "GROUP BY GROUPING SETS (_source, test)": "1 | 2 | 2 | 2 | 3",

		"SELECT COUNT(DISTINCT TRIM(patient)) FROM labs":                               "5",
		"SELECT COUNT(DISTINCT MD5(UCASE(patient))) FROM labs":                         "5",
		"SELECT COUNT(DISTINCT CONCAT(patient, test)) FROM labs":                       "5",
		"SELECT COUNT(DISTINCT IF(value > 4, TRIM(patient), NULL)) FROM labs":          "3",
		"SELECT COUNT(DISTINCT p) FROM (SELECT TRIM(patient) AS p FROM labs) x":        "5",
		"SELECT COUNT(*) FROM labs a JOIN labs b ON TRIM(a.patient) = TRIM(b.patient)": "5",

		"SELECT COUNT(*) FROM (" + patientsOf("H1") + " UNION " + patientsOf("H2") + ") x":         "4",
		"SELECT COUNT(*) FROM (" + patientsOf("H1") + " EXCEPT " + patientsOf("H2") + ") x":        "2",
		"SELECT COUNT(*) FROM labs WHERE _source = 'H1' AND patient IN (" + patientsOf("H2") + ")": "0",
	} {
		s.expectCorrected(sql, code, rows)
	}

	// With _subject in its place, none of these would be a query that runs.
	for _, sql := range []string{
		"SELECT COUNT(DISTINCT CAST(patient AS SIGNED)) FROM labs",
		"SELECT COUNT(DISTINCT CAST(patient AS SIGNED)) FROM labs WHERE _source <> 'H2'",
		"SELECT COUNT(DISTINCT patient + 0) FROM labs",
		"SELECT COUNT(DISTINCT LPAD(patient, 5, '0')) FROM labs",
		"SELECT COUNT(DISTINCT SUBSTRING(patient, 2)) FROM labs",
		"SELECT COUNT(DISTINCT SUBSTRING(patient, 2, 4)) FROM labs",
		"SELECT COUNT(DISTINCT RIGHT(patient, 4)) FROM labs",
		"SELECT COUNT(DISTINCT LEFT(patient, 8)) FROM labs",
		"SELECT COUNT(DISTINCT REPLACE(patient, '-', '')) FROM labs",
		"SELECT COUNT(DISTINCT SUBSTRING_INDEX(patient, '-', 1)) FROM labs",
		"SELECT COUNT(DISTINCT MD5(REGEXP_SUBSTR(patient, '[0-9]+'))) FROM labs",
		"SELECT COUNT(*) FROM labs GROUP BY REGEXP_REPLACE(patient, '^0+', '')",
		"SELECT COUNT(*) FROM (SELECT DISTINCT RIGHT(patient, 3) FROM labs) x",
		"SELECT COUNT(*) FROM labs a JOIN labs b ON RIGHT(a.patient, 4) = RIGHT(b.patient, 4)",
		"DELETE FROM labs WHERE patient IN (SELECT patient FROM labs WHERE value = 5)",
		"UPDATE labs SET value = 0 WHERE patient IN (SELECT patient FROM labs WHERE value = 5)",
		"UPDATE labs SET value = (SELECT COUNT(*) FROM labs a JOIN labs b USING (patient))",
	} {
		_, err := s.try(planner.Request{SQL: sql})
		if e := errs.As(err); e == nil || e.Code != code || strings.Contains(e.Hint, "corrected: ") {
			t.Errorf("%s: got %v, want %s without a correction", sql, err, code)
		}
	}
	s.refuses("SELECT COUNT(*) FROM labs GROUP BY patient, _source WITH ROLLUP", code)

	// The rows of H2 are hidden, and refuse nothing.
	s.sql("CREATE USER adam", "GRANT administrator TO adam", "CREATE USER rita")
	s.as("adam").sql("GRANT steward TO rita", "CREATE ROW POLICY low ON labs AS RESTRICTIVE TO rita USING (value < 9)")
	rita := s.as("rita")
	rita.expect("SELECT COUNT(DISTINCT TRIM(patient)) FROM labs", "3", "")
	rita.expect(count+"GROUP BY _source WITH ROLLUP", "1 | 2 | 3", "")
	rita.expect(patientsOf("H1")+" UNION "+patientsOf("H2"), "1001 | 1002", "")
}

func TestSoundUsesOfPatientNumbersRun(t *testing.T) {
	s := openQuietSite(t, nil).withSharedNumbers()
	const pairs = "SELECT COUNT(*) FROM labs a JOIN labs b ON "
	for sql, rows := range map[string]string{
		"SELECT COUNT(DISTINCT MD5(CONCAT(_source, '/', patient))) FROM labs":           "5",
		"SELECT COUNT(DISTINCT LENGTH(patient)) FROM labs":                              "2",
		"SELECT COUNT(*) FROM labs GROUP BY LEFT(patient, 1), patient IS NULL":          "1 | 4",
		"SELECT COUNT(*) FROM labs WHERE TRIM(patient) = patient":                       "5",
		"SELECT COUNT(*) FROM labs WHERE TRIM(patient) = '1001'":                        "2",
		"SELECT COUNT(DISTINCT TRIM(patient)) FROM labs WHERE _source = 'H1'":           "2",
		"SELECT COUNT(DISTINCT TRIM(patient)) FROM labs WHERE _source <> 'H2'":          "3",
		"SELECT COUNT(DISTINCT TRIM(patient)) FROM labs GROUP BY _source":               "1 | 2 | 2",
		"SELECT COUNT(*) FROM labs WHERE test = 'K' GROUP BY ROLLUP (_source, patient)": "1 | 1 | 1 | 1 | 2",

		"SELECT COUNT(*) FROM labs GROUP BY RIGHT(patient, 1)":                     "2 | 3",
		"SELECT COUNT(*) FROM labs GROUP BY LEFT(patient, 3)":                      "1 | 4",
		"SELECT COUNT(*) FROM labs GROUP BY REGEXP_REPLACE(patient, '[0-9]', '9')": "1 | 4",
		"SELECT COUNT(DISTINCT RIGHT(patient, 4)) FROM labs GROUP BY _source":      "1 | 2 | 2",

		"SELECT COUNT(DISTINCT IF(value > 4, CONCAT(_source, patient), 'low')) FROM labs": "4",

		pairs + "TRIM(a.patient) = TRIM(b.patient) AND a._source = b._source": "5",
		pairs + "CONCAT(a._source, a.patient) = CONCAT(b._source, b.patient)": "5",

		patientsOf("H1") + " UNION " + patientsOf("H1"):     "1001 | 1002",
		patientsOf("H1") + " UNION " + patientsOf("H3"):     "01001 | 1001 | 1002",
		patientsOf("H1") + " UNION ALL " + patientsOf("H2"): "1001 | 1001 | 1002 | 1002",
	} {
		if a, err := s.try(planner.Request{SQL: sql}); err != nil || a.rows != rows || a.warnings != "" {
			t.Errorf("%s: got %q with %q and %v, want %q", sql, a.rows, a.warnings, err, rows)
		}
	}
	s.sql("UPDATE labs SET value = 6 WHERE patient = '1001'",
		"DELETE FROM labs WHERE _subject IN (SELECT _subject FROM labs WHERE value = 4)")
	s.expect("SELECT value FROM labs", "3 | 6 | 6 | 9", "")
}
