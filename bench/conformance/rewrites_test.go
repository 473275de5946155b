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
	"github.com/assaydb/assay/planner"
	"github.com/assaydb/assay/raft/catalog"
)

// rewritten pairs queries with the switch for the rewrite they exercise.
var rewritten = []struct {
	name, sql string
	off       planner.Debug
}{
	{
		"months",
		`WITH m AS (SELECT hospital_id, test_code, MONTH(collected_at) AS mon, AVG(value) AS a, COUNT(*) AS n FROM labs GROUP BY 1, 2, 3)
		SELECT x.hospital_id, MAX(x.a - y.a) AS rise, SUM(x.n) FROM m x JOIN m y ON x.hospital_id = y.hospital_id AND x.test_code = y.test_code AND x.mon = y.mon + 1
		GROUP BY x.hospital_id ORDER BY 2 DESC`,
		planner.Debug{NoShare: true},
	},
	{"patients", `WITH p AS (SELECT patient_id, COUNT(*) AS n, MAX(value) AS top FROM labs GROUP BY patient_id)
		SELECT COUNT(*), MAX(top) FROM p WHERE n > (SELECT AVG(n) FROM p)`, planner.Debug{NoShare: true}},
	{
		"few patients",
		`WITH p AS (SELECT patient_id, COUNT(*) AS n FROM labs WHERE test_code = '10000-0' GROUP BY patient_id)
		SELECT patient_id, n FROM p WHERE n = (SELECT MAX(n) FROM p) ORDER BY 1 LIMIT 5`,
		planner.Debug{NoShare: true},
	},
	{"revenue", workload.TPCH(1).Queries[14].SQL, planner.Debug{NoShare: true}},
	{"suppliers", `WITH s AS (SELECT l_suppkey AS k, SUM(l_quantity) AS q FROM lineitem GROUP BY l_suppkey)
		SELECT COUNT(*) FROM supplier JOIN s a ON s_suppkey = a.k JOIN s b ON b.k = s_suppkey + 1 WHERE s_nationkey = 3 AND a.q > b.q`, planner.Debug{NoShare: true}},
	{"few orders", `WITH o AS (SELECT l_orderkey AS k, SUM(l_quantity) AS q FROM lineitem GROUP BY l_orderkey)
		SELECT COUNT(*) FROM orders JOIN o a ON o_orderkey = a.k JOIN o b ON b.k = o_orderkey + 1 WHERE o_custkey < 20 AND a.q > b.q`, planner.Debug{NoShare: true}},
	{
		"offers", `SELECT ps_availqty % 10, COUNT(*), SUM(l_quantity) FROM lineitem JOIN partsupp ON l_suppkey = ` +
			`ps_suppkey GROUP BY 1`, planner.Debug{NoEager: true},
	},
	{
		"offers by year", `SELECT YEAR(l_shipdate), COUNT(*), SUM(ps_availqty) FROM lineitem JOIN partsupp ON ` +
			`l_suppkey = ps_suppkey WHERE l_linenumber = 6 GROUP BY 1`, planner.Debug{NoEager: true},
	},
	{
		"older than beds",
		`SELECT COUNT(*), SUM(l.value) FROM labs l JOIN hospitals h ON l.hospital_id = h.id WHERE l.age > h.beds`,
		planner.Debug{NoEager: true},
	},
	{
		"regions", `SELECT h.region, SUM(l.value), COUNT(*) FROM labs l JOIN hospitals h ON l.hospital_id = h.id ` +
			`GROUP BY h.region`, planner.Debug{NoEager: true},
	},
	{
		"regions by partition", `SELECT h.region, SUM(l.value), COUNT(*) FROM by_hospital l JOIN hospitals h ON ` +
			`l.hospital_id = h.id GROUP BY h.region`, planner.Debug{NoEager: true},
	},
}

// BenchmarkRewrites reports the ratio of CPU time with and without a rewrite, alternating in one process.
// ASSAY_BENCH_ROWS sizes LabBench, ASSAY_BENCH_SCALE sizes TPC-H, and ASSAY_BENCH_DATA names a directory that caches
// the data.
func BenchmarkRewrites(b *testing.B) {
	dir := os.Getenv("ASSAY_BENCH_DATA")
	if dir == "" {
		dir = b.TempDir()
	}

	a, err := conformance.StartAssay(b.Context(), dir, map[string]string{"threads": "2"})
	if err != nil {
		b.Fatal(err)
	}
	defer a.Close()

	if _, there := a.Node.Catalog().Snapshot().Table("labs"); !there {
		labs(b, a, datagen.Spec{
			Rows: int64(setting(b, "ASSAY_BENCH_ROWS", 1_000_000)), Seed: 1, Hospitals: 20, Months: 12,
		})
		retail(b, a, setting(b, "ASSAY_BENCH_SCALE", 0.1))
		for _, sql := range []string{
			"CREATE TABLE by_hospital (hospital_id VARCHAR, value DECIMAL(12,3)) PARTITION BY (hospital_id)",
			"INSERT INTO by_hospital SELECT hospital_id, value FROM labs",
		} {
			if _, err := a.Query(b.Context(), sql); err != nil {
				b.Fatal(err)
			}
		}
	}

	for _, q := range rewritten {
		b.Run(q.name, func(b *testing.B) { compareSwitch(b, a, q.sql, planner.Request{SQL: q.sql, Debug: q.off}) })
	}
}

func setting(b *testing.B, name string, usual float64) float64 {
	s := os.Getenv(name)
	if s == "" {
		return usual
	}
	v, err := strconv.ParseFloat(s, 64)
	if err != nil {
		b.Fatal(err)
	}
	return v
}

func compareSwitch(b *testing.B, a *conformance.Assay, sql string, off planner.Request) {
	var took [2][]time.Duration
	for i := 0; b.Loop(); i++ {
		for k, request := range []planner.Request{{SQL: sql}, off} {
			begin := engine.ProcessCPU(os.Getpid())
			if _, _, err := a.Ask(b.Context(), &request); err != nil {
				b.Fatal(err)
			}
			if i > 0 { // the first time pages are read
				took[k] = append(took[k], engine.ProcessCPU(os.Getpid())-begin)
			}
		}
	}

	var median [2]float64
	for k := range took {
		if len(took[k]) == 0 {
			return
		}
		slices.Sort(took[k])
		median[k] = float64(took[k][len(took[k])/2]) / 1e6
	}

	b.ReportMetric(median[0], "on-ms")
	b.ReportMetric(median[1], "off-ms")
	b.ReportMetric(median[1]/max(median[0], 0.01), "ratio")
}

// retail loads the tables of TPC-H.
func retail(b *testing.B, a *conformance.Assay, scale float64) {
	set, err := datagen.NewTPCH(scale, 1)
	if err != nil {
		b.Fatal(err)
	}

	dir := b.TempDir()
	if err := set.WriteFiles(b.Context(), dir, 2, nil); err != nil {
		b.Fatal(err)
	}

	for _, t := range workload.TPCH(scale).Tables {
		def := conformance.Table{Name: t.Name}
		for _, c := range t.Columns {
			def.Columns = append(def.Columns, c.Name+" "+c.Type)
		}

		if err := a.Create(b.Context(), def); err != nil {
			b.Fatal(err)
		}

		made, _ := a.Node.Catalog().Snapshot().Table(t.Name)
		sorted := *made
		for _, name := range t.OrderBy {
			sorted.SortBy = append(sorted.SortBy, sorted.Columns[sorted.Column(name)].ID)
		}

		if _, err := a.Node.Catalog().Propose(b.Context(),
			&catalog.PutTable{Table: sorted, Expect: made.Version}); err != nil {
			b.Fatal(err)
		}

		f, err := os.Open(filepath.Join(dir, t.Name+".csv"))
		if err != nil {
			b.Fatal(err)
		}

		r, err := a.Node.Loader().Load(b.Context(),
			&ingest.Request{Table: t.Name, Source: t.Name, Period: "all", Body: f})
		f.Close()
		if err != nil || r.Rejected > 0 {
			b.Fatalf("load %s: %+v, %v", t.Name, r, err)
		}
	}
}
