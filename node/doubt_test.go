package node_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/assaydb/assay/ingest"
	"github.com/assaydb/assay/planner"
)

// accepting returns a site whose doubtful figures are only warned of.
func (s site) accepting() site {
	s.acceptsDoubts = true
	return s
}

// doubtsOf returns the warnings of a query that accepts them all. They must include each reason for its refusal.
func (s site) doubtsOf(sql string) string {
	s.Helper()
	plain, err := s.try(planner.Request{SQL: sql})
	refusal, isRefused := errors.AsType[*planner.Doubts](err)
	if !isRefused {
		s.must(err)
		return plain.warnings
	}

	warnings := s.accepting().sql(sql).warnings
	for _, w := range refusal.Warnings {
		if !strings.Contains(warnings, w.Code) {
			s.Errorf("%s is refused for %s, but its warnings are %q", sql, w.Code, warnings)
		}
	}
	return warnings
}

// warnsOf checks for each statement whether it has a warning or is refused for it, also when the answer is cached.
func (s site) warnsOf(code string, statements map[string]bool) {
	s.Helper()
	for sql, want := range statements {
		for range 2 {
			if got := s.doubtsOf(sql); strings.Contains(got, code) != want {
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
	s.accepting().expect("SELECT AS_REPORTED(value_std) FROM labs_standard WHERE code_std = 'glucose' AND _period = '2025-02'",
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
		"SELECT SUM(IF(test = 'K', 0, value)) FROM labs":                                    true,
		"SELECT SUM(test = 'K' OR value > 500) FROM labs":                                   true,
		"SELECT IF(test = 'K', value, 0) FROM labs WHERE value > 500":                       true,
		"SELECT SUM(CASE WHEN value > 500 THEN 1 WHEN test = 'K' THEN value END) FROM labs": true,
	}
	for _, sql := range []string{
		"SELECT SUM(test = 'K' AND value > 500) FROM labs",
		"SELECT SUM(CASE WHEN test = 'K' AND value > 500 THEN 1 ELSE 0 END) FROM labs",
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
		"SELECT value - LAG(value) OVER (PARTITION BY patient, test ORDER BY _period) FROM labs":    true,
		"SELECT unit, value - LAG(value) OVER (PARTITION BY test, unit ORDER BY _period) FROM labs": false,
		"SELECT a.value - b.value FROM labs a JOIN labs b USING (patient, test)":                    true,
		"SELECT unit, a.value - b.value FROM labs a JOIN labs b USING (patient, test, unit)":        false,
		"SELECT unit, value - 1 FROM labs":                                                          false,
	})
}

func TestPickedResultKeepsItsUnit(t *testing.T) {
	s := openQuietSite(t, nil).withResults()
	s.expect("SELECT ARG_MAX(value, patient), ARG_MAX(unit, patient) FROM labs WHERE _source = 'H1'", "1.1,NULL", "")
}

func TestReaderUnderAListHearsOfGaps(t *testing.T) {
	s := openQuietSite(t, nil).withGaps().withUsers()
	s.sql("ALTER TABLE results ADD COLUMN person TEXT", "CREATE REFERENCE TABLE people AS SELECT 'P1' AS person",
		"ALTER TABLE results SET SUBJECT NONE", "CREATE USER cy DEFAULT ROLE analyst",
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
	const glucose = "SELECT patient, value, unit FROM labs WHERE test = 'GLU' "
	openQuietSite(t, nil).withResults().warnsOf("mixed-units", map[string]bool{
		glucose + "ORDER BY value DESC LIMIT 1":                                true,
		glucose + "ORDER BY value NULLS LAST LIMIT 1":                          true,
		glucose + "QUALIFY RANK() OVER (ORDER BY value) = 1":                   true,
		glucose + "QUALIFY RANK() OVER (PARTITION BY unit ORDER BY value) = 1": false,
		glucose + "AND _source = 'H2' ORDER BY value LIMIT 1":                  false,
		glucose + "ORDER BY value LIMIT 100":                                   false,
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
		"GRANT SELECT ON labs TO ana", "CREATE MASK ON labs (patient) TO ana USING NULL")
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

func TestValuesLeaveWithTheirUnits(t *testing.T) {
	s := openQuietSite(t, nil).withResults()
	s.sql("CREATE TABLE names AS SELECT 'K' AS code, 'Potassium' AS name UNION ALL SELECT 'T', 'Temperature'")
	const few, named = " FROM labs WHERE test IN ('K', 'T')", " FROM labs JOIN names ON code = test"
	s.warnsOf("mixed-units", map[string]bool{
		"SELECT patient, value" + few:                                          true,
		"SELECT test, value" + few:                                             false,
		"SELECT CONCAT(value, ' ', unit)" + few:                                false,
		"SELECT AS_REPORTED(value)" + few:                                      true,
		"SELECT DISTINCT value" + few:                                          true,
		"SELECT GROUP_CONCAT(value)" + few:                                     true,
		"SELECT AVG(value)" + few + " GROUP BY unit":                           true,
		"SELECT LEFT(test, 0), AVG(value)" + few + " GROUP BY 1":               true,
		"SELECT IF(test = 'K', 'a', 'b'), AVG(value)" + few + " GROUP BY 1":    false,
		"SELECT _source, MIN(unit), AVG(value)" + few + " GROUP BY 1":          false,
		"SELECT MIN(unit), AVG(value)" + few:                                   true,
		"SELECT test, ARG_MAX(value, patient)" + few + " GROUP BY 1":           false,
		"SELECT patient, ARG_MAX(value, test)" + few + " GROUP BY 1":           true,
		"SELECT value / AVG(value) OVER (PARTITION BY test)" + few:             false,
		"SELECT name, AVG(value)" + named + " GROUP BY 1":                      false,
		"SELECT name, value" + named + " LIMIT 5":                              false,
		"SELECT value" + named + " LIMIT 5":                                    true,
		"SELECT value" + named + " LIMIT 1":                                    false,
		"SELECT value_std FROM labs_standard":                                  true,
		"SELECT code_std, value_std FROM labs_standard":                        false,
		"SELECT value_std FROM labs_standard WHERE test = 'GLU'":               false,
		"SELECT code_best, value_best FROM labs_standard WHERE _source = 'H2'": false,

		"SELECT * FROM (SELECT patient, test, value" + few + ") x PIVOT (MAX(value) FOR test IN ('K', 'T')) p":    false,
		"SELECT value FROM labs WHERE unit = 'F' UNION ALL SELECT value FROM labs WHERE unit = 'mg/dL'":           true,
		"SELECT 'a', value FROM labs WHERE unit = 'F' UNION ALL SELECT 'b', value FROM labs WHERE unit = 'mg/dL'": false,
	})
	if a := s.sql("UPDATE labs SET value = value + 1"); strings.Contains(a.warnings, "mixed-units") {
		t.Errorf("values that stay beside their units: %s", a.warnings)
	}
}

func TestCopiesKeepTheirMeaning(t *testing.T) {
	s, _ := openQuietSite(t, nil).withStudy("(patient) PER SOURCE")
	s.must(s.as("sam").approve())
	dana := s.as("dana").in("g")
	_, err := s.studies().Keep(dana.ctx, "g", "paper")
	s.must(err)
	dana.sql("CREATE TABLE study_g.whole AS SELECT * FROM labs__all",
		"CREATE TABLE study_g.bare AS SELECT test AS t, value AS v, unit AS u FROM labs",
		"CREATE TABLE study_g.tests AS SELECT test, value FROM labs WHERE test <> 'GLU'",
		"CREATE VIEW study_g.shown AS SELECT * FROM labs__all")

	for _, name := range []string{"extract_paper_labs", "extract_paper_labs__all", "whole", "whole__all", "shown"} {
		dana.expect("SELECT _source, MAX(_period), COUNT(*) FROM study_g."+name+" GROUP BY 1",
			"H1,2025-01,3 | H2,2025-01,2", "")
		dana.warnsOf("mixed-units", map[string]bool{
			"SELECT AVG(value) FROM study_g." + name + " WHERE test = 'GLU'":                    true,
			"SELECT AVG(value) FROM study_g." + name + " WHERE test = 'GLU' AND _source = 'H2'": false,
		})
	}
	dana.expect("SELECT COUNT(*) FROM study_g.extract_paper_labs WHERE _source_ = 'H1'", "3", "")
	dana.expect("SELECT _source FROM (SELECT * FROM study_g.whole) x WHERE test = 'K'", "H2", "")
	dana.expect("SELECT _source_ FROM (SELECT * FROM study_g.extract_paper_labs) x WHERE test = 'K'", "H2", "")
	dana.refuses("SELECT COUNT(*) FROM study_g.bare WHERE _source = 'H1'", "doubtful-answer")
	dana.accepting().expect("SELECT COUNT(*) FROM study_g.bare WHERE _source = 'H1'", "0", "not-copied")

	dana.sql("ALTER TABLE study_g.bare RENAME COLUMN v TO w", "DELETE FROM study_g.whole WHERE _source = 'H1'",
		"UPDATE study_g.whole SET _period = '2025-02' WHERE test = 'K'")
	dana.expect("SELECT _source, _period, test FROM study_g.whole", "H2,2025-01,GLU | H2,2025-02,K", "")
	dana.warnsOf("mixed-units", map[string]bool{
		"SELECT AVG(w) FROM study_g.bare WHERE t = 'GLU'":                                                                     true,
		"SELECT u, AVG(w) FROM study_g.bare GROUP BY u":                                                                       false,
		"SELECT AVG(value) FROM study_g.tests":                                                                                true,
		"SELECT test, AVG(value) FROM study_g.tests GROUP BY 1":                                                               false,
		"SELECT AVG(value_std) FROM study_g.extract_paper_labs":                                                               true,
		"SELECT AVG(value_std) FROM study_g.extract_paper_labs WHERE test = 'GLU'":                                            false,
		"SELECT code_std, AVG(value_std) FROM study_g.extract_paper_labs GROUP BY 1":                                          false,
		"SELECT AVG(v) FROM (SELECT w v FROM study_g.bare WHERE t = 'K' UNION ALL SELECT value FROM labs WHERE test = 'T') x": true,
	})
}

func TestLimitIsJudgedByItsRows(t *testing.T) {
	s := openQuietSite(t, nil).withResults().withUsers()
	s.sql("ALTER TABLE labs ADD COLUMN value__comparator TEXT", "ALTER TABLE labs SET SUBJECT (patient) PER SOURCE",
		"ALTER TABLE labs SET PROTECTED", "GRANT SELECT ON labs TO ana")
	s.deliver("labs", "H2", "2025-02", resultColumns+"P3,K,<2,mmol/L\nP3,K,<9,mEq/L\n")
	const low = "SELECT patient, value FROM labs WHERE test = 'K' AND value > 3"
	for _, code := range []string{"limits-as-values", "mixed-units"} {
		s.as("ana").warnsOf(code, map[string]bool{low: true, low + " LIMIT 1": false, low + " LIMIT 9": true})
	}
}

func TestOrderByAnUnshownLimitWarns(t *testing.T) {
	s := openQuietSite(t, nil)
	s.sql("CREATE TABLE r (p INT, v INT, v__comparator TEXT)", "INSERT INTO r VALUES (1, '>60'), (2, 75), (3, 45)")
	s.warnsOf("limits-as-values", map[string]bool{
		"SELECT p FROM r ORDER BY v DESC LIMIT 1":                                                   true,
		"SELECT p FROM r WHERE v > 5 ORDER BY v DESC LIMIT 1":                                       true,
		"SELECT p FROM r QUALIFY ROW_NUMBER() OVER (ORDER BY v DESC) = 1":                           true,
		"SELECT p FROM r QUALIFY RANK() OVER (ORDER BY v DESC, FIELD(v__comparator, '>') DESC) = 1": false,
		"SELECT p, NTILE(2) OVER (ORDER BY v) FROM r":                                               true,
		"SELECT p, NTILE(2) OVER (ORDER BY v) FROM r WHERE p > 1":                                   false,
		"SELECT p FROM r ORDER BY v LIMIT 1":                                                        false,
		"SELECT p FROM r WHERE p > 1 ORDER BY v DESC LIMIT 1":                                       false,
		"SELECT p FROM r ORDER BY p, v LIMIT 1":                                                     false,
	})
}

func TestUnitsMeetInChoicesJoinsAndBins(t *testing.T) {
	s := openQuietSite(t, nil).withResults()
	const both = "unit IN ('mg/dL', 'mmol/L')"
	const bins = " JOIN (VALUES (0, 7), (7, 200)) b (lo, hi) ON value >= lo AND value < hi"
	const cuts = " JOIN (VALUES ('mg/dL', 126), ('mmol/L', 7)) c (u, cut) ON u = unit"

	statements := map[string]bool{}
	for _, sql := range []string{
		"SELECT AVG(value) FILTER (WHERE " + both + ") FROM labs WHERE test = 'GLU'",
		"SELECT AVG(CASE unit WHEN 'mg/dL' THEN value WHEN 'mmol/L' THEN value END) FROM labs WHERE test = 'GLU'",
		"SELECT SUM(m * n) / SUM(n) FROM (SELECT AVG(value) m, COUNT(*) n FROM labs WHERE test = 'GLU' GROUP BY unit) x",
		"SELECT AVG(IF(unit IS NULL, NULL, value)) FROM labs WHERE test = 'GLU'",
		"SELECT ARG_MAX(patient, value) FROM labs WHERE test = 'GLU'",
		"SELECT AVG(value) FROM labs LEFT JOIN (SELECT 1) x ON unit = 'mg/dL' WHERE test = 'GLU'",
		"SELECT lo, COUNT(*) FROM labs" + bins + " WHERE test = 'GLU' GROUP BY 1",
		"WITH p AS (SELECT 7 AS cut) SELECT COUNT(*) FROM labs, p WHERE test = 'GLU' AND value > cut",
		"SELECT COUNT(*) FROM labs WHERE test = 'GLU' AND value > (SELECT AVG(value) FROM labs WHERE unit = 'mmol/L')",
	} {
		statements[sql], statements[strings.Replace(sql, "'GLU'", "'K'", 1)] = true, false
	}
	for _, sql := range []string{
		"SELECT AVG(IF(unit = 'mg/dL', value / 18, value)) FROM labs WHERE test = 'GLU'",
		"SELECT AVG(IF(unit = 'mg/dL', value, NULL)) FROM labs",
		"SELECT AVG(IF(unit IN ('mg/dL', 'mg/dl'), value, NULL)) FROM labs",
		"SELECT AVG(value * f) FROM (SELECT value, IF(unit = 'mmol/L', 18, 1) AS f FROM labs WHERE test = 'GLU') x",
		"SELECT AVG(value * cut) FROM labs" + cuts,
		"SELECT unit, ARG_MAX(patient, value) FROM labs GROUP BY 1",
		"SELECT unit, lo, COUNT(*) FROM labs" + bins + " GROUP BY 1, 2",
		"SELECT COUNT(*) FROM labs" + cuts + " WHERE value > cut",
		"SELECT COUNT(*) FROM labs" + cuts + " AND value > cut",
		"SELECT AVG(b.value) FROM labs a LEFT JOIN labs b ON a.patient = b.patient AND b.unit = 'mg/dL'",
		"SELECT COUNT(*) FROM labs a WHERE value > (SELECT AVG(value) FROM labs b WHERE b.unit = a.unit)",
	} {
		statements[sql] = false
	}
	s.warnsOf("mixed-units", statements)
}

func TestCopyOfAllColumnsIsTraced(t *testing.T) {
	s, _ := openQuietSite(t, nil).withStudy("(patient) PER SOURCE")
	s.must(s.as("sam").approve())
	dana := s.as("dana").in("g")
	for i, c := range []struct {
		query    string
		untraced bool
	}{
		{"* FROM labs__all", false},
		{"patient, test, value, unit FROM study_g.c0", false},
		{"test, COUNT(*) AS n FROM study_g.c0 GROUP BY 1", false},
		{"a.patient, b._subject FROM labs a, labs b", true},
		{"MIN(patient) AS patient, MAX(_subject) AS _subject FROM labs", true},
		{"patient, LAG(_subject) OVER (ORDER BY test) AS _subject FROM labs", true},
		{"MIN(_subject) AS first FROM study_g.c0", true},
	} {
		got := dana.sql(fmt.Sprintf("CREATE TABLE study_g.c%d AS SELECT %s", i, c.query)).warnings
		if strings.Contains(got, "untraced-copy") != c.untraced {
			t.Errorf("%s: warnings %q, want untraced: %t", c.query, got, c.untraced)
		}
	}

	s.sql("INSERT INTO opt_outs VALUES ('H2', 'P3')")
	dana.expect("SELECT _source, COUNT(*) FROM study_g.c0 GROUP BY 1", "H1,3", "")
	dana.expect("SELECT COUNT(*) FROM study_g.c1", "3", "")
	dana.expect("SELECT * FROM study_g.c2", "GLU,3 | T,1", "")
}

func TestFormulasAndStoredFiguresKeepTheirUnits(t *testing.T) {
	s := openQuietSite(t, nil).withResults()
	s.sql("CREATE TABLE totals AS SELECT test, unit, SUM(value) AS total, COUNT(*) AS n FROM labs GROUP BY 1, 2",
		"CREATE TABLE latest AS SELECT test, ARG_MAX(value, patient) AS v, ARG_MAX(unit, patient) AS u "+
			"FROM labs GROUP BY test, _period, _source",
		"CREATE TABLE bins AS SELECT 0 AS lo, 7 AS hi", "ALTER TABLE labs ADD COLUMN ref_high INT")
	const pair = " FROM labs k JOIN labs g USING (patient) WHERE k.test = 'K' AND g.test = 'GLU'"
	s.warnsOf("mixed-units", map[string]bool{
		"SELECT total / n FROM totals WHERE test = 'GLU'":                                                        true,
		"SELECT AVG(v) FROM latest WHERE test = 'GLU'":                                                           true,
		"SELECT u, AVG(v) FROM latest GROUP BY 1":                                                                false,
		"SELECT COUNT(*) FROM labs JOIN bins ON value BETWEEN lo AND hi":                                         true,
		"SELECT AVG(value / ref_high), SUM(value > ref_high) FROM labs":                                          false,
		"SELECT AVG(IF(_source = 'H1', value / 18, value)) FROM labs":                                            false,
		"SELECT k.value + g.value" + pair:                                                                        true,
		"SELECT 2 * k.value + g.value / 18, k.value / g.value" + pair:                                            false,
		"SELECT IF(n = 1, k.value, g.value) FROM (VALUES (1), (2)) c (n), " + strings.TrimPrefix(pair, " FROM "): true,
	})
}

func TestTraitsOfThePatientConvertNoUnit(t *testing.T) {
	s := openQuietSite(t, nil).withResults()
	s.sql("ALTER TABLE labs ADD COLUMN weight_kg DOUBLE, ADD COLUMN age INT, ADD COLUMN upper_limit TEXT",
		"UPDATE labs SET weight_kg = 70, age = 60, upper_limit = '9'")
	statements := map[string]bool{"SELECT AVG(value / CAST(upper_limit AS DOUBLE)) FROM labs": false}
	for _, item := range []string{
		"AVG(value / weight_kg)", "SUM(value * weight_kg) / SUM(weight_kg)", "SUM(value > age / 10)",
		"AVG(value / CAST(LEFT(_period, 4) AS INT))",
	} {
		statements["SELECT "+item+" FROM labs WHERE test = 'GLU'"] = true
		statements["SELECT "+item+" FROM labs WHERE test = 'K'"] = false
	}
	s.warnsOf("mixed-units", statements)
}

// dbplyr writes a chain of ifelse like this. Work that doubles with each level would never end.
func TestUnitsOfNestedChoices(t *testing.T) {
	s := openQuietSite(t, nil).withResults()
	for _, level := range []string{
		"IF(patient = 'X%d', value * 2, %s)", "COALESCE(NULLIF(value, %d), %s)", "IF(value > %d, value, %s)",
	} {
		e := "value"
		for i := range 40 {
			e = fmt.Sprintf(level, i, e)
		}
		s.warnsOf("mixed-units", map[string]bool{
			"SELECT AVG(" + e + ") FROM labs WHERE test = 'GLU'": true,
			"SELECT AVG(" + e + ") FROM labs WHERE test = 'K'":   false,
		})
	}
}

// A policy's own aggregates read rows that its reader does not see.
func TestUnitsWithinAPolicyStayHidden(t *testing.T) {
	s := openQuietSite(t, nil).withResults().withUsers()
	s.sql("CREATE ROW POLICY high ON labs TO analyst USING (test = 'K' AND patient IN " +
		"(SELECT patient FROM labs GROUP BY patient HAVING AVG(value) > 1))")
	s.as("ana").warnsOf("mixed-units", map[string]bool{"SELECT AVG(value) FROM labs": false})
}

func TestCopiedHospitalHasBothNames(t *testing.T) {
	s := openQuietSite(t, nil).withResults()
	s.sql("CREATE VIEW listed (_source_, test) AS SELECT _source, test FROM labs", // as release 0.5 allowed
		"CREATE TABLE k AS SELECT DISTINCT _source, test FROM labs WHERE test = 'GLU'",
		"ALTER TABLE k ORDER BY (_source)", "ALTER TABLE k ADD PRIMARY KEY (_source, test)")
	for _, name := range []string{"listed", "listed__all", "k"} {
		s.expect("SELECT DISTINCT _source, _source_ FROM "+name+" WHERE test = 'GLU'", "H1,H1 | H2,H2", "")
	}
	s.expect("SELECT * FROM listed__all WHERE test = 'K'", "H2,K", "")
}

func TestExtractWithAllColumnsCanBeStored(t *testing.T) {
	s, _ := openQuietSite(t, nil).withStudy("(patient) PER SOURCE")
	s.must(s.as("sam").approve())
	dana := s.as("dana").in("g")
	_, err := s.studies().Keep(dana.ctx, "g", "paper")
	s.must(err)

	const all = " AS SELECT * FROM study_g.extract_paper_labs__all"
	dana.sql("CREATE TABLE study_g.k"+all, "CREATE VIEW study_g.v"+all, "CREATE MATERIALIZED VIEW study_g.m"+all,
		"CREATE TABLE study_g.again AS SELECT * FROM study_g.k__all")
	want := dana.sql("SELECT * FROM study_g.extract_paper_labs__all")
	for _, name := range []string{"k", "k__all", "v", "v__all", "m", "m__all", "again", "again__all"} {
		dana.expect("SELECT _source, _source_, MAX(_period), MAX(_period_), COUNT(*) FROM study_g."+name+" GROUP BY 1, 2",
			"H1,H1,2025-01,2025-01,3 | H2,H2,2025-01,2025-01,2", "")
		if got := dana.sql("SELECT * FROM study_g." + name); got.header != want.header || got.rows != want.rows {
			t.Errorf("%s has %+v, want %+v", name, got, want)
		}
	}

	dana.sql("UPDATE study_g.k SET _period_ = 'twin' WHERE test = 'K'", "DELETE FROM study_g.k WHERE test <> 'K'",
		"UPDATE study_g.k SET _source = 'H9'")
	dana.sql("CREATE TABLE study_g.alike LIKE study_g.k", "INSERT INTO study_g.alike SELECT * FROM study_g.k")
	for _, name := range []string{"k", "alike"} {
		dana.expect("SELECT _source, _source_, _period, _period_ FROM study_g."+name, "H9,H2,2025-01,twin", "")
	}
	dana.sql("ALTER TABLE study_g.k RENAME COLUMN _source_ TO h", "ALTER TABLE study_g.k DROP COLUMN _period")
	dana.expect("SELECT _source, h, _period_ FROM study_g.k", "H9,H2,twin", "")

	for _, name := range []string{"alike", "v", "m"} { // a tool that browses selects the names that it is given
		dana.expect("SELECT column_name FROM information_schema.columns WHERE table_name = '"+name+
			"' AND column_name LIKE '%source%'", "_source | _source_", "")
	}
}
