package hunt

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"time"

	"github.com/assaydb/assay/bench/engine"
	"github.com/assaydb/assay/bench/report"
	"github.com/assaydb/assay/bench/workload"
	"github.com/assaydb/assay/planner"
)

// rivalEngine is DuckDB or ClickHouse.
type rivalEngine interface {
	engine.Engine
	Exec(sql string) error
}

// testbed holds the same tables in all three engines. It runs one engine at a time.
type testbed struct {
	dir     string
	threads int
	duck    *engine.DuckDB
	rivals  []rivalEngine // those that were started, DuckDB first
	assay   *assay
	planner *planner.Engine // kept between queries, as a server keeps its statistics
	drops   []string        // statements that remove the rivals' tables
}

func (b *testbed) start(ctx context.Context, modules string) error {
	b.duck = engine.NewDuckDB(modules, filepath.Join(b.dir, "duckdb"), b.threads)
	click := engine.NewClickHouse(modules, filepath.Join(b.dir, "clickhouse"), b.threads)
	for _, e := range []rivalEngine{b.duck, click} {
		if err := e.Start(ctx); err != nil {
			return err
		}
		b.rivals = append(b.rivals, e)
	}
	return errors.Join(b.duck.Exec(duckMacros), click.Exec(clickHouseSetup))
}

func (b *testbed) close() error {
	err := b.unload()
	for _, e := range b.rivals {
		err = errors.Join(err, e.Stop())
	}
	return errors.Join(err, os.RemoveAll(b.dir))
}

func (b *testbed) unload() (err error) {
	if b.assay != nil {
		err = b.assay.node.Close()
	}
	for _, sql := range b.drops {
		for _, e := range b.rivals {
			err = errors.Join(err, e.Exec(sql))
		}
	}
	b.assay, b.drops = nil, nil
	return errors.Join(err, os.RemoveAll(filepath.Join(b.dir, "data")))
}

// load replaces all tables. Either all engines read one Parquet file, or each has its own format.
func (b *testbed) load(ctx context.Context, tables []relation, sameFile bool) (err error) {
	if err := b.unload(); err != nil {
		return err
	}
	if b.assay, err = startAssay(ctx, filepath.Join(b.dir, "data", "assay")); err != nil {
		return err
	}
	for _, t := range tables {
		if err := b.loadTable(ctx, &t, sameFile); err != nil {
			return fmt.Errorf("load table %s: %w", t.name, err)
		}
	}
	b.planner = b.assay.engine(Variant{Threads: b.threads}, switches{})
	runtime.GC() // the generated rows are not the first query's garbage
	return nil
}

func (b *testbed) loadTable(ctx context.Context, t *relation, sameFile bool) error {
	const lowCardinality = 10_000 // as ClickHouse's manual advises
	own := &Table{Name: t.name, Deliveries: [][]string{t.lines()}, Layout: Layout{Compact: true}}
	theirs := workload.Table{Name: t.name}
	for _, c := range t.columns {
		own.Columns = append(own.Columns, Column{Name: c.name, Type: c.sql})
		theirs.Columns = append(theirs.Columns, workload.Column{
			Name: c.name, Type: c.sql, Nullable: c.nullable, Few: c.kind == text && c.distinct < lowCardinality,
		})
		if c.sortKey {
			theirs.OrderBy = append(theirs.OrderBy, c.name)
		}
	}
	own.Layout.OrderBy = strings.Join(theirs.OrderBy, ", ")
	dir := filepath.Join(b.dir, "data", t.name)
	csv, parquet := []string{dir + ".csv"}, []string{filepath.Join(dir, "rows.parquet")}
	err := os.WriteFile(csv[0], []byte(own.csv(own.Deliveries[0])), 0o600)

	drop := "DROP TABLE IF EXISTS "
	if sameFile && err == nil {
		own.Layout.Parquet, drop = "defaults", "DROP VIEW IF EXISTS "
		err = b.duck.WriteParquet(theirs, csv, parquet[0], engine.LoadOptions{}, "")
	}
	if err != nil {
		return err
	}
	b.drops = append(b.drops, drop+t.name)

	for _, e := range b.rivals {
		if sameFile {
			err = e.Attach(ctx, theirs, parquet)
		} else if err = e.Load(ctx, theirs, csv); err == nil {
			_, err = e.Compact(ctx, []workload.Table{theirs})
		}
		if err != nil {
			return err
		}
	}
	return b.assay.load(ctx, own, dir)
}

func dialect(e rivalEngine, q query) string {
	if e.Name() == workload.ClickHouse {
		return clickHouseSQL(q.sql())
	}
	return q.sql()
}

// compare runs q once on every engine, which also warms them up, and returns the rivals that agree with Assay. DuckDB
// is the oracle: without it there are none.
func (b *testbed) compare(ctx context.Context, q query) (agree []rivalEngine, v verdict, err error) {
	got, failure := fetch(ctx, b.planner, q, planner.Debug{})
	for _, e := range b.rivals {
		want, err := e.Rows(ctx, dialect(e, q))
		if u, ok := errors.AsType[*engine.Unsupported](err); ok {
			// ClickHouse prepends the header of a failed query to its next result.
			return agree, verdict{exemption: "rejected by " + e.Name(), detail: u.Reason}, e.Exec("SELECT 1")
		}
		if err != nil {
			return nil, v, err
		}
		if failure != nil {
			return nil, verdict{fault: refused, detail: failure.Error()}, ctx.Err()
		}

		switch detail := firstDifference(got.rows, normalize(rivalRows(want), got.fields, q.ordered()), got.agrees); {
		case detail == "":
			agree = append(agree, e)
		case e.Name() == workload.DuckDB:
			return nil, verdict{fault: differs, detail: detail}, nil
		default:
			v = verdict{exemption: e.Name() + " differs from both others", detail: detail}
		}
	}
	return agree, v, nil
}

// rivalRows formats a result like Assay's. Where a statistic is undefined, the rivals return NaN instead of NULL.
func rivalRows(res *engine.Result) (rows []string) {
	for _, row := range res.Rows {
		cells := make([]string, len(row))
		for i, cell := range row {
			cells[i] = null
			if cell != nil && (!res.Columns[i].Inexact || !strings.HasSuffix(strings.ToLower(*cell), "nan")) {
				cells[i] = strings.TrimSuffix(*cell, ".000000") // ClickHouse pads Parquet's timestamps
			}
		}
		rows = append(rows, strings.Join(cells, "\t"))
	}
	return rows
}

// measure adds rounds to m. In each, Assay and the rivals run q in turn.
func (b *testbed) measure(ctx context.Context, m *report.Query, q query, rivals []rivalEngine, rounds int) error {
	for range rounds {
		t, err := timeQuery(ctx, b.planner, q, planner.Debug{})
		if err != nil {
			return err
		}
		m.Add(workload.Assay, t.WallMS, t.CPUMS)
		for _, e := range rivals {
			if t, err = e.Time(ctx, dialect(e, q)); err != nil {
				return err
			}
			m.Add(e.Name(), t.WallMS, t.CPUMS)
		}
	}
	return nil
}

// timeQuery times Assay like the rivals: in process, from the SQL text to the last batch.
func timeQuery(ctx context.Context, e *planner.Engine, q query, debug planner.Debug) (engine.Timing, error) {
	cpu, start := engine.ProcessCPU(os.Getpid()), time.Now()
	res, err := e.Query(ctx, &planner.Request{SQL: q.sql(), Debug: debug, Accept: planner.AllMistakes()})
	if err != nil {
		return engine.Timing{}, err
	}
	for {
		if b, err := res.Next(ctx); b == nil || err != nil {
			err = errors.Join(err, res.Close())
			wall, used := time.Since(start), engine.ProcessCPU(os.Getpid())-cpu
			return engine.Timing{WallMS: 1000 * wall.Seconds(), CPUMS: 1000 * used.Seconds()}, err
		}
	}
}
