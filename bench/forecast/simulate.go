package forecast

import (
	"context"
	"errors"
	"fmt"
	"runtime"
	"runtime/debug"
	"slices"

	"golang.org/x/sync/errgroup"

	"github.com/assaydb/assay/bench/scale"
	"github.com/assaydb/assay/bench/workload"
	"github.com/assaydb/assay/planner"
	"github.com/assaydb/assay/planner/fragment"
	"github.com/assaydb/assay/planner/scatter"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/plural"
)

// sizes returns the data sizes to simulate, largest first.
func sizes(tb float64) []float64 {
	out := []float64{tb}
	for _, s := range []float64{100, 10, 1} {
		if s < tb {
			out = append(out, s)
		}
	}
	return out
}

func nodeCounts(nodes int) []int {
	return slices.Compact([]int{max(nodes/10, 1), max(nodes*3/10, 1), nodes, min(2*nodes, 1000)})
}

// simulate runs LabBench on clusters of several sizes, and a few queries in each scenario.
func simulate(ctx context.Context, cfg *Config, m *Measurement, whole *catalog.Machine) (*Model, error) {
	// at the default, millions of small events make GC a fifth of the time
	defer debug.SetGCPercent(debug.SetGCPercent(400))
	model := &Model{Hardware: cfg.Hardware, Store: cfg.Store}
	model.Store.Prefixes = cfg.Deployment.Hospitals
	for _, tb := range sizes(cfg.Deployment.TB) {
		e, machine := cfg.Deployment, whole
		if tb != e.TB {
			e = e.ScaledTo(tb)
			var err error
			if machine, err = scale.Build(ctx, e); err != nil {
				return nil, err
			}
		}

		cfg.Say("simulating %g TB", tb)
		times, err := simulateSize(ctx, cfg, m, e, machine, model)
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

// simulateSize simulates one data size on all node counts concurrently.
func simulateSize(
	ctx context.Context, cfg *Config, m *Measurement, e scale.Deployment, machine *catalog.Machine, model *Model,
) ([]Outcome, error) {
	all, segments := nodeCounts(cfg.Deployment.Nodes), listSegments(machine.Snapshot(), "labs")
	out := make([][]Outcome, len(all))
	g, ctx := errgroup.WithContext(ctx)
	g.SetLimit(max(min(cfg.Threads, runtime.GOMAXPROCS(0)), 1))
	for i, n := range all {
		own := e
		own.Nodes = n
		g.Go(func() error {
			c := newCluster(own, cfg, m, machine, segments, model.Store)
			for _, q := range workload.LabBench() {
				x, err := c.simulate(ctx, q, Conditions{})
				if err != nil {
					return fmt.Errorf("%s on %s: %w", q.Name, plural.Count(n, "node"), err)
				}
				out[i] = append(out[i], x)
			}
			return nil
		})
	}
	err := g.Wait()
	return slices.Concat(out...), err
}

func scenarios() []Conditions {
	return []Conditions{
		{Name: "baseline"},
		{Name: "warm caches", Warm: true},
		{Name: "3 % of nodes four times slower", Slow: 0.03, SlowBy: 4},
		{Name: "the same without hedged requests", Slow: 0.03, SlowBy: 4, NoHedge: true},
		{Name: "one node stops responding", Lost: 1},
		{Name: "always the first replica", OneChoice: true},
		{Name: "three replicas", Replicas: 3},
		{Name: "without pruning", NoPrune: true},
		{Name: "eight concurrent queries", Concurrent: 8},
		{Name: "diskless: all from the object store", Diskless: true},
		{Name: "diskless, warm caches", Diskless: true, Warm: true},
	}
}

// shownQueries returns a total, a three-month range, patient groups, medians and a five-hospital filter.
func shownQueries() []string { return []string{"Q05", "Q08", "Q10", "Q13", "Q20"} }

func effects(
	ctx context.Context, cfg *Config, m *Measurement, e scale.Deployment, machine *catalog.Machine, model *Model,
) ([]Outcome, error) {
	list, segments := scenarios(), listSegments(machine.Snapshot(), "labs")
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
				x, err := c.simulate(ctx, q, cond)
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

func newCluster(
	e scale.Deployment, cfg *Config, m *Measurement, machine *catalog.Machine, all segmentList, store ObjectStore,
) *cluster {
	return &cluster{
		deployment: e,
		hardware:   cfg.Hardware,
		store:      store,
		measured:   m,
		catalog:    machine,
		seed:       e.Seed,
		all:        all,
		placed:     placementCache{},
	}
}

// simulate runs one query under the given conditions.
func (c *cluster) simulate(ctx context.Context, q workload.Query, cond Conditions) (x Outcome, err error) {
	x = Outcome{
		Query: q.Name, TB: c.deployment.TB, Nodes: c.deployment.Nodes, Conditions: cond, Busy: map[string]float64{},
	}
	replicas := c.deployment.Replicas
	if cond.Replicas > 0 {
		replicas = cond.Replicas
	}
	if !cond.Diskless && c.hardware.DiskCapacity > 0 &&
		c.deployment.TB*1e12*float64(replicas) > float64(c.hardware.DiskCapacity)*float64(c.deployment.Nodes) {
		x.TooSmall = true
		return x, nil
	}

	p := scale.NewPlanner(scale.Local{Machine: c.catalog}, c.deployment.Nodes)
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
	clock, t := &clock{}, &counters{}
	nodes := c.newHosts(clock, cond)
	over, ended := c.scheduler(cond), 0.0
	for i := range max(cond.Concurrent, 1) {
		if plan == nil {
			clock.after(c.measured.AnswerMS/1000, func() { ended = clock.now })
			continue
		}
		one, err := c.newQuery(ctx, clock, nodes, over, plan, est, cond, q.Name, t, i)
		if err != nil {
			return x, err
		}
		one.run(func() { ended = max(ended, clock.now) })
	}

	clock.run()
	if ended == 0 {
		return x, errors.Join(errors.New("the simulation ended before the query"), ctx.Err())
	}

	x.Seconds, x.Tasks, x.Hedged, x.Fetched = ended, t.tasks, t.hedged, t.fetched
	x.setUtilization(nodes, t)
	x.Price = ended/3600*c.hardware.HourPrice*float64(len(nodes)) + t.gets/1000*c.store.GetPrice
	return x, nil
}

// openedBytes is the cost of opening a segment: footer, index and statistics.
const openedBytes = 200 << 10

func (c *cluster) newQuery(
	ctx context.Context, clock *clock, nodes []*host, over *scatter.Scatter, plan *fragment.Plan, est planner.Estimate,
	cond Conditions, name string, t *counters, number int,
) (*query, error) {
	sim, err := over.Simulate(plan)
	if err != nil {
		return nil, err
	}

	service, _ := c.measured.service(name)
	q := &query{
		cluster:  c,
		ctx:      ctx,
		clock:    clock,
		nodes:    nodes,
		cond:     cond,
		service:  service,
		plan:     plan,
		sim:      sim,
		outputs:  map[int]outputSize{},
		counters: t,
		number:   number,
	}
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

// setUtilization fills in Busy and Limit.
func (x *Outcome) setUtilization(nodes []*host, t *counters) {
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

	note("dealing", t.assigning/x.Seconds)
	x.Limit = "waiting"
	for _, kind := range []string{"processors", "disks", "network", "coordinator", "dealing"} {
		if x.Busy[kind] > max(x.Busy[x.Limit], 0.25) {
			x.Limit = kind
		}
	}
}
