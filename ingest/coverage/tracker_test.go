package coverage_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/assaydb/assay/ingest/coverage"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/catalog/catalogtest"
	"github.com/assaydb/assay/raft/sources"
	"github.com/assaydb/assay/storage"
	"github.com/assaydb/assay/storage/schema"
)

func TestTrackerFollowsLoadsHoldsAndReverts(t *testing.T) {
	log := catalogtest.New()
	propose := func(c catalog.Command) catalog.Result {
		res, err := log.Propose(t.Context(), c)
		if err != nil {
			t.Fatal(err)
		}
		return res
	}
	table := propose(&catalog.PutTable{At: 1, Table: schema.Table{
		Name: "labs", Codec: schema.CodecZstd, Columns: []schema.Column{{Name: "n", Type: schema.TypeInt64}},
	}}).Table
	e := coverage.Expectation{
		Sources: []string{"H0", "H1"}, Periods: coverage.Periods{From: "2025-01", To: "2025-03"}, DueDay: 10,
	}
	propose(&catalog.PutDocument{Document: catalog.Document{Kind: coverage.Kind, Table: table.ID, Body: e.Body()}})

	tracker, random, now := coverage.NewTracker(log.Snapshot), rand.New(rand.NewPCG(1, 2)), time.Now()
	for range 400 {
		source, period := fmt.Sprint("H", random.IntN(4)), fmt.Sprint("2025-0", 1+random.IntN(4))
		waiting := slices.DeleteFunc(log.Snapshot().HeldOf(table.ID), func(h *catalog.Held) bool { return h.Rejected })
		if random.IntN(4) == 0 {
			d := catalog.Delivery{ID: schema.NewID(), Table: table.ID, Source: source, Period: period, Named: true}
			copy(d.SHA256[:], d.ID[:])
			commit := catalog.CommitDelivery{Delivery: d, Expect: table.Version, StartedAt: now.UnixMicro()}
			propose(&catalog.HoldDelivery{Commit: commit})
		} else if len(waiting) > 0 && random.IntN(3) == 0 {
			propose(&catalog.DecideDelivery{Delivery: waiting[0].Delivery.ID, Reason: "wrong month"})
		} else if live := log.Snapshot().Slot(table.ID, source, period); len(live) > 0 {
			propose(&catalog.RevertDelivery{Delivery: live[0].ID})
		} else if _, err := log.Commit(t.Context(), table, source, period,
			&storage.Sealed{Delivery: schema.NewID()}); err != nil {
			t.Fatal(err)
		}

		snap := log.Snapshot()
		version := [2]uint64{snap.Index()}
		want := coverage.NewTracker(log.Snapshot).Attendance(snap, version, table, now)
		if diff := cmp.Diff(want, tracker.Attendance(snap, version, table, now)); diff != "" || want == nil {
			t.Fatalf("after a change of %s in %s: %s", source, period, diff)
		}
	}
}

// allocationsAfterLoad counts those of a statement that follows a load, beside a list of hospitals.
func allocationsAfterLoad(t *testing.T, hospitals int) float64 {
	log := catalogtest.New()
	list := &catalog.WriteRecords{}
	e := coverage.Expectation{Periods: coverage.Periods{From: "2025-01", To: "2025-03"}, DueDay: 10}
	for i := range hospitals {
		code := fmt.Sprintf("H%04d", i)
		e.Sources = append(e.Sources, code)
		list.Put = append(list.Put, catalog.Record{Kind: sources.Kind, Name: code, Body: `{"name":"A hospital"}`})
	}
	created, err := log.Propose(t.Context(), &catalog.PutTable{At: 1, Table: schema.Table{
		Name: "labs", Codec: schema.CodecZstd, Columns: []schema.Column{{Name: "n", Type: schema.TypeInt64}},
	}})
	if err != nil {
		t.Fatal(err)
	}
	doc := catalog.Document{Kind: coverage.Kind, Table: created.Table.ID, Body: e.Body()}
	for _, c := range []catalog.Command{list, &catalog.PutDocument{Document: doc}} {
		if _, err := log.Propose(t.Context(), c); err != nil {
			t.Fatal(err)
		}
	}

	tracker, now, loads := coverage.NewTracker(log.Snapshot), time.Now(), 0
	return testing.AllocsPerRun(10, func() { // its first run, which builds the attendance, does not count
		file := &storage.Sealed{Delivery: schema.NewID()}
		if _, err := log.Commit(t.Context(), created.Table, e.Sources[loads], "2025-01", file); err != nil {
			t.Fatal(err)
		}
		loads++
		snap := log.Snapshot()
		if a := tracker.Attendance(snap, [2]uint64{snap.Index()}, created.Table, now); a.Gaps != 3*hospitals-loads {
			t.Fatalf("%d gaps after %d loads", a.Gaps, loads)
		}
	})
}

func TestLoadCostsTheTrackerOneHospital(t *testing.T) {
	if few, many := allocationsAfterLoad(t, 20), allocationsAfterLoad(t, 2000); many > few+few/5 {
		t.Errorf("%.0f allocations beside 20 hospitals, and %.0f beside 2,000", few, many)
	}
}
