package conformance_test

import (
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/assaydb/assay/bench/conformance"
	"github.com/assaydb/assay/bench/datagen"
	"github.com/assaydb/assay/bench/engine"
	"github.com/assaydb/assay/bench/workload"
	"github.com/assaydb/assay/ingest"
	"github.com/assaydb/assay/raft/catalog"
)

// labs loads LabBench's tables, sorted as it has them.
func labs(tb testing.TB, a *conformance.Assay, spec datagen.Spec) {
	tb.Helper()
	for _, t := range workload.Labs().Tables {
		var columns []string
		for _, c := range t.Columns {
			columns = append(columns, c.Name+" "+c.Type)
		}

		if err := a.Create(tb.Context(), conformance.Table{Name: t.Name, Columns: columns}); err != nil {
			tb.Fatal(err)
		}

		def, _ := a.Node.Catalog().Snapshot().Table(t.Name)
		sorted := *def
		for _, name := range t.OrderBy {
			sorted.SortBy = append(sorted.SortBy, sorted.Columns[sorted.Column(name)].ID)
		}

		if _, err := a.Node.Catalog().Propose(tb.Context(),
			&catalog.PutTable{Table: sorted, Expect: def.Version}); err != nil {
			tb.Fatal(err)
		}
	}

	set, err := datagen.New(spec)
	if err != nil {
		tb.Fatal(err)
	}

	dir := tb.TempDir()
	if err := set.WriteFiles(tb.Context(), dir, 2, nil); err != nil {
		tb.Fatal(err)
	}

	load := func(table, source, period, path string) {
		f, err := os.Open(path)
		if err != nil {
			tb.Fatal(err)
		}
		defer f.Close()
		r, err := a.Node.Loader().Load(tb.Context(),
			&ingest.Request{Table: table, Source: source, Period: period, Body: f})
		if err != nil || r.Rejected > 0 {
			tb.Fatalf("load %s: %+v, %v", path, r, err)
		}
		os.Remove(path)
	}
	for _, c := range set.Cells() {
		load("labs", c.Hospital, c.Month, filepath.Join(dir, c.Path()))
	}

	for _, table := range []string{"hospitals", "tests"} {
		path := filepath.Join(dir, table+".csv")
		f, err := os.Create(path)
		if err != nil {
			tb.Fatal(err)
		}

		write := datagen.WriteHospitals
		if table == "tests" {
			write = datagen.WriteTests
		}
		if err := write(f); err != nil {
			tb.Fatal(err)
		}
		f.Close()
		load(table, table, "all", path)
	}
}

// TestLabBenchSpread checks that one and three nodes return the same rows, in the same order, for every query.
func TestLabBenchSpread(t *testing.T) {
	a := node(t, t.TempDir(), "2")
	spec := datagen.Spec{Rows: 120_000, Seed: 1, Hospitals: 5, Months: 4}
	if testing.Short() {
		spec.Rows = 30_000
	}

	labs(t, a, spec)
	want := map[string][]string{}
	for _, q := range workload.LabBench() {
		want[q.Name] = resultText(t, a, q.SQL, true)
	}

	for _, exchange := range []int64{-1, 1} {
		if a.Cluster() == nil {
			spread(t, a, exchange)
		}
		a.Debug.Exchange = exchange
		for _, q := range workload.LabBench() {
			if got := resultText(t, a, q.SQL, true); !slices.Equal(got, want[q.Name]) {
				t.Errorf("%s, exchange from %d groups on:\n  three nodes %.500q\n  one node    %.500q",
					q.Name, exchange, got, want[q.Name])
			}
		}
	}
}

// BenchmarkSpread compares LabBench's total CPU time on three nodes and on one, alternating in one process. Segments
// have one replica, so every query is distributed. Those about subjects also run with cold segments, of which any node
// can read a whole source. ASSAY_BENCH_ROWS sets the row count.
func BenchmarkSpread(b *testing.B) {
	rows := int64(1_000_000)
	if s := os.Getenv("ASSAY_BENCH_ROWS"); s != "" {
		var err error
		if rows, err = strconv.ParseInt(s, 10, 64); err != nil {
			b.Fatal(err)
		}
	}

	open := func() *conformance.Assay {
		a, err := conformance.StartAssay(b.Context(), b.TempDir(), map[string]string{"compact": "off", "threads": "2"})
		if err != nil {
			b.Fatal(err)
		}
		return a
	}
	a := open()
	defer a.Close()

	labs(b, a, datagen.Spec{Rows: rows, Seed: 1, Hospitals: 20, Months: 12})
	ask := func(a *conformance.Assay, sql string) time.Duration {
		begin := engine.ProcessCPU(os.Getpid())
		if _, err := a.Query(b.Context(), sql); err != nil {
			b.Fatal(err)
		}
		return engine.ProcessCPU(os.Getpid()) - begin
	}
	cluster := func(copies int) *conformance.Assay {
		three := *a
		if err := three.Spread(3, copies, b.TempDir()); err != nil {
			b.Fatal(err)
		}
		b.Cleanup(func() { three.Cluster().Close() })
		return &three
	}
	hot, cold := cluster(1), cluster(0)

	var sums [2]time.Duration
	compare := func(name, sql string, three *conformance.Assay) {
		b.Run(name, func(b *testing.B) {
			var took [2][]time.Duration
			for b.Loop() {
				took[0] = append(took[0], ask(a, sql))
				took[1] = append(took[1], ask(three, sql))
			}

			var median [2]time.Duration
			for i := range took {
				slices.Sort(took[i])
				median[i] = took[i][len(took[i])/2]
				sums[i] += median[i]
			}

			b.ReportMetric(float64(median[0])/1e6, "one-ms")
			b.ReportMetric(float64(median[1])/1e6, "three-ms")
			b.ReportMetric(float64(median[1])/float64(median[0]), "ratio")
		})
	}
	for _, q := range slices.Concat(workload.LabBench(), largeStates, cohortJoins) {
		compare(q.Name, q.SQL, hot)
	}
	ask(a, "ALTER TABLE labs SET SUBJECT (patient_id) PER SOURCE")
	for _, q := range aboutSubjects {
		compare("hot-"+q.Name, q.SQL, hot)
		compare("cold-"+q.Name, q.SQL, cold)
	}
	b.Logf("all: one %s, three %s, ratio %.2f", sums[0], sums[1], float64(sums[1])/float64(sums[0]))
}

const cohort = " FROM (SELECT patient_id, collected_at FROM labs LIMIT 500) c "

// cohortJoins look up a few patients among all.
var cohortJoins = []workload.Query{
	{Name: "cohort-left", SQL: "SELECT COUNT(*), SUM(value)" + cohort + "LEFT JOIN labs USING (patient_id)"},
	{Name: "cohort-means", SQL: "SELECT MAX(m)" + cohort +
		"JOIN (SELECT patient_id, AVG(value) m FROM labs GROUP BY 1) x USING (patient_id)"},
	{Name: "cohort-exists", SQL: "SELECT COUNT(*)" + cohort +
		"WHERE EXISTS (SELECT 1 FROM labs l WHERE l.patient_id = c.patient_id AND l.collected_at > c.collected_at)"},
	{Name: "cohort-scalar", SQL: "SELECT MAX((SELECT AVG(value) FROM labs l WHERE l.patient_id = c.patient_id))" + cohort},
	{Name: "cohort-lateral", SQL: "SELECT SUM(value)" + cohort + ", LATERAL (SELECT value FROM labs l WHERE " +
		"l.patient_id = c.patient_id AND l.collected_at < c.collected_at ORDER BY l.collected_at DESC LIMIT 1) x"},
	{Name: "cohort-asof", SQL: "SELECT SUM(value)" + cohort +
		"ASOF JOIN labs l ON l.patient_id = c.patient_id AND l.collected_at < c.collected_at"},
}

// largeStates are queries whose nodes must exchange something for nearly every patient or row.
var largeStates = []workload.Query{
	{Name: "patient-means", SQL: "SELECT MAX(n), MAX(m), MIN(t) FROM (SELECT COUNT(*) n, AVG(value) m, " +
		"MAX(collected_at) t FROM labs GROUP BY patient_id) x"},
	{Name: "patient-tests", SQL: "SELECT COUNT(*), SUM(m) FROM (SELECT MAX(value) m FROM labs " +
		"GROUP BY patient_id, test_code) x"},
	{Name: "patient-medians", SQL: "SELECT MAX(m) FROM (SELECT MEDIAN(value) m FROM labs GROUP BY patient_id) x"},
	{Name: "patient-windows", SQL: "SELECT MAX(d) FROM (SELECT value - LAG(value) OVER (PARTITION BY patient_id, " +
		"test_code ORDER BY collected_at) d FROM labs) x"},
	{Name: "distinct-by-test", SQL: "SELECT test_code, COUNT(DISTINCT patient_id) FROM labs GROUP BY 1"},
	{Name: "median-by-test", SQL: "SELECT hospital_id, test_code, MEDIAN(value) FROM labs GROUP BY 1, 2"},
}

const highResults = " FROM (SELECT _subject, collected_at FROM labs WHERE value > ref_high) h "

// aboutSubjects need no exchange if each source is read by one node.
var aboutSubjects = []workload.Query{
	{Name: "subject-top", SQL: "SELECT _subject, COUNT(*) FROM labs GROUP BY 1 ORDER BY 2 DESC LIMIT 10"},
	{Name: "subject-means", SQL: "SELECT MAX(n), MAX(m), MIN(t) FROM (SELECT COUNT(*) n, AVG(value) m, " +
		"MAX(collected_at) t FROM labs GROUP BY _subject) x"},
	{Name: "subject-medians", SQL: "SELECT MAX(m) FROM (SELECT MEDIAN(value) m FROM labs GROUP BY _subject) x"},
	{Name: "subject-windows", SQL: "SELECT MAX(d) FROM (SELECT value - LAG(value) OVER (PARTITION BY _subject, " +
		"test_code ORDER BY collected_at) d FROM labs) x"},
	{Name: "subject-counts", SQL: "SELECT test_code, COUNT(DISTINCT _subject) FROM labs GROUP BY 1"},
	{Name: "subject-exists", SQL: "SELECT COUNT(*)" + highResults +
		"WHERE EXISTS (SELECT 1 FROM labs l WHERE l._subject = h._subject AND l.collected_at > h.collected_at)"},
	{Name: "subject-asof", SQL: "SELECT SUM(value)" + highResults +
		"ASOF JOIN labs l ON l._subject = h._subject AND l.collected_at < h.collected_at"},
}
