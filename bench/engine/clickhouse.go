package engine

import (
	"context"
	"fmt"
	"strconv"
	"strings"

	"github.com/assaydb/assay/bench/rival"
	"github.com/assaydb/assay/bench/workload"
)

// ClickHouse runs ClickHouse in a worker process, with MergeTree tables.
type ClickHouse struct{ workerEngine }

// NewClickHouse returns an engine that is not started.
func NewClickHouse(modules, dir string, threads int) *ClickHouse {
	return &ClickHouse{
		workerEngine{spec: rival.Spec{Engine: workload.ClickHouse, Modules: modules, Folder: dir, Threads: threads}},
	}
}

// Load fills a MergeTree in the table's order.
func (c *ClickHouse) Load(_ context.Context, t workload.Table, files []string) error {
	return c.load(t, files, LoadOptions{Sort: true})
}

// Convert loads into a scratch table.
func (c *ClickHouse) Convert(_ context.Context, t workload.Table, files []string, opts LoadOptions) (string, error) {
	t.Name += "_converted"
	return t.Name, c.load(t, files, opts)
}

// Discard drops the scratch table and deletes its files synchronously.
func (c *ClickHouse) Discard(_ context.Context, t workload.Table) error {
	return c.Exec("DROP TABLE " + t.Name + "_converted SYNC")
}

func (c *ClickHouse) load(t workload.Table, files []string, opts LoadOptions) error {
	paths, err := absPaths(files)
	if err != nil {
		return err
	}

	columns := "(" + t.ClickHouseColumns() + ")"
	if opts.Infer {
		columns = fmt.Sprintf("EMPTY AS SELECT * FROM file(%s, 'CSVWithNames')", sqlString(paths[0]))
	}

	order := "tuple()"
	if opts.Sort && len(t.OrderBy) > 0 {
		order = "(" + strings.Join(t.OrderBy, ", ") + ")"
	}

	create := fmt.Sprintf("CREATE TABLE %s %s ENGINE = MergeTree ORDER BY %s", t.Name, columns, order)
	if opts.Infer {
		create = fmt.Sprintf("CREATE TABLE %s ENGINE = MergeTree ORDER BY %s %s", t.Name, order, columns)
	}
	if err := c.Exec(create); err != nil {
		return err
	}
	return c.Insert(t, files, opts)
}

// CreateSynced creates a sorted table whose inserts are on the disk before they return, as Assay's loads are.
func (c *ClickHouse) CreateSynced(t workload.Table) error {
	return c.Exec(fmt.Sprintf("CREATE TABLE %s (%s) ENGINE = MergeTree ORDER BY (%s) "+
		"SETTINGS fsync_after_insert = 1, fsync_part_directory = 1",
		t.Name, t.ClickHouseColumns(), strings.Join(t.OrderBy, ", ")))
}

// Insert adds CSV files to a table that exists.
func (c *ClickHouse) Insert(t workload.Table, files []string, opts LoadOptions) error {
	paths, err := absPaths(files)
	if err != nil {
		return err
	}

	structure := ", " + sqlString(t.ClickHouseColumns())
	if opts.Infer {
		structure = ""
	}
	for batch := range batches(paths) {
		const insert = "INSERT INTO %s SELECT * FROM file(%s, 'CSVWithNames'%s) SETTINGS " +
			"input_format_csv_empty_as_default = 1"
		if err := c.Exec(fmt.Sprintf(insert, t.Name, sqlString(batch), structure)); err != nil {
			return err
		}
	}
	return nil
}

// batches joins up to 100 paths into each glob, because one INSERT of many files creates fewer parts.
func batches(paths []string) func(func(string) bool) {
	return func(yield func(string) bool) {
		for len(paths) > 0 {
			n := min(len(paths), 100)
			if !yield(glob(paths[:n])) {
				return
			}
			paths = paths[n:]
		}
	}
}

// glob returns the pattern for some absolute paths. One that began with a brace would be relative, and match nothing.
func glob(paths []string) string {
	if len(paths) == 1 {
		return paths[0]
	}
	return "/{" + strings.ReplaceAll(strings.Join(paths, ",")[1:], ",/", ",") + "}"
}

// Compact merges all parts, which a server does in the background.
func (c *ClickHouse) Compact(_ context.Context, tables []workload.Table) (string, error) {
	for _, t := range tables {
		if err := c.Exec("OPTIMIZE TABLE " + t.Name + " FINAL"); err != nil {
			return "", err
		}
	}
	return "parts merged (OPTIMIZE FINAL)", nil
}

// Attach creates a view over Parquet files, using their types.
func (c *ClickHouse) Attach(_ context.Context, t workload.Table, files []string) error {
	paths, err := absPaths(files)
	if err != nil {
		return err
	}
	return c.Exec(fmt.Sprintf("CREATE VIEW %s AS SELECT * FROM file(%s, 'Parquet')", t.Name, sqlString(glob(paths))))
}

// Bytes returns the size of the active parts.
func (c *ClickHouse) Bytes(_ context.Context, tables []workload.Table) (int64, error) {
	names := make([]string, len(tables))
	for i, t := range tables {
		names[i] = sqlString(t.Name)
	}
	reply, err := c.worker.Ask("rows",
		"SELECT sum(bytes_on_disk) FROM system.parts WHERE active AND table IN ("+strings.Join(names, ", ")+")")
	if err != nil {
		return 0, err
	}
	return strconv.ParseInt(*reply.Rows[0][0], 10, 64)
}

// Rows returns a query's full result.
func (c *ClickHouse) Rows(_ context.Context, sql string) (*Result, error) {
	return c.rows(sql, func(typ string) bool { return strings.Contains(typ, "Float") })
}
