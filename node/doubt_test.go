package node_test

import (
	"strings"
	"testing"

	"github.com/assaydb/assay/ingest"
)

// warnsOf checks for each statement whether it has a warning, also when the answer is cached.
func (s site) warnsOf(code string, statements map[string]bool) {
	s.Helper()
	for sql, want := range statements {
		for range 2 {
			if got := s.sql(sql).warnings; strings.Contains(got, code) != want {
				s.Errorf("%s: warnings %q, want %s: %t", sql, got, code, want)
			}
		}
	}
}

func TestOnlyAffectedAnswersWarn(t *testing.T) {
	s := openQuietSite(t, nil).withResults()
	s.sql("ALTER TABLE labs ADD COLUMN value__comparator TEXT")
	s.deliver("labs", "H2", "2025-02", resultColumns+"P3,GLU,>300,mg/dL\nP4,GLU,1,g/L\nP5,glucose,5,mmol/L\n")
	const glucose = "SELECT AVG(value) FROM labs WHERE test = 'GLU'"

	s.warnsOf("limits-as-values", map[string]bool{
		glucose: true,
		"SELECT AVG(value) FROM labs WHERE test = 'K'":                        false,
		"SELECT MAX(value_std) FROM labs_standard WHERE code_std = 'glucose'": true,
		"SELECT MAX(value_std) FROM labs_standard WHERE code_std = 'inr'":     false,
	})
	s.warnsOf("mixed-units", map[string]bool{
		glucose: true,
		"SELECT COUNT(*) FROM labs WHERE test = 'GLU' AND value < 54":                    true,
		"SELECT COUNT(*) FROM labs WHERE test = 'GLU' AND CERTAINLY_BELOW(value, 54)":    true,
		"SELECT COUNT(*) FROM labs WHERE test = 'GLU' AND value < 54 AND unit = 'mg/dL'": false,
		"SELECT AVG(value) FROM labs WHERE test = 'K' AND value < 54":                    false,
	})
	s.warnsOf("unmapped-results", map[string]bool{
		"SELECT COUNT(*) FROM labs_standard WHERE code_std = 'glucose'":                    true,
		"SELECT COUNT(*) FROM labs_standard WHERE code_std = 'glucose' AND _source = 'H1'": false,
		"SELECT COUNT(*) FROM labs_standard":                                               false,
	})
	s.expect("SELECT AS_REPORTED(value_std) FROM labs_standard WHERE code_std = 'glucose' AND _period = '2025-02'",
		"5 | >15", "")

	s.withUsers().as("h1").warnsOf("limits-as-values", map[string]bool{glucose: false})
	s.sql("CREATE ROW POLICY one ON labs TO analyst USING (patient = 'P4')")
	s.as("ana").warnsOf("limits-as-values", map[string]bool{glucose: false})
	s.as("ana").warnsOf("mixed-units", map[string]bool{glucose: false})
}

func TestTestChosenInAnExpression(t *testing.T) {
	s := openQuietSite(t, nil).withResults()
	s.sql("ALTER TABLE labs ADD COLUMN value__comparator TEXT")
	s.deliver("labs", "H2", "2025-02", resultColumns+"P3,GLU,>300,mg/dL\nP4,GLU,1,g/L\n")

	statements := map[string]bool{
		"SELECT SUM(IF(test = 'K', 0, value)) FROM labs":                                  true,
		"SELECT SUM(test = 'K' OR value > 5) FROM labs":                                   true,
		"SELECT IF(test = 'K', value, 0) FROM labs WHERE value > 5":                       true,
		"SELECT SUM(CASE WHEN value > 5 THEN 1 WHEN test = 'K' THEN value END) FROM labs": true,
	}
	for _, sql := range []string{
		"SELECT SUM(test = 'K' AND value > 5) FROM labs",
		"SELECT SUM(CASE WHEN test = 'K' AND value > 5 THEN 1 ELSE 0 END) FROM labs",
		"SELECT SUM(2 * CASE WHEN test = 'K' THEN value ELSE 0 END) FROM labs",
		"SELECT AVG(v) FROM (SELECT CASE WHEN test = 'K' THEN value END AS v FROM labs) x",
	} {
		statements[sql] = false
		statements[strings.Replace(sql, "'K'", "'GLU'", 1)] = true
	}
	s.warnsOf("limits-as-values", statements)
	s.warnsOf("mixed-units", statements)
}

func TestDifferenceAcrossUnitsWarns(t *testing.T) {
	s := openQuietSite(t, nil).withResults()
	s.deliver("labs", "H2", "2025-02", resultColumns+"P3,GLU,90,mg/dL\nP3,GLU,1,g/L\n")
	s.warnsOf("mixed-units", map[string]bool{
		"SELECT value - LAG(value) OVER (PARTITION BY patient, test ORDER BY _period) FROM labs": true,
		"SELECT value - LAG(value) OVER (PARTITION BY test, unit ORDER BY _period) FROM labs":    false,
		"SELECT a.value - b.value FROM labs a JOIN labs b USING (patient, test)":                 true,
		"SELECT a.value - b.value FROM labs a JOIN labs b USING (patient, test, unit)":           false,
		"SELECT value - 1 FROM labs": false,
	})
}

func TestPickedResultKeepsItsUnit(t *testing.T) {
	s := openQuietSite(t, nil).withResults()
	s.expect("SELECT ARG_MAX(value, patient), ARG_MAX(unit, patient) FROM labs WHERE _source = 'H1'", "1.1,NULL", "")
}

func TestReaderUnderAListHearsOfGaps(t *testing.T) {
	s := openQuietSite(t, nil).withGaps().withUsers()
	s.sql("ALTER TABLE results ADD COLUMN person TEXT", "CREATE REFERENCE TABLE people AS SELECT 'P1' AS person",
		"CREATE USER cy DEFAULT ROLE analyst",
		"CREATE ROW POLICY optout ON results TO ana USING (person NOT IN (SELECT person FROM people))",
		"CREATE ROW POLICY cohort ON results TO cy USING (person IN (SELECT person FROM people))")
	s.as("ana").expectGaps(countResults, unnamedGaps)
	s.as("cy").expectGaps(countResults, unnamedGaps)
}

func TestWarningsFollowTheRows(t *testing.T) {
	s := openQuietSite(t, nil).withResults()
	s.sql("ALTER TABLE labs ADD COLUMN value__comparator TEXT")
	s.deliver("labs", "H2", "2025-02", resultColumns+"P3,GLU,>300,mg/dL\n")
	const potassium = "SELECT AVG(value) FROM labs WHERE test = 'K'"
	s.warnsOf("limits-as-values", map[string]bool{potassium: false})
	s.deliver("labs", "H2", "2025-03", resultColumns+"P9,K,>9,mmol/L\n")
	s.warnsOf("limits-as-values", map[string]bool{potassium: true, potassium + " AND patient <> 'P9'": false})
	s.sql("DELETE FROM labs WHERE patient = 'P9'")
	s.warnsOf("limits-as-values", map[string]bool{potassium: false})
}

func TestRankingAcrossUnitsWarns(t *testing.T) {
	const glucose = "SELECT patient, value FROM labs WHERE test = 'GLU' "
	openQuietSite(t, nil).withResults().warnsOf("mixed-units", map[string]bool{
		glucose + "ORDER BY value DESC LIMIT 1":                                true,
		glucose + "ORDER BY value NULLS LAST LIMIT 1":                          true,
		glucose + "QUALIFY RANK() OVER (ORDER BY value) = 1":                   true,
		glucose + "QUALIFY RANK() OVER (PARTITION BY unit ORDER BY value) = 1": false,
		glucose + "AND _source = 'H2' ORDER BY value LIMIT 1":                  false,
		glucose + "ORDER BY patient LIMIT 1":                                   false,
		glucose + "ORDER BY value":                                             false,
		glucose + "LIMIT 1":                                                    false,
	})
}

func TestOnlyAPickedLimitWarns(t *testing.T) {
	s := openQuietSite(t, nil)
	s.sql("CREATE TABLE r (p INT, t INT, v INT, v__comparator TEXT)",
		"INSERT INTO r VALUES (1, 1, '>60'), (1, 2, 70), (2, 1, 65)")
	s.warnsOf("limits-as-values", map[string]bool{
		"SELECT p, ARG_MAX(v, t) FROM r GROUP BY p":                      false,
		"SELECT p, ARG_MIN(v, t) FROM r GROUP BY p":                      true,
		"SELECT ARG_MAX(v, v) FROM r":                                    true,
		"SELECT ARG_MAX(v, t), AVG(v) FROM r":                            true,
		"SELECT ARG_MIN(v, t) FROM r GROUP BY p ORDER BY 1 DESC LIMIT 1": true,
	})
}

func TestStandardViewWarnsOfTheMasksInUse(t *testing.T) {
	s := openQuietSite(t, nil).withResults().withUsers()
	s.sql("ALTER TABLE labs SET SUBJECT (patient) PER SOURCE", "ALTER TABLE labs SET PROTECTED",
		"GRANT SELECT ON labs TO ana")
	s.as("ana").warnsOf("masked-column", map[string]bool{
		"SELECT code_std, AVG(value_std) FROM labs_standard GROUP BY 1": false,
		"SELECT MIN(patient) FROM labs_standard":                        true,
		"SELECT _subject FROM labs_standard":                            true,
		"SELECT * FROM labs_standard":                                   true,
	})
}

func TestLoadChecksTimes(t *testing.T) {
	s := openQuietSite(t, nil)
	s.sql("CREATE TABLE draws (id INT, drawn TIME)")
	s.deliver("draws", "H1", "2025-01", "id,drawn\n1,7:30\n2,\"\"\n3,NA\n4, 26:00:01\n")
	_, err := s.node.Loader().Load(s.ctx, &ingest.Request{
		Table: "draws", Source: "H2", Period: "2025-01", Body: strings.NewReader("id,drawn\n5,soon\n6,7:61\n"),
	})
	if err == nil || !strings.Contains(err.Error(), "HH:MM") {
		t.Errorf("got %v, want a refusal that says how to write a time", err)
	}
	if a := s.sql("SELECT * FROM draws"); a.rows != "1,07:30:00 | 2,NULL | 3,NULL | 4,26:00:01" || a.warnings != "" {
		t.Errorf("got %+v", a)
	}
}
