package catalog_test

import (
	"slices"
	"testing"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/schema"
)

func TestGraft(t *testing.T) {
	backup, later := catalog.New(), catalog.New()
	for _, m := range []*catalog.Machine{backup, later} {
		apply(t, m, &catalog.PutTable{Table: labs("labs")})
		apply(t, m, &catalog.PutTable{Table: labs("list")})
		apply(t, m, commit(1, 10, "H1", "2025-01", day))
		apply(t, m, commit(2, 20, "H1", "2025-01", day))
		apply(t, m, &catalog.WriteRecords{Put: []catalog.Record{{Kind: "token", Name: "eve", Body: "1"}}})
	}
	apply(t, later, commit(1, 30, "H1", "2025-02", 2*day))
	apply(t, later, commit(2, 40, "H1", "2025-01", 2*day))
	apply(t, later, commit(2, 50, "H1", "2025-02", 2*day))
	apply(t, later, compaction(2, 90, 660, map[int]int64{40: 10, 50: 10}))
	apply(t, later, &catalog.PutTable{Table: labs("new_list")})
	apply(t, later, commit(3, 60, "H2", "2025-01", 9*day))
	apply(t, later, &catalog.WriteRecords{Put: []catalog.Record{
		{Kind: "token", Name: "eve"}, {Kind: "token", Name: "ann", Body: "2"}, {Kind: "job", Name: "a", Body: "3"},
	}})

	err := backup.Graft(later.Snapshot(), catalog.Graft{Kinds: []string{"token"}, Tables: []uint32{2, 3}})
	if err != nil {
		t.Fatal(err)
	}
	s := saveAndLoad(t, backup)
	for table, want := range map[uint32][]schema.ID{1: {id(10)}, 2: {id(91)}, 3: {id(60)}} {
		var got []schema.ID
		for seg := range s.Segments(table) {
			got = append(got, seg.ID)
		}
		if !slices.Equal(got, want) {
			t.Errorf("table %d has the segments %v, want %v", table, got, want)
		}
	}

	_, eve := s.Records("token").Get("eve")
	_, ann := s.Records("token").Get("ann")
	if _, job := s.Records("job").Get("a"); eve || !ann || job || s.Index() <= later.Snapshot().Index() {
		t.Errorf("at index %d: eve %t, ann %t, job %t", s.Index(), eve, ann, job)
	}

	// The grafted history goes on like any other.
	apply(t, backup, commit(2, 70, "H1", "2025-01", 10*day))
	apply(t, backup, &catalog.PurgeExpired{Now: 100 * day})
	if rows := saveAndLoad(t, backup).Totals(2).Rows; rows != 20 {
		t.Errorf("the list has %d rows after a correction", rows)
	}
}
