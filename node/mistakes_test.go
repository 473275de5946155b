package node_test

import (
	"strings"
	"testing"

	"github.com/assaydb/assay/planner"
	"github.com/assaydb/assay/storage/errs"
)

func (s site) withVisits() site {
	s.sql("CREATE TABLE visits (id INT, kg DECIMAL(5,1), cm INT, result TEXT, seen TEXT, born DATE, na INT)",
		"ALTER TABLE visits SET SUBJECT NONE",
		"INSERT INTO visits VALUES (1, 81, 180, '9', '2025-01-31', '1980-02-03', 140), "+
			"(2, 64, 160, 'positive', '31.01.2025', '1990-04-05', 135)")
	return s
}

// correction runs a statement that must be refused, and returns the one that its hint offers.
func (s site) correction(sql, code string) string {
	s.Helper()
	_, err := s.try(planner.Request{SQL: sql})
	if s.expectCode(err, code); errs.As(err) == nil {
		return ""
	}
	_, corrected, _ := strings.Cut(errs.As(err).Hint, "corrected: ")
	return corrected
}

func (s site) expectCorrected(sql, code, rows string) {
	s.Helper()
	corrected := s.correction(sql, code)
	if corrected == "" {
		s.Errorf("%s: no corrected statement", sql)
		return
	}
	s.expect(corrected, rows, "")
}

func TestValuesThatMySQLRounds(t *testing.T) {
	s := openQuietSite(t, nil).withVisits()
	for sql, rows := range map[string]string{
		"SELECT 3 / 100000":                                     "0.000030000000000000",
		"SELECT 47 / 10, 0 / 100000":                            "4.7000,0.0000",
		"SELECT id / (cm * 1000) FROM visits WHERE id = 2":      "0.000012500000000000",
		"SELECT 1 / 4 UNION ALL SELECT 1 / 100000":              "0.000010000000000000 | 0.250000000000000000",
		"SELECT AVG(i = 1) FROM generate_series(1, 40000) s(i)": "0.000025000000000000",
		"SELECT CAST(5.6 AS DECIMAL), CAST(5 AS DECIMAL)":       "5.6,5",

		"SELECT HOUR(t), MINUTE(t) FROM (SELECT DATE '2025-01-01' + INTERVAL 1.5 HOUR AS t) x":  "1,30",
		"SELECT DAY(t), HOUR(t) FROM (SELECT DATE '2025-01-10' - INTERVAL 1.25 DAY AS t) x":     "8,18",
		"SELECT DAY(t), HOUR(t) FROM (SELECT DATE '2025-01-01' + INTERVAL '0.5' WEEK AS t) x":   "4,12",
		"SELECT DATE '2025-01-01' + INTERVAL 1.5 YEAR":                                          "2026-07-01",
		"SELECT born + INTERVAL FLOOR(SQRT(cm)) + 1 DAY FROM visits WHERE id = 1":               "1980-02-17",
		"SELECT MINUTE(born + INTERVAL kg / 162 HOUR) FROM visits WHERE id = 1":                 "30",
		"SELECT SECOND(TIMESTAMPADD(MINUTE, 0.5, TIMESTAMP '2025-01-01 00:00:00')) FROM visits": "30 | 30",
	} {
		for range 2 { // the second answer may be cached
			if a := s.sql(sql); a.rows != rows || a.warnings != "" {
				t.Errorf("%s: got %q with %q, want %q", sql, a.rows, a.warnings, rows)
			}
		}
	}
	s.refuses("SELECT born + INTERVAL 1.5 MONTH FROM visits", "bad-arguments")
	s.refuses("SELECT 1 / 100000000000000000000000", "shown-as-zero")
}

func TestMistakesAreRefusedUnlessAccepted(t *testing.T) {
	s := openQuietSite(t, nil).withVisits()
	for code, sql := range map[string]string{
		"caret-is-xor":     "SELECT kg * 10000 / cm ^ 2 FROM visits",
		"compared-as-text": "SELECT GREATEST(result, 10) FROM visits",
		"date-as-number":   "SELECT born DIV 100 FROM visits",
		"date-pattern":     "SELECT DATE_FORMAT(born, '%H:%m') FROM visits",
		"digits-lost":      "SELECT '9007199254740993' + id FROM visits",
		"hex-as-text":      "SELECT X'37' + id FROM visits",
		"keyword-as-alias": "SELECT kg ISNULL FROM visits",
		"may-cut":          "SELECT CAST(cm AS CHAR(2)) FROM visits",
		"may-round": "WITH RECURSIVE r (x) AS (SELECT 100 UNION ALL SELECT x / 3 FROM r WHERE x > 5) " +
			"SELECT x FROM r",
		"not-a-date":    "SELECT DATE(seen) FROM visits",
		"not-a-number":  "SELECT COUNT(*) FROM visits WHERE result > 5",
		"quoted-column": `SELECT id FROM visits WHERE "result" = '9'`,
		"text-pattern":  "SELECT id FROM visits WHERE result LIKE '[0-9]%'",
	} {
		for range 2 { // an accepted answer in the cache must not reach others
			s.refuses(sql, code)
			a, err := s.try(planner.Request{SQL: sql, Accept: code})
			if err != nil || !strings.Contains(a.warnings, code) {
				t.Errorf("%s, accepted: %v, warnings %q", sql, err, a.warnings)
			}
		}
		s.refuses("CREATE TABLE kept AS SELECT 1 AS one FROM ("+sql+") x (v) WHERE v IS NOT NULL", code)
	}

	const power = "SELECT cm ^ 2 AS square FROM visits"
	for _, req := range []planner.Request{
		{SQL: power, DryRun: true},
		{SQL: power + " WHERE id = ?", Describe: true},
		{SQL: "SET @x = 3 ^ 2"},
		{SQL: "CREATE VIEW squares AS " + power},
		{SQL: "CREATE MATERIALIZED VIEW squares AS " + power},
		{SQL: "INSERT INTO visits (id) VALUES (3 ^ 2)"},
		{SQL: "UPDATE visits SET cm = cm ^ 2"},
		{SQL: "DELETE FROM visits WHERE cm ^ 2 > 5"},
	} {
		if _, err := s.try(req); errs.As(err) == nil || errs.As(err).Code != "caret-is-xor" {
			t.Errorf("%s: %v", req.SQL, err)
		}
	}
	s.expect("SELECT id, cm FROM visits", "1,180 | 2,160", "")
}

func TestRefusalsCorrectTheStatement(t *testing.T) {
	s := openQuietSite(t, nil).withVisits()
	s.expectCorrected("SELECT ROUND(kg / (cm / 100) ^ 2), v.id^2 FROM visits v", "caret-is-xor", "25,1 | 25,4")
	s.expectCorrected(`SELECT "cm" FROM visits WHERE "id" = '1'`, "quoted-column", "180")
	s.expectCorrected("SELECT COUNT(*) FROM (SELECT kg NOTNULL FROM visits) x", "keyword-as-alias", "2")
}

func TestSoundStatementsAreNoMistakes(t *testing.T) {
	s := openQuietSite(t, nil).withVisits()
	for sql, rows := range map[string]string{
		"SELECT CAST(YEAR(born) AS CHAR(4)) FROM visits":                      "1980 | 1990",
		"SELECT id FROM visits WHERE STR_TO_DATE(seen, '%Y-%m-%d') IS NULL":   "2",
		"SELECT id FROM visits WHERE DATE(seen) IS NOT NULL":                  "1",
		"SELECT id FROM visits WHERE id = 1 AND result > 5":                   "1",
		"SELECT id FROM visits WHERE result REGEXP '^[0-9]+$' AND result > 5": "1",
		"SELECT SUM(IF(result <> 'positive', result + 0, 0)) FROM visits":     "9",
		`SELECT id FROM visits WHERE result <> "N/A"`:                         "1 | 2",

		"SELECT DISTINCT COALESCE(STR_TO_DATE(seen, '%Y-%m-%d'), " +
			"IF(id = 2, STR_TO_DATE(seen, '%d.%m.%Y'), NULL)) FROM visits": "2025-01-31",
		"SELECT STR_TO_DATE(CONCAT(YEARWEEK(born), ' Sunday'), '%X%V %W') FROM visits WHERE id = 1": "1980-02-03",
	} {
		if a, err := s.try(planner.Request{SQL: sql}); err != nil || a.rows != rows || a.warnings != "" {
			t.Errorf("%s: got %q with %q and %v, want %q", sql, a.rows, a.warnings, err, rows)
		}
	}
}

func TestStoredDigitsAreNotLost(t *testing.T) {
	s := openQuietSite(t, nil)
	s.sql("CREATE TABLE doses (id INT, mg DECIMAL(5,1))", "INSERT INTO doses VALUES (1, 1.50), (2, 2 / 3)")
	s.refuses("INSERT INTO doses VALUES (3, 0.04)", "may-round")
	s.refuses("INSERT INTO doses SELECT 3, mg * 0.25 FROM doses", "may-round")
	s.refuses("INSERT INTO doses SELECT 3, CONCAT(mg, '4') FROM doses", "may-round")
	s.refuses("UPDATE doses SET mg = mg * 0.25", "may-round")
	s.expect("SELECT * FROM doses", "1,1.5 | 2,0.7", "")

	s.sql("UPDATE doses SET mg = mg * 0.20 WHERE id = 1", "UPDATE doses SET mg = mg / 3 WHERE id = 2",
		"INSERT INTO doses SELECT 3, ROUND(SQRT(mg), 1) FROM doses WHERE id = 1")
	s.expect("SELECT * FROM doses", "1,0.3 | 2,0.2 | 3,0.5", "")
}

func TestMistakesRevealNothing(t *testing.T) {
	s := openQuietSite(t, nil).withVisits()
	s.sql("CREATE USER adam", "GRANT administrator TO adam", "CREATE USER rita", "GRANT SELECT ON visits TO rita")
	owner, reader := s.as("adam"), s.as("rita")

	// A policy rounds as it always has: 81 kg count as 8, not as 8.1. Its own reading of 'positive' refuses nothing.
	owner.sql("CREATE ROW POLICY some ON visits TO rita USING (CAST(kg / 10 AS DECIMAL) > 8 OR result < 5)")
	reader.expect("SELECT id FROM visits", "2", "")
	owner.sql("DROP ROW POLICY some ON visits", "CREATE ROW POLICY some ON visits TO rita USING (id = 1)")
	reader.expect("SELECT id FROM visits WHERE result > 5", "1", "")

	_, err := owner.try(planner.Request{
		SQL: `CREATE SQL SECURITY DEFINER VIEW labels AS SELECT "result" AS label FROM visits`, Accept: "quoted-column",
	})
	s.must(err)
	owner.sql("GRANT SELECT ON labels TO rita")
	_, err = reader.try(planner.Request{SQL: "SELECT * FROM labels"})
	if s.expectCode(err, "quoted-column"); err != nil && strings.Contains(err.Error(), "result") {
		t.Errorf("the refusal quotes the view: %v", err)
	}
}

func TestPatientsOfTwoHospitalsAreNotMerged(t *testing.T) {
	s := openQuietSite(t, nil)
	s.sql("CREATE TABLE labs (patient TEXT, test TEXT, value INT) SUBJECT (patient) PER SOURCE")
	s.deliver("labs", "H1", "2025-01", labColumns+"P1,GLU,5\nP2,GLU,7\nP2,K,4\n")
	s.deliver("labs", "H2", "2025-01", labColumns+"P1,GLU,9\nP3,K,5\n")
	const code = "bare-identifier"

	for sql, rows := range map[string]string{
		"SELECT COUNT(DISTINCT patient) FROM labs":                                           "4",
		"SELECT COUNT(DISTINCT patient) FROM labs WHERE patient = 'P1'":                      "2",
		"SELECT COUNT(*) FROM (SELECT DISTINCT patient FROM labs) x":                         "4",
		"SELECT SUM(value) FROM labs GROUP BY patient":                                       "11 | 5 | 5 | 9",
		"SELECT COUNT(*) FROM labs a JOIN labs b USING (patient)":                            "7",
		"SELECT COUNT(*) FROM labs a, labs b WHERE a.patient = b.patient":                    "7",
		"SELECT COUNT(*) OVER (PARTITION BY patient) FROM labs WHERE value > 4":              "1 | 1 | 1 | 1",
		"SELECT value FROM labs WHERE patient IN (SELECT patient FROM labs WHERE value = 9)": "9",
	} {
		s.expectCorrected(sql, code, rows)
		if a, err := s.try(planner.Request{SQL: sql, Accept: code}); err != nil || !strings.Contains(a.warnings, code) {
			t.Errorf("%s, accepted: %v, warnings %q", sql, err, a.warnings)
		}
		s.refuses(sql, code)
	}
	s.refuses("CREATE TABLE counts AS SELECT COUNT(DISTINCT patient) AS n FROM labs", code)
	s.refuses("CREATE MATERIALIZED VIEW counts AS SELECT COUNT(DISTINCT patient) AS n FROM labs", code)

	for sql, rows := range map[string]string{
		"SELECT COUNT(DISTINCT patient) FROM labs WHERE test = 'K'":                       "2",
		"SELECT COUNT(DISTINCT CASE WHEN test = 'K' THEN patient END) FROM labs":          "2",
		"SELECT COUNT(DISTINCT patient) FROM labs GROUP BY _source":                       "2 | 2",
		"SELECT COUNT(DISTINCT patient) FROM labs GROUP BY value > 8":                     "1 | 3",
		"SELECT COUNT(DISTINCT CONCAT(_source, patient)) FROM labs":                       "4",
		"SELECT COUNT(*) FROM labs a JOIN labs b USING (patient) WHERE b.test = 'K'":      "3",
		"SELECT COUNT(*) FROM labs a LEFT JOIN labs b USING (patient) WHERE a.test = 'K'": "3",
	} {
		if a, err := s.try(planner.Request{SQL: sql}); err != nil || a.rows != rows || a.warnings != "" {
			t.Errorf("%s: got %q with %q and %v, want %q", sql, a.rows, a.warnings, err, rows)
		}
	}

	// A hidden row refuses nothing, and a later file does, although the answer is cached.
	s.sql("CREATE USER adam", "GRANT administrator TO adam", "CREATE USER rita")
	s.as("adam").sql("GRANT steward TO rita",
		"CREATE ROW POLICY low ON labs AS RESTRICTIVE TO rita USING (value < 9)")
	s.as("rita").expect("SELECT COUNT(DISTINCT patient) FROM labs", "3", "")
	s.deliver("labs", "H2", "2025-02", labColumns+"P2,K,3\n")
	s.as("rita").refuses("SELECT COUNT(DISTINCT patient) FROM labs", code)
}
