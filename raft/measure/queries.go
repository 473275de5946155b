package measure

import (
	"fmt"
	"strings"

	"github.com/assaydb/assay/storage/conversion"
	"github.com/assaydb/assay/storage/schema"
)

// Query is a report. It runs like any statement, with the rights of whoever asks.
type Query struct {
	SQL    string
	Params map[string]any
}

// Scope limits a report to a test and a range of periods. Empty members do not limit it.
type Scope struct{ Test, From, To string }

// query puts the conditions and those of the scope in the place of whereMark.
func (s Scope) query(format, test string, conditions ...string) Query {
	q := Query{Params: map[string]any{}}
	limit := func(condition, name, value, suffix string) {
		if value != "" {
			conditions = append(conditions, condition+" :"+name)
			q.Params[name] = value + suffix
		}
	}
	limit(test+" =", "test", s.Test, "")
	limit("r._period >=", "first", s.From, "")
	limit("r._period <=", "last", s.To, conversion.PeriodEnd)

	before, after, _ := strings.Cut(format, whereMark)
	q.SQL = before + "WHERE " + strings.Join(conditions, " AND ") + after
	return q
}

// whereMark stands for the WHERE clause. No name can contain it.
const whereMark = "/where/"

func unitSQL(c Columns, t *schema.Table) string {
	if c.Unit == "" {
		return "CAST(NULL AS CHAR)"
	}
	return "NULLIF(" + asText(t, "r.", c.Unit) + ", '')"
}

// Tests lists the tests of a table, the most frequent first.
func Tests(t *schema.Table, c Columns, s Scope) Query {
	return tests(t, asText(t, "r.", c.Test), unitSQL(c, t), s)
}

// StandardTests is Tests for the standard codes of a table's view.
func StandardTests(view *schema.Table, s Scope) Query {
	return tests(view, "r.code_std", "r.unit_std", s)
}

func tests(from *schema.Table, test, unit string, s Scope) Query {
	return s.query(fmt.Sprintf("SELECT %s AS test, COUNT(*) AS results, COUNT(DISTINCT r._source) AS sources, "+
		"COUNT(DISTINCT %s) AS units FROM %s AS r %s GROUP BY 1 ORDER BY 2 DESC, 1",
		test, unit, quoteTable(from), whereMark), test, test+" IS NOT NULL")
}

// Distribution gives the quartiles of each test by source and unit, and the 5th and 95th percentile. A column
// such as median__sign says whether results such as <5 make one a mere bound.
func Distribution(t *schema.Table, c Columns, s Scope) Query {
	return distribution(t, asText(t, "r.", c.Test), unitSQL(c, t), "r."+quote(c.Value), s)
}

// StandardDistribution is Distribution for the standard codes and values of a table's view.
func StandardDistribution(view *schema.Table, s Scope) Query {
	return distribution(view, "r.code_std", "r.unit_std", "r.value_std", s)
}

func distribution(from *schema.Table, test, unit, value string, s Scope) Query {
	var quantiles, signs []string
	for _, q := range [][2]string{{"0.05", "p5"}, {"0.25", "q1"}, {"0.5", "median"}, {"0.75", "q3"}, {"0.95", "p95"}} {
		quantiles = append(quantiles,
			fmt.Sprintf("CAST(PERCENTILE_CONT(%s, %s) AS DOUBLE) AS %s", value, q[0], quote(q[1])))
		signs = append(signs, fmt.Sprintf("PERCENTILE_SIGN(%s, %s) AS %s__sign", value, q[0], q[1]))
	}
	return s.query(fmt.Sprintf("SELECT %s AS test, r._source AS source, %s AS unit, COUNT(*) AS results, %s "+
		"FROM %s AS r %s GROUP BY 1, 2, 3 ORDER BY 1, 2, 3",
		test, unit, strings.Join(append(quantiles, signs...), ", "), quoteTable(from), whereMark),
		test, value+" IS NOT NULL")
}

// Unmapped lists the pairs of test and unit that a table's standard view cannot convert, the most frequent first.
func Unmapped(t, view *schema.Table, c Columns, s Scope) Query {
	test := asText(t, "r.", c.Test)
	return s.query(fmt.Sprintf("SELECT %s AS test, %s AS unit, COUNT(*) AS results, "+
		"COUNT(DISTINCT r._source) AS sources, MIN(r._source) AS first_source, MIN(r._period) AS first_period, "+
		"MAX(r._period) AS last_period FROM %s AS r %s GROUP BY 1, 2 ORDER BY 3 DESC, 1, 2",
		test, unitSQL(c, t), quoteTable(view), whereMark), test, "r.code_std IS NULL", test+" IS NOT NULL")
}

// Limits of the sample from which a measure is proposed.
const (
	sampleRows  = 20_000
	sampleCells = 400_000
)

// Sample reads the rows from which a measure is proposed.
func Sample(t *schema.Table) Query {
	rows := min(sampleRows, sampleCells/len(t.Columns))
	return Query{SQL: fmt.Sprintf("SELECT * FROM %s LIMIT %d", quoteTable(t), rows)}
}

// PercentWithoutTest gives the share of some of a table's rows whose test is empty.
func PercentWithoutTest(t *schema.Table, c Columns) Query {
	const rows = 100_000
	return Query{SQL: fmt.Sprintf("SELECT 100 * (COUNT(*) - COUNT(test)) DIV GREATEST(COUNT(*), 1) AS percent "+
		"FROM (SELECT %s AS test FROM %s LIMIT %d) AS r", quote(c.Test), quoteTable(t), rows)}
}
