package contest

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"time"

	"github.com/assaydb/assay/bench/engine"
	"github.com/assaydb/assay/bench/report"
	"github.com/assaydb/assay/bench/workload"
)

// runner holds the state of one track's run.
type runner struct {
	cfg       *Config
	engines   []engine.Engine
	inputDirs []string // inputs outside the engines' directories, also evicted for cold runs
	result    *report.Result
}

// runQueries verifies and times every query, hot and then cold.
func (r *runner) runQueries(ctx context.Context) error {
	queries, err := r.cfg.selectedQueries()
	if err != nil {
		return err
	}

	for _, e := range r.engines {
		r.engineReport(e).IdleBytes, _ = engine.Memory(e.PID())
	}

	for _, q := range queries {
		out := report.Query{Name: q.Name, SQL: q.SQL, State: report.StateOK, Times: map[string]*report.Time{}}
		if err := r.measureQuery(ctx, q, &out); err != nil {
			return fmt.Errorf("%s: %w", q.Name, err)
		}
		r.result.Queries = append(r.result.Queries, out)
		r.cfg.Logf("%s", progressLine(&out, r.engines))
	}
	return r.measureCold(ctx, queries)
}

func (r *runner) engineReport(e engine.Engine) *report.Engine {
	for i := range r.result.Engines {
		if r.result.Engines[i].Name == e.Name() {
			return &r.result.Engines[i]
		}
	}
	panic("BUG: engine " + e.Name() + " is not in the result")
}

// measureQuery compares the engines' results, which doubles as the warm-up, and then times the hot runs.
func (r *runner) measureQuery(ctx context.Context, q workload.Query, out *report.Query) error {
	for _, e := range r.engines {
		engine.ResetPeak(e.PID())
	}

	supported, err := r.compare(ctx, q, out)
	if err != nil || out.State != report.StateOK {
		return err
	}

	for range r.cfg.Runs {
		for _, e := range supported {
			t, err := e.Time(ctx, q.For(e.Name()))
			if err != nil {
				return fmt.Errorf("%s: %w", e.Name(), err)
			}
			out.Times[e.Name()].Add(t.WallMS, t.CPUMS, t.ServerMS)
		}
	}
	r.recordPeakMemory(out)

	for _, e := range supported {
		if e.Name() == workload.Assay && len(r.cfg.Without) > 0 {
			return r.measureSwitches(ctx, e, q, out)
		}
	}
	return nil
}

func (r *runner) recordPeakMemory(out *report.Query) {
	for _, e := range r.engines {
		_, peak := engine.Memory(e.PID())
		out.Times[e.Name()].PeakBytes = peak
		n := r.engineReport(e)
		n.PeakBytes = max(n.PeakBytes, peak)
	}
}

// compare runs q once on every engine and returns the engines to time. If Assay rejects q or the results differ, there
// are none. A rival that rejects q is skipped.
func (r *runner) compare(ctx context.Context, q workload.Query, out *report.Query) ([]engine.Engine, error) {
	var supported []engine.Engine
	var first *engine.Result
	for _, e := range r.engines {
		result, err := e.Rows(ctx, q.For(e.Name()))
		if u := (*engine.Unsupported)(nil); errors.As(err, &u) {
			out.Times[e.Name()] = &report.Time{Refused: u.Reason}
			if e.Name() == workload.Assay {
				out.State, out.Detail = report.StateNotYet, u.Reason
				return nil, nil
			}
			continue
		}
		if err != nil {
			return nil, fmt.Errorf("%s: %w", e.Name(), err)
		}

		out.Times[e.Name()] = &report.Time{}
		supported = append(supported, e)
		if first == nil {
			first, out.Rows = result, len(result.Rows)
			continue
		}
		if d := Difference(first, result); d != "" {
			out.State, out.Detail = report.StateDiffers, fmt.Sprintf("%s against %s: %s",
				supported[0].Name(), e.Name(), d)
			return nil, nil
		}
	}
	return supported, nil
}

// measureCold times each query after restarting the engine and evicting its files from the page cache.
func (r *runner) measureCold(ctx context.Context, queries []workload.Query) error {
	if !r.cfg.Cold {
		r.result.Cold = "not measured"
		return nil
	}

	r.result.Cold = "engine restarted, all its files evicted from the page cache with posix_fadvise"
	for i, q := range queries {
		out := &r.result.Queries[i]
		if out.State != report.StateOK {
			continue
		}

		for _, e := range r.engines {
			t := out.Times[e.Name()]
			if t == nil || t.Refused != "" {
				continue
			}
			took, err := r.coldOnce(ctx, e, q)
			if err != nil {
				return fmt.Errorf("%s cold on %s: %w", q.Name, e.Name(), err)
			}
			t.ColdMS = took
		}
		r.cfg.Logf("%s cold measured", q.Name)
	}
	return nil
}

func (r *runner) coldOnce(ctx context.Context, e engine.Engine, q workload.Query) (float64, error) {
	if err := e.Stop(); err != nil {
		return 0, err
	}
	if err := r.evict(e); err != nil {
		return 0, err
	}

	start := time.Now()
	if err := e.Start(ctx); err != nil {
		return 0, err
	}
	if n := r.engineReport(e); n.StartMS == 0 {
		n.StartMS = float64(time.Since(start)) / float64(time.Millisecond)
	}

	// Starting may have read the data.
	if err := r.evict(e); err != nil {
		return 0, err
	}
	t, err := e.Time(ctx, q.For(e.Name()))
	return t.WallMS, err
}

// evict drops an engine's files from the page cache. If the OS cannot, the report says so.
func (r *runner) evict(e engine.Engine) error {
	drop := func(path string, d fs.DirEntry, err error) error {
		if err != nil || !d.Type().IsRegular() {
			return err
		}
		if err := engine.Evict(path); err != nil && !errors.Is(err, fs.ErrNotExist) {
			r.result.Cold = "engine restarted, files still in the page cache: " + err.Error()
		}
		return nil
	}
	for _, dir := range append([]string{e.DataDir()}, r.inputDirs...) {
		if err := filepath.WalkDir(dir, drop); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
	}
	return nil
}

func progressLine(q *report.Query, engines []engine.Engine) string {
	if q.State != report.StateOK {
		return fmt.Sprintf("%s %s: %.200s", q.Name, q.State, q.Detail)
	}
	line := q.Name
	for _, e := range engines {
		if t := q.Times[e.Name()]; t != nil && len(t.HotMS) > 0 {
			line += fmt.Sprintf("  %s %.1f ms (CPU %.1f)", e.Name(), t.MinMS, t.CPUMinMS)
		}
	}
	return line
}
