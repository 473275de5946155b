package main

import (
	"archive/zip"
	"errors"
	"fmt"
	"io/fs"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/assaydb/assay/storage/object/objecttest"
)

// unpackLake extracts an archive that testdata/lakes/write.py made into a directory and a mock bucket.
func unpackLake(t *testing.T, format, endpoint string) string {
	archive, err := zip.OpenReader("testdata/lakes/" + format + ".zip")
	if err != nil {
		t.Fatal(err)
	}
	defer archive.Close()

	dir := t.TempDir()
	if err := os.CopyFS(dir, archive); err != nil {
		t.Fatal(err)
	}
	for _, f := range archive.File {
		if data, err := fs.ReadFile(archive, f.Name); err == nil {
			objecttest.PutRaw(t, endpoint, format+"/"+f.Name, string(data))
		}
	}
	return dir
}

func mustAttach(t *testing.T, base, table, location string, exclude ...string) {
	t.Helper()
	if status, text := attach(t, base, table, location, exclude...); status >= 300 {
		t.Fatalf("attach %s: %d %s", location, status, text)
	}
}

// Tables with deletes, a checkpoint, and added, renamed, dropped and widened columns read as their writers read them.
func TestAttachLakes(t *testing.T) {
	objecttest.UseCredentials(t)
	endpoint, bucket := objecttest.Mock(t, objecttest.EmptyPages)
	base := start(t, t.TempDir()).url

	for format, low := range map[string]string{"delta": "low", "iceberg": "minimum"} {
		dir := "file://" + unpackLake(t, format, endpoint)
		mustAttach(t, base, "expected", dir+"/expected.parquet")
		inBucket := "s3://" + bucket + "/" + format + "/labs/?endpoint=" + endpoint
		for _, location := range []string{dir + "/labs", inBucket} {
			mustAttach(t, base, format, location)
			for _, sql := range []string{
				"SELECT n, hospital, taken, value, " + low + ", high, note FROM @ ORDER BY n",
				"SELECT COUNT(*), COUNT(note), MIN(n), MAX(value), SUM(value), MIN(" + low + ") FROM @",
				"SELECT hospital, COUNT(*) FROM @ WHERE note IS NULL GROUP BY 1 ORDER BY 1",
				"SELECT n FROM @ WHERE hospital = 'a/b=c %' AND value > 1.25 ORDER BY value DESC LIMIT 3",
				"SELECT value, COUNT(*) FROM @ WHERE n IN (1, 2, 13, 5000000000) GROUP BY 1 ORDER BY 1",
			} {
				want := queryCSV(t, base, strings.Replace(sql, "@", "expected", 1))
				checkQuery(t, base, strings.Replace(sql, "@", format, 1), want)
			}
		}

		for _, location := range []string{dir, dir + "/labs/data"} {
			status, text := attach(t, base, "wrong", location)
			refuses(t, location, status, text, http.StatusUnprocessableEntity, "lake-table", "labs")
		}
	}
}

func TestAttachDeltaColumnMapping(t *testing.T) {
	base, dir := start(t, t.TempDir()).url, t.TempDir()
	parquetOf(t, base, "SELECT 1 AS low, 2 AS high", filepath.Join(dir, "a.parquet"))
	info, err := os.Stat(filepath.Join(dir, "a.parquet"))
	if err := errors.Join(err, os.Mkdir(filepath.Join(dir, "_delta_log"), 0o750)); err != nil {
		t.Fatal(err)
	}

	storedAs := func(low, high string) string {
		const field = `{"name":%q,"type":"long","metadata":{"delta.columnMapping.physicalName":%q}},`
		return fmt.Sprintf(`{"metaData":{"configuration":{"delta.columnMapping.mode":"name"},"schemaString":%q}}`,
			fmt.Sprintf(`{"fields":[`+field+field+`{"name":"tags","type":{"type":"array"}}]}`,
				"low", low, "high", high))
	}
	for version, step := range []struct{ commit, want string }{
		{`{"protocol":{"minReaderVersion":2}}` + storedAs("low", "high"), ""},
		{fmt.Sprintf(`{"add":{"path":"a.parquet","size":%d}}`, info.Size()), "1,2\n"},
		{storedAs("high", "low"), "2,1\n"}, // the names are swapped
		{storedAs("col-3", "low"), ",1\n"}, // dropped and added again
		{storedAs("low", "high"), "1,2\n"}, // restored
		{`{"remove":{"path":"a.parquet"}}`, ""},
	} {
		name := fmt.Sprintf("%s/_delta_log/%020d.json", dir, version)
		if err := os.WriteFile(name, []byte(step.commit), 0o600); err != nil {
			t.Fatal(err)
		}
		mustAttach(t, base, "t", "file://"+dir, "tags")
		checkQuery(t, base, "SELECT low, high FROM t", "low,high\n"+step.want)
	}

	status, text := attach(t, base, "t", "file://"+dir)
	refuses(t, "a nested column", status, text, http.StatusUnprocessableEntity, "tags", "array", "exclude")
}
