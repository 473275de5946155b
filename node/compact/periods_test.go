package compact_test

import (
	"testing"

	"github.com/assaydb/assay/ingest/lifecycle"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/calendar"
	"github.com/assaydb/assay/storage/vfs"
)

func TestLifecycleKeepsPeriodsApart(t *testing.T) {
	r := newRig(t, vfs.OS{}, t.TempDir())
	t.Cleanup(r.close)
	r.create()
	r.load("A", "2025-01", 1, 20)
	r.load("A", "2025-02", 2, 20)
	if r.merge(); r.segments() != 2 {
		t.Fatalf("without a lifecycle: %d segments", r.segments())
	}

	r.load("B", "2025-01", 3, 20)
	want := r.answers(0)
	rule := lifecycle.Rule{Limits: lifecycle.Limits{LocalPeriods: new(1), Unit: calendar.Month}}
	if _, err := r.log.Propose(t.Context(), &catalog.PutDocument{
		Document: catalog.Document{Kind: catalog.LifecycleKind, Table: 1, Body: rule.Body()},
	}); err != nil {
		t.Fatal(err)
	}

	r.merge()
	r.same("after the split", r.answers(0), want)
	for seg := range r.log.Snapshot().Segments(1) {
		for _, part := range seg.Parts {
			if part.Period != seg.Parts[0].Period {
				t.Errorf("a segment mixes periods: %+v", seg.Parts)
			}
		}
	}
	if again := r.merge(); again.Jobs != 0 {
		t.Errorf("a second time there was something to do: %+v", again)
	}
}
