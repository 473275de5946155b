package segment_test

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"testing"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/segment"
	"github.com/assaydb/assay/storage/storagetest"
	"github.com/assaydb/assay/storage/testtier"
	"github.com/google/go-cmp/cmp"
	"github.com/parquet-go/parquet-go"
)

const labRows = 2 * segment.DefaultRowGroupRows

// pageBytes returns the bytes of each column's pages, which leaves out filters and indexes.
func pageBytes(t *testing.T, file []byte) (byColumn map[string]float64, total float64) {
	t.Helper()
	f, err := parquet.OpenFile(bytes.NewReader(file), int64(len(file)))
	if err != nil {
		t.Fatal(err)
	}
	byColumn = map[string]float64{}
	for _, group := range f.Metadata().RowGroups {
		for _, chunk := range group.Columns {
			byColumn[chunk.MetaData.PathInSchema[0]] += float64(chunk.MetaData.TotalCompressedSize)
			total += float64(chunk.MetaData.TotalCompressedSize)
		}
	}
	return byColumn, total
}

// bareNumbers returns patient numbers that share no prefix.
func bareNumbers(results []storagetest.LabResult) *batch.Vector {
	random := rand.New(rand.NewPCG(1, 2))
	numbers := batch.NewBuilder(schema.TypeVarchar, len(results))
	for range results {
		numbers.Text(fmt.Sprintf("%08d", random.IntN(100_000_000)))
	}
	return numbers.Finish()
}

// labSegments writes a month of results in several forms.
func labSegments(t *testing.T, isWanted func(name string) bool) map[string][]byte {
	files := map[string][]byte{}
	add := func(name string, results []storagetest.LabResult, sorted bool) {
		if !isWanted(name) {
			return
		}
		table, rows := storagetest.LabTable(results, sorted)
		if name == "bare numbers" {
			rows.Cols[1] = bareNumbers(results)
		}
		file, info := write(t, table, segment.Options{}, rows)
		for i, column := range rows.Cols {
			if info.Columns[i].Hash != storagetest.Hash(column) {
				t.Errorf("%s: column %s reads back with other values", name, table.Columns[i].Name)
			}
		}
		files[name] = file
	}

	results := storagetest.LabMonth(labRows)
	add("panels", results, false)
	add("sorted", results, true)
	add("bare numbers", results, true)
	for i := 0; i+6 < len(results); i++ { // the results of a sample spread over the time until the next one
		results[i].Second += (results[i+6].Second - results[i].Second) * (i % 6) / 6
	}
	add("single times", results, false)
	return files
}

func TestAscendingAndRepeatedValuesAreSmall(t *testing.T) {
	isWanted := func(name string) bool { return name == "panels" || !testtier.Small(t) }
	files := labSegments(t, isWanted)
	for _, c := range []struct {
		file, column string
		rowBytes     float64
	}{
		{"panels", "result", 0.7},
		{"panels", "patient", 1.3},
		{"panels", "taken", 0.6},
		{"single times", "taken", 1},
		{"bare numbers", "patient", 3.6},
	} {
		if !isWanted(c.file) {
			continue
		}
		if sizes, _ := pageBytes(t, files[c.file]); sizes[c.column]/labRows > c.rowBytes {
			t.Errorf("%+v: a row takes %.2f bytes", c, sizes[c.column]/labRows)
		}
	}
}

func TestRivalsReadAndWriteLabResultsAlike(t *testing.T) {
	rivals := rivalDir(t)
	for name, file := range labSegments(t, func(string) bool { return true }) {
		ours, theirs := filepath.Join(t.TempDir(), "a.parquet"), filepath.Join(t.TempDir(), "b.parquet")
		if err := os.WriteFile(ours, file, 0o600); err != nil {
			t.Fatal(err)
		}
		query(t, rivals, "duckdb", fmt.Sprintf("COPY (FROM '%s') TO '%s' (COMPRESSION zstd)", ours, theirs))
		rewritten, err := os.ReadFile(theirs)
		if err != nil {
			t.Fatal(err)
		}

		ourColumns, ourBytes := pageBytes(t, file)
		theirColumns, theirBytes := pageBytes(t, rewritten)
		t.Logf("%s: %.2f times DuckDB's bytes: %v against %v", name, ourBytes/theirBytes, ourColumns, theirColumns)
		if ourBytes > 1.2*theirBytes {
			t.Errorf("%s takes more than 1.2 times DuckDB's bytes", name)
		}

		const digest = "SELECT sum(cityHash64(result, patient, test, toString(taken), toString(value))) FROM file('%s')"
		got := query(t, rivals, "clickhouse", fmt.Sprintf(digest+" UNION ALL "+digest, ours, theirs))
		if diff := cmp.Diff(got[0], got[1]); diff != "" {
			t.Errorf("%s: DuckDB and ClickHouse read different rows: %s", name, diff)
		}
	}
}
