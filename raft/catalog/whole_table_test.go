package catalog_test

import (
	"testing"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/errs"
)

func wantRefused(t *testing.T, m *catalog.Machine, c catalog.Command, code string) {
	t.Helper()
	before := m.Snapshot().StateHash()
	_, err := m.Apply(catalog.Encode(c))
	if e := errs.As(err); e == nil || e.Code != code || m.Snapshot().StateHash() != before {
		t.Errorf("%+v: got %v, want %s and no change", c, err, code)
	}
}

func TestRenameTables(t *testing.T) {
	m := catalog.New()
	for _, name := range []string{"a", "b", "c"} {
		apply(t, m, &catalog.PutTable{Table: labs(name)})
	}
	before := apply(t, m, commit(1, 10, "H1", "2025-01", day)).Index
	rename := func(list ...catalog.Rename) *catalog.RenameTables {
		return &catalog.RenameTables{Renames: list, At: 2 * day}
	}
	to := func(table uint32, name string) catalog.Rename {
		return catalog.Rename{Table: table, Expect: 1, Name: name}
	}

	wantRefused(t, m, rename(to(1, "d"), to(2, "C")), "table-exists")
	wantRefused(t, m, rename(to(1, "d"), to(2, "D")), "table-exists")
	wantRefused(t, m, rename(catalog.Rename{Table: 1, Expect: 2, Name: "d"}), "table-changed")
	swap := rename(to(1, "b"), to(2, "a"))
	swap.Records.Versions = []catalog.KindVersion{{Kind: "access", Version: 1}}
	wantRefused(t, m, swap, "records-changed")

	swap.Records = catalog.WriteRecords{Put: []catalog.Record{{Kind: "access", Name: "x", Body: "1"}}}
	index := apply(t, m, swap).Index
	s := saveAndLoad(t, m)
	past, _ := s.At(before)
	now, _ := s.Table("b")
	then, _ := past.Table("b")
	if index != before+1 || s.Records("access").Version() != index || now.ID != 1 || then.ID != 2 {
		t.Errorf("at index %d, b is %+v and was %+v", index, now, then)
	}
	if former := s.FormerDefinitions(1); len(former) != 1 || former[0].Name != "a" {
		t.Errorf("the former definitions are %v", former)
	}

	apply(t, m, &catalog.PurgeExpired{Now: 1000 * day})
	if s = saveAndLoad(t, m); s.Totals(1).Rows != 10 || len(s.Tables()) != 3 {
		t.Errorf("a purge of the old names leaves %+v", s.Totals(1))
	}
}

func TestTruncateTable(t *testing.T) {
	m := catalog.New()
	apply(t, m, &catalog.PutTable{Table: labs("labs")})
	apply(t, m, commit(1, 10, "H1", "2025-01", day))
	apply(t, m, commit(1, 20, "H1", "2025-01", 2*day)) // a correction
	apply(t, m, commit(1, 30, "H1", "2025-02", 3*day))
	before := apply(t, m, compaction(1, 90, 660, map[int]int64{20: 10, 30: 10})).Index

	wantRefused(t, m, &catalog.TruncateTable{Table: 1, Expect: 2}, "table-changed")
	apply(t, m, &catalog.TruncateTable{Table: 1, Expect: 1, At: 10 * day})
	s := saveAndLoad(t, m)
	if past, _ := s.At(before); s.Totals(1).Rows != 0 || past.Totals(1).Rows != 20 {
		t.Errorf("there are %+v, and there were %+v", s.Totals(1), past.Totals(1))
	}

	again := commit(1, 40, "H1", "2025-02", 11*day)
	again.Delivery.SHA256 = commit(1, 30, "H1", "2025-02", 3*day).Delivery.SHA256
	if res := apply(t, m, again); res.Duplicate || m.Snapshot().Totals(1).Rows != 10 {
		t.Errorf("the same file again: %+v", res)
	}
}

func TestReplaceTable(t *testing.T) {
	m := catalog.New()
	apply(t, m, &catalog.PutTable{Table: labs("labs")})
	before := apply(t, m, commit(1, 10, "H1", "2025-01", day)).Index
	def, err := m.Snapshot().DefineReplacement(new(labs("labs")))
	if err != nil {
		t.Fatal(err)
	}
	replace := &catalog.ReplaceTable{Table: 1, Expect: 1, Commit: *commit(def.ID, 20, "", "", 2*day)}
	replace.Commit.Table, replace.Commit.Expect = def, 0

	faulty := *replace
	faulty.Commit.Delivery.Accepted++
	wantRefused(t, m, &faulty, "rows-not-conserved")
	index := apply(t, m, replace).Index
	wantRefused(t, m, replace, "unknown-table")

	s := saveAndLoad(t, m)
	past, _ := s.At(before)
	now, _ := s.Table("labs")
	then, _ := past.Table("labs")
	if old, _ := s.Delivery(id(10)); index != before+1 || now.ID != def.ID || then.ID != 1 || old.Removed != index {
		t.Errorf("at index %d, labs is %+v and was %+v", index, now, then)
	}
	if purged := apply(t, m, &catalog.PurgeExpired{Now: 1000 * day}).Purged; len(purged) != 1 || purged[0].Table != 1 {
		t.Errorf("a purge removes %+v", purged)
	}
}
