package main

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/assaydb/assay/storage/iceberg"
)

// recommendedTable is what the set-up makes of a hospital's file.
const recommendedTable = "CREATE TABLE results (result_id VARCHAR, patient VARCHAR, taken TIMESTAMP, test VARCHAR, " +
	"value DECIMAL(9,2), PRIMARY KEY (result_id)) SUBJECT (patient) PER SOURCE PROTECTED ORDER BY (test, taken)"

// fillRecommended publishes that table in clear, and gives it amendments and a compaction.
func fillRecommended(t *testing.T, b *bucket) {
	w := &lakeWalk{bucket: b, t: t}
	w.sql("%s", recommendedTable)
	w.call(http.MethodPut, "tables/results/publication", `{"published":true,"in_clear":true}`)
	for month := 1; month <= 4; month++ {
		for source := range 3 {
			text := "result_id,patient,taken,test,value\n"
			for id := 25*month - 5; id < 25*month+25; id++ { // the first five amend the month before
				text += fmt.Sprintf("SECRET-R%d,SECRET-P%d,2025-%02d-%02d 08:30,%s,%.2f\n", id, id%7, max(1, id/25), 1+id%25,
					[]string{"GLU", "BE", "CRP"}[id%3], float64((id*137+month)%400-90+300*source)/7)
			}
			b.send(t, "results", fmt.Sprintf("source=H%d&period=2025-%02d", source, month), text)
		}
		if month == 2 {
			job(t, b.p.url, "tables/results/compact")
		}
	}
	if n := queryCSV(t, b.p.url, "SELECT COUNT(*) AS n FROM results"); n != "n\n315\n" {
		t.Fatalf("some file was held: %s", n)
	}
}

func erasePatient(t *testing.T, base, source, patient string) {
	_, text := send(t, "POST", base+"/v1/erasures",
		fmt.Sprintf(`{"subjects":[{"identifier":%q,"source":%q}]}`, patient, source))
	var started struct{ ID string }
	if json.Unmarshal([]byte(text), &started) != nil || started.ID == "" {
		t.Fatal(text)
	}
	eventually(t, func() error {
		const left = "SELECT COUNT(*) AS n FROM results WHERE _source = '%s' AND patient = '%s'"
		if n := queryCSV(t, base, fmt.Sprintf(left, source, patient)); n != "n\n0\n" {
			return fmt.Errorf("left: %s", n)
		}
		return nil
	})
	drained(t, base)
}

func currentFiles(t *testing.T, m *iceberg.Metadata) (files []iceberg.File) {
	open := func(uri string) (io.ReadCloser, error) { return os.Open(strings.TrimPrefix(uri, "file://")) }
	noError(t, m.CurrentSnapshot().Files(open, func(e iceberg.Entry) error {
		e.File.Path = strings.TrimPrefix(e.File.Path, "file://")
		files = append(files, e.File)
		return nil
	}))
	return files
}

func TestProtectedTableInClear(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	b := &bucket{t: t, p: serve(t, binary(t), dir+"/data", "--compact", "off", "--mirror", "file://"+dir+"/mirror")}
	fillRecommended(t, b)
	erasePatient(t, b.p.url, "H1", "SECRET-P3")
	m := loadThroughCatalog(t, b.p.url, "results")

	// No file is left with the erased patient, whether or not a snapshot needs it.
	root := dir + "/mirror/protected-iceberg/results/"
	eventually(t, func() error {
		stored, _ := filepath.Glob(root + "data/*")
		if current := currentFiles(t, loadThroughCatalog(t, b.p.url, "results")); len(stored) != len(current) {
			return fmt.Errorf("%d files are stored, %d current", len(stored), len(current))
		}
		return nil
	})
	var got, want []string
	for _, f := range currentFiles(t, loadThroughCatalog(t, b.p.url, "results")) {
		got = append(got, readByFieldID(t, f.Path, m.CurrentSchema().Fields[:2])...)
		hasValues := slices.ContainsFunc(f.LowerBounds, func(b iceberg.Bound) bool { return b.Field == 5 })
		identifies := func(b iceberg.Bound) bool { return strings.Contains(string(b.Value), "SECRET") }
		if slices.ContainsFunc(slices.Concat(f.LowerBounds, f.UpperBounds), identifies) || !hasValues {
			t.Errorf("%s has the bounds %v", f.Path, f.LowerBounds)
		}
		if f.SortOrderID == nil || *f.SortOrderID != m.DefaultSortOrderID || m.DefaultSortOrderID == 0 {
			t.Errorf("%s does not have the table's order", f.Path)
		}
	}
	for _, row := range queryRows(t, b.p.url, "SELECT result_id, patient FROM results")[1:] {
		want = append(want, strings.Join(row, "|"))
	}
	slices.Sort(got)
	if slices.Sort(want); !slices.Equal(got, want) {
		t.Errorf("the view has %d rows, want %d", len(got), len(want))
	}
	if _, err := os.Stat(dir + "/mirror/iceberg/results"); err == nil {
		t.Error("keys for iceberg/ reach the table")
	}

	w := &lakeWalk{bucket: b, t: t}
	w.sql("CREATE TABLE copied AS SELECT * FROM results")
	if _, text := get(t, b.p.url+"/v1/tables/copied/publication"); !strings.Contains(text, `"published":false`) {
		t.Errorf("a copy: %s", text)
	}
	w.call(http.MethodPut, "tables/results/publication", `{"published":false}`)
	drained(t, b.p.url)
	if left, _ := filepath.Glob(root + "*/*"); len(left) > 0 {
		t.Errorf("the end leaves %v", left)
	}

	w.call(http.MethodPut, "tables/results/publication", `{"published":true,"in_clear":true}`)
	w.sql("%s", strings.Replace(recommendedTable, "CREATE", "CREATE OR REPLACE", 1))
	if _, text := get(t, b.p.url+"/v1/tables/results/publication"); !strings.Contains(text, `"published":false`) {
		t.Errorf("a successor: %s", text)
	}
}

func TestUndoDoesNotPublishInClear(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	p := serve(t, binary(t), dir+"/data", "--mirror", "file://"+dir+"/mirror")
	w := &lakeWalk{bucket: &bucket{t: t, p: p}, t: t}
	w.sql("%s", recommendedTable)
	replace := strings.Replace(recommendedTable, "CREATE", "CREATE OR REPLACE", 1)
	for _, step := range []string{"DROP TABLE results", replace} {
		w.call(http.MethodPut, "tables/results/publication", `{"published":true,"in_clear":true}`)
		w.sql("%s", step)
		if _, text := send(t, "POST", p.url+"/v1/sql", "UNDO TABLE results"); !strings.Contains(text, "--in-clear") {
			t.Errorf("the undo of %s does not warn: %s", step, text)
		}
		_, text := send(t, "GET", p.url+"/v1/tables/results/publication", "")
		if !strings.Contains(text, `"published":false`) {
			t.Errorf("after the undo of %s: %s", step, text)
		}
	}
}

func TestReaderOutlastsASort(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	p := serve(t, binary(t), dir+"/data", "--compact", "off", "--mirror", "file://"+dir+"/mirror")
	w := &lakeWalk{bucket: &bucket{t: t, p: p}, t: t}
	w.sql("CREATE TABLE labs (test VARCHAR, n INT)")
	for source := range 3 {
		w.send(t, "labs", fmt.Sprintf("source=H%d&period=2025-01", source), "test,n\nGLU,1\nCRP,2\nGLU,3\n")
	}
	drained(t, p.url)
	m := loadThroughCatalog(t, p.url, "labs")
	planned := currentFiles(t, m)

	w.sql("ALTER TABLE labs ORDER BY (test)")
	eventually(t, func() error {
		isUnsorted := func(f iceberg.File) bool { return f.SortOrderID == nil }
		if slices.ContainsFunc(currentFiles(t, loadThroughCatalog(t, p.url, "labs")), isUnsorted) {
			return fmt.Errorf("a file of labs is not sorted")
		}
		return nil
	})
	compareWithView(t, p.url, "labs", "the sort")
	for _, f := range append(planned, currentFiles(t, m)...) {
		if rows := readByFieldID(t, f.Path, m.CurrentSchema().Fields[:2]); fmt.Sprint(rows) != "[GLU|1 CRP|2 GLU|3]" {
			t.Errorf("the earlier plan reads %v", rows)
		}
	}
}

func TestReaderOutlastsASortAfterAnErasureOfDeletedRows(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	p := serve(t, binary(t), dir+"/data", "--compact", "off", "--mirror", "file://"+dir+"/mirror")
	w := &lakeWalk{bucket: &bucket{t: t, p: p}, t: t}
	w.sql("CREATE TABLE results (patient VARCHAR, test VARCHAR) SUBJECT (patient) PER SOURCE")
	publishInClear(t, p.url, "results")
	w.send(t, "results", "source=H1&period=2025-01", "patient,test\nP1,K\nP2,K\nP3,CRP\n")
	w.sql("DELETE FROM results WHERE patient = 'P1'")
	erasePatient(t, p.url, "H1", "P1")
	eventually(t, func() error {
		if stored, _ := filepath.Glob(dir + "/mirror/protected-iceberg/results/data/*"); len(stored) != 1 {
			return fmt.Errorf("the erasure leaves %v", stored)
		}
		return nil
	})
	drained(t, p.url)
	m := loadThroughCatalog(t, p.url, "results")
	planned := currentFiles(t, m)[0].Path

	w.sql("ALTER TABLE results ORDER BY (test)")
	eventually(t, func() error {
		if currentFiles(t, loadThroughCatalog(t, p.url, "results"))[0].Path == planned {
			return fmt.Errorf("results is not sorted")
		}
		return nil
	})
	drained(t, p.url)
	if rows := readByFieldID(t, planned, m.CurrentSchema().Fields[:2]); fmt.Sprint(rows) != "[P2|K P3|CRP]" {
		t.Errorf("the earlier plan reads %v", rows)
	}
}

// publishInClear puts a table with a subject into the Iceberg view.
func publishInClear(t testing.TB, base, table string) {
	t.Helper()
	status, text := send(t, http.MethodPut, base+"/v1/tables/"+table+"/publication", `{"published":true,"in_clear":true}`)
	if status != http.StatusOK {
		t.Fatal(text)
	}
}
