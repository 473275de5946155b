package node_test

import (
	"strings"
	"testing"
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
