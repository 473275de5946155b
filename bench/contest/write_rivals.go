package contest

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/assaydb/assay/bench/engine"
)

// observationPaths says where a FHIR Observation has the columns of the table. The others stay empty.
var observationPaths = map[string]string{
	"patient": "subject.reference", "result_id": "id", "taken": "effectiveDateTime", "reported": "issued",
	"test": "code.coding[1].code", "value": "valueQuantity.value", "value__comparator": "valueQuantity.comparator",
	"unit": "valueQuantity.code", "ref_low": "referenceRange[1].low.value", "ref_high": "referenceRange[1].high.value",
}

// observationColumns selects the table's columns from Observations.
func observationColumns() string {
	var items []string
	for _, c := range resultsTable().Columns {
		items = append(items, cmp.Or(observationPaths[c.Name], "NULL")+" AS "+c.Name)
	}
	return strings.Join(items, ", ")
}

// forRivals returns the path of the file that the rivals read in place of one. Neither has a reader of workbooks.
func (f *writeFiles) forRivals(name string) string {
	if name == tenthWorkbook {
		name = tenthCSV
	}
	return "'" + strings.ReplaceAll(f.path(name), "'", "''") + "'"
}

func distinctResults(from string) string {
	return "(SELECT DISTINCT result_id FROM " + from + ") AS results"
}

// duckDBWriter implements tableWriter. It loads each file into a Parquet file, and leaves it to queries to find the
// amended results. It makes changes to a table of its own format.
type duckDBWriter struct {
	*engine.DuckDB
	files    *writeFiles
	plain    bool
	hasTable bool
}

func (w *duckDBWriter) dir() string { return filepath.Join(w.DataDir(), "months") }

func (w *duckDBWriter) create(_ context.Context, c writeCase) error {
	if w.hasTable = c.file == ""; w.hasTable {
		return w.Exec(fmt.Sprintf("CREATE TABLE labs (%s)", resultsTable().DuckDBColumns()))
	}
	return os.MkdirAll(w.dir(), 0o755)
}

func (w *duckDBWriter) drop(context.Context) error {
	const drop = "DROP TABLE IF EXISTS labs; DROP TABLE IF EXISTS copied; DROP TABLE IF EXISTS extracted; CHECKPOINT"
	return errors.Join(os.RemoveAll(w.dir()), w.Exec(drop))
}

func (w *duckDBWriter) results() string {
	if w.hasTable {
		return "labs"
	}
	return distinctResults(w.ParquetIn(w.dir()))
}

func (w *duckDBWriter) load(_ context.Context, name string, _ door) error {
	path, types := w.files.forRivals(name), resultsTable().DuckDBTypes()
	query := fmt.Sprintf("SELECT * FROM read_csv(%s, header = true, columns = %s)", path, types)
	switch name {
	case monthParquet:
		query = fmt.Sprintf("SELECT * FROM read_parquet(%s)", path)
	case monthJSON:
		query = fmt.Sprintf("SELECT * FROM read_ndjson(%s, columns = %s)", path, types)
	case monthFHIR:
		query = fmt.Sprintf("SELECT %s FROM read_ndjson(%s)", observationColumns(), path)
	}
	if !w.plain {
		query += " ORDER BY test, taken"
	}
	if w.hasTable {
		return w.Exec("INSERT INTO labs " + query + "; CHECKPOINT")
	}
	to := strings.ReplaceAll(filepath.Join(w.dir(), name+".parquet"), "'", "''")
	return w.Exec(fmt.Sprintf("COPY (%s) TO '%s' (FORMAT parquet)", query, to))
}

func (*duckDBWriter) prepare(context.Context, writeCase) error { return nil }

func (w *duckDBWriter) change(_ context.Context, c writeCase) error {
	return w.Exec(cmp.Or(c.duckDB, c.sql))
}

// clickHouseWriter implements tableWriter. In place of the recommended table it has a ReplacingMergeTree, which leaves
// the amended results to a later merge.
type clickHouseWriter struct {
	*engine.ClickHouse
	files *writeFiles
	plain bool
}

func (w *clickHouseWriter) create(_ context.Context, c writeCase) error {
	kind := "ReplacingMergeTree ORDER BY (test, taken, result_id)"
	if w.plain {
		kind = "MergeTree ORDER BY tuple()"
	}
	if c.call == compactCall { // or it would merge the months before it is timed
		kind += " SETTINGS max_bytes_to_merge_at_max_space_in_pool = 1"
	}
	return w.Exec(fmt.Sprintf("CREATE TABLE labs (%s) ENGINE = %s", resultsTable().ClickHouseColumns(), kind))
}

func (w *clickHouseWriter) drop(context.Context) (err error) {
	for _, table := range []string{"labs", "copied", "extracted"} {
		err = errors.Join(err, w.Exec("DROP TABLE IF EXISTS "+table+" SYNC"))
	}
	return err
}

func (*clickHouseWriter) results() string { return distinctResults("labs") }

func (w *clickHouseWriter) load(_ context.Context, name string, _ door) error {
	const quantity = "Tuple(value Decimal(18, 4))"
	const observation = "id String, subject Tuple(reference String), effectiveDateTime DateTime64(6), " +
		"issued DateTime64(6), code Tuple(coding Array(Tuple(code String))), " +
		"valueQuantity Tuple(value Decimal(18, 4), comparator Nullable(String), code String), " +
		"referenceRange Array(Tuple(low " + quantity + ", high " + quantity + "))"

	items, format, structure := "*", "CSVWithNames", resultsTable().ClickHouseColumns()
	switch name {
	case monthParquet:
		format = "Parquet"
	case monthJSON:
		format = "JSONEachRow"
	case monthFHIR:
		items, format, structure = observationColumns(), "JSONEachRow", observation
	}
	return w.Exec(fmt.Sprintf("INSERT INTO labs SELECT %s FROM file(%s, '%s', '%s') SETTINGS "+
		"input_format_csv_empty_as_default = 1, date_time_input_format = '%s'",
		items, w.files.forRivals(name), format, strings.ReplaceAll(structure, "'", "''"), timeFormatOf(name)))
}

// timeFormatOf returns ClickHouse's fastest parser that can read the times of a file.
func timeFormatOf(name string) string {
	if name == monthJSON || name == monthFHIR {
		return "best_effort"
	}
	return "basic"
}

// prepare divides the year into its months for a compaction.
func (w *clickHouseWriter) prepare(_ context.Context, c writeCase) (err error) {
	if c.call != compactCall {
		return nil
	}
	err = errors.Join(w.Exec("CREATE TABLE copied AS labs"), w.Exec("EXCHANGE TABLES labs AND copied"))
	for month := 1; month <= 12 && err == nil; month++ {
		err = w.Exec(fmt.Sprintf("INSERT INTO labs SELECT * FROM copied WHERE toMonth(taken) = %d", month))
	}
	return err
}

func (w *clickHouseWriter) change(_ context.Context, c writeCase) error {
	return w.Exec(cmp.Or(c.clickHouse, c.sql))
}
