//go:build unix

package permissions_test

import (
	"context"
	"flag"
	"fmt"
	"io"
	"runtime"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/assaydb/assay/bench/datagen"
	"github.com/assaydb/assay/bench/workload"
	"github.com/assaydb/assay/ingest"
	"github.com/assaydb/assay/ingest/ingesttest"
	"github.com/assaydb/assay/planner"
	"github.com/assaydb/assay/planner/guard"
	"github.com/assaydb/assay/planner/sqlparse"
)

var labBenchRows = flag.Int64("rows", 1_000_000, "rows in BenchmarkLabBench")

// BenchmarkLabBench reports the CPU time of LabBench's 24 queries on a node without users, and for an analyst among 200
// users, which adds the checks and the audit log. That difference is near the noise, so it also times the checks alone.
func BenchmarkLabBench(b *testing.B) {
	open, guarded := openLabBench(b), openLabBench(b)
	for i := range 200 {
		guarded.must(fmt.Sprintf("CREATE USER u%d DEFAULT ROLE analyst", i))
	}
	anybody, analyst := open.as("token"), guarded.as("u0")
	open.runLabBench(anybody)
	guarded.runLabBench(analyst)

	var without, with, checks time.Duration
	for b.Loop() { // in turns, so that background noise affects both
		without += cpuTime(func() { open.runLabBench(anybody) })
		with += cpuTime(func() { guarded.runLabBench(analyst) })
		checks += guarded.checkLabBench(analyst)
	}

	b.ReportMetric(0, "ns/op")
	for unit, total := range map[string]time.Duration{"open": without, "analyst": with, "checks": checks} {
		b.ReportMetric(total.Seconds()*1000/float64(b.N), unit+"-cpu-ms")
	}
}

// BenchmarkProtected reports the CPU time of LabBench for a granted reader of a protected table and for a steward. One
// patient in a hundred has opted out. With -v it lists each query.
func BenchmarkProtected(b *testing.B) {
	const uncached = "SET STATEMENT assay_disable = 'page_cache' FOR "
	b.Run("cached", func(b *testing.B) { benchmarkProtected(b, "", "") })
	b.Run("per-source", func(b *testing.B) { benchmarkProtected(b, "PER SOURCE", "") })
	b.Run("uncached", func(b *testing.B) { benchmarkProtected(b, "", uncached) })
}

func benchmarkProtected(b *testing.B, perSource, prefix string) {
	db := openLabBench(b)
	db.must("ALTER TABLE labs SET SUBJECT (patient_id) "+perSource+" PROTECTED", "CREATE USER sam DEFAULT ROLE steward",
		"CREATE USER ada DEFAULT ROLE analyst", "GRANT SELECT ON labs TO ada",
		"INSERT INTO opt_outs (patient) SELECT DISTINCT patient_id FROM labs WHERE patient_id LIKE '%07'")
	users, queries := []context.Context{db.as("sam"), db.as("ada")}, workload.LabBench()
	// The reader cannot look for a real number, and looks for an absent pseudonym instead.
	spellings := []*strings.Replacer{
		strings.NewReplacer(), strings.NewReplacer("'P000012345'", "'0123456789abcdef0123456789abcdef'"),
	}
	run := func(k int, sql string) {
		req := &planner.Request{SQL: spellings[k].Replace(sql), Cache: "bypass"}
		if _, _, err := db.query(users[k], req); err != nil {
			b.Fatal(err)
		}
	}
	for k := range users {
		for _, q := range queries {
			run(k, q.SQL)
		}
	}

	var total [2]time.Duration
	each := make([][2]time.Duration, len(queries))
	for b.Loop() {
		for i, q := range queries {
			for k := range users {
				took := cpuTime(func() { run(k, prefix+q.SQL) })
				each[i][k] += took
				total[k] += took
			}
		}
	}

	for i, q := range queries {
		b.Log(q.Name, each[i][0]/time.Duration(b.N), each[i][1]/time.Duration(b.N))
	}
	b.ReportMetric(0, "ns/op")
	b.ReportMetric(total[0].Seconds()*1000/float64(b.N), "steward-cpu-ms")
	b.ReportMetric(total[1].Seconds()/total[0].Seconds(), "reader/steward")
}

// BenchmarkKey reports the CPU time of LabBench with and without a key. With one, each result is loaded twice.
func BenchmarkKey(b *testing.B) {
	both := []*database{openLabBench(b), openLabBench(b)}
	keyed := both[1]
	keyed.must("ALTER TABLE labs ADD PRIMARY KEY (hospital_id, patient_id, test_code, collected_at, resulted_at)")
	set, _ := datagen.New(datagen.Spec{Rows: *labBenchRows, Seed: 1})
	r, w := io.Pipe()
	go func() { w.CloseWithError(set.WriteSingle(b.Context(), w, 2, func(int64, int64) {})) }()
	again := &ingest.Request{Table: "labs", Period: "2025", Force: true, Body: r}
	if _, err := ingesttest.LoadApproved(keyed.as("token"), keyed.node.Loader(), again); err != nil {
		b.Fatal(err)
	}

	var total [2]time.Duration
	for _, db := range both {
		db.runLabBench(db.as("token"))
	}
	for b.Loop() {
		for i, db := range both {
			total[i] += cpuTime(func() { db.runLabBench(db.as("token")) })
		}
	}
	b.ReportMetric(0, "ns/op")
	b.ReportMetric(total[1].Seconds()/total[0].Seconds(), "key/none")
}

func openLabBench(b *testing.B) *database {
	set, err := datagen.New(datagen.Spec{Rows: *labBenchRows, Seed: 1})
	if err != nil {
		b.Fatal(err)
	}
	writers := map[string]func(io.Writer) error{
		"labs":      func(w io.Writer) error { return set.WriteSingle(b.Context(), w, 2, func(int64, int64) {}) },
		"hospitals": datagen.WriteHospitals,
		"tests":     datagen.WriteTests,
	}

	db := open(b)
	for _, t := range workload.Labs().Tables {
		columns := strings.ReplaceAll(t.DuckDBColumns(), `"`, "`")
		db.must(fmt.Sprintf("CREATE TABLE %s (%s) ORDER BY (%s)", t.Name, columns, strings.Join(t.OrderBy, ", ")))
		r, w := io.Pipe()
		go func() { w.CloseWithError(writers[t.Name](w)) }()
		if _, err := ingesttest.LoadApproved(db.as("token"), db.node.Loader(), &ingest.Request{Table: t.Name, Body: r}); err != nil {
			b.Fatal(err)
		}
	}
	return db
}

func (db *database) runLabBench(ctx context.Context) {
	for _, q := range workload.LabBench() {
		if _, _, err := db.query(ctx, &planner.Request{SQL: q.SQL, Cache: "bypass"}); err != nil {
			db.t.Fatalf("%s: %v", q.Name, err)
		}
	}
}

// checkLabBench returns the CPU time of the checks of one run, as if every query read every table.
func (db *database) checkLabBench(ctx context.Context) time.Duration {
	const repeats = 100
	var statements []sqlparse.Statement
	for _, q := range workload.LabBench() {
		stmt, _ := sqlparse.Parse(q.SQL)
		statements = append(statements, stmt)
	}

	snap := db.node.Catalog().Snapshot()
	return cpuTime(func() {
		for i := range repeats * len(statements) {
			r := guard.New(db.access.Rights(ctx), snap)
			_, err := r.Authorize(statements[i%len(statements)])
			for _, name := range []string{"labs", "hospitals", "tests"} {
				if t, _ := snap.Table(name); err != nil || !r.Access(t).Whole() {
					db.t.Fatalf("%s is not readable: %v", name, err)
				}
			}
		}
	}) / repeats
}

func cpuTime(work func()) time.Duration {
	now := func() time.Duration {
		var u syscall.Rusage
		_ = syscall.Getrusage(syscall.RUSAGE_SELF, &u)
		return time.Duration(u.Utime.Nano() + u.Stime.Nano())
	}

	runtime.GC() // the garbage of earlier work is not ours
	began := now()
	work()
	return now() - began
}
