package contest

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/assaydb/assay/bench/datagen"
	"github.com/assaydb/assay/bench/engine"
	"github.com/assaydb/assay/bench/report"
	"github.com/assaydb/assay/storage/loop"
)

// tableWriter is an engine's way to write to a table named labs.
type tableWriter interface {
	engine.Engine
	// create makes an empty table for a case, and drop removes it with its copies.
	create(context.Context, writeCase) error
	drop(context.Context) error
	load(ctx context.Context, file string, by door) error
	// prepare does what a change needs, but what is not timed.
	prepare(context.Context, writeCase) error
	change(context.Context, writeCase) error
	// results returns a FROM expression with one row for each result.
	results() string
}

// measureWrites times the writeCases. It must follow the other cases, since Assay's node gets users.
func (r *runner) measureWrites(ctx context.Context) error {
	var own *sizedPlatform
	for _, v := range writeVariants() {
		cases := slices.DeleteFunc(writeCases(), func(c writeCase) bool {
			return !r.cfg.selectsLoad(v.describe(c)) || v.plain && c.needsPatients
		})
		if len(cases) == 0 {
			continue
		}
		if own == nil {
			assay, ok := r.engines[0].(*engine.Assay)
			if !ok {
				return errors.New("the cases from L07 on need Assay as the first engine, which writes their files")
			}
			own = r.newSizedPlatform(assay, datagen.Laboratories{Seed: r.cfg.Seed})
			if err := own.createAdministrator(ctx); err != nil {
				return err
			}
		}
		if err := r.measureVariant(ctx, own, v, cases); err != nil {
			return err
		}
	}
	return nil
}

// writesDir holds the files of the writeCases, and Assay's inboxes.
func (c *Config) writesDir() string {
	dir, _ := filepath.Abs(filepath.Join(c.Work, "writes")) // without a working directory, creating it fails
	return dir
}

func (r *runner) measureVariant(ctx context.Context, own *sizedPlatform, v writeVariant, cases []writeCase) error {
	files := &writeFiles{rows: r.cfg.Rows, seed: r.cfg.Seed, exporter: own}
	if v.small {
		files.rows = min(files.rows, smallMonthRows)
	}
	files.dir = filepath.Join(r.cfg.writesDir(), fmt.Sprint(files.rows))
	if err := os.MkdirAll(files.dir, 0o755); err != nil {
		return err
	}

	var writers []tableWriter
	for _, e := range r.engines {
		switch e := e.(type) {
		case *engine.Assay:
			writers = append(writers, &assayWriter{sizedPlatform: own, files: files, plain: v.plain})
		case *engine.DuckDB:
			writers = append(writers, &duckDBWriter{DuckDB: e, files: files, plain: v.plain})
		case *engine.ClickHouse:
			writers = append(writers, &clickHouseWriter{ClickHouse: e, files: files, plain: v.plain})
		}
	}

	// The changes of a month share a table. Every other case has its own.
	sharesTable := func(c writeCase) bool { return c.file == "" && c.before == "" }
	for len(cases) > 0 {
		n := 1
		for n < len(cases) && sharesTable(cases[0]) && sharesTable(cases[n]) {
			n++
		}
		if sharesTable(cases[0]) {
			cases[0].before = monthCSV
		}
		if err := r.measureOnOneTable(ctx, writers, files, v, cases[:n]); err != nil {
			return err
		}
		cases = cases[n:]
	}
	return nil
}

func (r *runner) measureOnOneTable(
	ctx context.Context, writers []tableWriter, files *writeFiles, v writeVariant, cases []writeCase,
) error {
	first := cases[0]
	if err := errors.Join(files.make(ctx, first.before), files.make(ctx, first.file)); err != nil {
		return err
	}
	if r.result.Data.Files == 0 { // no other case has run
		if err := r.recordCSVSize(map[string][]string{"": {files.path(cmp.Or(first.file, first.before))}}); err != nil {
			return err
		}
	}
	queries := make([]report.Query, len(cases))
	for i, c := range cases {
		queries[i] = v.describe(c).query(files.results(cmp.Or(first.file, first.before)))
	}

	for run := range r.cfg.Runs + 1 {
		expected := files.results(first.before) + files.results(first.file)
		for i, w := range writers {
			record := func(i int, cost loadCost) { r.addLoadRun(&queries[i], w, run, cost) }
			left, err := writeOnce(ctx, w, cases, record)
			if i == 0 && first.file == "" { // the engines must agree on what the changes have left
				expected = left
			}
			if err == nil && left != expected {
				err = fmt.Errorf("the table has %d results, and not %d", left, expected)
			}
			if err != nil {
				return fmt.Errorf("%s: %s: %w", v.describe(first).name, w.Name(), err)
			}
		}
	}
	for _, q := range queries {
		r.addLoadCase(q)
	}
	return nil
}

// writeOnce runs some cases on a new table, and returns the number of its results in the end.
func writeOnce(ctx context.Context, w tableWriter, cases []writeCase, record func(int, loadCost)) (int64, error) {
	err := w.create(ctx, cases[0])
	if before := cases[0].before; err == nil && before == yearCSV {
		err = w.load(ctx, before, bySplit)
	} else if err == nil && before != "" {
		err = w.load(ctx, before, byUpload)
	}
	if err != nil {
		return 0, err
	}

	for i, c := range cases {
		if err := w.prepare(ctx, c); err != nil {
			return 0, fmt.Errorf("prepare %s: %w", c.name, err)
		}
		before := cpuOnceIdle(ctx, w)
		cost, err := costOfLoad(w, func() error {
			if c.file != "" {
				return w.load(ctx, c.file, c.door)
			}
			return w.change(ctx, c)
		})
		if err != nil {
			return 0, fmt.Errorf("%s: %w", c.about, err)
		}
		cost.cpu = cpuOnceIdle(ctx, w) - before
		record(i, cost)
	}
	left, err := count(ctx, w, w.results())
	return left, errors.Join(err, w.drop(ctx))
}

// cpuOnceIdle returns an engine's CPU time after the work that it does in the background, such as rollups and merges.
func cpuOnceIdle(ctx context.Context, e engine.Engine) time.Duration {
	const interval = 20 * time.Millisecond
	for cpu := engine.ProcessCPU(e.PID()); ; {
		before, isLive := cpu, loop.Sleep(ctx, interval)
		if cpu = engine.ProcessCPU(e.PID()); !isLive || cpu-before < interval/5 {
			return cpu
		}
	}
}
