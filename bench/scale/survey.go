package scale

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"time"

	"github.com/assaydb/assay/bench/engine"
	"github.com/assaydb/assay/bench/workload"
	"github.com/assaydb/assay/planner"
	"github.com/assaydb/assay/planner/fragment"
	"github.com/assaydb/assay/planner/operator"
	"github.com/assaydb/assay/raft/catalog"
)

// Cost is elapsed wall time and process CPU time.
type Cost struct {
	WallMS float64 `json:"wall_ms"`
	CPUMS  float64 `json:"cpu_ms"`
}

type stopwatch struct {
	begin time.Time
	cpu   time.Duration
}

func startStopwatch() stopwatch { return stopwatch{time.Now(), engine.ProcessCPU(os.Getpid())} }

func (w stopwatch) elapsed() Cost {
	return Cost{ms(time.Since(w.begin)), ms(engine.ProcessCPU(os.Getpid()) - w.cpu)}
}

// Timed calls do and returns its cost.
func Timed(do func() error) (Cost, error) {
	w := startStopwatch()
	err := do()
	return w.elapsed(), err
}

// Survey holds the measurements of a deployment's catalog. Counts are deterministic; costs and memory vary.
type Survey struct {
	Deployment Deployment `json:"estate"`
	Segments   int64      `json:"segments"`
	Deliveries int64      `json:"deliveries"`
	Rows       int64      `json:"rows"`
	Bytes      int64      `json:"bytes"`

	Apply         Cost  `json:"apply"`          // all commands, in their wire form
	HeapBytes     int64 `json:"heap_bytes"`     // of the catalog after it was loaded
	SnapshotBytes int64 `json:"snapshot_bytes"` // its file
	Save          Cost  `json:"save"`
	Load          Cost  `json:"load"` // as at startup
	PlannedBytes  int64 `json:"planned_heap_bytes"`
	ResidentBytes int64 `json:"resident_bytes"` // process peak

	First Cost      `json:"first_plan"` // first full scan, which builds all partition summaries
	Plans []Planned `json:"plans"`
	Route []Routed  `json:"routes"`
	Loss  *Loss     `json:"loss,omitempty"`
}

// Planned is a statement that was planned and not run.
type Planned struct {
	Name     string `json:"name"`
	SQL      string `json:"sql"`
	Cost     Cost   `json:"cost"` // best run
	Segments int64  `json:"segments"`
	Bytes    int64  `json:"bytes"` // upper bound for the columns read
	Refused  string `json:"refused,omitempty"`
}

// Names of the statements that have planning time targets.
const (
	OneMonth = "one hospital, one month"
	FullScan = "everything"
)

// surveyQueries returns three scans of increasing size, followed by the LabBench queries.
func surveyQueries() []Planned {
	list := []Planned{
		{
			Name: OneMonth,
			SQL: "SELECT AVG(value) FROM labs WHERE hospital_id = 'H0042' AND collected_at >= '2025-03-01' AND " +
				"collected_at < '2025-04-01'",
		},
		{
			Name: "all hospitals, one month",
			SQL:  "SELECT AVG(value) FROM labs WHERE collected_at >= '2025-03-01' AND collected_at < '2025-04-01'",
		},
		{Name: FullScan, SQL: "SELECT test_code, AVG(value) FROM labs GROUP BY test_code"},
	}
	for _, q := range workload.LabBench() {
		list = append(list, Planned{Name: q.Name, SQL: q.SQL})
	}
	return list
}

// Build makes the catalog in memory through the commands that loads send.
func Build(ctx context.Context, e Deployment) (*catalog.Machine, error) {
	m := catalog.New()
	const batch = 64 // like a group commit
	var cmds [][]byte
	var failed error
	apply := func() {
		m.ApplyBatch(cmds, func(_ int, _ catalog.Result, err error) { failed = cmp.Or(failed, err) })
		cmds = cmds[:0]
	}
	for c := range e.Commands {
		if cmds = append(cmds, catalog.Encode(c)); len(cmds) == batch {
			if apply(); failed != nil || ctx.Err() != nil {
				break
			}
		}
	}

	apply()
	if err := errors.Join(failed, ctx.Err()); err != nil {
		return nil, fmt.Errorf("build the catalog: %w", err)
	}
	return m, nil
}

// RunSurvey builds a deployment's catalog, saves and reloads it, and times planning, routing and repair planning. dir
// is a scratch directory.
func RunSurvey(ctx context.Context, e Deployment, dir string, runs int) (*Survey, *catalog.Machine, error) {
	s := &Survey{Deployment: e}
	engine.ResetPeak(os.Getpid())
	before := liveHeap()
	var m *catalog.Machine
	var err error
	if s.Apply, err = Timed(func() error { m, err = Build(ctx, e); return err }); err != nil {
		return nil, nil, err
	}
	if m, err = s.restart(m, filepath.Join(dir, "catalog")); err != nil {
		return nil, nil, err
	}

	s.HeapBytes = liveHeap() - before
	t := m.Snapshot().Counts().Live
	s.Segments, s.Deliveries, s.Rows, s.Bytes = t.Segments, t.Deliveries, t.Rows, t.Bytes
	if err := s.plan(ctx, m, runs); err != nil {
		return nil, nil, err
	}

	s.PlannedBytes = liveHeap() - before
	if err := s.measurePlacement(ctx, m, dir, runs); err != nil {
		return nil, nil, err
	}
	_, s.ResidentBytes = engine.Memory(os.Getpid())
	return s, m, nil
}

// liveHeap returns the bytes in use after garbage collection.
func liveHeap() int64 {
	runtime.GC()
	runtime.GC()
	var s runtime.MemStats
	runtime.ReadMemStats(&s)
	return int64(s.HeapAlloc)
}

// restart saves the catalog to a file and returns a reloaded copy.
func (s *Survey) restart(m *catalog.Machine, name string) (*catalog.Machine, error) {
	f, err := os.Create(name)
	if err != nil {
		return nil, fmt.Errorf("create the snapshot: %w", err)
	}
	defer os.Remove(name)
	defer f.Close()

	if s.Save, err = Timed(func() error { return errors.Join(m.Save(f), f.Sync()) }); err != nil {
		return nil, fmt.Errorf("save the catalog: %w", err)
	}
	if s.SnapshotBytes, err = f.Seek(0, 1); err != nil {
		return nil, err
	}
	if _, err := f.Seek(0, 0); err != nil {
		return nil, err
	}

	hash := m.StateHash()
	runtime.GC() // free the old catalog first, as a real restart would
	loaded := catalog.New()
	if s.Load, err = Timed(func() error { return loaded.Load(f) }); err != nil {
		return nil, fmt.Errorf("load the catalog: %w", err)
	}
	if loaded.StateHash() != hash {
		return nil, errors.New("the loaded catalog differs from the saved one")
	}
	return loaded, nil
}

// Local is a catalog without a log, as planning sees it.
type Local struct{ *catalog.Machine }

// Propose applies a command.
func (l Local) Propose(_ context.Context, c catalog.Command) (catalog.Result, error) {
	return l.Apply(catalog.Encode(c))
}

// Barrier has nothing to wait for.
func (Local) Barrier(context.Context) error { return nil }

// WaitIndex returns at once if index is applied, and otherwise blocks until ctx ends.
func (l Local) WaitIndex(ctx context.Context, index uint64) error {
	if l.Snapshot().Index() >= index {
		return nil
	}
	<-ctx.Done()
	return context.Cause(ctx)
}

// Capture is a planner.Scatter that records plans instead of running them.
type Capture struct {
	NodeCount int
	Plan      *fragment.Plan
}

// Nodes returns the number of nodes to plan for.
func (c *Capture) Nodes() int { return c.NodeCount }

// ReadsWholeSources is false, as for hot segments in a large cluster.
func (*Capture) ReadsWholeSources([]*fragment.Scan) bool { return false }

// ReadsOwnFiles implements planner.Scatter.
func (*Capture) ReadsOwnFiles() bool { return false }

// errCaptured aborts a statement once its plan is recorded.
var errCaptured = errors.New("plan captured")

// Run records the plan.
func (c *Capture) Run(_ context.Context, p *fragment.Plan) (operator.Stream, error) {
	c.Plan = p
	return nil, errCaptured
}

// Planner plans statements on a catalog.
type Planner struct {
	NoPrune bool // read every segment

	engine  *planner.Engine
	capture *Capture
}

// NewPlanner returns a Planner for the given cluster size. It is not safe for concurrent use.
func NewPlanner(from planner.Catalog, nodes int) *Planner {
	c := &Capture{NodeCount: nodes}
	return &Planner{engine: planner.New(planner.Config{Catalog: from, Scatter: c}), capture: c}
}

func (p *Planner) request(sql string, dry bool) *planner.Request {
	return &planner.Request{SQL: sql, DryRun: dry, Debug: planner.Debug{NoPrune: p.NoPrune}}
}

// Plan returns the plan that would run, or nil if the catalog alone gives the result.
func (p *Planner) Plan(ctx context.Context, sql string) (*fragment.Plan, error) {
	p.capture.Plan = nil
	res, err := p.engine.Query(ctx, p.request(sql, false))
	if err == nil {
		return nil, res.Close()
	}
	if p.capture.Plan == nil {
		return nil, err
	}
	return p.capture.Plan, nil
}

// Estimate plans without running, like EXPLAIN.
func (p *Planner) Estimate(ctx context.Context, sql string) (planner.Estimate, error) {
	res, err := p.engine.Query(ctx, p.request(sql, true))
	if err != nil {
		return planner.Estimate{}, err
	}
	return res.Estimate, res.Close()
}

func (s *Survey) plan(ctx context.Context, m *catalog.Machine, runs int) (err error) {
	p := NewPlanner(Local{m}, s.Deployment.Nodes)
	list := surveyQueries()
	if s.First, err = Timed(func() error { _, err := p.Estimate(ctx, list[2].SQL); return err }); err != nil {
		return err
	}

	for _, q := range list {
		for run := range max(runs, 1) {
			var e planner.Estimate
			cost, err := Timed(func() (err error) { e, err = p.Estimate(ctx, q.SQL); return err })
			if err != nil {
				return fmt.Errorf("plan %s: %w", q.Name, err)
			}
			if run == 0 || cost.CPUMS < q.Cost.CPUMS {
				q.Cost = cost
			}
			q.Segments, q.Bytes = e.Segments, e.Bytes
		}
		s.Plans = append(s.Plans, q)
	}
	return nil
}

// Planned returns the planning measurement of the named statement.
func (s *Survey) Planned(name string) Planned {
	for _, p := range s.Plans {
		if p.Name == name {
			return p
		}
	}
	return Planned{}
}
