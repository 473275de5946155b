package tableid_test

import (
	"testing"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/catalog/catalogtest"
	"github.com/assaydb/assay/raft/tableid"
	"github.com/assaydb/assay/storage/schema"
)

func propose(t *testing.T, log *catalogtest.Log, c catalog.Command) {
	t.Helper()
	if _, err := log.Propose(t.Context(), c); err != nil {
		t.Fatal(err)
	}
}

func TestMembersNeverReserveTheSameID(t *testing.T) {
	log, nodes := catalogtest.New(), []string{"a", "b", "c"}
	for _, node := range nodes {
		propose(t, log, &catalog.PutMember{Member: catalog.Member{ID: node}})
	}

	holders := map[uint32]string{}
	for _, node := range nodes {
		var ids tableid.Allocator
		for range 10 {
			id := ids.Reserve(log, node, 0)
			if id == 0 || holders[id] != "" {
				t.Fatalf("node %s got ID %d, which %q holds", node, id, holders[id])
			}
			holders[id] = node
		}
	}
}

func TestReservationLastsUntilReleasedOrTaken(t *testing.T) {
	log := catalogtest.New()
	var ids tableid.Allocator
	want := func(held, want uint32) {
		t.Helper()
		if got := ids.Reserve(log, "", held); got != want {
			t.Fatalf("holding %d: got %d, want %d", held, got, want)
		}
	}
	want(0, 1)
	want(0, 2)
	want(1, 1)
	ids.Release(2)
	want(0, 2)
	ids.Release(2)

	columns := []schema.Column{{ID: 1, Name: "n", Type: schema.Type{Kind: schema.Int64}}}
	propose(t, log, &catalog.PutTable{Table: schema.Table{Name: "rival", Codec: "zstd", Columns: columns, NextColumn: 2}})
	if got, next := ids.Reserve(log, "", 1), log.Snapshot().NextTableID(); got <= next {
		t.Errorf("after losing its ID, the caller got %d; the next CREATE TABLE takes %d", got, next)
	}
}
