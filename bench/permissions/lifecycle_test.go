package permissions_test

import (
	"log/slog"
	"path/filepath"
	"strings"
	"testing"

	"github.com/assaydb/assay/node"
	"github.com/assaydb/assay/planner"
	"github.com/assaydb/assay/storage/errs"
)

func TestHashIsEqualAcrossWidenedTypes(t *testing.T) {
	db := open(t)
	db.must("CREATE TABLE t (a BIGINT, b DECIMAL(9,1), c DECIMAL(18,4), d DOUBLE, e DATE, f DATETIME)",
		"INSERT INTO t VALUES (0, 0, 0, 0, '2020-10-10', '2020-10-10'), (1, 1, 1, 1, NULL, NULL), "+
			"(100, 100, 100, 100, '2020-10-10', '2020-10-10 10:00:00'), (NULL, -0.5, -0.5, -0.5, NULL, NULL)",
		"CREATE USER ana DEFAULT ROLE analyst", "GRANT SELECT ON t TO analyst")
	for _, column := range "abcdef" {
		db.must("CREATE MASK ON t (" + string(column) + ") USING HASH")
	}

	got, _, err := db.query(db.as("ana"), &planner.Request{
		SQL: "SELECT SUM(a = b), SUM(b = c), SUM(c = d), SUM(e = f), COUNT(DISTINCT c) FROM t",
	})
	if err != nil || !strings.HasPrefix(got, "3|4|4|1|4\n") {
		t.Error(got, err)
	}
}

func TestGuessingTheCurrentPasswordIsSlowedDown(t *testing.T) {
	db := open(t)
	db.must("CREATE USER ana IDENTIFIED BY 'correct horse'")
	replace := func(current string) error {
		_, _, err := db.query(db.as("ana"), &planner.Request{SQL: "SET PASSWORD = 'new secret' REPLACE " + current})
		return err
	}

	for range 10 {
		if err := replace("'wrong horse'"); !errs.Is(err, errs.Denied) {
			t.Fatal(err)
		}
	}
	if err := replace("'correct horse'"); !errs.Is(err, errs.Busy) {
		t.Errorf("the eleventh guess has ended with %v", err)
	}
}

func TestCleanStopMirrorsTheLastAuditEntry(t *testing.T) {
	mirror, restored := "file://"+t.TempDir(), filepath.Join(t.TempDir(), "data")
	t.Run("until the stop", func(t *testing.T) {
		openAt(t, t.TempDir(), mirror).must("CREATE USER ana", "CREATE TABLE t (n INT)", "SELECT n FROM t")
	})

	if _, err := node.Restore(t.Context(), node.RestoreOptions{
		From: mirror, Data: restored, Logger: slog.New(slog.DiscardHandler), Progress: func(int64, int64) {},
	}); err != nil {
		t.Fatal(err)
	}
	db := openAt(t, restored, mirror)
	got, _, err := db.query(db.as("token"), &planner.Request{
		SQL: "SELECT outcome FROM assay.audit WHERE action = 'select' AND table_names = 't' ORDER BY 1",
	})
	if got != "ok\nstarted\n" {
		t.Error(got, err)
	}
}
