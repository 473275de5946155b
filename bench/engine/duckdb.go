package engine

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/assaydb/assay/bench/rival"
	"github.com/assaydb/assay/bench/workload"
)

// DuckDB runs DuckDB in a worker process, with a database file.
type DuckDB struct{ workerEngine }

// NewDuckDB returns an engine that is not started.
func NewDuckDB(modules, dir string, threads int) *DuckDB {
	return &DuckDB{
		workerEngine{spec: rival.Spec{Engine: workload.DuckDB, Modules: modules, Folder: dir, Threads: threads}},
	}
}

// Load fills a table; the files are read with the declared types.
func (d *DuckDB) Load(_ context.Context, t workload.Table, files []string) error {
	source, err := d.csv(t, files, LoadOptions{})
	if err != nil {
		return err
	}
	if err := d.Exec(fmt.Sprintf("CREATE TABLE %s (%s)", t.Name, t.DuckDBColumns())); err != nil {
		return err
	}
	if t.SortsDuckDB {
		source += " ORDER BY " + strings.Join(t.OrderBy, ", ")
	}
	return d.Exec(fmt.Sprintf("INSERT INTO %s SELECT * FROM %s", t.Name, source))
}

// Convert copies to a Parquet file.
func (d *DuckDB) Convert(_ context.Context, t workload.Table, files []string, opts LoadOptions) (string, error) {
	path := d.converted(t)
	return "read_parquet(" + sqlString(path) + ")", d.WriteParquet(t, files, path, opts, "")
}

// Discard removes the Parquet file.
func (d *DuckDB) Discard(_ context.Context, t workload.Table) error { return os.Remove(d.converted(t)) }

// ParquetIn returns a FROM expression for the Parquet files in a directory.
func (*DuckDB) ParquetIn(dir string) string {
	return "read_parquet(" + sqlString(filepath.Join(dir, "*.parquet")) + ")"
}

func (d *DuckDB) converted(t workload.Table) string {
	return filepath.Join(d.spec.Folder, t.Name+"-converted.parquet")
}

// csv is the table function that reads files as a table's columns.
func (d *DuckDB) csv(t workload.Table, files []string, opts LoadOptions) (string, error) {
	paths, err := absPaths(files)
	if err != nil {
		return "", err
	}

	for i := range paths {
		paths[i] = sqlString(paths[i])
	}

	if opts.Infer {
		return fmt.Sprintf("read_csv([%s])", strings.Join(paths, ", ")), nil
	}

	return fmt.Sprintf("read_csv([%s], header = true, columns = %s)", strings.Join(paths, ", "), t.DuckDBTypes()), nil
}

// WriteParquet has DuckDB copy CSV files to one Parquet file with its defaults and the given options, like ",
// COMPRESSION zstd".
func (d *DuckDB) WriteParquet(t workload.Table, files []string, to string, opts LoadOptions, options string) error {
	source, err := d.csv(t, files, opts)
	if err != nil {
		return err
	}
	if opts.Sort {
		source += " ORDER BY " + strings.Join(t.OrderBy, ", ")
	}
	if err := os.MkdirAll(filepath.Dir(to), 0o755); err != nil {
		return err
	}
	return d.Exec(fmt.Sprintf("COPY (SELECT * FROM %s) TO %s (FORMAT parquet%s)", source, sqlString(to), options))
}

// Compact writes the log into the database file.
func (d *DuckDB) Compact(context.Context, []workload.Table) (string, error) {
	return "checkpoint", d.Exec("CHECKPOINT")
}

// Attach makes a view over Parquet files.
func (d *DuckDB) Attach(_ context.Context, t workload.Table, files []string) error {
	paths, err := absPaths(files)
	if err != nil {
		return err
	}
	for i := range paths {
		paths[i] = sqlString(paths[i])
	}
	return d.Exec(fmt.Sprintf("CREATE VIEW %s AS SELECT * FROM read_parquet([%s])", t.Name, strings.Join(paths, ", ")))
}

// Bytes returns the size of the database file, which holds all tables.
func (d *DuckDB) Bytes(context.Context, []workload.Table) (int64, error) {
	info, err := os.Stat(filepath.Join(d.spec.Folder, "bench.duckdb"))
	if err != nil {
		return 0, err
	}
	return info.Size(), nil
}

// Rows returns a query's full result.
func (d *DuckDB) Rows(_ context.Context, sql string) (*Result, error) {
	return d.rows(sql, func(typ string) bool { return typ == "DOUBLE" || typ == "FLOAT" })
}
