package catalog_test

import (
	"bytes"
	"reflect"
	"testing"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

func saveAndLoad(t *testing.T, m *catalog.Machine) *catalog.Snapshot {
	t.Helper()
	var saved bytes.Buffer
	if err := m.Snapshot().Save(&saved); err != nil {
		t.Fatal(err)
	}
	back := catalog.New()
	if err := back.Load(&saved); err != nil || back.Snapshot().StateHash() != m.Snapshot().StateHash() {
		t.Fatalf("the state did not come back: %v", err)
	}
	return back.Snapshot()
}

func TestColdMarks(t *testing.T) {
	m := catalog.New()
	for _, c := range []struct {
		mark          catalog.ColdMark
		first, second bool
	}{
		{catalog.ColdMark{Segments: []schema.ID{id(1), id(3)}}, true, false},
		{catalog.ColdMark{All: true, Shortage: 4711}, true, true},
		{catalog.ColdMark{}, false, false},
	} {
		apply(t, m, &catalog.WriteRecords{Put: []catalog.Record{c.mark.Record(id(9))}})
		s := saveAndLoad(t, m)
		if got, marked := s.ColdMark(id(9)); !reflect.DeepEqual(got, c.mark) || marked != c.first {
			t.Errorf("%+v came back as %+v", c.mark, got)
		}
		if s.IsCold(id(9), id(1)) != c.first || s.IsCold(id(9), id(2)) != c.second || s.IsCold(id(8), id(1)) ||
			s.HasCold() != c.first {
			t.Errorf("%+v covers the wrong segments", c.mark)
		}
	}
}

func TestRetirePeriods(t *testing.T) {
	m := catalog.New()
	apply(t, m, &catalog.PutTable{Table: labs("labs")})
	apply(t, m, &catalog.PutTable{Table: labs("other")})
	apply(t, m, commit(1, 10, "H1", "2025-01", day))
	apply(t, m, commit(1, 20, "H1", "2025-01", 2*day)) // a correction
	apply(t, m, commit(1, 30, "H1", "2025-02", 3*day))
	apply(t, m, commit(2, 40, "H1", "2025-01", 4*day))
	apply(t, m, compaction(1, 90, 660, map[int]int64{20: 10, 30: 10}))
	apply(t, m, &catalog.PutDocument{Document: catalog.Document{Kind: catalog.LifecycleKind, Table: 1, Body: "old"}})

	retire := &catalog.RetirePeriods{
		Table: 1, Deliveries: []schema.ID{id(10), id(20), id(20), id(40), id(90), id(99)},
		Expect: "old", Rule: "new", At: 10 * day,
	}
	apply(t, m, retire)
	s := saveAndLoad(t, m)
	for n, live := range map[int]bool{10: false, 20: false, 30: true, 40: true, 90: true} {
		if d, _ := s.Delivery(id(n)); (d.Removed == 0) != live {
			t.Errorf("entry %d was removed at %d", n, d.Removed)
		}
	}
	if rows := s.Totals(1).Rows; rows != 10 {
		t.Errorf("%d rows are left", rows)
	}

	retire.Deliveries = []schema.ID{id(30)}
	if _, err := m.Apply(catalog.Encode(retire)); !errs.Is(err, errs.Conflict) || m.Snapshot().Totals(1).Rows != 10 {
		t.Errorf("under a rule that has changed: %v", err)
	}
}
