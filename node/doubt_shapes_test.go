package node_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/assaydb/assay/planner"
	"github.com/assaydb/assay/storage/errs"
)

// unitShapes are statements about the results $, by the columns that keep their values apart. The answer is doubtful
// just if rows that agree in those columns have different units.
var unitShapes = map[string][]string{
	"": {
		"SELECT value FROM $ x",
		"WITH a AS (SELECT * FROM $ x), b AS (SELECT patient, value AS v FROM a) SELECT * FROM b",
		"SELECT value FROM $ x UNION SELECT value FROM $ y",
		"SELECT value, unit FROM $ x UNION ALL SELECT value, 'any' FROM $ y",
		"SELECT DISTINCT ROUND(value) FROM $ x",
		"SELECT COALESCE(CAST(value AS DOUBLE), 0) FROM $ x",
		"SELECT value, LEFT(COALESCE(unit, ''), 0) FROM $ x",
		"SELECT value, MAX(unit) OVER () FROM $ x",
		"SELECT value, FIRST_VALUE(unit) OVER (ORDER BY id) FROM $ x",
		"SELECT n.unit, value FROM $ x LEFT JOIN (SELECT 'none' AS unit) n ON n.unit = x.unit",
		"SELECT patient, GROUP_CONCAT(value) FROM $ x GROUP BY 1",
		"SELECT id, ANY_VALUE(value) FROM $ x GROUP BY 1",
		"SELECT id, (SELECT MAX(value) FROM $ y WHERE y.id = x.id) FROM $ x",
		"SELECT unit, AVG(value) FROM $ x GROUP BY unit WITH ROLLUP",
		"SELECT * FROM (SELECT 'a' AS k, value FROM $ x) y PIVOT (AVG(value) FOR k IN ('a')) p",
		"SELECT AVG(value * value) FROM $ x",
		"SELECT AVG(value / w) FROM $ x, (SELECT 70 AS w) p",
		"SELECT AVG(value * IF(patient IS NULL, 0.742, 1)) FROM $ x",
		"SELECT AVG(value / n) FROM $ x JOIN (SELECT patient, COUNT(*) AS n FROM $ y GROUP BY 1) p USING (patient)",
		"SELECT AVG(CASE WHEN id < 0 OR unit IS NULL OR unit IS NOT NULL THEN ROUND(value) END) FROM $ x",
		"SELECT SUM(value) / COUNT(value) FROM $ x GROUP BY unit",
		"SELECT AVG(m) FROM (SELECT unit, SUM(value) / COUNT(value) AS m FROM $ x GROUP BY 1) y",
		"SELECT m FROM (SELECT AVG(value) AS m, COUNT(DISTINCT unit) AS units FROM $ x) y",
		"SELECT AVG(value) OVER (PARTITION BY unit) FROM $ x",
		"SELECT WIDTH_BUCKET(value, 0, 10, 5), COUNT(*) FROM $ x GROUP BY 1",
		"SELECT FLOOR(value / w) * w, COUNT(*) FROM $ x, (SELECT 2 AS w) b GROUP BY 1",
		"SELECT lo, COUNT(*) FROM $ x JOIN (VALUES (0, 5), (5, 10)) b (lo, hi) ON value >= lo AND value < hi GROUP BY 1",
		"SELECT CASE WHEN unit IS NULL THEN 0 WHEN value > 5 THEN 2 ELSE 1 END, COUNT(*) FROM $ x GROUP BY 1",
		"SELECT COUNT(*) OVER (PARTITION BY FLOOR(value)) FROM $ x",
		"SELECT id FROM (SELECT id, value * 2 AS v FROM $ x) y WHERE v > 9",
		"SELECT id FROM $ x WHERE value > IF(id > 5, 4, 6)",
		"SELECT id FROM $ x WHERE id IN (SELECT id FROM $ y WHERE value > 5)",
		"SELECT id FROM $ x WHERE value > (SELECT MIN(id) FROM $ y)",
		"SELECT SUM(n) FROM (SELECT unit, COUNT(*) AS n FROM $ x WHERE value > 5 GROUP BY 1) y",
		"SELECT patient FROM $ x GROUP BY patient, unit HAVING MAX(value) > 5",
		"SELECT id, NTILE(4) OVER (ORDER BY -value) FROM $ x",
		"SELECT id FROM (SELECT id FROM $ x ORDER BY ABS(value - 5) LIMIT 2) y",
		"SELECT patient FROM (SELECT patient FROM $ x GROUP BY patient, unit ORDER BY MAX(value) DESC LIMIT 1) y",
	},
	"test": {
		"SELECT test, value FROM $ x UNION SELECT test, value FROM $ y",
		"SELECT CONCAT(test, ': ', value) FROM $ x",
		"SELECT test, id, ARG_MAX(value, id) FROM $ x GROUP BY 1, 2",
		"SELECT test, AVG(LN(value)) FROM $ x GROUP BY 1 ORDER BY 2 DESC",
		"SELECT test FROM $ x GROUP BY 1 HAVING MAX(value) > 5",
		"SELECT id, RANK() OVER (PARTITION BY test ORDER BY value * 2) FROM $ x",
		"SELECT id, RANK() OVER (ORDER BY test, value) FROM $ x",
		"SELECT id FROM $ x WHERE value > CASE test WHEN 'K' THEN 5 ELSE 6 END",
		"SELECT id FROM $ x WHERE value > (SELECT AVG(value) FROM $ y WHERE y.test = x.test)",
		"SELECT id FROM $ x JOIN (SELECT test, unit, AVG(value) AS m FROM $ y GROUP BY 1, 2) z USING (test) " +
			"WHERE value > m",
		"SELECT (value - AVG(value) OVER w) / STDDEV(value) OVER w FROM $ x WINDOW w AS (PARTITION BY test)",
	},
	"patient test": {
		"SELECT x.value / y.value FROM $ x JOIN $ y USING (patient, test)",
		"SELECT x.unit, (x.value + y.value) / 2 FROM $ x JOIN $ y USING (patient, test)",
		"SELECT AVG((y.value - x.value) / x.value) FROM $ x JOIN $ y USING (patient, test)",
		"SELECT COUNT(*) FROM $ x JOIN $ y ON x.patient = y.patient AND x.test = y.test AND y.value > 1.5 * x.value",
		"SELECT id FROM $ x WHERE NOT EXISTS " +
			"(SELECT 1 FROM $ y WHERE y.patient = x.patient AND y.test = x.test AND y.value > x.value)",
		"SELECT value / (SELECT MIN(value) FROM $ y WHERE y.patient = x.patient AND y.test = x.test) FROM $ x",
		"SELECT value / LAG(value) OVER (PARTITION BY patient, test ORDER BY id) FROM $ x",
		"SELECT unit, value - LAG(value) OVER (PARTITION BY patient, test ORDER BY id) FROM $ x",
		"SELECT unit, AVG(value) OVER (PARTITION BY patient, test ORDER BY id) FROM $ x",
		"SELECT id, RANK() OVER (PARTITION BY patient, test ORDER BY value) FROM $ x",
		"SELECT MAX(value) / MIN(value) FROM $ x GROUP BY patient, test",
		"SELECT ANY_VALUE(unit), AVG(value) FROM $ x GROUP BY patient, test",
	},
	"unit": { // never doubtful
		"SELECT value, unit FROM $ x EXCEPT SELECT value, unit FROM $ y WHERE id < 9",
		"SELECT JSON_OBJECT('value', value, 'unit', unit) FROM $ x",
		"SELECT UPPER(unit), WIDTH_BUCKET(value, 0, 10, 5), COUNT(*) FROM $ x GROUP BY 1, 2",
		"SELECT patient, ARG_MAX(value, id), ARG_MAX(unit, id) FROM $ x GROUP BY 1",
		"SELECT LAG(value) OVER w, LAG(unit) OVER w FROM $ x WINDOW w AS (ORDER BY id)",
		"SELECT x.value / y.value FROM $ x JOIN $ y USING (patient, test, unit)",
		"SELECT AVG(value), COUNT(DISTINCT unit) FROM $ x",
		"SELECT AVG(value * IF(unit = 'mg/dL', 0.0555, 1)) FROM $ x",
		"SELECT id FROM $ x, (VALUES ('mg/dL', 126), ('mmol/L', 7)) c (u, cut) WHERE u = unit AND value > cut",
		"SELECT unit, SUM(n) FROM (SELECT unit, patient, COUNT(*) AS n FROM $ x WHERE value > 5 GROUP BY 1, 2) y " +
			"GROUP BY 1",
		"SELECT test, unit, AVG(value) AS m FROM $ x GROUP BY 1, 2 HAVING m > 2 ORDER BY m DESC",
	},
}

// cellShapes are the unitShapes in which no two units meet. They only warn that the rows lack their units.
var cellShapes = slices.Concat(unitShapes[""][:10], unitShapes["test"][:3], []string{
	"SELECT id, ANY_VALUE(value) FROM $ x GROUP BY 1", "SELECT AVG(value) OVER (PARTITION BY unit) FROM $ x",
})

var keysOfShapes = []string{"", "test", "patient test", "unit"}

const notAboutUnits = "limits-as-values,words-as-null"

// onResults returns a shape about the results of some tests.
func onResults(shape, from string, tests ...string) string {
	return strings.ReplaceAll(shape, "$", fmt.Sprintf(
		"(SELECT id, patient, test, value, unit FROM %s WHERE test IN ('%s') AND value IS NOT NULL)",
		from, strings.Join(tests, "', '")))
}

func (q questioner) drawShape() question {
	keys := q.oneOf(append(keysOfShapes, "", "")...)
	tests := []string{q.oneOf(append(doubtedTests, "GLU", "A1C")...)}
	if q.IntN(3) == 0 {
		tests = append(tests, q.oneOf(doubtedTests...))
	}
	rows := keepReported(q.rows, func(x reportedResult) bool { return slices.Contains(tests, x.test) })
	shape, mixes := q.oneOf(unitShapes[keys]...), mixesUnitsWithin(rows, strings.Fields(keys)...)
	return question{
		sql:      onResults(shape, q.from, tests...) + q.oneOf("", " LIMIT 10000"),
		doubtful: func([]int) bool { return mixes && !slices.Contains(cellShapes, shape) },
		bare:     func([]int) bool { return mixes },
		accepts:  notAboutUnits,
	}
}

// In K, only the patient who has opted out has another unit. A reader must not learn that from any shape.
func TestNoShapeTellsOfHiddenUnits(t *testing.T) {
	s := openQuietSite(t, nil).withReported(drawReported(seededForDoubts(0)))
	s.sql("ALTER ROLE steward WITH STRICT_WARNINGS ON", "ALTER ROLE analyst WITH STRICT_WARNINGS ON")
	for _, keys := range keysOfShapes {
		for _, shape := range unitShapes[keys] {
			req := planner.Request{SQL: onResults(shape, "labs", "K"), HidesWarnings: true, Accept: notAboutUnits}
			if _, err := s.as("ana").try(req); err != nil {
				t.Errorf("for a reader, %s: %v", shape, err)
			}
			_, err := s.as("sam").try(req)
			if refused := err != nil && errs.As(err).Code == "doubtful-answer"; refused != (keys != "unit") {
				t.Errorf("for a steward, %s: %v", shape, err)
			}
		}
	}
}
