package ingest

import (
	"math/rand/v2"
	"slices"
	"sync"

	"github.com/assaydb/assay/raft/catalog"
)

// tableIDs reserves IDs for tables that loads are creating. Segments are written under the ID before the commit, so
// losing it to another table would mean writing them again.
//
// The catalog accepts any unused ID, so no coordination is needed: of three members, the first uses 3, 6, 9, the second
// 1, 4, 7, and each skips the IDs of its own running loads.
type tableIDs struct {
	mu       sync.Mutex
	reserved map[uint32]bool
}

// maxIDGap bounds the random gap that a load leaves after losing its ID to CREATE TABLE or an older release, both of
// which take the next free one.
const maxIDGap = 1 << 10

// reserve returns an ID at least gap above the next free one.
func (t *tableIDs) reserve(cfg *Config, gap uint32) uint32 {
	t.mu.Lock()
	defer t.mu.Unlock()

	snap := cfg.Catalog.Snapshot() // under the lock, so that it includes every released ID
	lane, lanes := 0, 1
	if members := snap.Members(); cfg.Cluster != nil && len(members) > 1 {
		isSelf := func(m catalog.Member) bool { return m.ID == cfg.Cluster.Self() }
		lane, lanes = max(0, slices.IndexFunc(members, isSelf)), len(members)
	}

	id := snap.NextTableID() + gap
	for t.reserved[id] || int(id)%lanes != lane {
		id++
	}
	if t.reserved == nil {
		t.reserved = map[uint32]bool{}
	}
	t.reserved[id] = true
	return id
}

func (t *tableIDs) release(id uint32) {
	t.mu.Lock()
	defer t.mu.Unlock()
	delete(t.reserved, id)
}

// newTableID returns the ID of the table that this load creates. It stays the same unless another table takes it.
func (ld *load) newTableID(snap *catalog.Snapshot) uint32 {
	ids, cfg := &ld.loader.tableIDs, &ld.loader.cfg
	if ld.tableID == 0 {
		ld.tableID = ids.reserve(cfg, 0)
	} else if snap.TableIDTaken(ld.tableID) {
		ids.release(ld.tableID)
		ld.tableID = ids.reserve(cfg, 1+rand.Uint32N(maxIDGap))
	}
	return ld.tableID
}
