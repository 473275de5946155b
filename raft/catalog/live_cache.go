package catalog

import (
	"slices"
	"sync"
)

// liveCache lists the live groups of partitions that consist mostly of others. The inputs of a compaction stay in the
// index until retention expires, and every query would look each of them up. Like a Summary, an item is valid until its
// partition changes.
type liveCache struct {
	mu          sync.Mutex
	byPartition map[uint32]liveGroups
	groups      int
}

type liveGroups struct {
	changed uint64
	entries []entryKey // not their offsets, which a purge changes
}

const (
	minSkippedGroups = 32      // fewer are quickly looked up
	maxCachedGroups  = 1 << 20 // of all partitions
)

// get may be called on nil.
func (c *liveCache) get(p partition, index uint64) ([]entryKey, bool) {
	if c == nil || p.changed > index {
		return nil, false
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	g, ok := c.byPartition[p.number]
	return g.entries, ok && g.changed == p.changed
}

// add caches a copy of the list if that pays. Eviction is random, as in summaryCache.
func (c *liveCache) add(p partition, index uint64, live []entryKey, skipped int) {
	if c == nil || p.changed > index || skipped < max(minSkippedGroups, len(live)) {
		return
	}

	c.mu.Lock()
	defer c.mu.Unlock()
	if c.byPartition == nil {
		c.byPartition = map[uint32]liveGroups{}
	}
	c.groups += len(live) - len(c.byPartition[p.number].entries)
	c.byPartition[p.number] = liveGroups{p.changed, slices.Clone(live)}
	for other, evicted := range c.byPartition {
		if c.groups+len(c.byPartition) <= maxCachedGroups {
			break
		}
		c.groups -= len(evicted.entries)
		delete(c.byPartition, other)
	}
}
