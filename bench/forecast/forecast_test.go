package forecast

import (
	"bytes"
	"encoding/json"
	"errors"
	"math"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/assaydb/assay/bench/scale"
	"github.com/assaydb/assay/bench/workload"
	"github.com/assaydb/assay/storage/testtier"
	"go.uber.org/goleak"
)

func TestMain(m *testing.M) {
	goleak.VerifyTestMain(m, goleak.IgnoreTopFunction("github.com/golang/glog.(*fileSink).flushDaemon"))
}

// assumed returns a measurement in which a million rows take 10 ms and yield a thousand groups.
func assumed() *Measurement {
	m := &Measurement{
		Format: Format, Rows: 1, AnswerMS: 1, RequestMS: 0.2, AssignNS: 3000, PlanMS: 1, MergeNS: 100,
	}
	m.Machine.Cores = 2
	for _, q := range workload.LabBench() {
		line := CostCurve{FixedMS: 0.1, PerMillionMS: 10}
		m.Services = append(m.Services, Service{
			Query: q.Name, Rows: 1e6, Cold: line, Warm: line, Whole: line, Cores: 2, Part: 1,
			Groups: Groups{In: 1e6, Rows: 1000, Exponent: 0.5}, GroupLen: 20, ResultRows: 10,
		})
	}
	return m
}

func setup(t *testing.T) Config {
	return Config{
		Deployment: scale.Deployment{TB: 0.5, Nodes: 10, Hospitals: 20, Months: 26, Seed: 7}, Hardware: StorageNode(),
		Store: PublicStore(), Measurement: assumed(), Runs: 1, Threads: 2,
		Work: t.TempDir(), Binary: os.Args[0], Say: t.Logf,
	}
}

// TestSameSeedSameForecast also renders the page and checks the model's invariants.
func TestSameSeedSameForecast(t *testing.T) {
	r, err := Run(t.Context(), setup(t))
	if err != nil {
		t.Fatal(err)
	}

	again, err := Run(t.Context(), setup(t))
	if err != nil {
		t.Fatal(err)
	}

	a, errA := json.Marshal(r.Model)
	b, errB := json.Marshal(again.Model)
	if err := errors.Join(errA, errB); err != nil || !bytes.Equal(a, b) {
		t.Fatalf("two forecasts differ (%v)", err)
	}

	for _, x := range append(r.Model.Times, r.Model.Effects...) {
		if !x.TooSmall && !(x.Seconds > 0) {
			t.Errorf("%s on %d nodes, %s: %v s", x.Query, x.Nodes, x.Conditions.Name, x.Seconds)
		}
	}

	if few, many := r.Model.find("Q05", 0.5, 3).Seconds, r.Model.find("Q05", 0.5, 20).Seconds; few < 3*many {
		t.Errorf("3 nodes take %v s, 20 take %v s", few, many)
	}

	seconds := map[string]float64{}
	for _, x := range r.Model.Effects {
		seconds[x.Query+" "+x.Conditions.Name] = x.Seconds
	}
	if pruned, all := seconds["Q08 baseline"], seconds["Q08 without pruning"]; all < 3*pruned {
		t.Errorf("%v s with pruning, %v s without", pruned, all)
	}

	var text, shown bytes.Buffer
	if err := errors.Join(r.Write(&text), r.Table(&shown)); err != nil {
		t.Fatal(err)
	}

	read, err := Read(&text)
	if err != nil {
		t.Fatal(err)
	}

	page, err := os.ReadFile(filepath.Join("..", "SCALE.md"))
	if err != nil {
		t.Fatal(err)
	}
	if page, err = read.Page(page); err != nil || !strings.Contains(string(page), "0.5 TB on 10 nodes") ||
		!strings.Contains(shown.String(), "Q24") {
		t.Errorf("the page: %v", err)
	}
	if _, err := read.Page([]byte("# Title\n")); err == nil {
		t.Error("a page without sections was accepted")
	}

	for name, chart := range read.Plots() {
		if chart.Empty() {
			t.Errorf("%s has no line", name)
		}
	}
}

// TestForecast compares with sums done by hand, for 10^12 rows at 10 ms of CPU time per million, on 10 nodes.
func TestForecast(t *testing.T) {
	c := cluster{
		deployment: scale.Deployment{TB: 20, Nodes: 10, Replicas: 2, Hospitals: 4, Months: 6},
		hardware:   StorageNode(), store: PublicStore(), measured: assumed(),
	}
	c.measured.Services[0].Groups.Exponent = 0
	narrow := scanSize{query: "Q01", rows: 1e12, segments: 80_000, columns: 1, columnBytes: 1e11}
	broad := narrow
	broad.columnBytes = 8e12
	scattered := narrow
	scattered.columns = 9

	const processors = 1e11 / 1e6 * 0.010 / 24
	for _, want := range []struct {
		scan    scanSize
		cond    Conditions
		seconds float64
		limit   string
	}{
		{narrow, Conditions{}, processors, "processors"},
		{narrow, Conditions{Concurrent: 8}, 8 * processors, "processors"},
		{broad, Conditions{}, 8e11 / 4e9, "disks"},
		{broad, Conditions{Warm: true}, (8e11 - 0.4*(192<<30)) / 4e9, "disks"},
		{scattered, Conditions{Cold: true}, (1 + 9) * 80_000 / 5500.0, "store's rate"}, // of one prefix
		{scanSize{query: "Q01"}, Conditions{}, 0.001, "coordinator"},
	} {
		if x := c.forecast(want.scan, want.cond); math.Abs(x.Seconds/want.seconds-1) > 0.01 || x.Limit != want.limit {
			t.Errorf("%+v: %v s, limited by %s; want %v s, %s", want.cond, x.Seconds, x.Limit, want.seconds, want.limit)
		}
	}

	if c.deployment.TB = 76; !c.forecast(narrow, Conditions{}).TooSmall {
		t.Error("two replicas of 76 TB fit on disks of 150 TB")
	}
}

// TestNormalizedCosts checks that varying machine speed and isolated pauses do not change relative costs.
func TestNormalizedCosts(t *testing.T) {
	costs, speeds := []float64{1, 2, 5}, []float64{1, 1.8, 1, 1.1, 1.9, 1, 1.7, 1, 1}
	benchmarks := []*benchmark{{}, {}, {}}
	for r, speed := range speeds {
		for i, k := range benchmarks {
			held := 1.0
			if (r+i)%5 == 0 {
				held = 1.5
			}
			k.samples = append(k.samples, scale.Cost{WallMS: costs[i] * speed * held})
		}
	}

	for i, cost := range normalizedCosts(benchmarks, func(c scale.Cost) float64 { return c.WallMS }) {
		if math.Abs(cost/costs[i]-1) > 0.01 {
			t.Errorf("task %d: %v, want %v", i, cost, costs[i])
		}
	}
}

func TestLines(t *testing.T) {
	if l := fitLinear(1e6, 11, 4e6, 41); math.Abs(l.FixedMS-1) > 1e-9 || math.Abs(l.PerMillionMS-10) > 1e-9 {
		t.Errorf("%+v", l)
	}

	// Four times as many rows cost 2 more, eight times as many 3; with 10 for a million rows besides.
	for _, l := range []CostCurve{
		fitTopN([3]float64{1e6, 2e6, 4e6}, [3]float64{5, 6, 7}),
		fitTopN([3]float64{1e6, 2e6, 4e6}, [3]float64{15, 26, 47}),
	} {
		if more := l.seconds(8e6, 0) - l.seconds(4e6, 0); math.Abs(more-(1+4*l.PerMillionMS)/1000) > 1e-9 ||
			math.Abs(l.PerDoublingMS-1) > 1e-9 {
			t.Errorf("%+v", l)
		}
	}

	if l := fitTopN([3]float64{1e6, 2e6, 4e6}, [3]float64{10, 20, 41}); l.PerDoublingMS < 0 || l.FixedMS < 0 ||
		math.Abs(l.seconds(4e6, 0)-0.041) > 1e-3 {
		t.Errorf("%+v", l)
	}

	// 10 for a million rows and 80 for a million groups. The worker finds three quarters of them in the first million
	// rows; each of two finds half.
	for workers, first := range map[int]float64{1: 10 + 60, 2: 10 + 40} {
		l := fitGrouping([2]float64{1e6, 4e6}, [2]float64{7.5e5, 1e6}, [2]float64{first, 120}, workers)
		if math.Abs(l.PerMillionMS-10) > 1e-9 || math.Abs(l.seconds(8e6, 1e6)-0.160) > 1e-9 {
			t.Errorf("%d workers: %+v", workers, l)
		}
	}

	if l := fitGrouping([2]float64{1e6, 4e6}, [2]float64{5e5, 6e5}, [2]float64{50, 40}, 2); l.PerMillionMS < 0 ||
		l.OutputMS < 0 {
		t.Errorf("%+v", l)
	}

	for _, noisy := range []CostCurve{
		fitLinear(1e6, 11, 4e6, 10), fitLinear(1e6, 1, 4e6, 40), fitLinear(1e6, 5, 1e6, 5),
	} {
		if noisy.PerMillionMS <= 0 || noisy.FixedMS < 0 {
			t.Errorf("%+v", noisy)
		}
	}

	if g := fitGroups(1e6, 1e5, 4e6, 4e5); g.estimate(8e6, 1e9) != 8e5 || g.estimate(8e9, 1e6) != 1e6 {
		t.Errorf("%+v", g)
	}
	if p := AthenaPrice(1); p != 0.00005 {
		t.Errorf("a small query costs %v", p)
	}
}

// TestMeasure takes real service times, of little.
func TestMeasure(t *testing.T) {
	testtier.Integration(t, "takes long")

	m, err := Measure(t.Context(), MeasureConfig{
		Dir: t.TempDir(), Rows: 24_000, Runs: 1, Threads: 2, Seed: 1, Say: t.Logf,
	})
	if err != nil {
		t.Fatal(err)
	}

	for _, s := range m.Services {
		if s.Query != "Q01" && (s.Rows == 0 || s.Cold.seconds(1e6, 1) <= 0 || s.Whole.seconds(1e6, 1) <= 0 ||
			s.ResultRows == 0 && s.Query != "Q12") {
			t.Errorf("%+v", s)
		}
	}

	if len(m.Columns) != 24 || len(m.Services) != 24 {
		t.Errorf("%d columns, %d services", len(m.Columns), len(m.Services))
	}
}
