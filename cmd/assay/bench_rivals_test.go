package main

import (
	"bytes"
	"encoding/json"
	"errors"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"github.com/assaydb/assay/bench/contest"
	"github.com/assaydb/assay/bench/report"
	rivals "github.com/assaydb/assay/bench/rival"
	"github.com/assaydb/assay/bench/scale"
	"github.com/assaydb/assay/storage/testtier"
)

// bench runs assay bench in a child process and returns its standard output and error.
func bench(t *testing.T, env []string, args ...string) (out, output string, err error) {
	t.Helper()
	bin := binary(t)
	cmd := exec.CommandContext(t.Context(), bin,
		append(append([]string{"bench"}, args...), "--binary", bin, "--work", t.TempDir())...)
	var stdout, stderr bytes.Buffer
	cmd.Stdout, cmd.Stderr, cmd.Env = &stdout, &stderr, append(os.Environ(), env...)
	err = cmd.Run()
	return stdout.String(), stderr.String(), err
}

// All three engines agree on every track, using a small data set.
func TestBenchRivals(t *testing.T) {
	testtier.Integration(t, "needs DuckDB and ClickHouse")

	rival, ok := rivals.Locate(filepath.Join("..", "..", "bench", "rival"))
	if !ok {
		t.Skip("DuckDB and ClickHouse are not installed (make rivals): nothing to run against")
	}

	dir := t.TempDir()
	page := filepath.Join(dir, "page.md")
	var text strings.Builder
	for _, track := range contest.Tracks() {
		text.WriteString("<!-- bench: " + track + " -->\n<!-- end: " + track + " -->\n")
	}

	if err := os.WriteFile(page, []byte(text.String()), 0o644); err != nil {
		t.Fatal(err)
	}

	results := filepath.Join(dir, "results")
	_, stderr, err := bench(t, []string{"ASSAY_RIVALS=" + rival}, "rivals", "--track", "all", "--rows",
		"20000", "--runs",
		"1", "--idle", "1s", "--out", results, "--page", page)
	if err != nil {
		t.Fatalf("%v\n%s", err, stderr)
	}

	for track, queries := range map[string]int{
		"same": 24, "own": 24, "wide": 28, "cardinality": 12, "tpch": 22, "ssb": 13, "load": 90,
		"groupby": 10, "join": 5, "untuned": 15, "untuned-same": 15, "patients": 25, "patients-size": 23,
		"hospitals": 21, "analyst": 50, "analyst-tuned": 100,
	} {
		checkResult(t, results, track, queries)
	}

	filled, err := os.ReadFile(page)
	if err != nil {
		t.Fatal(err)
	}

	for _, want := range []string{"](results/own.svg)", "| Q24 |", "| W28 |", "| H12 |", "| L03 |"} {
		if !strings.Contains(string(filled), want) {
			t.Errorf("%q is not on the page:\n%s", want, filled)
		}
	}
}

func checkResult(t *testing.T, dir, track string, queries int) {
	t.Helper()
	f, err := os.Open(filepath.Join(dir, track+".json"))
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()

	r, err := report.Read(f)
	if err != nil {
		t.Fatal(err)
	}
	if len(r.Queries) != queries || len(r.Engines) != 3 {
		t.Errorf("%s: %d queries, %d engines", track, len(r.Queries), len(r.Engines))
	}

	const activities = 2 * (4 + 6*14) // two sizes, each with four loads and six rounds
	if track == "patients-size" && len(r.Activities) != activities {
		t.Errorf("%d activities, want %d", len(r.Activities), activities)
	}
	if track == "patients-size" && len(r.Questions) != 3*11 {
		t.Errorf("%d runs of questions about histories", len(r.Questions))
	}
	for _, q := range r.Questions {
		if q.ComparedWith != "duckdb" {
			t.Error(q)
		}
	}
	if track == "patients" && (len(r.Readers) != 2 || r.Readers[1].PerSecond <= 0) {
		t.Errorf("the dashboard's readers: %+v", r.Readers)
	}
	if p := r.Platform; p != nil {
		if len(p.DuringLoads) != queries || p.ScoreDuringLoads == nil || p.LastMonth.Parts == 0 {
			t.Errorf("%d queries during the loads, and the last month is %#v", len(p.DuringLoads), p.LastMonth)
		}
		r.Queries = append(r.Queries, p.DuringLoads...)
	}
	for _, q := range r.Queries {
		if q.State != report.StateOK {
			t.Errorf("%s %s: %s", track, q.Name, q.Detail)
		}
		for engine, time := range q.Times {
			if track == "patients-size" && q.Name == "H06" && engine == "clickhouse" {
				continue // it refuses this correlated subquery
			}
			if q.State == report.StateOK && (time.Refused != "" || len(time.HotMS) != 1 || time.MinMS <= 0) {
				t.Errorf("%s %s: %s has %+v", track, q.Name, engine, time)
			}
		}
	}

	if _, err := os.Stat(filepath.Join(dir, track+".svg")); err != nil && r.Score != nil {
		t.Error(err)
	}
}

// Without Node.js only Assay runs, and the output explains why.
func TestBenchRivalsAlone(t *testing.T) {
	out, stderr, err := bench(t, []string{"PATH=" + t.TempDir()}, "rivals", "--track", "own", "--rows",
		"2000", "--runs",
		"2", "--queries", "q01,Q05", "--without", "pruning", "-o", "json")
	if err != nil {
		t.Fatalf("%v\n%s", err, stderr)
	}
	if !strings.Contains(stderr, "Assay runs alone") {
		t.Errorf("it does not say that it runs alone: %s", stderr)
	}

	r, err := report.Read(strings.NewReader(out))
	if err != nil {
		t.Fatal(err)
	}
	if len(r.Queries) != 2 || len(r.Queries[0].Times["assay"].HotMS) != 2 || r.Score != nil ||
		r.Engines[1].Missing == "" || r.Queries[1].Gains["pruning"] <= 0 {
		t.Errorf("result %+v", r)
	}
	if own := r.Engines[0]; own.Bytes == 0 || own.Load == nil {
		t.Errorf("of assay: %+v", own)
	}
}

// benchAlone runs a track without the rivals.
func benchAlone(t *testing.T, args ...string) *report.Result {
	t.Helper()
	out, stderr, err := bench(t, []string{"PATH=" + t.TempDir()}, append([]string{"rivals", "-o", "json"}, args...)...)
	if err != nil {
		t.Fatalf("%v\n%s", err, stderr)
	}
	r, err := report.Read(strings.NewReader(out))
	if err != nil {
		t.Fatal(err)
	}
	return r
}

func TestBenchHospitals(t *testing.T) {
	r := benchAlone(t, "--track", "hospitals", "--rows", "12000", "--hospitals", "5", "--months", "2",
		"--analysts", "3", "--idle", "50ms", "--queries", "A01,A02", "--runs", "2")

	times := map[string]int{}
	for _, a := range r.Activities {
		if a.Name != "background work" { // the mirror may have caught up already
			times[a.Name+", "+a.When]++
		}
	}
	want := map[string]int{
		"first file of 100 rows, early": 1, "monthly file of 100 rows, early": 11,
		"first file of 100 rows, late": 1, "monthly file of 100 rows, late": 11,
		"first file of 10 rows, early": 1, "monthly file of 10 rows, early": 11,
		"first file of 10 rows, late": 1, "monthly file of 10 rows, late": 11,
		"all other hospitals' files, 2024-01": 1, "all other hospitals' files, 2024-02": 1,
		"idle node, for 50ms": 1, "restart, after the pages": 1,
		"picker of tests, first": 1, "picker of tests, first, after other analysts": 2, "picker of tests, again": 3,
		"picker of tests, cache of results bypassed": 1, "picker of tests, first after a restart": 1,
		"dashboard, common test, first": 1, "dashboard, common test, again": 1,
		"dashboard, rare test, first": 2, "dashboard, rare test, again": 2,
		"dashboard, common test, first after a restart": 1, "dashboard, rare test, first after a restart": 1,
	}
	if !maps.Equal(times, want) {
		t.Errorf("activities %v, want %v", times, want)
	}

	p, own := r.Platform, r.Engines[0]
	if r.Data.Files != 2*12+3*2 || p.SentRows <= p.LiveRows || p.LiveRows <= p.VisibleRows || p.VisibleRows == 0 {
		t.Errorf("%d files, which should have amendments and opt-outs: %+v", r.Data.Files, p)
	}
	if own.Bytes == 0 || own.DirBytes <= own.Bytes || p.Files == 0 {
		t.Errorf("on disk: %+v, %+v", own, p)
	}
	if runtime.GOOS == "linux" && (p.BytesWritten < own.Bytes || own.PeakBytes == 0 || own.Load.CPUSeconds == 0) {
		t.Errorf("of the process: %+v, %+v, %+v", own, own.Load, p)
	}
}

func TestBenchHospitalsWithoutTheSlowSteps(t *testing.T) {
	r := benchAlone(t, "--track", "hospitals", "--rows", "4000", "--hospitals", "4", "--months", "2", "--equal-sizes",
		"--skip", "yardsticks,pages", "--idle", "50ms", "--queries", "A02", "--runs", "3")
	for _, a := range r.Activities {
		if a.Name != "all other hospitals' files" && a.Name != "background work" && a.Name != "idle node" {
			t.Errorf("it has measured %s", a)
		}
	}
	p := r.Platform
	if r.Data.Files != 8 || p.LastMonth.Files != 4 || p.LastMonth.Rows < 1600 || p.LastMonth.Rows > 2400 {
		t.Errorf("%d files, of which the last month has %#v", r.Data.Files, p.LastMonth)
	}
	for _, queries := range [][]report.Query{r.Queries, p.DuringLoads} {
		if len(queries) != 1 || len(queries[0].Times["assay"].HotMS) != 3 {
			t.Errorf("queries %+v", queries)
		}
	}
}

// The track itself checks that the amending month has replaced its results.
func TestBenchKeyedLoad(t *testing.T) {
	r := benchAlone(t, "--track", "load", "--queries", "L08", "--rows", "2000", "--runs", "1")
	if len(r.Queries) != 1 || r.Queries[0].Name != "L08" || len(r.Queries[0].Times["assay"].HotMS) != 1 {
		t.Errorf("queries %+v", r.Queries)
	}
}

func TestBenchRivalsRefuses(t *testing.T) {
	for _, args := range [][]string{
		{"rivals", "--track", "none"},
		{"rivals", "--engines", "oracle"},
		{"rivals", "--queries", "Q99"},
		{"rivals", "--runs", "0"},
		{"rivals", "--track", "hospitals", "--hospitals", "2"},
		{"rivals", "--track", "hospitals", "--months", "0"},
		{"rivals", "--track", "hospitals", "--analysts", "33"},
		{"rivals", "--track", "hospitals", "--idle", "0"},
		{"rivals", "--track", "hospitals", "--skip", "loads"},
		{"rivals", "--page", "x.md"},
		{"rivals", "-o", "xml"},
		{"catalog", "--runs", "0"},
	} {
		_, stderr, err := bench(t, nil, args...)
		var exit *exec.ExitError
		if !errors.As(err, &exit) || exit.ExitCode() != exitUsage {
			t.Errorf("%v: %v, want exit code %d: %s", args, err, exitUsage, stderr)
		}
	}
}

func TestBenchCatalog(t *testing.T) {
	out, stderr, err := bench(t, nil, "catalog", "--segments", "500", "--runs", "2", "-o", "json")
	if err != nil {
		t.Fatalf("%v\n%s", err, stderr)
	}
	var r scale.Result
	if err := json.Unmarshal([]byte(out), &r); err != nil {
		t.Fatal(err)
	}
	if r.Format != scale.Format || len(r.StartMS) != 2 || len(r.Plans) == 0 || len(r.Plans[0].WallMS) != 2 {
		t.Errorf("result %+v", r)
	}
}
