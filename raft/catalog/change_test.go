package catalog_test

import (
	"bytes"
	"testing"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/errs"
)

func rowsAt(t *testing.T, m *catalog.Machine, restored uint64) (rows int64) {
	t.Helper()
	s, err := m.Snapshot().At(m.Snapshot().Index() - restored)
	if err != nil {
		t.Fatal(err)
	}
	for seg := range s.Segments(1) {
		rows += seg.Rows
	}
	return rows
}

// A rewrite inherits the slot, content and ledger of its original, and either can be restored.
func TestChangedRows(t *testing.T) {
	m := withTable(t)
	first := commit(1, 10, "H1", "2025-01", 9*day)
	first.Delivery.RecordsIn, first.Delivery.Rejected = 12, 2
	apply(t, m, first)
	apply(t, m, commit(1, 11, "", "", 9*day))
	res := apply(t, m, changing(1, 70, 10, 4))
	if res.Change == nil || res.Change.Deliveries != 1 || res.Change.Index != m.Snapshot().Index() {
		t.Fatalf("%+v", res.Change)
	}

	d, _ := m.Snapshot().Delivery(id(71))
	if d.Accepted != 6 || d.Deleted != 4 || d.RecordsIn != 12 || d.Rejected != 2 || d.Changed != id(70) ||
		d.Source != "H1" || d.SHA256 != digest(10) {
		t.Fatalf("%+v", d)
	}
	if now, before := rowsAt(t, m, 0), rowsAt(t, m, 1); now != 16 || before != 20 {
		t.Fatalf("%d rows now, %d before", now, before)
	}
	if res := apply(t, m, commit(1, 12, "H1", "2025-01", 9*day)); res.Duplicate { // different content
		t.Fatal("another file is taken for the changed one")
	}

	apply(t, m, &catalog.RevertDelivery{Delivery: id(12), At: 9 * day})
	again := commit(1, 13, "H1", "2025-01", 9*day)
	again.Delivery.SHA256 = digest(10)
	if res := apply(t, m, again); !res.Duplicate || res.Delivery.ID != id(71) {
		t.Fatalf("the file sent again brings deleted rows back: %+v", res.Delivery)
	}

	apply(t, m, changing(1, 80, 11, 10)) // all of its rows
	if rowsAt(t, m, 0) != 6 {
		t.Fatal(rowsAt(t, m, 0))
	}

	apply(t, m, &catalog.RevertDelivery{Delivery: id(80), At: 9 * day})
	apply(t, m, &catalog.RevertDelivery{Delivery: id(70), At: 9 * day})
	if c, _ := m.Snapshot().Change(id(70)); rowsAt(t, m, 0) != 20 || c.Reverted == 0 ||
		len(m.Snapshot().Changes(1)) != 2 {
		t.Fatalf("%d rows, %+v", rowsAt(t, m, 0), c)
	}
}

func TestRefusedChanges(t *testing.T) {
	m := withTable(t)
	apply(t, m, commit(1, 10, "H1", "2025-01", 9*day))
	apply(t, m, commit(1, 11, "H1", "2025-01", 9*day)) // replaces it
	bad := map[string]*catalog.ChangeRows{
		"rows-changed": changing(1, 70, 10, 4), "rows-not-conserved": changing(1, 70, 11, 4),
		"unknown-table": changing(2, 70, 11, 4), "bad-change": changing(1, 70, 11, 4),
		"table-changed": changing(1, 70, 11, 4), "delivery-exists": changing(1, 70, 11, 4),
		"stale-load": changing(1, 70, 11, 4),
	}
	bad["rows-not-conserved"].Rewrites[0].Deleted = 3
	bad["bad-change"].Rewrites = nil
	bad["table-changed"].Expect = 2
	bad["delivery-exists"].Rewrites[0].ID = id(10)
	bad["stale-load"].StartedAt = 7 * day
	before := m.Snapshot().StateHash()
	for code, c := range bad {
		if _, err := m.Apply(catalog.Encode(c)); errs.As(err) == nil || errs.As(err).Code != code {
			t.Errorf("%s: %v", code, err)
		}
	}

	if m.Snapshot().StateHash() != before {
		t.Fatal("a refused change changed something")
	}

	apply(t, m, changing(1, 70, 11, 4))
	apply(t, m, commit(1, 12, "H1", "2025-01", 9*day))
	if _, err := m.Apply(catalog.Encode(&catalog.RevertDelivery{Delivery: id(70), At: 9 * day})); !errs.Is(err,
		errs.Conflict) {
		t.Fatalf("a change under a newer file was reverted: %v", err)
	}
}

// Amendments and change records survive a restart.
func TestChangesInSnapshots(t *testing.T) {
	m := withTable(t)
	apply(t, m, commit(1, 10, "H1", "2025-01", 9*day))
	apply(t, m, changing(1, 70, 10, 4))
	b := save(t, m)
	golden(t, "snapshot-changed", b)
	if b[8] != 6 {
		t.Fatalf("version %d", b[8])
	}

	other := catalog.New()
	if err := other.Load(bytes.NewReader(b)); err != nil {
		t.Fatal(err)
	}
	if all := other.Snapshot().ChangedBy(id(70)); len(all) != 1 || all[0].Deleted != 4 ||
		other.Snapshot().StateHash() != m.Snapshot().StateHash() {
		t.Fatalf("%+v", all)
	}
	apply(t, other, &catalog.RevertDelivery{Delivery: id(70), At: 9 * day})
}
