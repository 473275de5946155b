package permissions_test

import (
	"fmt"
	"io/fs"
	"log/slog"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/assaydb/assay/ingest"
	"github.com/assaydb/assay/ingest/ingesttest"
	"github.com/assaydb/assay/node"
	"github.com/assaydb/assay/planner"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/errs"
)

func wantErrorCode(t *testing.T, err error, code string) {
	t.Helper()
	if e := errs.As(err); e == nil || e.Code != code {
		t.Errorf("got %v, want %s", err, code)
	}
}

func TestNamesakeInheritsNothing(t *testing.T) {
	db := open(t)
	db.must("CREATE DATABASE study", "CREATE USER ann", "CREATE TABLE study.cohort AS SELECT 'Adler' AS patient",
		"CREATE VIEW study.list AS SELECT 'Adler' AS patient")
	then := time.Now()

	// Both were authorized before the drop, and reach the catalog after it.
	grant, err := db.access.Rehearse(db.as("token"), func(e *access.Edit) error {
		return e.Grant(access.Privilege{Right: access.Select, Table: "study.*"}, "ann")
	})
	if err != nil {
		t.Fatal(err)
	}
	cohort, _ := db.node.Catalog().Snapshot().Table("study.cohort")
	create := &catalog.PutTable{Table: *cohort}
	create.Table.ID = 0

	db.must("DROP DATABASE study")
	wantErrorCode(t, db.access.Write(t.Context(), grant), "records-changed")
	_, err = db.node.Catalog().Propose(t.Context(), create)
	wantErrorCode(t, err, "unknown-database")

	db.must("CREATE DATABASE study", "GRANT ALL ON study.* TO ann")
	for _, sql := range []string{"SELECT * FROM study.cohort", "SELECT * FROM study.list"} {
		_, _, err := db.query(db.as("ann"), &planner.Request{SQL: sql, AtTime: then})
		wantErrorCode(t, err, "unknown-table")
		if got, _, err := db.query(db.as("token"), &planner.Request{SQL: sql, AtTime: then}); got != "Adler\n" {
			t.Errorf("an administrator reads %q, %v", got, err)
		}
	}
}

func TestStorageQuotaUnderConcurrentLoads(t *testing.T) {
	data := t.TempDir()
	db := openAt(t, data, "none")
	db.must("CREATE DATABASE study", "CREATE TABLE study.t (n INT)")
	db.load("study.t", "H1", "n\n1\n2\n")
	one := db.node.Catalog().Snapshot().Usage("study", 0)["H1"].Total()
	db.must(fmt.Sprint("ALTER DATABASE study WITH MAX_STORAGE_BYTES ", one*7/2))

	var wg sync.WaitGroup
	var loaded atomic.Int32
	for i := 2; i < 10; i++ {
		wg.Go(func() {
			body := strings.NewReader(fmt.Sprintf("n\n%d\n0\n", i))
			req := &ingest.Request{Table: "study.t", Source: fmt.Sprint("H", i), Period: "first", Body: body}
			if _, err := ingesttest.LoadApproved(db.as("token"), db.node.Loader(), req); err != nil {
				wantErrorCode(t, err, catalog.CodeOverQuota)
			} else {
				loaded.Add(1)
			}
		})
	}
	wg.Wait()

	db.must("ALTER DATABASE study WITH MAX_STORAGE_BYTES 1", "USE study")
	db.load("study.t", "H1", "n\n1\n2\n") // a duplicate
	for _, sql := range []string{
		"INSERT INTO t VALUES (1)", "CREATE TABLE u AS SELECT n FROM t", "UPDATE t SET n = 5",
		"CREATE MATERIALIZED VIEW m AS SELECT n, COUNT(*) AS c FROM t GROUP BY n",
	} {
		_, _, err := db.query(db.as("token"), &planner.Request{SQL: sql})
		wantErrorCode(t, err, catalog.CodeOverQuota)
		if strings.Contains(fmt.Sprint(err), data) {
			t.Errorf("%v names a path", err)
		}
	}

	segments := 0
	err := filepath.WalkDir(data, func(path string, _ fs.DirEntry, err error) error {
		if filepath.Ext(path) == ".parquet" {
			segments++
		}
		return err
	})
	if err != nil || loaded.Load() != 2 || segments != 3 {
		t.Errorf("%d loads passed, and %d segments are on disk: %v", loaded.Load(), segments, err)
	}
	db.must("DELETE FROM t WHERE n = 1", "DROP TABLE t", "DROP DATABASE study")
}

func TestDatabasesAreMirroredAndRestored(t *testing.T) {
	dir, restored := t.TempDir(), filepath.Join(t.TempDir(), "data")
	state := func(db *database) string {
		got, _, err := db.query(db.as("ann"), &planner.Request{SQL: "SELECT * FROM study.t, quotas"})
		return fmt.Sprint(got, err)
	}

	var before string
	t.Run("until the stop", func(t *testing.T) {
		db := openAt(t, t.TempDir(), "file://"+dir)
		db.must("CREATE DATABASE study WITH MAX_STORAGE_BYTES 99999", "CREATE DATABASE gone",
			"CREATE TABLE study.t AS SELECT 7 AS n", "CREATE TABLE gone.t AS SELECT 8 AS n",
			"CREATE USER ann", "GRANT ALL ON study.* TO ann", "GRANT ALL ON gone.* TO ann")
		awaitFiles(t, dir+"/kept/*/*.parquet", 2)
		awaitFiles(t, dir+"/iceberg/study_t.*/metadata", 1)
		db.must("DROP DATABASE gone")
		awaitFiles(t, dir+"/iceberg/gone_t.*/metadata/*", 0)
		before = state(db)
	})

	if _, err := node.Restore(t.Context(), node.RestoreOptions{
		From: "file://" + dir, Data: restored, Logger: slog.New(slog.DiscardHandler), Progress: func(int64, int64) {},
	}); err != nil {
		t.Fatal(err)
	}
	got := state(openAt(t, restored, "file://"+dir))
	if got != before || !strings.HasPrefix(got, "7|study|NULL|99999|") {
		t.Errorf("restored %q, had %q", got, before)
	}
}

func awaitFiles(t *testing.T, pattern string, n int) {
	t.Helper()
	for deadline := time.Now().Add(time.Minute); time.Now().Before(deadline); time.Sleep(20 * time.Millisecond) {
		if found, _ := filepath.Glob(pattern); len(found) == n {
			return
		}
	}
	t.Fatalf("%s never had %d files", pattern, n)
}

func TestCacheTellsDatabasesApart(t *testing.T) {
	db := open(t)
	for _, name := range []string{"a", "b"} {
		db.must("CREATE DATABASE "+name, fmt.Sprintf("CREATE TABLE %s.t AS SELECT '%[1]s' AS x", name))
	}
	for _, sql := range []string{"SELECT x FROM t", "SELECT DATABASE() FROM a.t"} {
		for _, name := range []string{"a", "b", "a"} {
			if got, _, err := db.query(db.as("token"), &planner.Request{SQL: sql, Database: name}); got != name+"\n" {
				t.Errorf("%s in %s: %q, %v", sql, name, got, err)
			}
		}
	}
}
