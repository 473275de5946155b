package conformance_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/assaydb/assay/bench/conformance"
)

// monthlyLabs has a partition per site and month from September 2025 to April 2026, with rows in the first and last
// hours of each month, and one for NULL.
func monthlyLabs(t *testing.T, r *rand.Rand) *conformance.Assay {
	t.Helper()
	rows := conformance.Table{Name: "sent", Columns: []string{"site TEXT", "at TIMESTAMP", "value DECIMAL(9,2)", "code INT"}}
	for i := range 3000 {
		month := time.Date(2025, time.Month(9+r.IntN(8)), 1, 0, 0, 0, 0, time.UTC)
		at := []time.Time{month, month.AddDate(0, 1, 0).Add(-time.Second), month.Add(time.Duration(r.IntN(600)) * time.Hour)}
		row := fmt.Sprintf("H%d,%s,%d.5,%d", r.IntN(3), at[r.IntN(3)].Format(time.DateTime), r.IntN(500), r.IntN(4))
		if i%500 == 0 {
			row = "H1,,7,"
		}
		rows.Rows = append(rows.Rows, row)
	}
	a := node(t, t.TempDir(), "2")
	if err := a.Create(t.Context(), rows); err != nil {
		t.Fatal(err)
	}
	askRows(t, a, "CREATE TABLE labs ("+strings.Join(rows.Columns, ",")+") PARTITION BY (site, month(at))")
	askRows(t, a, "INSERT INTO labs SELECT * FROM sent")
	return a
}

// periodNames are ways to say when, each with its value in some rows of March 2026.
var periodNames = [][2]string{
	{"DATE_FORMAT(at, '%Y-%m-01')", "'2026-03-01'"}, {"DATE_FORMAT(at, '%b %Y')", "'Mar 2026'"},
	{"YEAR(at) * 100 + MONTH(at)", "202603"}, {"LEFT(at, 7)", "'2026-03'"}, {"at LIKE '2026-03%'", "TRUE"},
	{"DATE_TRUNC('month', at)", "DATE '2026-03-01'"}, {"DATEDIFF('2026-03-20', at)", "5"}, {"YEARWEEK(at, 3)", "202611"},
	{"TIMESTAMPDIFF(DAY, at, '2026-03-20')", "3"}, {"UNIX_TIMESTAMP(at) DIV 86400", "20525"},
	{"DATE(CONVERT_TZ(at, 'UTC', 'Asia/Tokyo'))", "'2026-03-10'"}, {"CONCAT(YEAR(at), '-', LPAD(MONTH(at), 2, 0))", "'2026-03'"},
	{"CASE WHEN at >= '2026-04-01' THEN 'late' WHEN at >= '2026-03-01' THEN 'now' ELSE 'early' END", "'now'"},
}

func TestAnyNameOfAMonthReadsOnlyThatMonth(t *testing.T) {
	a := monthlyLabs(t, rand.New(rand.NewPCG(12, 29)))
	defer a.Close()
	explain := func(sql string) string { return strings.Join(askRows(t, a, "EXPLAIN ANALYZE "+sql), "\n") }
	for _, name := range periodNames {
		sql := fmt.Sprintf("SELECT * FROM labs WHERE (%s) = %s AND LOWER(site) = 'h2'", name[0], name[1])
		if plan := explain(sql); !strings.Contains(plan, "segments=1/25") {
			t.Errorf("%s\n%s", sql, plan)
		}
	}
	if plan := explain("SELECT site, LEFT(at, 7), AVG(value) FROM labs GROUP BY 1, 2"); !strings.Contains(plan, "pages=0/") {
		t.Errorf("monthly totals read pages:\n%s", plan)
	}
}

func TestStatisticsOfPartitionsChangeNoResult(t *testing.T) {
	r := rand.New(rand.NewPCG(12, 30))
	one := func(list ...string) string { return list[r.IntN(len(list))] }
	a := monthlyLabs(t, r)
	defer a.Close()
	for range 300 {
		key, test := periodNames[r.IntN(len(periodNames))][0], periodNames[r.IntN(len(periodNames))]
		where := one("TRUE", "TRUE", "code > 0", "at IS NOT NULL", "(DAY(at) > 9 OR code = 1)",
			fmt.Sprintf("(%s) %s %s", test[0], one("=", "<", ">=", "<>", "<=>"), test[1]))
		query := fmt.Sprintf("SELECT %s, %s, %s FROM labs WHERE %s GROUP BY 1, 2", key, one("site", "UPPER(site)", "code", "'all'"),
			one("COUNT(*)", "AVG(value), COUNT(code)", "MAX(at)", "MIN(YEAR(at))", "COUNT(at)", "SUM(MONTH(at) * value)"), where)
		zone := one("UTC", "UTC", "Europe/Berlin", "-03:30")
		got := askRowsIn(t, a, zone, query)
		want := askRowsIn(t, a, zone, "SET STATEMENT assay_disable = 'pruning,metadata,preaggregation' FOR "+query)
		if slices.Sort(got); !slices.Equal(got, slices.Sorted(slices.Values(want))) {
			t.Errorf("in %s: %s\n  got  %.300q\n  want %.300q", zone, query, got, want)
		}
	}
}
