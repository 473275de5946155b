package conformance_test

import (
	"strings"
	"testing"

	"github.com/assaydb/assay/bench/conformance"
	"github.com/assaydb/assay/ingest"
	"github.com/assaydb/assay/ingest/txn"
	"github.com/assaydb/assay/planner"
	"github.com/assaydb/assay/storage/errs"
)

const stays = "id,ward\n1,A\n2,A\n3,B\nx\n"

// TestDeleteLifecycle follows a delivery with a reject through DELETE, re-upload, time travel and restore.
func TestDeleteLifecycle(t *testing.T) {
	a, err := conformance.StartAssay(t.Context(), t.TempDir(), nil)
	if err != nil {
		t.Fatal(err)
	}
	defer a.Close()

	load := func() *ingest.Receipt {
		t.Helper()
		r, err := a.Node.Loader().Load(t.Context(), &ingest.Request{
			Table: "stays", Source: "H1", Period: "2025-01", Body: strings.NewReader(stays),
			Options: ingest.Options{MaxRejects: ingest.MaxRejects{Count: 5, Counted: true, Set: true}},
		})
		if err != nil {
			t.Fatal(err)
		}
		return r
	}
	count := func(at uint64) string {
		t.Helper()
		rows, _, err := a.Ask(t.Context(), &planner.Request{SQL: "SELECT COUNT(*) FROM stays", At: at})
		if err != nil {
			t.Fatal(err)
		}
		return *rows[0][0]
	}
	first := load()
	if _, err := a.Query(t.Context(), "DELETE FROM stays WHERE ward = 'A'"); err != nil {
		t.Fatal(err)
	}

	if now, before := count(0), count(first.CatalogIndex); now != "1" || before != "3" {
		t.Fatalf("%s rows now, %s before", now, before)
	}

	again := load()
	if !again.Duplicate || again.Deleted != 2 || again.Accepted != 1 || again.Rejected != 1 ||
		len(again.Changes) != 1 || count(0) != "1" {
		t.Fatalf("the file sent again: %+v", again)
	}

	snap := a.Node.Catalog().Snapshot()
	d, _ := snap.Delivery(again.DeliveryID)
	if err := a.Node.Loader().Audit(t.Context(), d); err != nil {
		t.Fatal(err)
	}
	if _, err := a.Node.Rewriter().RevertChange(t.Context(), again.Changes[0].ID, txn.Choices{}); err != nil || count(0) != "3" {
		t.Fatalf("%s rows after the revert, %v", count(0), err)
	}
	if r := load(); !r.Duplicate || r.DeliveryID != first.DeliveryID {
		t.Fatalf("%+v", r)
	}
}

// A retried statement is not executed twice, and its key cannot be reused for another.
func TestAKeyMeansOneStatement(t *testing.T) {
	a, err := conformance.StartAssay(t.Context(), t.TempDir(), nil)
	if err != nil {
		t.Fatal(err)
	}
	defer a.Close()

	ask := func(key, sql string) (string, error) {
		rows, _, err := a.Ask(t.Context(), &planner.Request{SQL: sql, Key: key})
		if len(rows) == 0 || rows[0][0] == nil {
			return "", err
		}
		return *rows[0][0], err
	}
	for _, step := range []struct{ key, sql string }{
		{"make", "CREATE TABLE t AS SELECT 1 AS a UNION ALL SELECT 2"},
		{"add", "INSERT INTO t VALUES (3), (4)"},
		{"change", "UPDATE t SET a = a * 10"},
		{"remove", "DELETE FROM t WHERE a = 10"},
	} {
		first, err := ask(step.key, step.sql)
		again, err2 := ask(step.key, step.sql)
		if err != nil || err2 != nil || first == "" || first != again {
			t.Fatalf("%s: %q %v, then %q %v", step.sql, first, err, again, err2)
		}
	}

	if sum, err := ask("", "SELECT SUM(a) FROM t"); sum != "90" {
		t.Fatalf("%s, %v", sum, err)
	}
	if _, err := ask("add", "INSERT INTO t VALUES (5)"); errs.As(err) == nil ||
		errs.As(err).Code != "idempotency-key-reused" {
		t.Fatal(err)
	}
	if _, err := ask("change", "UPDATE t SET a = 0"); errs.As(err) == nil ||
		errs.As(err).Code != "idempotency-key-reused" {
		t.Fatal(err)
	}
}

// The same SQL with different session values counts as a different statement.
func TestAKeyMeansTheSameValues(t *testing.T) {
	a, err := conformance.StartAssay(t.Context(), t.TempDir(), nil)
	if err != nil {
		t.Fatal(err)
	}
	defer a.Close()

	ask := func(key, sql string) (string, error) {
		rows, _, err := a.Ask(t.Context(), &planner.Request{SQL: sql, Key: key})
		if len(rows) == 0 || rows[0][0] == nil {
			return "", err
		}
		return *rows[0][0], err
	}
	for _, sql := range []string{
		"CREATE TABLE t (a INT)", "SET @a = 1, @other = 1", "PREPARE put FROM INSERT INTO t VALUES (?), (@a)",
		"PREPARE cut FROM DELETE FROM t WHERE a = ?",
	} {
		if _, err := ask("", sql); err != nil {
			t.Fatal(err)
		}
	}

	first, err := ask("k", "EXECUTE put USING 5")
	if _, err := ask("", "SET @other = 2"); err != nil {
		t.Fatal(err)
	}
	if again, err2 := ask("k", "EXECUTE put USING 5"); err != nil || err2 != nil || first == "" || first != again {
		t.Fatalf("%q %v, then %q %v", first, err, again, err2)
	}

	reused := func(key, sql string) {
		t.Helper()
		if _, err := ask(key, sql); errs.As(err) == nil || errs.As(err).Code != "idempotency-key-reused" {
			t.Errorf("%s: %v", sql, err)
		}
	}
	reused("k", "EXECUTE put USING 6")
	if first, err := ask("d", "EXECUTE cut USING 5"); err != nil || first == "" {
		t.Fatal(err)
	}

	reused("d", "EXECUTE cut USING 1")
	if _, err := ask("", "SET @a = 2"); err != nil {
		t.Fatal(err)
	}

	reused("k", "EXECUTE put USING 5")
	if sum, err := ask("", "SELECT SUM(a) FROM t"); sum != "1" {
		t.Fatalf("%s, %v", sum, err)
	}
}
