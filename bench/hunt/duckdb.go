package hunt

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/assaydb/assay/bench/rival"
)

// duckMacros gives DuckDB's functions the semantics of MySQL, as amended by docs/mysql.md.
const duckMacros = `
CREATE MACRO concat(a, b) AS a || b;
CREATE MACRO least(a, b) AS CASE WHEN a <= b THEN a WHEN a > b THEN b END;
CREATE MACRO greatest(a, b) AS CASE WHEN a >= b THEN a WHEN a < b THEN b END;
CREATE MACRO datediff(a, b) AS a::DATE - b::DATE;
CREATE MACRO date_format(d, pattern) AS strftime(d, pattern);
CREATE MACRO from_unixtime(n) AS to_timestamp(n);
CREATE MACRO unix_timestamp(t) AS epoch(t)::BIGINT;
CREATE MACRO any_value(x) AS min(x);
CREATE MACRO quantile_cont(x, fraction) AS system.main.quantile_cont(x::DOUBLE, fraction);
CREATE MACRO squared_deviations(x) AS (count(x) * sum(x * x) - sum(x) * sum(x)) / count(x);
CREATE MACRO exact_sxx(y, x) AS squared_deviations(CASE WHEN y IS NOT NULL THEN x * 1::DECIMAL(19, 0) END);
CREATE MACRO median(x) AS system.main.median(x::DOUBLE);`

// plainRangeJoins makes DuckDB test inequalities on all pairs. Its sorting joins have crashed on a left join.
const plainRangeJoins = "SET nested_loop_join_threshold = 1000000000;"

// duckDB is the oracle. Rows go in and out as files, which is several times as fast as the worker's JSON.
type duckDB struct {
	worker *rival.Worker
	file   string
}

func startDuckDB(ctx context.Context, modules, dir string) (*duckDB, error) {
	w, err := rival.Start(ctx, rival.Spec{Engine: "duckdb", Modules: modules, Folder: dir, Threads: 1})
	if err != nil {
		return nil, err
	}
	d := &duckDB{worker: w, file: filepath.Join(dir, "rows.csv")}
	if err := d.run("ATTACH ':memory:' AS hunt; USE hunt;" + plainRangeJoins + duckMacros); err != nil {
		w.Kill()
		return nil, err
	}
	return d, nil
}

func (d *duckDB) run(format string, args ...any) error {
	_, err := d.worker.Ask("run", fmt.Sprintf(format, args...))
	return err
}

func duckType(c Column) string {
	if signed, ok := strings.CutSuffix(c.Type, " UNSIGNED"); ok {
		return strings.Replace("U"+signed, "UINT", "UINTEGER", 1)
	}
	return c.Type
}

// load replaces a table. If it is to be attached, its deliveries are also written into parquetDir.
func (d *duckDB) load(t *Table, parquetDir string) error {
	columns := t.list(func(c Column) string {
		if strings.Contains(c.Type, "INT") && c.Type != "BIGINT UNSIGNED" {
			return c.Name + " BIGINT" // MySQL computes in 64 bits, DuckDB in the column's type
		}
		return c.Name + " " + duckType(c)
	})
	if t.hasSubject() {
		columns += ", _source VARCHAR, _subject VARCHAR"
	}
	if err := d.run("CREATE OR REPLACE TABLE %s (%s)", t.Name, columns); err != nil {
		return err
	}

	read := fmt.Sprintf(`FROM read_csv(%s, columns = {%s}, header = true, auto_detect = false, quote = '"',
		escape = '"', allow_quoted_nulls = false)`,
		quote(d.file), t.list(func(c Column) string { return c.Name + ": " + quote(duckType(c)) }))
	for i, rows := range t.Deliveries {
		if err := os.WriteFile(d.file, []byte(t.csv(rows)), 0o600); err != nil {
			return err
		}
		sql := "INSERT INTO " + t.Name + " " + read
		if t.hasSubject() {
			virtual := fmt.Sprintf("'H%d', 'H%[1]d/' || NULLIF(TRIM(%s), '')", i, subjectColumn)
			sql = "INSERT INTO " + t.Name + " SELECT *, " + virtual + " " + read
		}
		if t.Layout.Parquet != "" {
			file := filepath.Join(parquetDir, fmt.Sprint(i, ".parquet"))
			sql += fmt.Sprintf("; COPY (%s) TO %s (FORMAT parquet, %s)", read, quote(file), t.Layout.Parquet)
		}
		if err := d.run("%s", sql); err != nil {
			return err
		}
	}
	return nil
}

func (d *duckDB) execute(q query) ([]string, error) {
	const options = "FORMAT csv, HEADER false, DELIMITER '\t', QUOTE '', ESCAPE '', USE_TMP_FILE false"
	sql := q.duckSQL()
	if strings.HasPrefix(sql, "(") { // DuckDB rejects a second ORDER BY after parentheses
		sql = "FROM " + sql
	}
	err := d.run("SET TimeZone = %s; COPY (%s) TO %s (%s, NULLSTR %s)",
		quote(q.zone()), sql, quote(d.file), options, quote(null))
	if err != nil {
		return nil, err
	}
	rows, err := os.ReadFile(d.file)
	return lines(string(rows)), err
}

// executeUnoptimized gets a second opinion, because DuckDB's optimizer has bugs too.
func (d *duckDB) executeUnoptimized(q query) ([]string, error) {
	if err := d.run("PRAGMA disable_optimizer"); err != nil {
		return nil, err
	}
	rows, err := d.execute(q)
	if err := d.run("PRAGMA enable_optimizer"); err != nil {
		return nil, err
	}
	return rows, err
}
