package catalog_test

import (
	"testing"

	"github.com/assaydb/assay/raft/catalog"
)

// Each command runs on its own day. Noon of that day must show what the command left, or fail once that is purged.
func TestAtTime(t *testing.T) {
	m := catalog.New()
	apply(t, m, &catalog.WriteRecords{Put: []catalog.Record{{Kind: "user", Name: "ann", Body: "{}"}}})
	commands := []catalog.Command{
		&catalog.PutTable{Table: labs("labs"), At: day},
		commit(1, 10, "H1", "2025-01", 2*day),
		&catalog.HoldDelivery{Commit: *commit(1, 20, "H2", "2025-01", 3*day), Reason: "rows", At: 3 * day},
		&catalog.DecideDelivery{Delivery: id(20), Approve: true, At: 4 * day},
		&catalog.PutTable{Table: view("sick", "SELECT 1"), At: 5 * day},
		&catalog.PutTable{Table: view("sick", "SELECT 2"), Expect: 1, At: 6 * day},
		&catalog.RevertDelivery{Delivery: id(10), At: 7 * day},
		commit(1, 30, "H3", "2025-01", 8*day),
		&catalog.DropTable{Name: "sick", At: 9 * day},
	}
	var indexes []uint64
	for _, c := range commands {
		indexes = append(indexes, apply(t, m, c).Index)
	}
	indexes[1] = indexes[2] // holding a delivery changes no table

	check := func(firstDay int) {
		t.Helper()
		for i, want := range indexes {
			snap, err := m.Snapshot().AtTime(int64(i+1)*day + day/2)
			switch {
			case i+1 < firstDay && code(err) != "history-expired":
				t.Errorf("day %d is purged, but gives %v", i+1, err)
			case i+1 >= firstDay && (err != nil || snap.Index() != want):
				t.Errorf("day %d: want index %d, got %v, %v", i+1, want, snap, err)
			}
		}
	}
	check(1)
	indexes[8] = apply(t, m, &catalog.PurgeExpired{Now: 14*day + 1}).Index
	check(7)
	apply(t, m, commit(1, 40, "H4", "2025-01", 15*day))
	check(8) // nothing tells any more when on day 7 the revert came
}
