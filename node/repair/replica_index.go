package repair

import (
	"maps"
	"math/rand/v2"
	"slices"
	"sync"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// state compares a file's local presence with the placement rule.
type state uint8

const (
	inSync  state = iota // present if and only if assigned to this node
	missing              // assigned to this node but absent
	surplus              // present but not assigned to this node
)

// entry is a missing or surplus replica.
type entry struct {
	storage.Replica
	state state
	round uint64 // the last full reconciliation that saw it
	busy  bool   // being fetched
}

// replicaIndex tracks this node's missing and surplus replicas, and logs every change for peer reports.
type replicaIndex struct {
	node      string
	inventory *storage.Inventory
	isCold    func(*storage.Replica) bool

	mu         sync.Mutex
	placement  rule
	generation uint64 // see ruleHistory
	entries    map[schema.ID]*entry
	totals     [3]amount                     // by state
	ready      []schema.ID                   // fetch queue; may contain stale keys
	failed     []schema.ID                   // awaiting retry
	lost       map[schema.ID]storage.Replica // missing replicas that every source denied having
	dropping   map[schema.ID]bool
	round      uint64
	log        changeLog
	workAdded  signal // fires when there is more to fetch or evict
}

// amount counts files.
type amount struct{ files, bytes int64 }

func (a *amount) add(bytes, sign int64) {
	a.files += sign
	a.bytes += sign * bytes
}

func newReplicaIndex(node string, inventory *storage.Inventory) *replicaIndex {
	return &replicaIndex{
		node:      node,
		inventory: inventory,
		entries:   map[schema.ID]*entry{},
		lost:      map[schema.ID]storage.Replica{},
		dropping:  map[schema.ID]bool{},
		log:       newChangeLog(),
	}
}

// setRule switches the placement rule. Entries keep their state until the next reconciliation.
func (b *replicaIndex) setRule(r rule, generation uint64) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.placement, b.generation = r, generation
}

// begin starts a reconciliation. A full one starts a new round, so that end can remove the entries it did not visit.
func (b *replicaIndex) begin(full bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if full {
		b.round++
	}
}

// end records that the catalog is reconciled up to index under the rule with the given fingerprint.
func (b *replicaIndex) end(full bool, fingerprint, index uint64) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if full {
		for key, e := range b.entries {
			if e.round != b.round {
				b.set(key, &e.Replica, inSync)
			}
		}
	}
	b.log.setReconciled(fingerprint, index)
}

// update recomputes the state of a file that the catalog references.
func (b *replicaIndex) update(c *storage.Replica) {
	place, key := c.PlacementKey(), c.Key()
	b.mu.Lock()
	defer b.mu.Unlock()
	assigned := b.placement.Holds(b.node, place)
	switch has := b.inventory.Has(key) && !b.dropping[key]; {
	case assigned != has && b.isCold(c): // it has no holders, and node/tiering drops what is left
		b.set(key, c, inSync)
	case assigned && !has:
		b.set(key, c, missing)
	case has && !assigned:
		b.set(key, c, surplus)
	default:
		b.set(key, c, inSync)
	}
}

// updateIfTracked is update for a file that the catalog may not reference: it ignores files without an entry.
func (b *replicaIndex) updateIfTracked(c *storage.Replica) {
	b.mu.Lock()
	_, tracked := b.entries[c.Key()]
	b.mu.Unlock()
	if tracked {
		b.update(c)
	}
}

// remove deletes the entry of a file that the catalog no longer references.
func (b *replicaIndex) remove(c *storage.Replica) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.set(c.Key(), c, inSync)
}

// set changes a file's state. The caller must hold mu.
func (b *replicaIndex) set(key schema.ID, c *storage.Replica, s state) {
	e := b.entries[key]
	if e == nil {
		if s == inSync {
			return
		}
		e = &entry{Replica: *c}
		b.entries[key] = e
	}

	e.round = b.round
	if !c.SHA256.IsZero() && e.Replica != *c {
		// A reader does not know the size of a statistics file that it fetches, and no holder confirms a file without.
		if e.state != inSync {
			b.totals[e.state].bytes += c.Bytes - e.Bytes
		}
		e.Replica = *c
	}
	if e.state == s {
		return
	}
	if e.state != inSync {
		b.totals[e.state].add(e.Bytes, -1)
	}

	e.state = s
	delete(b.lost, key)
	b.log.add(key, s)
	if s == inSync {
		delete(b.entries, key)
		return
	}

	b.totals[s].add(e.Bytes, 1)
	if s == missing {
		b.ready = append(b.ready, key)
	}
	b.workAdded.broadcast()
}

// beginFetch claims a missing replica. If none is ready, it returns a channel that is closed when one may be.
func (b *replicaIndex) beginFetch() (c storage.Replica, ok bool, more <-chan struct{}) {
	b.mu.Lock()
	defer b.mu.Unlock()
	for len(b.ready) > 0 {
		at := rand.IntN(len(b.ready)) // spreads the load when nodes miss the same files
		key, last := b.ready[at], len(b.ready)-1
		b.ready[at] = b.ready[last]
		b.ready = b.ready[:last]
		if e := b.entries[key]; e != nil && e.state == missing && !e.busy {
			e.busy = true
			return e.Replica, true, nil
		}
	}
	return c, false, b.workAdded.wait()
}

// endFetch records the outcome of a fetch.
func (b *replicaIndex) endFetch(c *storage.Replica, err error) {
	key := c.Key()
	b.mu.Lock()
	if e := b.entries[key]; e != nil {
		e.busy = false
		if err != nil && e.state == missing {
			b.failed = append(b.failed, key)
			if errs.Is(err, errs.NotFound) {
				b.lost[key] = e.Replica
			}
		}
	}
	b.mu.Unlock()
	if err == nil {
		b.updateIfTracked(c)
	}
}

// retry requeues failed fetches and reports whether there were any.
func (b *replicaIndex) retry() bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	if len(b.failed) == 0 {
		return false
	}
	b.ready = append(b.ready, b.failed...)
	b.failed = nil
	b.workAdded.broadcast()
	return true
}

// retains reports whether a file is present and assigned to this node by its current rule. A peer may drop its own
// replica on that promise; DESIGN.md explains why this is safe.
func (b *replicaIndex) retains(c *storage.Replica) bool {
	place, key := c.PlacementKey(), c.Key()
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.placement.Holds(b.node, place) && b.inventory.Has(key) && !b.dropping[key]
}

// listSurplus returns the surplus replicas if they total more than over bytes, and the current rule generation.
func (b *replicaIndex) listSurplus(over int64) (files []storage.Replica, generation uint64, more <-chan struct{}) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.totals[surplus].bytes <= over {
		return nil, b.generation, b.workAdded.wait()
	}

	for key, e := range b.entries {
		switch {
		case e.state != surplus:
		case b.inventory.Has(key):
			files = append(files, e.Replica)
		default:
			b.set(key, &e.Replica, inSync) // expired and deleted by upkeep
		}
	}
	return files, b.generation, b.workAdded.wait()
}

// beginDrop marks a file as being dropped. It refuses if the rule has changed since the holders were asked.
func (b *replicaIndex) beginDrop(c *storage.Replica, generation uint64) bool {
	key := c.Key()
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.generation != generation || b.placement.Holds(b.node, c.PlacementKey()) {
		return false
	}
	b.dropping[key] = true
	return true
}

// endDrop clears the mark set by beginDrop.
func (b *replicaIndex) endDrop(c *storage.Replica) {
	b.mu.Lock()
	delete(b.dropping, c.Key())
	b.mu.Unlock()
	b.update(c)
}

func (b *replicaIndex) total(s state) amount {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.totals[s]
}

// fetchable counts the missing replicas that are not known to be lost.
func (b *replicaIndex) fetchable() amount {
	b.mu.Lock()
	defer b.mu.Unlock()
	total := b.totals[missing]
	for _, c := range b.lost {
		total.add(c.Bytes, -1)
	}
	return total
}

func (b *replicaIndex) listLost() []storage.Replica {
	b.mu.Lock()
	defer b.mu.Unlock()
	return slices.Collect(maps.Values(b.lost))
}

// reconciledIndex returns the catalog index of the last reconciliation.
func (b *replicaIndex) reconciledIndex() uint64 {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.log.index
}

// updateDelivery calls update for every file of a delivery.
func (b *replicaIndex) updateDelivery(view *catalog.Snapshot, d *catalog.Delivery) {
	if !d.HasFiles() {
		return
	}
	for seg := range view.SegmentsOf(d.ID) {
		if seg.Location == "" {
			c := storage.SegmentReplica(seg)
			b.update(&c)
		}
	}
	b.updateFiles(d, nil)
}

func (b *replicaIndex) updateFiles(d *catalog.Delivery, segments []schema.Segment) {
	for i := range segments {
		c := storage.SegmentReplica(&segments[i])
		c.Table, c.Delivery = d.Table, d.ID
		b.update(&c)
	}
	for _, f := range d.Files {
		c := storage.FileReplica(d.Table, d.ID, storage.FileRef(f))
		b.update(&c)
	}
}
