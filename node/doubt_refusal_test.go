package node_test

import (
	"errors"
	"strings"
	"testing"

	"github.com/assaydb/assay/planner"
	"github.com/assaydb/assay/storage/errs"
)

const mixedMean = "SELECT AVG(value) AS mean FROM labs WHERE test = 'GLU'"

// refusalOf returns the doubts for which a statement must be refused, and the text of its error.
func (s site) refusalOf(sql string) (*planner.Doubts, string) {
	s.Helper()
	_, err := s.try(planner.Request{SQL: sql})
	doubts, ok := errors.AsType[*planner.Doubts](err)
	if !ok || errs.As(err).Code != "doubtful-answer" {
		s.Fatalf("%s: got %v, want a refusal", sql, err)
	}
	return doubts, err.Error()
}

func TestRefusalNamesTheTestAndPrintsAStatementThatRuns(t *testing.T) {
	s := openQuietSite(t, nil).withPotassium()
	for _, c := range []struct{ sql, fact, corrected, rows string }{
		{
			mixedMean, "GLU has 1 result in mg/dL, 1 result in mmol/L",
			"SELECT AVG(value) AS mean, unit FROM labs WHERE test = 'GLU' GROUP BY unit",
			"5.00000,mmol/L | 90.00000,mg/dL",
		},
		{
			"select l.test, max(l.value) from labs l where l.test = 'GLU' group by 1 order by 2 -- highest", "GLU has",
			"select l.test, max(l.value), l.unit from labs l where l.test = 'GLU' group by 1, l.unit order by 2 -- highest",
			"GLU,5.0,mmol/L | GLU,90.0,mg/dL",
		},
		{
			"SELECT id FROM labs WHERE test = 'GLU' ORDER BY value DESC LIMIT 1", "GLU has",
			"SELECT id FROM labs WHERE test = 'GLU' AND unit IN ('mg/dL', 'mg/dl') ORDER BY value DESC LIMIT 1", "108",
		},
		{
			"SELECT COUNT(*) FROM labs WHERE test = 'GLU' AND value < 100", "your threshold to be in mg/dL",
			"SELECT COUNT(*) FROM labs WHERE test = 'GLU' AND value < 100 AND unit IN ('mg/dL', 'mg/dl')", "1",
		},
		{
			"SELECT AVG(value) FROM labs WHERE test = 'GLU' AND value < 100", "your threshold to be in mg/dL",
			"SELECT AVG(value) FROM labs WHERE test = 'GLU' AND value < 100 AND unit IN ('mg/dL', 'mg/dl')", "90.00000",
		},
		{
			"SELECT COUNT(*) FROM labs WHERE test = 'GLU' GROUP BY id HAVING MAX(value) > 4", "your threshold",
			"SELECT COUNT(*) FROM labs WHERE test = 'GLU' AND unit IN ('mg/dL', 'mg/dl') GROUP BY id HAVING MAX(value) > 4", "1",
		},
		{
			"SELECT COUNT_IF(test = 'GLU' AND value > 4), COUNT(*) FROM labs", "your threshold",
			"SELECT COUNT_IF(test = 'GLU' AND value > 4), COUNT(*) FROM labs " +
				"WHERE (test IS DISTINCT FROM 'GLU' OR unit IN ('mg/dL', 'mg/dl'))", "1,108",
		},
		{
			"SELECT MIN(g.value) FROM labs g, labs k WHERE g.test = 'GLU' AND k.test = 'K' AND k.value > 1", "GLU has",
			"SELECT MIN(g.value), g.unit FROM labs g, labs k WHERE g.test = 'GLU' AND k.test = 'K' AND k.value > 1 " +
				"GROUP BY g.unit", "5.0,mmol/L | 90.0,mg/dL",
		},
		{
			"SELECT ROUND(AVG(value), 2) FROM labs WHERE test = 'CRP'", "CRP has 1 reported limit",
			"SELECT ROUND(AVG(LIMITS_AS(value, 'half')), 2) FROM labs WHERE test = 'CRP'", "2.75",
		},
		{
			"SELECT COUNT(*) FROM labs WHERE test = 'CRP' AND value > 2", "CRP has 1 reported limit",
			"SELECT COUNT(*) FROM labs WHERE test = 'CRP' AND CERTAINLY_ABOVE(value, 2)", "1",
		},
		{
			"SELECT MAX(value) FROM labs WHERE test = 'CRP'", "CRP has 1 reported limit",
			"SELECT MAX(value), PERCENTILE_SIGN(value, 1) FROM labs WHERE test = 'CRP'", "5.0,<=",
		},
		{
			"SELECT MAX(value) FROM labs WHERE test = 'PROT'", "PROT has 1 word with digits",
			"SELECT MAX(value), COUNT(value__text) AS words_left_out FROM labs WHERE test = 'PROT'", "1.0,1",
		},
	} {
		doubts, text := s.refusalOf(c.sql)
		if !strings.Contains(text, c.fact) || doubts.Corrected != c.corrected || !strings.HasSuffix(text, c.corrected) {
			t.Errorf("%s is refused with\n%s", c.sql, text)
			continue
		}
		s.expect(doubts.Corrected, c.rows, "")
	}

	if _, text := s.refusalOf("SUMMARIZE SELECT value FROM labs WHERE test = 'GLU'"); !strings.Contains(text, "has 1 ") {
		t.Errorf("rows that are read several times count several times: %s", text)
	}

	const twoTests = "SELECT COUNT(*) FROM labs WHERE test IN ('GLU', 'HB') AND value < 100"
	if doubts, text := s.refusalOf(twoTests); doubts.Corrected != "" || !strings.Contains(text, "its own threshold") {
		t.Errorf("no statement can tell the unit of a threshold for two tests: %s", text)
	}

	s.withSigns()
	for sql, rows := range map[string]string{
		"SELECT value, COUNT(*) FROM r WHERE id < 3 GROUP BY 1":   "0.5,1,< | 0.5,1,NULL",
		"SELECT COUNT(*) FROM r x WHERE id < 3 GROUP BY x.value":  "1,< | 1,NULL",
		"SELECT value, COUNT(*) FROM r WHERE id < 3 GROUP BY ALL": "0.5,1,< | 0.5,1,NULL",
		"SELECT COUNT(DISTINCT r.value) FROM r":                   "5",
	} {
		doubts, _ := s.refusalOf(sql)
		s.expect(doubts.Corrected, rows, "")
	}

	const correlation = "SELECT CORR(a.value, b.value) FROM labs a, labs b WHERE a.test = 'K' AND b.test = 'GLU'"
	if _, text := s.refusalOf(correlation); !strings.Contains(text, "GLU has") {
		t.Errorf("the sound test is blamed: %s", text)
	}

	doubts, _ := s.refusalOf("SELECT test, AVG(value) FROM labs GROUP BY test")
	if got := s.sql(doubts.Corrected); strings.Count(got.rows, "GLU") != 2 || got.warnings != "" {
		t.Errorf("%s gives %+v", doubts.Corrected, got)
	}
}

func TestStoredCellsOnlyWarn(t *testing.T) {
	s := openQuietSite(t, nil).withPotassium()
	s.expect("SELECT value FROM labs WHERE test = 'GLU'", "5.0 | 90.0", "mixed-units")
	s.expect("SELECT value FROM labs WHERE test = 'CRP' AND value < 9", "3.0 | 5.0", "limits-as-values")
	s.expect("SELECT value FROM labs WHERE test = 'PROT'", "1.0 | NULL", "words-as-null")
	s.expect("SELECT COUNT_IF(value < 0), COUNT_IF(0 <= value) FROM labs WHERE test = 'CRP'", "0,2", "")
	s.refuses("SELECT COUNT_IF(value > 0) FROM labs WHERE test = 'CRP'", "doubtful-answer")
	s.refuses("SELECT id / value FROM labs WHERE test = 'CRP'", "doubtful-answer")

	s.sql("CREATE TABLE plain (test TEXT, value INT, unit TEXT)", "INSERT INTO plain VALUES ('A', 1, 'g'), ('A', 3, 'kg')")
	s.expect("SELECT SUM(value) FROM plain", "4", "")
}

func TestHalfMappedTestIsRefused(t *testing.T) {
	s := openQuietSite(t, nil).withResults()
	const mean = "SELECT COUNT(value_std) FROM labs_standard WHERE code_std = "
	s.deliver("labs", "H2", "2025-02", resultColumns+"P5,NEW,5,mmol/L\n")
	s.expect(mean+"'glucose'", "3", "unmapped-results") // NEW may be glucose, or anything else

	s.deliver("labs", "H2", "2025-03", resultColumns+"P4,GLU,1,g/L\nP5,GLU,2,g/L\n")
	if _, text := s.refusalOf(mean + "'glucose'"); !strings.Contains(text, "glucose has 2 unmapped results") {
		t.Error(text)
	}
	s.expect(mean+"'inr'", "1", "unmapped-results")

	s.refusalOf("SELECT code_std, COUNT(*) FROM labs_standard GROUP BY 1")
	s.sql("SELECT code_std, unit, COUNT(*) FROM labs_standard GROUP BY 1, 2", "SELECT DISTINCT code_std FROM labs_standard",
		"SELECT code_best, COUNT(*) FROM labs_standard GROUP BY 1",
		"SELECT code_std, COUNT(*) FROM labs_standard WHERE test <> 'GLU' GROUP BY 1",
		addMapping+"(NULL, 'NEW', 'mmol/l', NULL, NULL, 'new', 'mmol/L', NULL, NULL)") // which needs no factor
}

func TestNoWriteStoresADoubtfulFigure(t *testing.T) {
	s := openQuietSite(t, nil).withPotassium()
	s.sql("CREATE TABLE means (mean DOUBLE)")
	for _, sql := range []string{
		"CREATE TABLE kept AS " + mixedMean,
		"CREATE TABLE kept AS SELECT id / value AS ratio FROM labs WHERE test = 'CRP'",
		"CREATE MATERIALIZED VIEW kept AS " + mixedMean,
		"CREATE TABLE kept AS SELECT test, value FROM labs", // no later mean of it could be checked
		"CREATE MATERIALIZED VIEW kept AS SELECT test, value FROM labs",
		"INSERT INTO means " + mixedMean,
		"UPDATE labs SET id = id / value WHERE test = 'CRP'",
		"DELETE FROM labs WHERE test = 'GLU' AND value > 50",
		"UPDATE labs SET id = 0 WHERE test = 'CRP' AND value > 2",
	} {
		s.refusalOf(sql)
	}
	s.expect("SELECT COUNT(*), SUM(id), (SELECT COUNT(*) FROM means) FROM labs", "109,5886,0", "")

	s.sql("UPDATE labs SET value = value * id WHERE test = 'CRP'") // a sign stays with its value
	s.expect("SELECT AS_REPORTED(value) FROM labs WHERE test = 'CRP'", "315 | <530", "")
}

func TestAcceptIsStoredWithAQuery(t *testing.T) {
	s := openQuietSite(t, nil).withPotassium()
	const accepted = "/* assay_accept=mixed-units */ "
	s.expect(accepted+mixedMean, "47.50000", "mixed-units")
	s.expect("SELECT * FROM ("+accepted+mixedMean+") AS wrapped", "47.50000", "mixed-units")
	s.refuses(mixedMean, "doubtful-answer") // although an accepted answer is cached
	s.refuses("SELECT '"+accepted+"', AVG(value) FROM labs WHERE test = 'GLU'", "doubtful-answer")
	s.refuses("/* assay_accept=mixed-unit */ "+mixedMean, "bad-parameter")

	const potassium = "SELECT AVG(value) AS mean FROM labs WHERE test = 'K' AND id >= 99"
	s.sql("CREATE MATERIALIZED VIEW strict AS "+potassium,
		"SET STATEMENT assay_accept = 'mixed-units' FOR CREATE MATERIALIZED VIEW lenient AS "+potassium)
	s.deliver("labs", "H2", "2025-01", "id,patient,test,value,unit\n200,P1,K,5.1,mEq/L\n")
	s.sql("REFRESH MATERIALIZED VIEW lenient")
	s.expect("SELECT ROUND(mean, 1) FROM lenient", "5.0", "")
	s.refuses(accepted+"REFRESH MATERIALIZED VIEW strict", "doubtful-answer") // the definition decides
}

func TestRefusalTellsNothingThatItsReaderMayNotRead(t *testing.T) {
	s := openQuietSite(t, nil).withPotassium().withUsers()
	s.sql("CREATE USER cy",
		"CREATE SQL SECURITY DEFINER VIEW high AS SELECT id, patient FROM labs WHERE test = 'CRP' AND value > 4",
		"CREATE SQL SECURITY DEFINER VIEW means AS SELECT test, AVG(value) AS mean FROM labs WHERE test = 'K' GROUP BY 1",
		"CREATE SQL SECURITY DEFINER VIEW mixed AS "+mixedMean,
		"CREATE SQL SECURITY DEFINER VIEW whole AS SELECT test, value AS v, unit AS u FROM labs",
		"CREATE SQL SECURITY DEFINER VIEW bare AS SELECT id, value FROM labs",
		"GRANT SELECT ON high TO cy", "GRANT SELECT ON means TO cy", "GRANT SELECT ON mixed TO cy",
		"GRANT SELECT ON whole TO cy", "GRANT SELECT ON bare TO cy",
		"CREATE ROW POLICY few ON labs TO analyst USING (id <> 106)")
	s.deliver("labs", "H2", "2025-01", "id,patient,test,value,unit\n200,P1,CRP,<7,mg/L\n")

	if _, text := s.as("ana").refusalOf("SELECT AVG(value) FROM labs WHERE test = 'CRP'"); !strings.Contains(text, "has 1 ") {
		t.Errorf("a hidden row is counted: %s", text)
	}

	// The view as a whole is refused, so that its reader cannot ask who has a limit.
	cy := s.as("cy")
	cy.expect("SELECT mean FROM means", "4.45000", "")
	cy.expect("SELECT u, AVG(v) FROM whole WHERE test = 'GLU' GROUP BY 1", "mg/dL,90.00000 | mmol/L,5.00000", "")
	cy.expect("SELECT AVG(v) FROM whole WHERE test = 'K'", "4.45000", "")
	for _, sql := range []string{
		"SELECT id FROM high WHERE patient = 'P1'", "SELECT id FROM high WHERE patient = 'P2'", "SELECT * FROM mixed",
		"SELECT AVG(v) FROM whole WHERE test = 'GLU'",
		"SELECT COUNT(*) FROM bare WHERE id IN (107, 108) AND value > 1",
		"SELECT COUNT(*) FROM bare WHERE id IN (1, 2) AND value > 1", // or it would tell which rows agree in their unit
	} {
		doubts, text := cy.refusalOf(sql)
		if strings.Contains(text, "CRP") || strings.Contains(text, `"value"`) || doubts.Corrected != "" {
			t.Errorf("the refusal tells of the view's query: %s", text)
		}
	}
}

// A probe of a warning is skipped after 96 others, and the warning is then given. A refusal must not follow from that.
func TestNoRefusalRestsOnASkippedProbe(t *testing.T) {
	s := openQuietSite(t, nil).withPotassium()
	s.expect("WITH RECURSIVE r AS (SELECT 0 AS i, CAST(0 AS DOUBLE) AS total UNION ALL "+
		"SELECT i + 1, total + (SELECT SUM(value) FROM labs WHERE test = 'K' AND id = i) FROM r WHERE i < 100) "+
		"SELECT ROUND(MAX(total)) FROM r", "445", "")
}
