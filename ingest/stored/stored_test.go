package stored_test

import (
	"testing"

	"github.com/assaydb/assay/ingest/ingesttest"
	"github.com/assaydb/assay/ingest/stored"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

func TestDeliveriesInEveryState(t *testing.T) {
	s := ingesttest.New(t, "id")
	first := s.Send("2025-01", "1,p1,5.0 2,p2,6.0").DeliveryID
	amendment := s.Send("2025-02", "1,p1,5.5").DeliveryID
	held := s.Send("2025-03", "2,other,7.0").DeliveryID
	snap := s.Log.Snapshot()

	for _, c := range []struct {
		name string
		id   schema.ID
		rows string
		held bool
	}{
		{name: "live", id: amendment, rows: "1,p1,5.5"},
		{name: "partly superseded", id: snap.AfterMoves(first), rows: "1,p1,5.0 2,p2,6.0"},
		{name: "held", id: held, rows: "2,other,7.0", held: true},
	} {
		d, h, err := stored.Lookup(snap, c.id)
		if err != nil || (h != nil) != c.held {
			t.Fatalf("%s: held is %v: %v", c.name, h != nil, err)
		}
		if got := s.RowsIn(stored.Segments(snap, c.id)); got != c.rows {
			t.Errorf("%s: got %q, want %q", c.name, got, c.rows)
		}
		if live := stored.LiveSegments(snap, d, 1); (len(live) == 1) == c.held {
			t.Errorf("%s: %d live segments for one row", c.name, len(live))
		}
	}
	if _, err := stored.Find(snap, schema.NewID()); !errs.Is(err, errs.NotFound) {
		t.Errorf("an unknown ID: %v", err)
	}
}
