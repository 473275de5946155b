package rewrite_test

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"github.com/assaydb/assay/ingest/ingesttest"
	"github.com/assaydb/assay/ingest/receipt"
	"github.com/assaydb/assay/ingest/rewrite"
	"github.com/assaydb/assay/ingest/txn"
	"github.com/assaydb/assay/storage"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/storagetest"
)

func TestInsert(t *testing.T) {
	for _, c := range []struct{ name, rows, key, text, code, want string }{
		{name: "a new result", rows: "2,p2,6.0", want: "1,p1,5.0 2,p2,6.0"},
		{name: "a taken key", rows: "1,p1,6.0", code: "duplicate-key", want: "1,p1,5.0"},
		{name: "an erased patient", rows: "2,gone,6.0 3,p3,7.0", want: "1,p1,5.0 3,p3,7.0"},
		{name: "a retry", rows: "2,p2,6.0", key: "k", text: "first", want: "1,p1,5.0"},
		{name: "a reused idempotency key", rows: "2,p2,6.0", key: "k", code: "idempotency-key-reused", want: "1,p1,5.0"},
	} {
		s := ingesttest.New(t, "id")
		s.BeginErasure("gone")
		insert := func(rows, key, text string) (*receipt.Receipt, error) {
			return s.Rewriter().Insert(t.Context(), &rewrite.Insertion{
				Table: s.Table(), Expect: s.Table().Version, Rows: s.Stream(rows),
				Statement: rewrite.Statement{Key: key, Text: text},
			})
		}
		ingesttest.Must(insert("1,p1,5.0", "k", "first"))
		if _, err := insert(c.rows, c.key, c.text); ingesttest.Code(err) != c.code || s.Rows() != c.want {
			t.Errorf("%s: got %q: %v", c.name, s.Rows(), err)
		}
	}
}

func TestChangeAndItsRevert(t *testing.T) {
	const loaded = "1,p1,5.0 2,p2,6.0"
	for _, key := range [][]string{nil, {"id"}} {
		for _, c := range []struct {
			kind               string
			gone               int64
			sets               []int
			first, after, code string
		}{
			{"update", 0, []int{2}, "1,p1,5.5", "1,p1,5.5 2,p2,6.0", ""},
			{"delete", 1, nil, "1,p1,5.0", "2,p2,6.0", ""},
			{"update", 0, []int{1}, "1,gone,5.0", "", "erased-subject"},
		} {
			s := ingesttest.New(t, key...)
			s.BeginErasure("gone")
			part := rewrite.AlteredPart{Delivery: s.Send("2025-01", loaded).DeliveryID, Gone: c.gone}
			part.Open = func(context.Context) (storage.Stream, func() error, error) {
				row := ingesttest.Must(s.Stream(c.first)(t.Context()))
				segment := s.Log.Snapshot().RowsOf(part.Delivery)[0].ID.String()
				row.Cols = append(row.Cols, batch.NewConst(schema.TextValue(segment), 1),
					batch.NewConst(schema.IntValue(schema.TypeInt64, 0), 1))
				return storagetest.Source(row), func() error { return nil }, nil
			}
			change, err := s.Rewriter().Change(t.Context(), &rewrite.Alteration{
				Table: s.Table(), Kind: c.kind, Rows: 1, Parts: []rewrite.AlteredPart{part}, SetsSubject: true,
				Sets: c.sets,
			})
			if ingesttest.Code(err) != c.code {
				t.Fatalf("key %v, %+v: %v", key, c, err)
			}

			if err == nil {
				if got := s.Rows(); got != c.after {
					t.Errorf("key %v, %+v: got %q", key, c, got)
				}
				ingesttest.Must(s.Rewriter().RevertChange(t.Context(), change.ID, txn.Choices{}))
			}
			if got := s.Rows(); got != loaded {
				t.Errorf("key %v, %+v: in the end %q", key, c, got)
			}
		}
	}
}

func TestRetypeCommitsItsRecoveredRejects(t *testing.T) {
	for _, c := range []struct {
		key  []string
		want string
	}{
		{nil, "1,p1,5.00 1,p1,5.25 2,p2,6.00"},
		{[]string{"id"}, "1,p1,5.25 2,p2,6.00"},
	} {
		s := ingesttest.New(t, c.key...)
		s.Send("2025-01", "1,p1,5.0")
		s.Send("2025-02", "1,p1,5.25 2,p2,6.0", "max_rejects=1")
		before := s.Log.Snapshot().Index()

		req := &rewrite.RetypeRequest{Table: "labs", Column: "value", Type: ingesttest.Must(schema.ParseType("DECIMAL(9,2)"))}
		result := ingesttest.Must(s.Rewriter().Retype(t.Context(), req))
		if got := s.Rows(); got != c.want || result.Recovered != 1 {
			t.Errorf("key %v: got %q, %+v", c.key, got, result)
		}
		if commits := s.Log.Snapshot().Index() - before; commits != 1 {
			t.Errorf("key %v: %d commits", c.key, commits)
		}
	}
}

func TestRetypeGivesNoResultToAnotherPatient(t *testing.T) {
	for _, c := range []struct{ name, january, want string }{
		{"the key is stored", "1,p1,5.0 3,p3,7.0", "1,p1,5.00 2,p2,6.00 3,p3,7.00"},
		{"the key is in another reject", "1,p1,5.75 3,p3,7.0", "1,p1,5.75 2,p2,6.00 3,p3,7.00"},
	} {
		s := ingesttest.New(t, "id")
		s.Send("2025-01", c.january, "max_rejects=1")
		s.Send("2025-02", "1,other,5.25 2,p2,6.0", "max_rejects=1")

		req := &rewrite.RetypeRequest{Table: "labs", Column: "value", Type: ingesttest.Must(schema.ParseType("DECIMAL(9,2)"))}
		result, err := s.Rewriter().Retype(t.Context(), req)
		if err != nil || s.Rows() != c.want {
			t.Errorf("%s: got %q: %v", c.name, s.Rows(), err)
		}
		if err == nil && !strings.Contains(fmt.Sprint(result.Warnings), "not recovered: reused-keys") {
			t.Errorf("%s: warnings %q", c.name, result.Warnings)
		}
	}
}
