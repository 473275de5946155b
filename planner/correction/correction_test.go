package correction_test

import (
	"slices"
	"testing"

	"github.com/assaydb/assay/planner/bind/doubt"
	"github.com/assaydb/assay/planner/correction"
	"github.com/assaydb/assay/planner/sqlparse"
)

func finding(code string, counts ...correction.Count) correction.Finding {
	return correction.Finding{Figure: doubt.Figure{Value: "value", Test: "test", Unit: "unit"}, Code: code, Counts: counts}
}

func count(test, unit string, rows int64) correction.Count {
	return correction.Count{Test: test, Unit: unit, Rows: rows}
}

var (
	twoUnits = finding(doubt.MixedUnits, count("GLU", "mmol/L", 2), count("GLU", "mg/dL", 40))
	twoTests = finding(doubt.MixedUnits, count("K", "mmol/L", 1), count("HB", "", 7))
	limits   = finding(doubt.Limits, count("A", "", 1), count("B", "", 4), count("C", "", 3), count("D", "", 2))
	words    = finding(doubt.Words, count("", "", 2))
)

func TestDescribe(t *testing.T) {
	for want, f := range map[string]correction.Finding{
		"GLU has 40 results in mg/dL, 2 results in mmol/L":                                            twoUnits,
		"HB has 7 results without a unit, K has 1 result in mmol/L":                                   twoTests,
		"B has 4 reported limits, C has 3 reported limits, D has 2 reported limits (and 1 more test)": limits,
		"value has 2 words with digits":                                                               words,
		"":                                                                                            finding(doubt.Limits),
	} {
		if got := correction.Describe(f); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestProposals(t *testing.T) {
	for _, c := range []struct {
		sql     string
		finding correction.Finding
		want    []string
	}{
		{"SELECT SUM(value) FROM t WHERE a OR b HAVING 1;", twoUnits, []string{
			"SELECT SUM(value), unit FROM t WHERE a OR b GROUP BY unit HAVING 1;",
			"SELECT SUM(value) FROM t WHERE (a OR b) AND (test IS DISTINCT FROM 'GLU' OR unit IN ('mg/dL', 'mg/dl')) HAVING 1;",
		}},
		{"WITH x AS (SELECT * FROM t WHERE a) SELECT a, SUM(value) FROM x GROUP BY ALL", twoTests, []string{
			"WITH x AS (SELECT * FROM t WHERE a) SELECT a, SUM(value), test, unit FROM x GROUP BY ALL",
		}},
		{"SELECT SUM(value) FROM t UNION SELECT 1", twoUnits, nil},
		{
			"SELECT value, 'µ', SUM(t.`value` * 2), COUNT(value) FROM t WHERE value * 2 >= 4 HAVING AVG(value) > 1", limits,
			[]string{"SELECT value, 'µ', SUM(LIMITS_AS(t.`value`, 'half') * 2), COUNT(value) FROM t WHERE value * 2 >= 4 " +
				"HAVING AVG(LIMITS_AS(value, 'half')) > 1"},
		},
		{"SELECT m FROM (SELECT AVG(value) m FROM t WHERE value < 0.5) x", limits, []string{
			"SELECT m FROM (SELECT AVG(LIMITS_AS(value, 'half')) m FROM t WHERE CERTAINLY_BELOW(value, 0.5)) x",
		}},
		{"SELECT MAX(value), PERCENTILE_CONT(value, 0.9) FROM t", limits, []string{
			"SELECT MAX(value), PERCENTILE_CONT(value, 0.9), PERCENTILE_SIGN(value, 1), PERCENTILE_SIGN(value, 0.9) FROM t",
		}},
		{"SELECT CASE WHEN value > 90 THEN 1 ELSE 2 END FROM t WHERE NOT (value > 70)", limits, nil},
		{"SELECT COUNT(*) FROM t WHERE value > 1", words, []string{
			"SELECT COUNT(*) FROM t WHERE value > 1 AND value__text IS NULL",
		}},
		{"SELECT id FROM t ORDER BY value LIMIT 1", words, []string{
			"SELECT id FROM t WHERE value__text IS NULL ORDER BY value LIMIT 1",
		}},
	} {
		stmt, err := sqlparse.Parse(c.sql)
		if err != nil {
			t.Fatal(err)
		}
		var got []string
		findings := []correction.Finding{c.finding}
		for _, p := range correction.Proposals(c.sql, sqlparse.Options{}, stmt.(sqlparse.Query), findings) {
			got = append(got, p.SQL)
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%s\n got %q\nwant %q", c.sql, got, c.want)
		}
	}
}
