package conformance_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/assaydb/assay/bench/conformance"
	"github.com/assaydb/assay/planner"
	"github.com/assaydb/assay/storage/testtier"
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
	{"DATE_FORMAT(at, '%Y-%m-01')", "'2026-03-01'"},
	{"DATE_FORMAT(at, '%b %Y')", "'Mar 2026'"},
	{"YEAR(at) * 100 + MONTH(at)", "202603"},
	{"LEFT(at, 7)", "'2026-03'"},
	{"at LIKE '2026-03%'", "TRUE"},
	{"DATE_TRUNC('month', at)", "DATE '2026-03-01'"},
	{"DATEDIFF('2026-03-20', at)", "5"},
	{"YEARWEEK(at, 3)", "202611"},
	{"TIMESTAMPDIFF(DAY, at, '2026-03-20')", "3"},
	{"UNIX_TIMESTAMP(at) DIV 86400", "20525"},
	{"DATE(CONVERT_TZ(at, 'UTC', 'Asia/Tokyo'))", "'2026-03-10'"},
	{"CONCAT(YEAR(at), '-', LPAD(MONTH(at), 2, 0))", "'2026-03'"},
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
	for range testtier.Size(t, 60, 300) {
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

// Reports start from a short list and join the large table, which is grouped first. A site without rows must still
// count as one row of NULLs, on one node and on three, with and without a shuffle.
func TestSitesWithAndWithoutResults(t *testing.T) {
	r := rand.New(rand.NewPCG(12, 32))
	one := func(list ...string) string { return list[r.IntN(len(list))] }
	a := monthlyLabs(t, r)
	defer a.Close()
	sites := conformance.Table{
		Name: "sites", Columns: []string{"id TEXT", "region TEXT", "least INT"},
		Rows: []string{"H0,north,0", "H1,north,2", "H1,south,9", "H2,,1", "H7,south,1", "H8,east,", ",east,3"},
	}
	if err := a.Create(t.Context(), sites); err != nil {
		t.Fatal(err)
	}
	three := *a
	spread(t, &three, 1)
	defer three.Cluster().Close()

	outer, distinct := wayNamed("below a left join"), wayNamed("distinct rows for a semi")
	before := [2]int64{outer.Hits(), distinct.Hits()}
	for range testtier.Size(t, 30, 200) {
		labs := one("labs", "labs", "(SELECT site, at, value, COALESCE(code, 7) AS code FROM labs WHERE value > 3)")
		on := "l.site = s.id" + one("", "", " AND l.code >= s.least")
		query := one(
			fmt.Sprintf("SELECT %s, %s, %s FROM sites s %s %s l ON %s %s GROUP BY 1",
				one("s.region", "s.id", "l.code", "COALESCE(l.code, 5)", "l.code IS NULL", "QUARTER(l.at)"),
				one("COUNT(*)", "COUNT(l.code)", "SUM(COALESCE(l.code, 2))"), one("AVG(l.value)", "MAX(l.at)", "STDDEV(l.value)", "MIN(l.site)"),
				one("LEFT JOIN", "LEFT JOIN", "JOIN"), labs, on, one("", "", "WHERE l.code IS NULL OR l.code > 1")),
			fmt.Sprintf("SELECT * FROM sites s WHERE %s EXISTS (SELECT 1 FROM %s l WHERE %s)", one("", "NOT"), labs, on),
			fmt.Sprintf("SELECT * FROM sites WHERE %s NOT IN (SELECT %s FROM %s l)", "least", one("code", "MONTH(at)"), labs))
		ask := func(a *conformance.Assay, d planner.Debug) []string {
			rows, _, err := a.Ask(t.Context(), &planner.Request{SQL: query, Debug: d})
			if err != nil {
				t.Fatalf("%s: %v", query, err)
			}
			return conformance.Render(rows, true, false)
		}
		want := ask(a, planner.Debug{NoEager: true})
		for _, got := range [][]string{ask(a, planner.Debug{}), ask(&three, planner.Debug{Exchange: int64(1 - 2*r.IntN(2))})} {
			if !slices.Equal(got, want) {
				t.Errorf("%s\n  got  %.300q\n  want %.300q", query, got, want)
			}
		}
	}
	if outer.Hits() == before[0] || distinct.Hits() == before[1] {
		t.Error("no left join or no semi join had its large side grouped")
	}
}

func TestBloomFiltersFindPatientsHoweverNamed(t *testing.T) {
	visits := conformance.Table{Name: "sent", Columns: []string{"patient TEXT", "part INT"}}
	for i := range 40_000 {
		visits.Rows = append(visits.Rows, fmt.Sprintf("P%05d,%d", i, i%8))
	}
	a := node(t, t.TempDir(), "2")
	if err := a.Create(t.Context(), visits); err != nil {
		t.Fatal(err)
	}
	askRows(t, a, "CREATE TABLE visits (patient TEXT, part INT) PARTITION BY (part)")
	askRows(t, a, "INSERT INTO visits SELECT * FROM sent")

	for _, where := range []string{
		"patient = 'P20001' OR patient <=> 'P20002'",
		"(patient, part > 0) IN (('P20001', TRUE), ('P20002', TRUE))",
		"patient IN (SELECT 'P20001' UNION ALL SELECT 'P20002' UNION ALL SELECT NULL)",
	} {
		query := "SELECT patient FROM visits WHERE " + where + " ORDER BY 1"
		plan := strings.Join(askRows(t, a, "EXPLAIN ANALYZE "+query), "\n")
		if got := askRows(t, a, query); !slices.Equal(got, []string{"P20001", "P20002"}) || !strings.Contains(plan, "row groups=2/") {
			t.Errorf("%s: %q\n%s", where, got, plan)
		}
	}
	if got := askRows(t, a, "SELECT COUNT(*) FROM visits WHERE patient = 'P20001' OR part = 2"); got[0] != "5001" {
		t.Errorf("an alternative without the patient finds %s rows", got)
	}
}
