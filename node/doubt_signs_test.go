package node_test

import (
	"strings"
	"testing"

	"github.com/assaydb/assay/planner"
)

// withSigns has <0.5 beside a measured 0.5, and >60.
func (s site) withSigns() site {
	s.sql("CREATE TABLE r (id INT, value DECIMAL(9,1), value__comparator TEXT)",
		"INSERT INTO r (id, value) VALUES (1, '<0.5'), (2, 0.5), (3, 4), (4, '>60'), (5, 70)")
	return s
}

// refusesJust checks for each statement whether it is refused as doubtful. The others must run.
func (s site) refusesJust(statements map[string]bool) {
	s.Helper()
	for sql, want := range statements {
		_, err := s.try(planner.Request{SQL: sql})
		if code := codeOfError(err); want && code != "doubtful-answer" || !want && code != "" {
			s.Errorf("%s: got %v, want a refusal: %t", sql, err, want)
		}
	}
}

func TestOnlyADecisionAboutLimitsEndsTheirDoubt(t *testing.T) {
	const notBelow = "COALESCE(value__comparator, '=') NOT IN ('<', '<=')"
	openQuietSite(t, nil).withSigns().refusesJust(map[string]bool{
		"SELECT AVG(value), COUNT(value__comparator) FROM r":                                     true,
		"SELECT AVG(value), COUNT_IF(value__comparator = '<') FROM r":                            true,
		"SELECT AVG(value), AVG(value) FILTER (WHERE value__comparator IS NULL) FROM r":          true,
		"SELECT AVG(value), AVG(IF(value__comparator = '<', 0, value)) FROM r":                   true,
		"SELECT AVG(value) FROM r WHERE value__comparator IS NULL OR id = 1":                     true,
		"SELECT AVG(value) FROM r WHERE " + notBelow:                                             true,
		"SELECT AVG(value) FILTER (WHERE " + notBelow + ") FROM r":                               true,
		"SELECT AVG(value) FROM r GROUP BY value__comparator <=> '>'":                            true,
		"SELECT AVG(value) FROM r GROUP BY value__comparator WITH ROLLUP":                        true,
		"SELECT AVG(value) FROM r HAVING COUNT(value__comparator) < 9":                           true,
		"SELECT AVG(value) FROM (SELECT value FROM r GROUP BY value, value__comparator) x":       true,
		"SELECT COUNT(*) FROM r WHERE value > 0.2 OR value__comparator = '>'":                    true,
		"SELECT COUNT(*) FROM r WHERE value < 65 AND " + notBelow:                                true,
		"SELECT id / value, value__comparator IS NULL FROM r":                                    true,
		"SELECT id FROM r WHERE " + notBelow + " ORDER BY value DESC LIMIT 1":                    true,
		"SELECT AVG(a.value) FROM r a LEFT JOIN r b ON a.value__comparator IS NULL AND b.id = 1": true,

		"SELECT *, id / value FROM r":                                       true,
		"SELECT *, IF(id = 3, id / value, NULL), value * 2 FROM r":          false,
		"SELECT value * id AS v, value__comparator AS v__comparator FROM r": false,

		"WITH c AS (SELECT * FROM r) SELECT AVG(b.value) FROM c a, c b WHERE a.value__comparator IS NULL": true,
		"SELECT AVG(earlier) FROM (SELECT *, LAG(value) OVER (ORDER BY id) AS earlier FROM r) x " +
			"WHERE value__comparator IS NULL": true,

		"SELECT AVG(value), COUNT(value__comparator) FROM r WHERE id IN (2, 3)":                        false,
		"SELECT AVG(value) FROM r WHERE value__comparator IS NULL":                                     false,
		"SELECT AVG(value) FROM r WHERE value__comparator IN ('<', '<=')":                              false,
		"SELECT AVG(value) FROM r WHERE id < 4 AND " + notBelow:                                        false,
		"SELECT AVG(value) FILTER (WHERE value__comparator = '>') FROM r":                              false,
		"SELECT value__comparator, AVG(value) FROM r GROUP BY 1":                                       false,
		"SELECT value__comparator IS NULL, AVG(value) FROM r GROUP BY 1":                               false,
		"SELECT AS_REPORTED(value), AVG(value) FROM r GROUP BY 1":                                      false,
		"SELECT AVG(value) OVER (PARTITION BY value__comparator) FROM r":                               false,
		"SELECT AVG(IF(value__comparator = '<', value / 2, value)) FROM r":                             true, // it takes >60 for 60
		"SELECT AVG(value * IF(value__comparator = '<', 0.5, 1)) FROM r":                               true,
		"SELECT AVG(CASE WHEN value__comparator = '<' THEN NULL ELSE value END) FROM r":                true,
		"SELECT AVG(IF(value__comparator = '<', value / 2, value)) FROM r WHERE id < 4":                false,
		"SELECT AVG(value * IF(value__comparator = '<', 0.5, 1)) FROM r WHERE id < 4":                  false,
		"SELECT AVG(IF(value__comparator = '<', 0, value)) FILTER (WHERE id < 4) FROM r":               false,
		"SELECT AVG(IF(value__comparator IS NULL, value, value / 2)) FROM r":                           false,
		"SELECT AVG(CASE value__comparator WHEN '<' THEN 0 WHEN '>' THEN value ELSE value END) FROM r": false,
		"SELECT COUNT(*) FROM r WHERE value >= 65 AND " + notBelow:                                     false,
		"SELECT COUNT(*) FROM r WHERE 65 <= value AND " + notBelow:                                     false,
		"SELECT COUNT(*) FROM r WHERE value__comparator IS NOT NULL OR value > 0.2":                    false,
		"SELECT COUNT_IF(value = 0.2 AND COALESCE(value__comparator, '=') = '=') FROM r":               false,

		"SELECT COUNT(*) FROM r a JOIN r b ON a.value = b.value AND a.value__comparator <=> b.value__comparator": false,
		"SELECT AVG(v) FROM (SELECT CASE value__comparator WHEN '<' THEN 0 ELSE value END AS v FROM r) x":        true,
		"SELECT AVG(value) FROM r GROUP BY value__comparator WITH ROLLUP HAVING GROUPING(value__comparator) = 0": false,
		"SELECT AVG(value) FROM (SELECT *, value__comparator IS NULL AS measured FROM r) x WHERE measured":       false,
	})
}

func TestCountsDoNotMergeALimitWithItsNumber(t *testing.T) {
	s := openQuietSite(t, nil).withSigns()
	s.sql("CREATE VIEW apart AS SELECT * FROM r WHERE id <> 2")
	statements := map[string]bool{}
	for _, shape := range []string{
		"SELECT value, COUNT(*) FROM $ GROUP BY value",
		"SELECT value, COUNT(*), COUNT(value__comparator) FROM $ GROUP BY value",
		"SELECT value, MAX(value__comparator), COUNT(*) FROM $ GROUP BY value",
		"SELECT COUNT(DISTINCT value), COUNT(DISTINCT value__comparator) FROM $",
		"SELECT COUNT(*) FROM (SELECT DISTINCT value FROM $) x",
		"SELECT COUNT(value) FROM (SELECT value FROM $ UNION SELECT value FROM $) x",
		"SELECT COUNT(*) OVER () FROM (SELECT DISTINCT value FROM $) x",
		"SELECT id, COUNT(*) OVER (PARTITION BY value) FROM $",
		"SELECT id FROM $ QUALIFY ROW_NUMBER() OVER (PARTITION BY value ORDER BY id) = 1",
	} {
		statements[strings.ReplaceAll(shape, "$", "r")] = true
		statements[strings.ReplaceAll(shape, "$", "apart")] = false
	}
	for _, sql := range []string{
		"SELECT DISTINCT value FROM r", // cells, which only warn
		"SELECT value, value__comparator, COUNT(*) FROM r GROUP BY 1, 2",
		"SELECT COUNT(DISTINCT value, COALESCE(value__comparator, '')), COUNT(DISTINCT AS_REPORTED(value)) FROM r",
		"SELECT COUNT(*) FROM r GROUP BY CONCAT(COALESCE(value__comparator, ''), value)",
		"SELECT COUNT(*) FROM (SELECT DISTINCT value, value__comparator FROM r) x",
		"SELECT COUNT(*) FROM (SELECT DISTINCT id, value FROM r) x",
		"SELECT COUNT(*) FROM (SELECT * FROM r INTERSECT SELECT * FROM r) x",
		"SELECT COUNT(*) FROM (SELECT * FROM r EXCEPT ALL SELECT * FROM apart) x",
		"SELECT COUNT(*) OVER (PARTITION BY value, value__comparator) FROM r",
		"SELECT id, (SELECT COUNT(*) FROM r b WHERE CERTAINLY_ABOVE(a.value, b.id)) FROM r a",
	} {
		statements[sql] = false
	}
	statements["SELECT COUNT(DISTINCT value) OVER () FROM r"] = true
	statements["SELECT COUNT(DISTINCT AS_REPORTED(value)) OVER (), COUNT(value) OVER () FROM r"] = false
	s.refusesJust(statements)
}

// A stored <2 is at least 0, which <5 - 3 is not.
func TestALoweredLimitIsNotStoredAsAReportedOne(t *testing.T) {
	s := openQuietSite(t, nil).withSigns()
	s.sql("CREATE TABLE target (d DECIMAL(9,1), d__comparator TEXT)", "CREATE VIEW less AS SELECT value - 0.3 AS d FROM r")
	s.refusesJust(map[string]bool{
		"CREATE TABLE a AS SELECT value - 0.3 AS d FROM r":                                         true,
		"CREATE TABLE b AS SELECT 2 * d AS e FROM less":                                            true,
		"CREATE TABLE c AS SELECT value - id / 10 AS d, value__comparator AS d__comparator FROM r": true,
		"CREATE MATERIALIZED VIEW d AS SELECT id, value + -0.3 AS d FROM r":                        true,
		"INSERT INTO target (d) SELECT value - 0.3 FROM r":                                         true,
		"INSERT INTO target SELECT value - 0.3, value__comparator FROM r":                          true,

		"CREATE TABLE e AS SELECT value - 0.3 AS d FROM r WHERE id > 1":       false,
		"CREATE TABLE f AS SELECT value - 3 AS d FROM r":                      false, // nothing is assumed of <-2.5
		"CREATE TABLE g AS SELECT LIMITS_AS(value, 'half') - 0.3 AS d FROM r": false,
		"CREATE TABLE h AS SELECT value * 2 + 1 AS d FROM r":                  false,
		"UPDATE r SET value = value - 0.3 WHERE id = 5":                       false,
		"UPDATE r SET value = value - 0.1":                                    true,
	})
	s.expect("SELECT AS_REPORTED(value) FROM r WHERE id = 1", "<0.5", "")
	s.refusesJust(map[string]bool{
		"SELECT COUNT(*) FROM f WHERE d > -9":                                  true,
		"SELECT COUNT_IF((d + 10) * 2 >= 0) FROM f":                            true,
		"SELECT COUNT_IF((value + 10) * 2 >= 20) FROM r":                       false,
		"SELECT COUNT_IF(value + 10 > 10) FROM r":                              true,
		"SELECT COUNT_IF(value + 1 > 0) FROM r":                                false,
		"/* assay_accept=limits-as-values */ UPDATE r SET value = value - 0.1": false,
	})
}

func TestABucketFromZeroHoldsALimit(t *testing.T) {
	s := openQuietSite(t, nil).withSigns()
	s.expect("SELECT WIDTH_BUCKET(value, 0, 20, 3), COUNT(*) FROM r GROUP BY 1", "1,3 | 4,2", "")
	s.expect("SELECT id, WIDTH_BUCKET(value, 0, 5, 10) FROM r WHERE id < 4", "1,1 | 2,2 | 3,9", "")
	s.refuses("SELECT WIDTH_BUCKET(value, 0, 2, 10), COUNT(*) FROM r GROUP BY 1", "doubtful-answer")
}

func TestLimitsOfAnOuterQueryCanBeChosen(t *testing.T) {
	s := openQuietSite(t, nil).withSigns()
	s.expect("SELECT id, (SELECT COUNT(*) FROM r b WHERE b.id < LIMITS_AS(a.value, 'zero') + 1) FROM r a",
		"1,0 | 2,1 | 3,4 | 4,5 | 5,5", "")
	s.expect("SELECT id, (SELECT SUM(b.id * LIMITS_AS(a.value, 'half')) FROM r b WHERE b.id = a.id) FROM r a WHERE id < 3",
		"1,0.25 | 2,1.00", "")
	s.expect("SELECT id FROM r a WHERE EXISTS (SELECT 1 FROM r b WHERE b.id = 8 * LIMITS_AS(a.value, 'half'))", "1 | 2", "")
	s.refusesJust(map[string]bool{
		"SELECT id, (SELECT COUNT(*) FROM r b WHERE LIMITS_AS(b.value, 'half') < LIMITS_AS(a.value, 'half')) FROM r a":             false,
		"SELECT id, (SELECT COUNT(*) FROM r b WHERE LIMITS_AS(b.value, 'limit') < LIMITS_AS(a.value, 'limit')) FROM r a":           false,
		"SELECT id, (SELECT AVG(b.id - LIMITS_AS(a.value, 'limit')) FROM r b) FROM r a":                                            false,
		"SELECT AVG((SELECT COUNT(*) FROM r b WHERE b.id < LIMITS_AS(a.value, 'limit'))) FROM r a":                                 false,
		"SELECT COUNT(*) FROM r a WHERE 2 < (SELECT COUNT(*) FROM r b WHERE b.id < LIMITS_AS(a.value, 'half'))":                    false,
		"SELECT id FROM r a WHERE NOT EXISTS (SELECT 1 FROM r b WHERE b.id > LIMITS_AS(a.value, 'limit'))":                         false,
		"SELECT id, k FROM r a, LATERAL (SELECT b.id AS k FROM r b WHERE b.id > LIMITS_AS(a.value, 'limit') ORDER BY 1 LIMIT 1) x": false,
	})
	s.refuses("SELECT id, (SELECT COUNT(*) FROM r b WHERE b.id < a.value * a.id) FROM r a", "doubtful-answer")
}

func TestATestOfSomeWordsLeavesTheOthersInDoubt(t *testing.T) {
	s := openQuietSite(t, nil)
	s.sql("CREATE TABLE w (id INT, value DECIMAL(9,1), value__text TEXT)",
		"INSERT INTO w (id, value) VALUES (1, 4), (2, 'haemolysed'), (3, '2+'), (4, '5 mg')")
	s.refusesJust(map[string]bool{
		"SELECT AVG(value) FROM w WHERE value__text IS NULL OR value__text <> 'haemolysed'":                      true,
		"SELECT AVG(value), COUNT(value__text) FILTER (WHERE value__text = 'haemolysed') FROM w":                 true,
		"SELECT AVG(value), COUNT(value__text) FROM w WHERE value > 1":                                           true,
		"SELECT AVG(value) FROM (SELECT value, COALESCE(value__text, '') AS t FROM w) x WHERE t <> 'haemolysed'": true,
		"SELECT AVG(value), COUNT_IF(value__text = 'haemolysed') FROM w":                                         true,
		"SELECT AVG(CASE value__text WHEN '2+' THEN 2 ELSE value END) FROM w":                                    true,

		"SELECT AVG(CASE value__text WHEN '2+' THEN 2 WHEN '5 mg' THEN 5 ELSE value END) FROM w":           false,
		"SELECT AVG(COALESCE(value, CAST(REGEXP_SUBSTR(value__text, '[0-9]+') AS DOUBLE))) FROM w":         false,
		"SELECT AVG(value) FROM w WHERE value__text IS NULL OR value__text = 'haemolysed'":                 false,
		"SELECT AVG(value) FILTER (WHERE COALESCE(value__text, '') = '') FROM w":                           false,
		"SELECT AVG(value), COUNT(value__text) FROM w":                                                     false,
		"SELECT AVG(value), COUNT_IF(value__text IS NOT NULL) FROM w":                                      false,
		"SELECT AVG(value), COUNT(value__text) FILTER (WHERE id > 0) FROM w":                               false,
		"SELECT value__text, COUNT(*) FROM w WHERE value IS NULL GROUP BY 1":                               false,
		"SELECT id FROM w WHERE COALESCE(value, CAST(REGEXP_SUBSTR(value__text, '[0-9]+') AS DOUBLE)) > 3": false,
		"SELECT id, CASE WHEN value__text IS NOT NULL THEN 'word' WHEN value > 3 THEN 'high' END FROM w":   false,
		"SELECT id, COALESCE(value__text, CAST(value AS CHAR)) FROM w":                                     false,
		"SELECT id, COALESCE(CAST(value AS CHAR), value__text) FROM w":                                     false,
		"SELECT id, IF(value IS NULL, value__text, 'number') FROM w":                                       false,
		"SELECT value__text, AVG(value) FROM w GROUP BY 1":                                                 false,
		"SELECT COUNT(*) FROM w WHERE value > 3 AND value__text IS NULL":                                   false,
		"SELECT COUNT(*) FROM w WHERE value > 3 OR value__text IS NOT NULL":                                false,
		"SELECT COUNT(*) FROM w WHERE value IS NULL AND value__text IS NULL":                               false,
		"SELECT COUNT(*) FROM w WHERE value IS NOT NULL OR value__text IS NOT NULL":                        false,
		"SELECT id FROM w WHERE value__text IS NULL ORDER BY value LIMIT 1":                                false,
	})
}

func TestFiguresOverMaskedSignsAreRefusedWhateverTheRows(t *testing.T) {
	s := openQuietSite(t, nil).withPotassium().withUsers()
	s.sql("CREATE USER cy", "GRANT SELECT ON labs TO cy", "CREATE MASK ON labs (value__comparator) TO cy USING NULL")
	s.as("cy").refusesJust(map[string]bool{
		"SELECT AVG(value) FROM labs WHERE test = 'CRP'":                     true,
		"SELECT AVG(value) FROM labs WHERE test = 'K'":                       true,
		"SELECT AVG(LIMITS_AS(value, 'limit')) FROM labs WHERE test = 'CRP'": false,
		"SELECT COUNT(value) FROM labs WHERE test = 'CRP'":                   false,
	})
	s.as("cy").expect("SELECT value, unit FROM labs WHERE id = 106", "5.0,mg/L", "limits-as-values")
}

func TestLimitsBeyondTheKeptRanksDoNotCount(t *testing.T) {
	s := openQuietSite(t, nil).withPotassium()
	s.sql("INSERT INTO labs (id, patient, test, value, unit) VALUES " +
		"(200, 'P2', 'CRP', '<5', 'mg/L'), (201, 'P3', 'CRP', '8', 'mg/L'), (202, 'P4', 'CRP', '9', 'mg/L')")
	const rows, over = " FROM labs WHERE test <> 'PROT'", "() OVER (PARTITION BY test, unit ORDER BY value"
	const highest = "SELECT id" + rows + " QUALIFY ROW_NUMBER" + over + " DESC)"
	statements := map[string]bool{
		highest + " = 1": false, highest + " <= 2": false, highest + " <= 3": true, highest + " > 1": true,

		"SELECT * FROM (SELECT id, DENSE_RANK" + over + " DESC) AS k" + rows + ") x WHERE k <= 2": false,
		"SELECT id" + rows + " ORDER BY value DESC LIMIT 2 BY test, unit":                         false,
		"SELECT id" + rows + " QUALIFY RANK" + over + ") = 1":                                     true,
		"SELECT id, RANK" + over + " DESC)" + rows:                                                true,
	}
	s.refusesJust(statements)

	s.sql("INSERT INTO labs (id, patient, test, value, unit) VALUES (203, 'P5', 'CRP', '>6', 'mg/L')")
	s.refusesJust(map[string]bool{highest + " = 1": true})
}

func TestSoundWorkWithUnitsRuns(t *testing.T) {
	s := openQuietSite(t, nil).withPotassium()
	s.sql("CREATE TABLE cuts (u TEXT, cut INT)", "INSERT INTO cuts VALUES ('mg/dL', 126), ('mmol/L', 7)")
	const list, glucose = "(VALUES ('mg/dL', 126), ('mmol/L', 7)) c (u, cut)", " FROM labs WHERE test = 'GLU' "
	statements := map[string]bool{
		"SELECT AVG(value)" + glucose + "GROUP BY unit WITH ROLLUP HAVING COUNT(*) > 0":                                                                    true,
		"SELECT unit, AVG(value)" + glucose + "GROUP BY ROLLUP (test, unit) HAVING GROUPING(test) = 0":                                                     true,
		"SELECT unit, AVG(value)" + glucose + "GROUP BY ROLLUP (test, unit) HAVING GROUPING(unit) = 0":                                                     false,
		"SELECT unit, AVG(value)" + glucose + "GROUP BY unit WITH ROLLUP HAVING unit IS NOT NULL":                                                          false,
		"SELECT unit, AVG(value)" + glucose + "GROUP BY CUBE (patient, unit) HAVING NOT GROUPING(unit)":                                                    false,
		"SELECT id, RANK() OVER (PARTITION BY test, unit ORDER BY value)" + glucose:                                                                        false,
		"SELECT id, RANK() OVER (ORDER BY test, unit, value)" + glucose:                                                                                    false,
		"SELECT id, unit, SUM(value) OVER (PARTITION BY test, unit ORDER BY value)" + glucose:                                                              false,
		"SELECT id, unit, LAG(value) OVER (PARTITION BY test, unit ORDER BY value)" + glucose:                                                              false,
		"SELECT id, value - LAG(value) OVER (PARTITION BY test, unit ORDER BY value), unit" + glucose:                                                      false,
		"SELECT id, NTILE(2) OVER (PARTITION BY test, unit ORDER BY value DESC)" + glucose:                                                                 false,
		"SELECT id, unit, value, CUME_DIST() OVER (PARTITION BY test, unit ORDER BY value, id)" + glucose:                                                  false,
		"SELECT id, RANK() OVER (ORDER BY patient, test, unit, value)" + glucose:                                                                           false,
		"SELECT id, RANK() OVER (PARTITION BY test ORDER BY unit, value)" + glucose:                                                                        false,
		"SELECT id, RANK() OVER (PARTITION BY test, unit ORDER BY value) FROM labs WHERE test IN ('GLU', 'K', 'HB')":                                       false,
		"SELECT id, value, RANK() OVER (PARTITION BY test, unit ORDER BY value) FROM labs WHERE test IN ('GLU', 'K', 'HB')":                                false,
		"SELECT test, unit, AVG(value), RANK() OVER (PARTITION BY test, unit ORDER BY AVG(value))" + glucose + "GROUP BY test, unit, patient":              false,
		"SELECT id FROM labs WHERE test = 'GLU' QUALIFY ROW_NUMBER() OVER (PARTITION BY test, unit ORDER BY value DESC) = 1":                               false,
		"SELECT id, RANK() OVER (ORDER BY test, unit, value) FROM labs WHERE test = 'CRP'":                                                                 true,
		"SELECT unit, AVG(value) FROM (SELECT *, ROW_NUMBER() OVER (PARTITION BY test, unit ORDER BY value) AS i" + glucose + ") x WHERE i = 1 GROUP BY 1": false,
		"SELECT id, RANK() OVER (PARTITION BY test, UPPER(unit) ORDER BY value)" + glucose:                                                                 false,
		"SELECT id, RANK() OVER (PARTITION BY CONCAT(test, unit) ORDER BY value)" + glucose:                                                                false,
		"SELECT id, SUM(value) OVER (PARTITION BY test, unit ORDER BY value)" + glucose:                                                                    false,
		"SELECT id, unit, SUM(value) OVER (ORDER BY test, unit, value)" + glucose:                                                                          true,
		"SELECT id, COUNT(*) OVER (PARTITION BY test, unit ORDER BY value RANGE 1 PRECEDING)" + glucose:                                                    false,
		"SELECT id, value - LAG(value) OVER (PARTITION BY test, unit ORDER BY value)" + glucose:                                                            false,
		"SELECT id, value / FIRST_VALUE(value) OVER (PARTITION BY test, unit ORDER BY value)" + glucose:                                                    false,
		"SELECT id, unit, NTH_VALUE(value, 2) OVER (PARTITION BY test, unit ORDER BY value)" + glucose:                                                     false,
		"SELECT id, PERCENT_RANK() OVER (PARTITION BY test, unit ORDER BY value) FROM labs QUALIFY test = 'GLU'":                                           false,
		"SELECT * FROM (SELECT id, test, RANK() OVER (PARTITION BY test, unit ORDER BY value) k FROM labs) x WHERE test = 'GLU'":                           false,
		"SELECT id, RANK() OVER (PARTITION BY test, unit ORDER BY LIMITS_AS(value, 'half')) FROM labs WHERE test <> 'PROT'":                                false,
		"SELECT id, RANK() OVER (PARTITION BY test, unit ORDER BY value) FROM labs WHERE id <> 105 AND test <> 'PROT'":                                     false,
		"SELECT id, value, RANK() OVER (PARTITION BY test, unit ORDER BY value) FROM labs WHERE id <> 105 AND test <> 'PROT'":                              false,
		"SELECT id, RANK() OVER (PARTITION BY test, unit ORDER BY value) FROM labs_standard WHERE test = 'GLU'":                                            false,
		"SELECT id" + glucose + "ORDER BY test, unit, value LIMIT 1 BY test, unit":                                                                         false,
		"SELECT id" + glucose + "ORDER BY value LIMIT 1 BY test, unit":                                                                                     false,
		"SELECT id, RANK() OVER (PARTITION BY test, unit ORDER BY value) AS k" + glucose + "ORDER BY k LIMIT 1":                                            false,
	}
	for _, cuts := range []string{list, "cuts"} {
		for _, from := range []string{"labs", "(SELECT id, test, value, unit FROM labs) x"} {
			both := "SELECT COUNT(*) FROM " + from
			statements[both+", "+cuts+" WHERE test = 'GLU' AND u = unit AND value > cut"] = false
			statements[both+" JOIN "+cuts+" ON u = unit WHERE test = 'GLU' AND value > cut"] = false
			statements[both+" JOIN "+cuts+" ON u = unit AND value > cut WHERE test = 'GLU'"] = false
			statements[both+", "+cuts+" WHERE test = 'GLU' AND value > cut"] = true
		}
	}
	s.refusesJust(statements)
}
