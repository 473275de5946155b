package forecast

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"time"

	"github.com/assaydb/assay/bench/datagen"
	"github.com/assaydb/assay/bench/drive"
	"github.com/assaydb/assay/bench/scale"
	"github.com/assaydb/assay/bench/workload"
	"github.com/assaydb/assay/storage/plural"
)

// Calibration compares forecasts with real processes on this machine.
type Calibration struct {
	Rows     int64   `json:"rows"`
	Segments int     `json:"segments"`
	Learned  []Check `json:"learned"` // baseline times, which give the server overhead
	Checks   []Check `json:"checks"`
}

// Check is one query on one number of processes.
type Check struct {
	Query       string  `json:"query"`
	Processes   int     `json:"processes"`
	MeasuredMS  float64 `json:"measured_ms"` // median, corrected for machine speed
	MeasuredCPU float64 `json:"measured_cpu_ms"`
	ForecastMS  float64 `json:"forecast_ms"`
	ForecastCPU float64 `json:"forecast_cpu_ms"`
}

// Calibration uses twice the measured months, with the same patients.
const calibratedMonths = 2 * measuredMonths

// calibrator interleaves queries to real clusters with the in-process measurements. A shared machine's speed changes by
// the second, so only times taken close together are comparable.
type calibrator struct {
	cfg      *Config
	baseline *liveCluster // one process with the measured data; gives the server overhead
	all      []*liveCluster
}

// liveCluster is a real cluster and its client.
type liveCluster struct {
	*demoProcess
	processes int
	spec      datagen.Spec
	dir       string
	client    *drive.Cluster
	queries   []*queryBenchmark
}

type queryBenchmark struct {
	query string
	benchmark
}

// startCalibrator starts the baseline cluster and the one- and three-process clusters to compare with.
func startCalibrator(ctx context.Context, cfg *Config, rows int64) (b *calibrator, err error) {
	b = &calibrator{cfg: cfg}
	defer func() {
		if err != nil {
			err = errors.Join(err, b.close())
		}
	}()

	spec := measured(rows, cfg.Deployment.Seed)
	if b.baseline, err = b.start(ctx, "known", 1, spec); err != nil {
		return nil, err
	}

	set, err := datagen.New(spec)
	if err != nil {
		return nil, err
	}

	spec.Rows, spec.Months, spec.Patients = 2*rows, calibratedMonths, set.Patients()
	for _, n := range []int{1, 3} {
		s, err := b.start(ctx, "cluster"+strconv.Itoa(n), n, spec)
		if err != nil {
			return nil, err
		}
		b.all = append(b.all, s)
	}

	for _, s := range b.clusters() {
		s.waitIdle(ctx)
	}
	return b, nil
}

// start starts and loads one cluster.
func (b *calibrator) start(
	ctx context.Context, name string, processes int, spec datagen.Spec,
) (s *liveCluster, err error) {
	b.cfg.Say("starting %s with %d rows", plural.Count(processes, "process"), spec.Rows)
	s = &liveCluster{processes: processes, spec: spec, dir: filepath.Join(b.cfg.Work, name)}
	if err = s.open(ctx, b.cfg.Binary); err == nil {
		_, err = drive.Load(ctx, s.client, drive.LoadConfig{Spec: spec, Parallel: 2, Logf: b.cfg.Say})
	}
	if err != nil {
		return nil, errors.Join(fmt.Errorf("%s: %w", plural.Count(processes, "process"), err), s.close())
	}
	return s, nil
}

// open starts the processes on their existing data.
func (s *liveCluster) open(ctx context.Context, binary string) (err error) {
	if s.demoProcess, err = startDemo(ctx, binary, s.dir, s.processes); err != nil {
		return err
	}
	s.client, err = drive.Dial(s.url, "", false)
	return err
}

// halt stops the processes and keeps their data.
func (s *liveCluster) halt() (err error) {
	if s.client != nil {
		s.client.Close()
	}
	if s.demoProcess != nil {
		err = s.stop()
	}
	s.client, s.demoProcess = nil, nil
	return err
}

func (s *liveCluster) close() error { return errors.Join(s.halt(), os.RemoveAll(s.dir)) }

// benchmarkFor returns the benchmark of q, creating it on first use.
func (s *liveCluster) benchmarkFor(ctx context.Context, q workload.Query) *benchmark {
	for _, a := range s.queries {
		if a.query == q.Name {
			return &a.benchmark
		}
	}

	a := &queryBenchmark{
		query: q.Name,
		benchmark: benchmark{cpuTime: func() time.Duration { return s.cpu() }, do: func() error {
			if _, err := s.client.Execute(ctx, &drive.Query{SQL: q.SQL}, drive.Request{}); err != nil {
				return fmt.Errorf("%s on %s: %w", q.Name, plural.Count(s.processes, "process"), err)
			}
			return nil
		}},
	}
	s.queries = append(s.queries, a)
	return &a.benchmark
}

func (b *calibrator) close() (err error) {
	if b.baseline != nil {
		err = b.baseline.close()
	}
	for _, s := range b.all {
		err = errors.Join(err, s.close())
	}
	return err
}

// clusters returns all clusters, the baseline first.
func (b *calibrator) clusters() []*liveCluster { return append([]*liveCluster{b.baseline}, b.all...) }

// benchmarksFor returns the benchmark of q on each cluster.
func (b *calibrator) benchmarksFor(ctx context.Context, q workload.Query) (benchmarks []*benchmark) {
	if b == nil {
		return nil
	}
	for _, s := range b.clusters() {
		benchmarks = append(benchmarks, s.benchmarkFor(ctx, q))
	}
	return benchmarks
}

func (b *calibrator) measure(benchmarks ...*benchmark) error {
	return interleave(b.cfg.Runs+1, time.Duration(b.cfg.Runs)*minRunTime, benchmarks...)
}

// minRunTime is the minimum time spent on a query per run and pass.
const minRunTime = 400 * time.Millisecond

// passes calls measure Runs+1 times, or once if b is nil. The clusters restart between passes, because memory layout
// biases a process's speed for its whole lifetime.
func (b *calibrator) passes(ctx context.Context, measure func(last bool) error) error {
	if b == nil {
		return measure(true)
	}

	for pass := range b.cfg.Runs + 1 {
		if pass > 0 {
			if err := b.restart(ctx); err != nil {
				return err
			}
		}
		if err := measure(pass == b.cfg.Runs); err != nil {
			return err
		}
	}
	return nil
}

func (b *calibrator) restart(ctx context.Context) error {
	for _, s := range b.clusters() {
		if err := errors.Join(s.halt(), s.open(ctx, b.cfg.Binary)); err != nil {
			return fmt.Errorf("restart %s: %w", plural.Count(s.processes, "process"), err)
		}
	}
	for _, s := range b.clusters() {
		s.waitIdle(ctx)
	}
	return nil
}

// fitOverhead derives each query's server overhead from the baseline cluster.
func (b *calibrator) fitOverhead(m *Measurement) {
	m.AnswerMS = b.baseline.queries[0].cost.WallMS // Q01 is answered from the catalog
	for i := range m.Services {
		s, c := &m.Services[i], b.baseline.queries[i].cost
		here, asked := 1000*s.Whole.seconds(float64(s.Rows), s.Groups.Rows)/max(s.Cores, 1), max(c.WallMS-m.AnswerMS, 0)
		if s.OverheadMS = asked - here; s.OverheadMS < 0 { // a server cannot do less work, so this process ran slow
			s.OverheadMS, s.Whole = 0, s.Whole.scaled(asked/here)
		}
	}
}

// compare pairs each measured time with its forecast.
func (b *calibrator) compare(ctx context.Context, m *Measurement) (*Calibration, error) {
	spec := b.all[0].spec
	out := &Calibration{Rows: spec.Rows, Segments: spec.Hospitals * spec.Months, Learned: b.baseline.checks()}
	for _, s := range b.all {
		checks := s.checks()
		if err := fillForecasts(ctx, b.cfg, m, spec, s.processes, checks); err != nil {
			return nil, err
		}
		out.Checks = append(out.Checks, checks...)
	}
	return out, nil
}

// checks returns the measured times.
func (s *liveCluster) checks() (out []Check) {
	for _, a := range s.queries {
		out = append(out, Check{
			Query:       a.query,
			Processes:   s.processes,
			MeasuredMS:  a.cost.WallMS,
			MeasuredCPU: a.cost.CPUMS,
		})
	}
	return out
}

// fillForecasts adds the forecasts to checks, which are in the order of LabBench.
func fillForecasts(
	ctx context.Context, cfg *Config, m *Measurement, spec datagen.Spec, processes int, checks []Check,
) error {
	e := smallDeployment(spec, processes, cfg.Deployment.Seed)
	machine, err := scale.Build(ctx, e)
	if err != nil {
		return err
	}

	scans, err := planScans(ctx, machine, false)
	if err != nil {
		return err
	}

	here := Hardware{Cores: float64(cfg.Threads), Disk: 1e12, Memory: 16 << 30, Shared: true}
	for i, s := range scans {
		x := cluster{deployment: e, hardware: here, measured: m}.forecast(s, Conditions{Warm: true})
		service, _ := m.service(s.query)
		checks[i].ForecastMS = 1000 * x.Seconds
		checks[i].ForecastCPU = 1000 * x.Seconds * (x.Busy["coordinator"] + x.Busy["processors"]*max(service.Cores, 1))
	}
	return nil
}

// smallDeployment describes what a local cluster holds.
func smallDeployment(spec datagen.Spec, processes int, seed uint64) scale.Deployment {
	return scale.Deployment{
		TB:           float64(spec.Rows) * scale.RowBytes() / 1e12,
		Nodes:        processes,
		Replicas:     min(processes, 2),
		Hospitals:    spec.Hospitals,
		Months:       spec.Months,
		SegmentBytes: 1e9,
		Seed:         seed,
		Even:         true,
		Newest:       "2025-12",
	}
}
