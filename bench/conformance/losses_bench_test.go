package conformance_test

import (
	"fmt"
	"math"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"github.com/assaydb/assay/bench/conformance"
)

// BenchmarkKnownLosses times an example of each kind of query that the hunt has found to be slow beside DuckDB.
func BenchmarkKnownLosses(b *testing.B) {
	a, duck := loadBesideDuckDB(b, lossTable(1_000_000))
	forDuck := strings.NewReplacer("JSON_VALUE(", "json_extract_string(", "TIME(t)", "CAST(t AS TIME)", "$1", `\1`,
		"printed", "x") // the same numbers as doubles, which is how DuckDB reads them from a file
	for _, q := range knownLosses() {
		b.Run(q[0], func(b *testing.B) { timeBesideDuckDB(b, a, duck, q[1], forDuck.Replace(q[1])) })
	}
}

func lossTable(rows int) conformance.Table {
	r := rand.New(rand.NewPCG(59, 9))
	t := conformance.Table{Name: "r", Columns: []string{
		"id BIGINT", "test INT", "patient INT", "sample_id VARCHAR", "note VARCHAR", "doc VARCHAR", "t TIMESTAMP",
		"v DECIMAL(9,2)", "w DECIMAL(9,2)", "printed DECIMAL(20,16)", "x DOUBLE", "y DOUBLE", "vast DOUBLE",
	}}
	value := func() float64 { return 1 + 400*r.Float64() }
	for id := range rows {
		x := value()
		t.Rows = append(t.Rows, fmt.Sprintf(`%d,%d,%d,s%x,seen on ward %d and sent on under reference %x,`+
			`"{""panel"":{""n"":%d},""flags"":[%d,%d]}",%s,%.2f,%.2f,%.16f,%g,%g,%g`,
			id, r.IntN(50), r.IntN(rows/20), uint32(id/3)*2654435761, r.IntN(20), r.IntN(rows/50),
			r.IntN(rows), r.IntN(9), r.IntN(9), time.Unix(1_577_836_800+r.Int64N(1e8), 0).UTC().Format(time.DateTime),
			value(), value(), x, x, value(), math.Exp(40*r.Float64())))
	}
	return t
}

func knownLosses() [][2]string {
	each := func(value, rest string) string {
		return "SELECT COUNT(*), MAX(e) FROM (SELECT " + value + " AS e FROM r " + rest + ") q"
	}
	list := func(n int, separator, format string) string {
		items := make([]string, n)
		for i := range items {
			items[i] = fmt.Sprintf(format, i%50, 1+i%12, 1+i/12*7)
		}
		return strings.Join(items, separator)
	}
	const sliding = " OVER (PARTITION BY test ORDER BY id ROWS 20 PRECEDING)"

	return [][2]string{
		{"groups/adjacent", each("SUM(v)", "GROUP BY sample_id")},
		{"groups/arg-max", each("ARG_MAX(v, id)", "GROUP BY sample_id")},
		{"groups/time-of-day", each("COUNT(*)", "GROUP BY TIME(t)")},
		{"groups/pivot", each(list(6, " + ", "COALESCE(AVG(CASE WHEN test = %[1]d THEN x END), 0)"), "GROUP BY patient, v")},
		{"texts/distinct", each("COUNT(DISTINCT note)", "GROUP BY patient")},
		{"texts/shared", "WITH c AS (SELECT note, COUNT(*) n FROM r GROUP BY 1) " +
			"SELECT COUNT(*), MAX(note) FROM c WHERE n > (SELECT AVG(n) FROM c)"},
		{"texts/least", each("LEAST(note, sample_id)", "")},
		{"texts/percentile", each("PERCENTILE_DISC(0.5) WITHIN GROUP (ORDER BY note)", "GROUP BY test")},
		{"texts/of-numbers", each("CAST(v * w AS CHAR)", "")},
		{"texts/of-times", each("CAST(t AS CHAR)", "")},
		{"semi-join", "SELECT COUNT(*) FROM r a WHERE test < 10 AND note IN (SELECT note FROM r WHERE id < patient)"},
		{"statistics/groups", each("CORR(x, y)", "GROUP BY patient")},
		{"statistics/sliding", each("COVAR_POP(x, y)"+sliding, "")},
		{"statistics/vast", each("CORR(vast, y)", "GROUP BY patient")},
		{"windows/distinct", each("SIGN(APPROX_COUNT_DISTINCT(patient)"+sliding+")", "")},
		{"windows/quotient", each("AVG(v / w)"+sliding, "")},
		{"windows/unordered", each("ROW_NUMBER() OVER () + SIGN(v)", "")},
		{"lists/cases", "SELECT " + list(48, ", ", "SUM(CASE WHEN test = %[1]d THEN v ELSE 0 END)") + " FROM r"},
		{"lists/ranges", each("v", "WHERE "+list(48, " OR ",
			"t BETWEEN '2021-%02[2]d-%02[3]d 08:00:00' AND '2021-%02[2]d-%02[3]d 18:00:00'"))},
		{"lists/pairs", each("v", "WHERE (test, patient) IN ("+list(300, ", ", "(%[1]d, %[3]d)")+")")},
		{"lists/cohort", each("v", "WHERE (test, patient) IN ("+list(3000, ", ", "(%[1]d, %[3]d)")+")")},
		{"quotients/sum", each("SUM(v / w)", "GROUP BY test")},
		{"quotients/distinct", "SELECT SIGN(COUNT(DISTINCT v / w)) FROM r"},
		{"quotients/key", "SELECT MAX(q), SUM(n) FROM (SELECT v / w q, COUNT(*) n FROM r GROUP BY 1) g"},
		{"long/sum", "SELECT SUM(v / printed) FROM r"},
		{"long/top", each("id", "ORDER BY printed / w DESC LIMIT 10")},
		{"long/remainder", "SELECT SUM(printed % 7) FROM r"},
		{"long/z-score", each("(printed - AVG(printed) OVER p) / STDDEV_SAMP(printed) OVER p",
			"WINDOW p AS (PARTITION BY test)")},
		{"functions/json-path", each("JSON_VALUE(doc, '$.panel.n')", "")},
		{"functions/json-contains", each("v", `WHERE JSON_CONTAINS(doc, '{"flags":[3]}')`)},
		{"functions/regexp", each("REGEXP_REPLACE(note, '^.*ward ([0-9]+) .*$', '$1')", "")},
		{"functions/log", each("LOG(3, x)", "")},
	}
}
