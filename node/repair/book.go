package repair

import (
	"math/rand/v2"
	"sync"

	"github.com/assaydb/assay/storage"
	"github.com/assaydb/assay/storage/schema"
)

// state is how a file stands to the rule.
type state uint8

const (
	settled state = iota // here and meant to be, or neither
	lacking              // meant to be here
	extra                // here, and belongs elsewhere
)

// entry is a file that is not settled.
type entry struct {
	storage.Replica
	state state
	round uint64 // of the comparison that saw it last
	busy  bool   // being fetched
}

// book is what this node should have and has not, and what it has and should not. Other nodes are told all changes.
type book struct {
	node      string
	inventory *storage.Inventory

	mu       sync.Mutex
	place    rule
	number   uint64 // of place, see rules
	entries  map[schema.ID]*entry
	totals   [3]amount   // by state
	ready    []schema.ID // to be fetched; may hold what is settled by now
	failed   []schema.ID // to be fetched later
	dropping map[schema.ID]bool
	round    uint64
	news     news
	more     signal // ready or extra grew
}

// amount counts files.
type amount struct{ files, bytes int64 }

func (a *amount) add(bytes, sign int64) {
	a.files += sign
	a.bytes += sign * bytes
}

func newBook(node string, inventory *storage.Inventory) *book {
	return &book{
		node: node, inventory: inventory, entries: map[schema.ID]*entry{}, dropping: map[schema.ID]bool{}, news: newNews(),
	}
}

// rule takes over another placement rule. What is noted stands until the next comparison.
func (b *book) rule(r rule, number uint64) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.place, b.number = r, number
}

// begin starts a comparison; those of everything have a number of their own, by which end finds what is not wanted any more.
func (b *book) begin(whole bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if whole {
		b.round++
	}
}

// end notes that everything up to a catalog index was compared under a rule.
func (b *book) end(whole bool, mark, index uint64) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if whole {
		for key, e := range b.entries {
			if e.round != b.round {
				b.set(key, &e.Replica, settled)
			}
		}
	}
	b.news.compared(mark, index)
}

// look finds out how a file that the catalog wants stands, and notes it.
func (b *book) look(c *storage.Replica) {
	place, key := c.PlacementKey(), c.Key()
	b.mu.Lock()
	defer b.mu.Unlock()
	should := b.place.Holds(b.node, place)
	switch has := b.inventory.Has(key) && !b.dropping[key]; {
	case should && !has:
		b.set(key, c, lacking)
	case has && !should:
		b.set(key, c, extra)
	default:
		b.set(key, c, settled)
	}
}

// lookAgain is look for a file that may not be wanted: only one that was noted is looked at.
func (b *book) lookAgain(c *storage.Replica) {
	b.mu.Lock()
	_, noted := b.entries[c.Key()]
	b.mu.Unlock()
	if noted {
		b.look(c)
	}
}

// forget settles a file that nobody wants any more.
func (b *book) forget(c *storage.Replica) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.set(c.Key(), c, settled)
}

// set changes a file's state. mu is held.
func (b *book) set(key schema.ID, c *storage.Replica, s state) {
	e := b.entries[key]
	if e == nil {
		if s == settled {
			return
		}
		e = &entry{Replica: *c}
		b.entries[key] = e
	}
	e.round = b.round
	if e.state == s {
		return
	}
	if e.state != settled {
		b.totals[e.state].add(e.Bytes, -1)
	}
	e.state = s
	b.news.add(key, s)
	if s == settled {
		delete(b.entries, key)
		return
	}
	b.totals[s].add(e.Bytes, 1)
	if s == lacking {
		b.ready = append(b.ready, key)
	}
	b.more.tell()
}

// next takes a file that is to be fetched; when there is none, more is closed once there may be.
func (b *book) next() (c storage.Replica, ok bool, more <-chan struct{}) {
	b.mu.Lock()
	defer b.mu.Unlock()
	for len(b.ready) > 0 {
		at := rand.IntN(len(b.ready)) // so that nodes that lack the same files do not all ask the same node first
		key, last := b.ready[at], len(b.ready)-1
		b.ready[at] = b.ready[last]
		b.ready = b.ready[:last]
		if e := b.entries[key]; e != nil && e.state == lacking && !e.busy {
			e.busy = true
			return e.Replica, true, nil
		}
	}
	return c, false, b.more.wait()
}

// fetched notes how fetching a file ended.
func (b *book) fetched(c *storage.Replica, err error) {
	key := c.Key()
	b.mu.Lock()
	if e := b.entries[key]; e != nil {
		e.busy = false
		if err != nil && e.state == lacking {
			b.failed = append(b.failed, key)
		}
	}
	b.mu.Unlock()
	if err == nil {
		b.lookAgain(c)
	}
}

// retry makes what failed ready again and reports whether there was anything.
func (b *book) retry() bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	if len(b.failed) == 0 {
		return false
	}
	b.ready = append(b.ready, b.failed...)
	b.failed = nil
	b.more.tell()
	return true
}

// keeps reports whether a file is here to stay: another node may drop its own then. So it must be meant to be here by the rule that
// this node follows now; DESIGN.md says why that is enough.
func (b *book) keeps(c *storage.Replica) bool {
	place, key := c.PlacementKey(), c.Key()
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.place.Holds(b.node, place) && b.inventory.Has(key) && !b.dropping[key]
}

// spare lists the files that belong elsewhere if they have more than some bytes, with the number of the rule that says so.
func (b *book) spare(over int64) (files []storage.Replica, number uint64, more <-chan struct{}) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.totals[extra].bytes <= over {
		return nil, b.number, b.more.wait()
	}
	for key, e := range b.entries {
		switch {
		case e.state != extra:
		case b.inventory.Has(key):
			files = append(files, e.Replica)
		default:
			b.set(key, &e.Replica, settled) // upkeep deleted it: it is past retention
		}
	}
	return files, b.number, b.more.wait()
}

// drop begins to drop a file, unless the rule has changed since others were asked.
func (b *book) drop(c *storage.Replica, number uint64) bool {
	key := c.Key()
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.number != number || b.place.Holds(b.node, c.PlacementKey()) {
		return false
	}
	b.dropping[key] = true
	return true
}

// dropped ends it.
func (b *book) dropped(c *storage.Replica) {
	b.mu.Lock()
	delete(b.dropping, c.Key())
	b.mu.Unlock()
	b.look(c)
}

func (b *book) total(s state) amount {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.totals[s]
}
