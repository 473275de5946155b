package contest

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/assaydb/assay/bench/engine"
	"github.com/assaydb/assay/bench/report"
	"github.com/assaydb/assay/bench/workload"
)

// runOwnLayout runs a track in which each engine queries its own storage format.
func (r *runner) runOwnLayout(ctx context.Context, files map[string][]string) error {
	r.result.About = "Each engine loads the same CSV into its own format: Assay segments, a DuckDB table, a " +
		"ClickHouse MergeTree."
	tables := r.cfg.suite().Tables
	for _, e := range r.engines {
		if err := r.load(ctx, e, tables, files); err != nil {
			return fmt.Errorf("%s: %w", e.Name(), err)
		}
	}
	if err := r.recordZstdSize(tables, files); err != nil {
		return err
	}
	return r.runQueries(ctx)
}

func (r *runner) load(ctx context.Context, e engine.Engine, tables []workload.Table, files map[string][]string) error {
	return r.recordLoad(ctx, e, tables, func() error {
		for _, t := range tables {
			if err := e.Load(ctx, t, files[t.Name]); err != nil {
				return err
			}
		}
		return nil
	})
}

// recordLoad loads and compacts tables, and records the time, memory and disk space used.
func (r *runner) recordLoad(ctx context.Context, e engine.Engine, tables []workload.Table, load func() error) error {
	entry := r.engineReport(e)
	engine.ResetPeak(e.PID())
	cpu, start := engine.ProcessCPU(e.PID()), time.Now()
	if err := load(); err != nil {
		return err
	}

	loaded := time.Since(start)
	settled, err := e.Compact(ctx, tables)
	if err != nil {
		return err
	}

	total := time.Since(start)
	l := report.Load{
		Seconds:       total.Seconds(),
		SettleSeconds: (total - loaded).Seconds(),
		CPUSeconds:    (engine.ProcessCPU(e.PID()) - cpu).Seconds(),
	}
	_, l.PeakBytes = engine.Memory(e.PID())
	entry.Load, entry.Settled = &l, settled
	if entry.Bytes, err = e.Bytes(ctx, tables); err != nil {
		return err
	}

	if entry.DirBytes, err = engine.DirSize(e.DataDir()); err != nil {
		return err
	}

	r.cfg.Logf("%s loaded in %.1f s, %s in %.1f s, CPU %.1f s, %d MB on disk",
		e.Name(), loaded.Seconds(), settled, l.SettleSeconds, l.CPUSeconds, entry.Bytes>>20)
	return nil
}

// recordZstdSize records the size of the tables as zstd Parquet, if DuckDB is available to write it.
func (r *runner) recordZstdSize(tables []workload.Table, files map[string][]string) error {
	for _, e := range r.engines {
		d, ok := e.(*engine.DuckDB)
		if !ok {
			continue
		}
		for _, t := range tables {
			size, err := r.zstdParquet(d, t, files[t.Name])
			if err != nil {
				return err
			}
			r.result.Data.ZstdParquetBytes += size
		}
	}
	return nil
}

func (r *runner) zstdParquet(d *engine.DuckDB, t workload.Table, files []string) (int64, error) {
	path := filepath.Join(r.cfg.Work, "zstd", t.Name+".parquet")
	defer os.RemoveAll(filepath.Dir(path))
	if err := d.WriteParquet(t, files, path, engine.LoadOptions{}, ", COMPRESSION zstd"); err != nil {
		return 0, err
	}
	info, err := os.Stat(path)
	if err != nil {
		return 0, err
	}
	return info.Size(), nil
}
