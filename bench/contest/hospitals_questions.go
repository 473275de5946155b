package contest

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/assaydb/assay/bench/datagen"
	"github.com/assaydb/assay/bench/engine"
	"github.com/assaydb/assay/bench/report"
	"github.com/assaydb/assay/bench/workload"
	"github.com/assaydb/assay/storage/loop"
)

// meteredEngine adds up the CPU time of an engine's queries, so that it can be told from the loads' around them.
type meteredEngine struct {
	engine.Engine
	cpu time.Duration
}

func (m *meteredEngine) Rows(ctx context.Context, sql string) (*engine.Result, error) {
	defer m.addSince(engine.ProcessCPU(m.PID()))
	return m.Engine.Rows(ctx, sql)
}

func (m *meteredEngine) Time(ctx context.Context, sql string) (engine.Timing, error) {
	defer m.addSince(engine.ProcessCPU(m.PID()))
	return m.Engine.Time(ctx, sql)
}

func (m *meteredEngine) addSince(before time.Duration) { m.cpu += engine.ProcessCPU(m.PID()) - before }

// awaitQuiet waits until a process uses less than a tenth of a core for one window, but no longer than limit.
func awaitQuiet(ctx context.Context, pid int, window, limit time.Duration) {
	for start := time.Now(); time.Since(start) < limit; {
		before := engine.ProcessCPU(pid)
		if !loop.Sleep(ctx, window) || engine.ProcessCPU(pid)-before < window/10 {
			return
		}
	}
}

// deliverAmidQuestions loads a month while the analyst asks, and records the cost of the loads without the questions.
func (p *crowdedPlatform) deliverAmidQuestions(ctx context.Context, deliveries []datagen.Delivery) error {
	queries, err := p.run.cfg.selectedQueries()
	if err != nil {
		return err
	}
	if err := p.SignIn(p.member); err != nil {
		return err
	}

	own, asking := &meteredEngine{Engine: p.Assay}, *p.run
	asking.engines = slices.Concat([]engine.Engine{own}, p.run.engines[1:])
	var delivering time.Duration
	deliver := func(files []datagen.Delivery) error {
		defer func(start time.Time) { delivering += time.Since(start) }(time.Now())
		return p.deliverAll(ctx, files)
	}
	a, err := p.cost(report.Activity{Name: monthOfFiles, When: deliveries[0].Period()}, func() (err error) {
		p.run.result.Platform.DuringLoads, err = asking.askBetweenFiles(ctx, queries, deliveries, deliver)
		return err
	})
	if err != nil {
		return err
	}
	a.Seconds, a.CPUSeconds = delivering.Seconds(), a.CPUSeconds-own.cpu.Seconds()
	p.record(a)
	return p.SignIn(p.administrator)
}

// askBetweenFiles times each run of a query after one more of the month's last files, so that nothing that the node
// has derived from the table is up to date. With fewer files than runs, several runs follow one file. The answers are
// compared right after the last file, when Assay has the same rows as the rivals.
func (r *runner) askBetweenFiles(
	ctx context.Context, queries []workload.Query, files []datagen.Delivery, deliver func([]datagen.Delivery) error,
) ([]report.Query, error) {
	timed := make([]report.Query, len(queries))
	runs := r.cfg.Runs * len(queries)
	spread, delivered := min(runs, len(files)), 0
	for run := range runs {
		// Of 200 files and 100 runs, the first run follows file 101. Of 50 files, the first two runs follow file 1.
		due := len(files) - spread + run*spread/runs + 1
		if err := deliver(files[delivered:due]); err != nil {
			return nil, err
		}
		delivered = due

		q := queries[run%len(queries)]
		if err := r.timeAfterFile(ctx, q, &timed[run%len(queries)]); err != nil {
			return nil, fmt.Errorf("%s: %w", q.Name, err)
		}
	}

	results := make([]report.Query, len(queries))
	for i, q := range queries {
		out := &results[i]
		*out = report.Query{Name: q.Name, SQL: q.SQL, State: report.StateOK, Times: map[string]*report.Time{}}
		agreeing, err := r.compare(ctx, q, out)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", q.Name, err)
		}
		for _, e := range agreeing {
			if t := timed[i].Times[e.Name()]; t != nil {
				out.Times[e.Name()] = t
			}
		}
		r.cfg.Logf("during the loads: %s", progressLine(out, r.engines))
	}
	return results, nil
}

// timeAfterFile runs a query once on each engine. A refusal is left to the comparison of the answers to report.
func (r *runner) timeAfterFile(ctx context.Context, q workload.Query, out *report.Query) error {
	// What the node does right after a load, such as copying it to the mirror, would count as the query's CPU time.
	awaitQuiet(ctx, r.engines[0].PID(), 20*time.Millisecond, time.Second)
	for _, e := range r.engines {
		t, err := e.Time(ctx, q.For(e.Name()))
		if _, isRefused := errors.AsType[*engine.Unsupported](err); isRefused {
			continue
		}
		if err != nil {
			return fmt.Errorf("%s: %w", e.Name(), err)
		}
		out.Add(e.Name(), t.WallMS, t.CPUMS)
	}
	return nil
}

// askIdleNode is the usual comparison, as the analyst.
func (p *crowdedPlatform) askIdleNode(ctx context.Context) error {
	if err := p.SignIn(p.member); err != nil {
		return err
	}
	if err := p.run.runQueries(ctx); err != nil {
		return err
	}
	return p.SignIn(p.administrator)
}
