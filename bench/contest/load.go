package contest

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/assaydb/assay/bench/engine"
	"github.com/assaydb/assay/bench/report"
	"github.com/assaydb/assay/bench/workload"
)

// loadCase is one case of the load track. It is named and reported like a query.
type loadCase struct {
	name, about string
	opts        engine.LoadOptions
	data        string // the track whose largest table is loaded
}

// longData names the one data set that has no query track.
const longData = "long"

func loadCases() []loadCase {
	infer := engine.LoadOptions{Infer: true}
	return []loadCase{
		{"L01", "declared types, rows in file order", engine.LoadOptions{}, "own"},
		{"L02", "declared types, sorted by the table's key", engine.LoadOptions{Sort: true}, "own"},
		{"L03", "inferred types, rows in file order", infer, "own"},
		{"L04", "the wide table with an eighth of the rows, inferred types", infer, "wide"},
		{"L05", "the untuned table, inferred types", infer, "untuned"},
		{"L06", "long data, inferred types", infer, longData},
	}
}

// loadInput is a table with its CSV files.
type loadInput struct {
	table workload.Table
	files []string
	rows  int64
}

func (r *runner) loadInput(ctx context.Context, m loadCase) (loadInput, error) {
	cfg := *r.cfg
	if cfg.Track = m.data; m.data == "wide" {
		cfg.Rows = max(cfg.Rows/8, 1)
	}
	files, err := (&runner{cfg: &cfg, result: &report.Result{}}).generateData(ctx)
	t := cfg.suite().Tables[0]
	return loadInput{t, files[t.Name], cfg.Rows}, err
}

// runLoadTrack times how long Assay takes to make a write durable, verified and queryable.
func (r *runner) runLoadTrack(ctx context.Context) error {
	r.result.About = "Loads and changes: Assay until they are durable, verified and can be queried; DuckDB's COPY to " +
		"Parquet with its defaults, not synced, and its changes to a table; ClickHouse's MergeTree, or its " +
		"ReplacingMergeTree in place of the recommended table."
	r.result.Cold = "not measured: the files are in the page cache"
	for _, e := range r.engines {
		r.engineReport(e).IdleBytes, _ = engine.Memory(e.PID())
	}

	if err := r.measurePlainLoads(ctx); err != nil {
		return err
	}
	return errors.Join(r.measureWrites(ctx), os.RemoveAll(r.cfg.writesDir()))
}

func (r *runner) measurePlainLoads(ctx context.Context) error {
	if !slices.ContainsFunc(loadCases(), r.cfg.selectsLoad) {
		return nil
	}
	if _, err := r.generateData(ctx); err != nil { // the result describes LabBench's file
		return err
	}

	for _, m := range loadCases() {
		if !r.cfg.selectsLoad(m) {
			continue
		}

		in, err := r.loadInput(ctx, m)
		if err != nil {
			return err
		}
		q := m.query(in.rows)
		if err := r.measureLoad(ctx, in, m, &q); err != nil {
			return fmt.Errorf("%s: %w", m.name, err)
		}
		r.addLoadCase(q)
	}
	return nil
}

func (c *Config) selectsLoad(m loadCase) bool {
	return len(c.Queries) == 0 ||
		slices.ContainsFunc(c.Queries, func(name string) bool { return strings.EqualFold(name, m.name) })
}

func (m loadCase) query(rows int64) report.Query {
	return report.Query{
		Name: m.name, SQL: m.about, State: report.StateOK, Times: map[string]*report.Time{}, Rows: int(rows),
	}
}

func (r *runner) addLoadCase(q report.Query) {
	r.result.Queries = append(r.result.Queries, q)
	r.cfg.Logf("%s", progressLine(&q, r.engines))
}

// measureLoad runs one warm-up round and then the timed rounds.
func (r *runner) measureLoad(ctx context.Context, in loadInput, m loadCase, q *report.Query) error {
	for run := range r.cfg.Runs + 1 {
		for _, e := range r.engines {
			cost, err := loadOnce(ctx, e, in, m.opts)
			if err != nil {
				return fmt.Errorf("%s: %w", e.Name(), err)
			}
			r.addLoadRun(q, e, run, cost)
		}
	}
	return nil
}

// addLoadRun records a load. Of run 0, which is the warm-up, only the memory counts.
func (r *runner) addLoadRun(q *report.Query, e engine.Engine, run int, cost loadCost) {
	entry := r.engineReport(e)
	entry.PeakBytes = max(entry.PeakBytes, cost.peakBytes)
	if run == 0 {
		q.Times[e.Name()] = &report.Time{}
		return
	}

	into := q.Times[e.Name()]
	into.Add(cost.wall.Seconds()*1000, cost.cpu.Seconds()*1000, 0)
	into.PeakBytes = max(into.PeakBytes, cost.peakBytes)
}

// loadCost is what one load took.
type loadCost struct {
	wall, cpu time.Duration
	peakBytes int64 // RSS
}

func costOfLoad(e engine.Engine, load func() error) (loadCost, error) {
	engine.ResetPeak(e.PID())
	cpu, start := engine.ProcessCPU(e.PID()), time.Now()
	err := load()
	cost := loadCost{wall: time.Since(start), cpu: engine.ProcessCPU(e.PID()) - cpu}
	_, cost.peakBytes = engine.Memory(e.PID())
	return cost, err
}

// loadOnce times a load, verifies the row count and drops the table.
func loadOnce(ctx context.Context, e engine.Engine, in loadInput, opts engine.LoadOptions) (loadCost, error) {
	var from string
	cost, err := costOfLoad(e, func() (err error) {
		from, err = e.Convert(ctx, in.table, in.files, opts)
		return err
	})
	if err != nil {
		return cost, err
	}
	if err := expectCount(ctx, e, from, in.rows); err != nil {
		return cost, err
	}
	return cost, e.Discard(ctx, in.table)
}

func count(ctx context.Context, e engine.Engine, from string) (int64, error) {
	result, err := e.Rows(ctx, "SELECT COUNT(*) FROM "+from)
	if err != nil {
		return 0, err
	}
	return strconv.ParseInt(*result.Rows[0][0], 10, 64)
}

func expectCount(ctx context.Context, e engine.Engine, from string, want int64) error {
	got, err := count(ctx, e, from)
	if err == nil && got != want {
		return fmt.Errorf("loaded %d rows, expected %d", got, want)
	}
	return err
}
