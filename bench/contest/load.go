package contest

import (
	"context"
	"fmt"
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

// runLoadTrack times how long Assay takes to make a CSV durable, verified and queryable, against DuckDB's COPY to
// Parquet (neither fsynced nor read back) and ClickHouse's INSERT.
func (r *runner) runLoadTrack(ctx context.Context) error {
	r.result.About = "One CSV: Assay until it is durable, verified and can be queried; DuckDB's COPY to Parquet with " +
		"its defaults, not synced; ClickHouse's INSERT into a MergeTree."
	r.result.Cold = "not measured: the CSV is in the page cache"
	for _, e := range r.engines {
		r.engineReport(e).IdleBytes, _ = engine.Memory(e.PID())
	}

	for _, m := range loadCases() {
		if len(r.cfg.Queries) > 0 && !containsFold(r.cfg.Queries, m.name) {
			continue
		}

		in, err := r.loadInput(ctx, m)
		if err != nil {
			return err
		}
		q := report.Query{
			Name:  m.name,
			SQL:   m.about,
			State: report.StateOK,
			Times: map[string]*report.Time{},
			Rows:  int(in.rows),
		}
		if err := r.measureLoad(ctx, in, m, &q); err != nil {
			return fmt.Errorf("%s: %w", m.name, err)
		}
		r.result.Queries = append(r.result.Queries, q)
		r.cfg.Logf("%s", progressLine(&q, r.engines))
	}
	return nil
}

func containsFold(names []string, name string) bool {
	for _, n := range names {
		if strings.EqualFold(n, name) {
			return true
		}
	}
	return false
}

// measureLoad runs one warm-up round and then the timed rounds.
func (r *runner) measureLoad(ctx context.Context, in loadInput, m loadCase, q *report.Query) error {
	for run := range r.cfg.Runs + 1 {
		for _, e := range r.engines {
			timing, peak, err := r.loadOnce(ctx, e, in, m.opts)
			if err != nil {
				return fmt.Errorf("%s: %w", e.Name(), err)
			}
			if q.Times[e.Name()] == nil {
				q.Times[e.Name()] = &report.Time{}
			}
			if n := r.engineReport(e); peak > n.PeakBytes {
				n.PeakBytes = peak
			}

			if run == 0 {
				continue
			}

			into := q.Times[e.Name()]
			into.Add(timing.WallMS, timing.CPUMS, 0)
			into.PeakBytes = max(into.PeakBytes, peak)
		}
	}
	return nil
}

// loadOnce times a load, verifies the row count and drops the table. It also returns peak RSS.
func (r *runner) loadOnce(
	ctx context.Context, e engine.Engine, in loadInput, opts engine.LoadOptions,
) (engine.Timing, int64, error) {
	engine.ResetPeak(e.PID())
	cpu, start := engine.ProcessCPU(e.PID()), time.Now()
	from, err := e.Convert(ctx, in.table, in.files, opts)
	wall, used := time.Since(start), engine.ProcessCPU(e.PID())-cpu
	if err != nil {
		return engine.Timing{}, 0, err
	}

	_, peak := engine.Memory(e.PID())
	result, err := e.Rows(ctx, "SELECT COUNT(*) FROM "+from)
	if err != nil {
		return engine.Timing{}, 0, err
	}
	if got := *result.Rows[0][0]; got != fmt.Sprint(in.rows) {
		return engine.Timing{}, 0, fmt.Errorf("loaded %s rows, expected %d", got, in.rows)
	}

	timing := engine.Timing{
		WallMS: float64(wall) / float64(time.Millisecond),
		CPUMS:  float64(used) / float64(time.Millisecond),
	}
	return timing, peak, e.Discard(ctx, in.table)
}
