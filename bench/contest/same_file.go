package contest

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/assaydb/assay/bench/engine"
)

// runSameFile runs the track in which all engines read the same Parquet files in place.
func (r *runner) runSameFile(ctx context.Context, files map[string][]string) error {
	r.result.About = "All engines read the same Parquet files in place, written by DuckDB with its defaults."
	parquet, err := r.writeParquet(ctx, files)
	if err != nil {
		return err
	}

	var supported []engine.Engine
	for _, e := range r.engines {
		for _, t := range r.cfg.suite().Tables {
			if err = e.Attach(ctx, t, []string{parquet[t.Name]}); err != nil {
				break
			}
		}

		if errors.Is(err, engine.ErrNotAvailable) {
			r.engineReport(e).Missing = err.Error()
			r.cfg.Logf("%s: %v", e.Name(), err)
			if err := e.Stop(); err != nil {
				return err
			}
			continue
		}
		if err != nil {
			return fmt.Errorf("%s: %w", e.Name(), err)
		}
		supported = append(supported, e)
	}
	r.engines, r.inputDirs = supported, []string{r.parquetDir()}
	return r.runQueries(ctx)
}

func (r *runner) parquetDir() string { return filepath.Join(r.cfg.Work, "parquet") }

// writeParquet writes one file per table, using a separate DuckDB that exits before timing starts.
func (r *runner) writeParquet(ctx context.Context, files map[string][]string) (map[string]string, error) {
	if r.cfg.Modules == "" {
		return nil, fmt.Errorf("the files of this track are written by DuckDB: %s", r.cfg.NoRivals)
	}
	if err := os.RemoveAll(r.parquetDir()); err != nil {
		return nil, err
	}

	d := engine.NewDuckDB(r.cfg.Modules, filepath.Join(r.cfg.Work, "engines", "writer"), r.cfg.Threads)
	if err := d.Start(ctx); err != nil {
		return nil, err
	}

	out := map[string]string{}
	for i, t := range r.cfg.suite().Tables {
		// Assay attaches whole directories, so each table needs its own.
		path := filepath.Join(r.parquetDir(), t.Name, t.Name+".parquet")
		if err := d.WriteParquet(t, files[t.Name], path, engine.LoadOptions{}, ""); err != nil {
			return nil, errors.Join(err, d.Stop())
		}

		out[t.Name] = path
		if i > 0 {
			continue
		}

		info, err := os.Stat(path)
		if err != nil {
			return nil, errors.Join(err, d.Stop())
		}
		r.result.Data.ParquetBytes = info.Size()
	}
	r.cfg.Logf("DuckDB wrote %d MB of Parquet", r.result.Data.ParquetBytes>>20)
	return out, d.Stop()
}
