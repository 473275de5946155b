package repair

import (
	"bytes"
	"crypto/sha256"
	"testing"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/placement"
	"github.com/assaydb/assay/storage"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/storagetest"
)

// TestNoDropAfterTheRuleChanged holds the promise that DESIGN.md builds on: between the question to others and the
// drop, the rule of this node must not have changed, not even there and back.
func TestNoDropAfterTheRuleChanged(t *testing.T) {
	store, err := storage.Open(storage.Config{Dir: "/data", FS: storagetest.NewDisk("/data")})
	if err != nil {
		t.Fatal(err)
	}

	inventory, err := store.Inventory()
	if err != nil {
		t.Fatal(err)
	}

	with := rule{Rule: placement.New([]catalog.Member{{ID: "n1"}}, 1), fingerprint: 1}
	without := rule{Rule: placement.New([]catalog.Member{{ID: "n2"}}, 1), fingerprint: 2}
	c := &storage.Replica{Segment: schema.NewID()}
	b := newReplicaIndex("n1", inventory)
	b.setRule(without, 1)
	_, items, _ := b.listSurplus(-1)
	b.setRule(with, 2)
	if b.beginDrop(c, items) {
		t.Error("a file that belongs here by now was dropped")
	}

	b.setRule(without, 3)
	if b.beginDrop(c, items) {
		t.Error("others were asked under a rule that has gone and come back since")
	}
	if _, items, _ = b.listSurplus(-1); !b.beginDrop(c, items) {
		t.Error("a file that belongs elsewhere stays")
	}
	if b.retains(c) {
		t.Error("a file that is being dropped is promised to others")
	}
}

func TestCatalogCompletesAFetchedStatisticsFile(t *testing.T) {
	store, err := storage.Open(storage.Config{Dir: "/data", FS: storagetest.NewDisk("/data")})
	if err != nil {
		t.Fatal(err)
	}
	inventory, err := store.Inventory()
	if err != nil {
		t.Fatal(err)
	}

	body := []byte("statistics")
	fetched := storage.Replica{Table: 1, Delivery: schema.NewID(), File: "stats"}
	described := fetched
	described.Bytes, described.SHA256 = int64(len(body)), sha256.Sum256(body)
	if err := store.Receive(t.Context(), described, bytes.NewReader(body)); err != nil {
		t.Fatal(err)
	}

	b := newReplicaIndex("n1", inventory)
	b.isCold = func(*storage.Replica) bool { return false }
	b.setRule(rule{Rule: placement.New([]catalog.Member{{ID: "n2"}}, 1), fingerprint: 1}, 1)
	for _, c := range []storage.Replica{fetched, described, fetched} {
		b.update(&c)
	}
	files, _, _ := b.listSurplus(-1)
	if len(files) != 1 || files[0] != described || b.total(surplus) != (amount{1, described.Bytes}) {
		t.Errorf("a drain would ask the holders for %+v, of %+v in all", files, b.total(surplus))
	}
}
