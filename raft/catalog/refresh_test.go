package catalog_test

import (
	"bytes"
	"errors"
	"maps"
	"testing"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

func sampleRefresh() *catalog.RefreshSummary {
	def := labs("monthly")
	def.ID, def.Version, def.Summary = 1, 1, true
	return &catalog.RefreshSummary{
		Table: def, Expect: 1, After: 1, Read: 1, State: "{}", At: day,
		Parts: []catalog.CommitDelivery{*commit(1, 3, "", "2025-01", day)}, Retire: []schema.ID{id(1), id(2)},
	}
}

func TestRefreshIsAtomicAndOutlastsRetention(t *testing.T) {
	m := catalog.New()
	expect := func(c catalog.Command, code string) {
		t.Helper()
		before := m.StateHash()
		_, err := m.Apply(catalog.Encode(c))
		if (err == nil) != (code == "") || err != nil && (errs.As(err).Code != code || m.StateHash() != before) {
			t.Fatalf("got %v, want %q and no change after a refusal", err, code)
		}
	}

	create := sampleRefresh()
	create.Expect, create.Read, create.Retire = 0, 0, nil
	create.Parts = []catalog.CommitDelivery{*commit(1, 1, "", "2025-01", day), *commit(1, 2, "", "2025-02", day)}
	expect(create, "")

	broken := sampleRefresh()
	broken.Parts = append(broken.Parts, *commit(1, 4, "", "2025-01", day))
	expect(broken, "bad-refresh")
	expect(sampleRefresh(), "")
	expect(sampleRefresh(), "summary-changed")
	expect(commit(1, 5, "H1", "2025-01", day), "materialized-view")
	if past, _ := m.Snapshot().At(1); past.LastRefresh(1) != (catalog.Refresh{Committed: 1}) {
		t.Errorf("at index 1: %v", past.LastRefresh(1))
	}

	expect(&catalog.PurgeExpired{Now: 100 * day}, "")
	var saved bytes.Buffer
	loaded := catalog.New()
	if err := errors.Join(m.Snapshot().Save(&saved), loaded.Load(&saved)); err != nil {
		t.Fatal(err)
	}
	snap, want := loaded.Snapshot(), map[catalog.Slot]uint64{{Period: "2025-01"}: 2, {Period: "2025-02"}: 2}
	if got := snap.SlotsChanged(1, 1); !maps.Equal(got, want) || snap.Totals(1).Deliveries != 1 ||
		snap.LastRefresh(1) != (catalog.Refresh{Read: 1, Committed: 2}) {
		t.Errorf("changed %v, totals %v, refresh %v", got, snap.Totals(1), snap.LastRefresh(1))
	}
}
