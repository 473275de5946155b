package tableid

import (
	"math/rand/v2"
	"slices"
	"sync"

	"github.com/assaydb/assay/raft/catalog"
)

// maxGap bounds the random gap of Spread. A wider gap makes collisions rarer, and uses up the 32-bit IDs sooner.
const maxGap = 1 << 12

// Spread returns an unused ID at a random distance above the next free ID, which a plain CREATE TABLE would take.
func Spread(snap *catalog.Snapshot) uint32 { return snap.NextTableID() + 1 + rand.Uint32N(maxGap) }

// Catalog provides the latest snapshot.
type Catalog interface {
	Snapshot() *catalog.Snapshot
}

// Allocator reserves IDs on one node. Each member of the cluster draws from its own lane: of three members, the first
// uses 3, 6, 9 and the second 1, 4, 7. The zero value is ready for concurrent use.
type Allocator struct {
	mu       sync.Mutex
	reserved map[uint32]bool
}

// Reserve returns an unused ID that no other caller holds. self is this node's ID, or empty outside a cluster.
//
// held is 0 at first, and the previous result when the caller tries again. The caller keeps that ID unless a table has
// taken it meanwhile. The last result must be released after the commit, or when the caller gives up.
func (a *Allocator) Reserve(cat Catalog, self string, held uint32) uint32 {
	a.mu.Lock()
	defer a.mu.Unlock()

	snap := cat.Snapshot() // read under the lock, so that it has the table of every ID that was released after a commit
	id := snap.NextTableID()
	if held != 0 {
		if !snap.TableIDTaken(held) {
			return held
		}
		// The rival ignores lanes, as CREATE TABLE does, and may take the next free ID again.
		delete(a.reserved, held)
		id = Spread(snap)
	}

	lane, lanes := laneOf(snap.Members(), self)
	for a.reserved[id] || id%lanes != lane {
		id++
	}
	if a.reserved == nil {
		a.reserved = map[uint32]bool{}
	}
	a.reserved[id] = true
	return id
}

// Release ends a reservation. Releasing 0 does nothing.
func (a *Allocator) Release(id uint32) {
	a.mu.Lock()
	defer a.mu.Unlock()
	delete(a.reserved, id)
}

// laneOf returns a node's position among the members, and their number. A node that is no member may use every ID.
func laneOf(members []catalog.Member, node string) (lane, lanes uint32) {
	position := slices.IndexFunc(members, func(m catalog.Member) bool { return m.ID == node })
	if position < 0 {
		return 0, 1
	}
	return uint32(position), uint32(len(members))
}
