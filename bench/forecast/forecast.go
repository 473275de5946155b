package forecast

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"slices"
	"time"

	"github.com/assaydb/assay/bench/contest"
	"github.com/assaydb/assay/bench/report"
	"github.com/assaydb/assay/bench/scale"
	"github.com/assaydb/assay/bench/workload"
	"github.com/assaydb/assay/planner"
	"github.com/assaydb/assay/planner/fragment"
	"github.com/assaydb/assay/planner/scatter"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/errs"
	"golang.org/x/sync/errgroup"
)

// Config says what to forecast.
type Config struct {
	Estate      scale.Estate
	Hardware    Hardware
	Store       ObjectStore
	Measurement *Measurement // nil: it is taken
	Rows        int64        // to measure on
	Runs        int
	Threads     int
	Calibrate   bool
	Work        string // scratch folder
	Binary      string // the assay command
	Say         func(format string, args ...any)
}

// Result is all that a run of assay bench scale found out.
type Result struct {
	Format      int            `json:"format"`
	Started     time.Time      `json:"started"`
	Seconds     float64        `json:"seconds"`
	Revision    string         `json:"revision"`
	Machine     report.Machine `json:"machine"`
	Survey      *scale.Survey  `json:"survey"`
	Growth      []Growth       `json:"growth"`
	Measurement *Measurement   `json:"measurement"`
	Calibration *Calibration   `json:"calibration,omitempty"`
	Model       *Model         `json:"model"` // the same for the same measurement, estate and hardware
}

// Model is what was simulated.
type Model struct {
	Hardware Hardware    `json:"hardware"`
	Store    ObjectStore `json:"object_store"`
	Times    []Outcome   `json:"times"`
	Effects  []Outcome   `json:"effects"`
}

// Outcome is one query, or several of the same at once, on one cluster.
type Outcome struct {
	Query      string     `json:"query"`
	TB         float64    `json:"tb"`
	Nodes      int        `json:"nodes"`
	Conditions Conditions `json:"conditions,omitzero"`

	TooSmall bool               `json:"too_small,omitempty"` // the data does not fit on the nodes' disks: nothing was simulated
	Seconds  float64            `json:"seconds"`
	Segments int64              `json:"segments"`
	Bytes    float64            `json:"bytes"` // of the columns that are read
	Shares   int                `json:"shares"`
	Hedged   int                `json:"hedged,omitempty"`
	Fetched  float64            `json:"fetched_bytes,omitempty"` // that were not at hand
	Busy     map[string]float64 `json:"busy"`                    // part of the time for which the busiest of a kind was
	Limit    string             `json:"limit"`                   // what was busiest
	Price    float64            `json:"price"`                   // of the cluster for that time, and of requests to the object store
	Athena   float64            `json:"athena_price"`
}

// Run does everything: the survey of the catalog, the measurement, the calibration and the simulations.
func Run(ctx context.Context, cfg Config) (*Result, error) {
	cfg.Estate = cfg.Estate.WithDefaults()
	if err := cfg.Estate.Check(); err != nil {
		return nil, err
	}
	if m := cfg.Measurement; m != nil && m.Format != Format {
		return nil, errs.New(errs.Invalid, "old-measurement", "the measurement has format %d, this is for format %d: take it again", m.Format, Format)
	}
	r := &Result{Format: Format, Started: time.Now().UTC().Truncate(time.Second), Machine: contest.Machine(), Revision: contest.Revision(cfg.Binary), Measurement: cfg.Measurement}
	// First of all: with a large catalog in its memory this process would collect its garbage less often than a node does.
	beside, err := r.measure(ctx, &cfg)
	if err != nil {
		return nil, err
	}
	machine, err := r.surveys(ctx, &cfg)
	if err != nil {
		return nil, err
	}
	if cfg.Measurement == nil {
		r.Measurement.DealNS, r.Measurement.PlanMS = r.dealing()
	}
	if beside != nil {
		if r.Calibration, err = beside.compare(ctx, r.Measurement); err != nil {
			return nil, fmt.Errorf("calibrate: %w", err)
		}
	}
	if r.Model, err = simulate(ctx, &cfg, r.Measurement, machine); err != nil {
		return nil, fmt.Errorf("simulate: %w", err)
	}
	r.Machine.LoadAfter = contest.Machine().LoadBefore
	r.Seconds = time.Since(r.Started).Seconds()
	return r, nil
}

// measure takes the service times where none are given, and asks real processes the same beside them.
func (r *Result) measure(ctx context.Context, cfg *Config) (beside *bystanders, err error) {
	if cfg.Calibrate {
		rows := cfg.Rows
		if r.Measurement != nil {
			rows = r.Measurement.Rows
		}
		if beside, err = assemble(ctx, cfg, rows); err != nil {
			return nil, fmt.Errorf("calibrate: %w", err)
		}
		defer func() { err = errors.Join(err, beside.close()) }()
	}
	if r.Measurement == nil {
		cfg.Say("measuring on %d rows", cfg.Rows)
		r.Measurement, err = Measure(ctx, MeasureConfig{Dir: cfg.Work, Rows: cfg.Rows, Runs: cfg.Runs, Threads: cfg.Threads, Seed: cfg.Estate.Seed, Say: cfg.Say, Beside: beside})
		if err == nil && beside != nil {
			beside.learn(r.Measurement)
		}
		return beside, err
	}
	if beside == nil {
		return nil, nil
	}
	return beside, beside.passes(ctx, func(bool) error {
		for _, q := range workload.LabBench() {
			if err := beside.ask(beside.questions(ctx, q)...); err != nil {
				return fmt.Errorf("calibrate: %w", err)
			}
		}
		return nil
	})
}

// dealing is what the survey says of the coordinator's work: nanoseconds for each segment that is dealt, and milliseconds for a thousand
// partitions that a plan looks at.
func (r *Result) dealing() (dealNS, planMS float64) {
	for _, x := range r.Survey.Route {
		if x.Name == scale.FullScan && x.Segments > 0 {
			dealNS = x.All.CPUMS * 1e6 / float64(x.Segments)
		}
	}
	e := r.Survey.Estate
	return dealNS, r.Survey.Planned(scale.FullScan).Cost.CPUMS * 1000 / float64(e.Hospitals*e.Months)
}

// surveys measures the catalog, and smaller ones to see what grows how fast. The large one is returned for the simulations.
func (r *Result) surveys(ctx context.Context, cfg *Config) (*catalog.Machine, error) {
	e := cfg.Estate
	less := e.Of(e.TB / 10)
	fewer := less
	fewer.Nodes = max(e.Nodes/10, 1)
	take := func(e scale.Estate) (*scale.Survey, *catalog.Machine, error) {
		cfg.Say("catalog of %g TB on %d nodes", e.TB, e.Nodes)
		dir := filepath.Join(cfg.Work, "survey")
		defer os.RemoveAll(dir)
		if err := os.MkdirAll(dir, 0o755); err != nil {
			return nil, nil, fmt.Errorf("create a folder: %w", err)
		}
		return scale.Take(ctx, e, dir, cfg.Runs)
	}
	few, _, err := take(fewer)
	if err != nil {
		return nil, err
	}
	small, _, err := take(less)
	if err != nil {
		return nil, err
	}
	all, machine, err := take(e)
	if err != nil {
		return nil, err
	}
	r.Survey, r.Growth = all, append(growth("segments", small, all), growth("nodes", few, small)...)
	return machine, nil
}

// sizes are the estates to simulate, down from the whole.
func sizes(tb float64) []float64 {
	out := []float64{tb}
	for _, s := range []float64{100, 10, 1} {
		if s < tb {
			out = append(out, s)
		}
	}
	return out
}

// counts are the numbers of nodes.
func counts(nodes int) []int {
	return slices.Compact([]int{max(nodes/10, 1), max(nodes*3/10, 1), nodes, min(2*nodes, 1000)})
}

// simulate asks LabBench's questions on clusters of several sizes, and some of them under other conditions.
func simulate(ctx context.Context, cfg *Config, m *Measurement, whole *catalog.Machine) (*Model, error) {
	defer debug.SetGCPercent(debug.SetGCPercent(400)) // millions of small events, over a catalog that stays: the collector would take a fifth of the time
	model := &Model{Hardware: cfg.Hardware, Store: cfg.Store}
	model.Store.Prefixes = cfg.Estate.Hospitals
	for _, tb := range sizes(cfg.Estate.TB) {
		e, machine := cfg.Estate, whole
		if tb != e.TB {
			e = e.Of(tb)
			var err error
			if machine, err = scale.Build(ctx, e); err != nil {
				return nil, err
			}
		}
		cfg.Say("simulating %g TB", tb)
		times, err := eachCount(ctx, cfg, m, e, machine, model)
		if err != nil {
			return nil, err
		}
		model.Times = append(model.Times, times...)
		if len(model.Effects) == 0 && tb <= 100 {
			cfg.Say("simulating other conditions at %g TB", tb)
			if model.Effects, err = effects(ctx, cfg, m, e, machine, model); err != nil {
				return nil, err
			}
		}
	}
	return model, nil
}

// eachCount simulates one size on clusters side by side.
func eachCount(ctx context.Context, cfg *Config, m *Measurement, e scale.Estate, machine *catalog.Machine, model *Model) ([]Outcome, error) {
	all, segments := counts(cfg.Estate.Nodes), listSegments(machine.Snapshot(), "labs")
	out := make([][]Outcome, len(all))
	g, ctx := errgroup.WithContext(ctx)
	g.SetLimit(max(min(cfg.Threads, runtime.GOMAXPROCS(0)), 1))
	for i, n := range all {
		own := e
		own.Nodes = n
		g.Go(func() error {
			c := newCluster(own, cfg, m, machine, segments, model.Store)
			for _, q := range workload.LabBench() {
				x, err := c.ask(ctx, q, Conditions{})
				if err != nil {
					return fmt.Errorf("%s on %d nodes: %w", q.Name, n, err)
				}
				out[i] = append(out[i], x)
			}
			return nil
		})
	}
	err := g.Wait()
	return slices.Concat(out...), err
}

// others are the conditions whose effect is shown, by queries of different kinds.
func others() []Conditions {
	return []Conditions{
		{Name: "as it is"},
		{Name: "asked again", Again: true},
		{Name: "three of 100 nodes four times as slow", Slow: 0.03, SlowBy: 4},
		{Name: "the same without a second node for what is late", Slow: 0.03, SlowBy: 4, NoHedge: true},
		{Name: "one node stops answering", Lost: 1},
		{Name: "always the first replica", OneChoice: true},
		{Name: "three replicas", Replicas: 3},
		{Name: "without pruning", NoPrune: true},
		{Name: "eight at once", Together: 8},
		{Name: "no disks: all from the object store", Diskless: true},
		{Name: "the same, asked again", Diskless: true, Again: true},
	}
}

// shownQueries are a total, a question of three months, groups of patients, medians, and one of five hospitals.
func shownQueries() []string { return []string{"Q05", "Q08", "Q10", "Q13", "Q20"} }

func effects(ctx context.Context, cfg *Config, m *Measurement, e scale.Estate, machine *catalog.Machine, model *Model) ([]Outcome, error) {
	list, segments := others(), listSegments(machine.Snapshot(), "labs")
	out := make([][]Outcome, len(list))
	g, ctx := errgroup.WithContext(ctx)
	g.SetLimit(max(min(cfg.Threads, runtime.GOMAXPROCS(0)), 1))
	for i, cond := range list {
		g.Go(func() error {
			c := newCluster(e, cfg, m, machine, segments, model.Store)
			for _, q := range workload.LabBench() {
				if !slices.Contains(shownQueries(), q.Name) {
					continue
				}
				x, err := c.ask(ctx, q, cond)
				if err != nil {
					return fmt.Errorf("%s, %s: %w", q.Name, cond.Name, err)
				}
				out[i] = append(out[i], x)
			}
			return nil
		})
	}
	err := g.Wait()
	return slices.Concat(out...), err
}

func newCluster(e scale.Estate, cfg *Config, m *Measurement, machine *catalog.Machine, all listed, store ObjectStore) *cluster {
	return &cluster{estate: e, hardware: cfg.Hardware, store: store, measured: m, catalog: machine, seed: e.Seed, all: all, placed: places{}}
}

// ask simulates one query under some conditions.
func (c *cluster) ask(ctx context.Context, q workload.Query, cond Conditions) (x Outcome, err error) {
	x = Outcome{Query: q.Name, TB: c.estate.TB, Nodes: c.estate.Nodes, Conditions: cond, Busy: map[string]float64{}}
	replicas := c.estate.Replicas
	if cond.Replicas > 0 {
		replicas = cond.Replicas
	}
	if !cond.Diskless && c.hardware.Room > 0 && c.estate.TB*1e12*float64(replicas) > float64(c.hardware.Room)*float64(c.estate.Nodes) {
		x.TooSmall = true
		return x, nil
	}
	p := scale.NewPlanner(scale.Local{Machine: c.catalog}, c.estate.Nodes)
	p.NoPrune = cond.NoPrune
	est, err := p.Estimate(ctx, q.SQL)
	if err != nil {
		return x, err
	}
	plan, err := p.Plan(ctx, q.SQL)
	if err != nil {
		return x, err
	}
	x.Segments, x.Bytes, x.Athena = est.Segments, float64(est.Bytes), AthenaPrice(float64(est.Bytes))
	clock, t := &clock{}, &tally{}
	nodes := c.machines(clock, cond)
	over, ended := c.scheduler(cond), 0.0
	for i := range max(cond.Together, 1) {
		if plan == nil {
			clock.after(c.measured.AnswerMS/1000, func() { ended = clock.now })
			continue
		}
		one, err := c.begin(ctx, clock, nodes, over, plan, est, cond, q.Name, t, i)
		if err != nil {
			return x, err
		}
		one.run(func() { ended = max(ended, clock.now) })
	}
	clock.run()
	if ended == 0 {
		return x, errors.Join(errors.New("the simulation ended before the query"), ctx.Err())
	}
	x.Seconds, x.Shares, x.Hedged, x.Fetched = ended, t.shares, t.hedged, t.fetched
	x.busy(nodes, t)
	x.Price = ended/3600*c.hardware.HourPrice*float64(len(nodes)) + t.gets/1000*c.store.GetPrice
	return x, nil
}

// openedBytes are read of a segment to open it: its footer, index and statistics.
const openedBytes = 200 << 10

// begin makes a query of a plan.
func (c *cluster) begin(ctx context.Context, clock *clock, nodes []*host, over *scatter.Scatter, plan *fragment.Plan, est planner.Estimate, cond Conditions, name string, t *tally, number int) (*query, error) {
	reh, err := over.Simulate(plan)
	if err != nil {
		return nil, err
	}
	service, _ := c.measured.service(name)
	q := &query{cluster: c, ctx: ctx, clock: clock, nodes: nodes, cond: cond, service: service, plan: plan, over: reh, kept: map[int]rowsLeft{}, tally: t, number: number}
	k, scan := scanOf(plan)
	if q.main = k; scan == nil {
		return q, nil
	}
	total := c.catalog.Snapshot().Totals(scan.Table.ID)
	q.part = float64(min(est.Segments, total.Segments)) / float64(max(total.Segments, 1))
	read := float64(est.Bytes)*service.Part + openedBytes*float64(est.Segments)
	q.read = read / max(float64(total.Rows)*q.part, 1)
	if scan.Source != nil && est.Segments >= total.Segments {
		scan.Source = c.all
	}
	return q, nil
}

// busy tells for which part of the time the busiest of each kind was at work.
func (x *Outcome) busy(nodes []*host, t *tally) {
	note := func(kind string, part float64) {
		if part = min(part, 1); part > x.Busy[kind] {
			x.Busy[kind] = part
		}
	}
	for i, n := range nodes {
		kind := "processors"
		if i == 0 && len(nodes) > 1 {
			kind = "coordinator"
		}
		note(kind, n.cpu.busy/n.cpu.capacity/x.Seconds)
		note("disks", n.disk.busy/n.disk.capacity/x.Seconds)
		note("network", n.in.busy/n.in.capacity/x.Seconds)
	}
	note("dealing", t.dealing/x.Seconds)
	x.Limit = "waiting"
	for _, kind := range []string{"processors", "disks", "network", "coordinator", "dealing"} {
		if x.Busy[kind] > max(x.Busy[x.Limit], 0.25) {
			x.Limit = kind
		}
	}
}
