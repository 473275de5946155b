package keys_test

import (
	"testing"

	"github.com/assaydb/assay/ingest/ingesttest"
	"github.com/assaydb/assay/ingest/keys"
	"github.com/assaydb/assay/ingest/receipt"
	"github.com/assaydb/assay/ingest/supersede"
	"github.com/assaydb/assay/ingest/txn"
	"github.com/assaydb/assay/raft/tables"
)

func TestASecondFileAndItsRevert(t *testing.T) {
	const february = "1,p1,5.0 2,p2,6.0"
	for _, c := range []struct {
		name, period, file, option string
		counts                     supersede.Counts
		want                       string
	}{
		{"amends", "2025-03", "1,p1,5.5", "", supersede.Counts{Amended: 1}, "1,p1,5.5 2,p2,6.0"},
		{"repeats", "2025-03", "1,p1,5.0", "", supersede.Counts{Unchanged: 1}, february},
		{"is older", "2025-01", "1,p1,4.0", "", supersede.Counts{Outdated: 1}, february},
		{"is appended", "2025-02", "1,p1,5.5", "mode=append", supersede.Counts{Amended: 1}, "1,p1,5.5 2,p2,6.0"},
		{"is another source's", "2025-03", "1,p1,4.0", "source=south", supersede.Counts{New: 1}, "1,p1,4.0 " + february},
		{"is beyond reach", "2025-09", "1,p1,4.0", "", supersede.Counts{New: 1}, "1,p1,4.0 " + february},
		{"has a key twice", "2025-03", "3,p3,1.0 3,p3,2.0", "", supersede.Counts{New: 1, Repeated: 1}, february + " 3,p3,2.0"},
	} {
		t.Run(c.name, func(t *testing.T) {
			s := ingesttest.New(t, "id")
			s.Send("2025-02", february)
			before := s.Log.Snapshot().Index()
			r := s.Send(c.period, c.file, c.option)
			if c.counts.Repeated > 0 { // colliding keys hold the file
				before = s.Log.Snapshot().Index()
				ingesttest.Must(s.Approve(t.Context(), r.DeliveryID, "steward", txn.Choices{}))
			}
			if got := s.Rows(); got != c.want || r.Results.Counts != c.counts {
				t.Errorf("got %q and %+v", got, r.Results.Counts)
			}
			if commits := s.Log.Snapshot().Index() - before; commits != 1 {
				t.Errorf("the file and its moves took %d commits", commits)
			}

			ingesttest.Must(s.Revert(t.Context(), r.DeliveryID, txn.Choices{}))
			if got := s.Rows(); got != february {
				t.Errorf("after the revert: %q", got)
			}
		})
	}
}

// Each load reads the month before. If those pages stayed, memory would grow with every month until the cache is full.
func TestComparingKeysCachesNoPages(t *testing.T) {
	s := ingesttest.New(t, "id")
	s.Send("2025-01", "1,p1,5.0 2,p2,6.0")
	r := s.Send("2025-02", "1,p1,5.5")
	if cached := s.Store.PageCacheBytes(); r.Results.Amended != 1 || cached != 0 {
		t.Errorf("%d results are amended, and %d bytes of pages are cached", r.Results.Amended, cached)
	}
}

func TestAKeyChangesItsPatientOnlyOnApproval(t *testing.T) {
	s := ingesttest.New(t, "id")
	s.Send("2025-01", "1,p1,5.0")
	r := s.Send("2025-02", "1,p2,5.0")
	if got := s.Rows(); r.State != receipt.StateHeld || got != "1,p1,5.0" {
		t.Fatalf("state %q, rows %q", r.State, got)
	}

	ingesttest.Must(s.Approve(t.Context(), r.DeliveryID, "steward", txn.Choices{}))
	of := keys.VersionsRequest{Source: "north", Key: []string{"1"}}
	versions := ingesttest.Must(s.Committer().Keys().Versions(t.Context(), "labs", of)).Versions
	if got := s.Rows(); got != "1,p2,5.0" || len(versions) != 2 {
		t.Errorf("rows %q, versions %+v", got, versions)
	}
}

func TestANewKeyRanksTheStoredRows(t *testing.T) {
	for _, c := range []struct{ second, code, want string }{
		{"1,p1,5.5", "", "1,p1,5.5"},
		{"1,p2,5.5", "reused-keys", "1,p1,5.0 1,p2,5.5"},
	} {
		s := ingesttest.New(t)
		s.Send("2025-01", "1,p1,5.0")
		s.Send("2025-02", c.second)
		_, err := tables.Put(t.Context(), s.Committer(), "labs", &tables.Definition{Key: &tables.Key{Columns: []string{"id"}}})
		if got := s.Rows(); ingesttest.Code(err) != c.code || got != c.want {
			t.Errorf("%s: got %q: %v", c.second, got, err)
		}
	}
}
