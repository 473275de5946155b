package catalog

import (
	"sync"

	"github.com/assaydb/assay/storage/schema"
)

// mergedCache keeps the unpacked segments of compactions across queries. Unpacking one costs as much as it has
// deliveries, whose liveness must each be looked up. Like a Summary, an item is valid until its partition changes.
type mergedCache struct {
	mu      sync.Mutex
	byGroup map[groupKey]mergedGroup
	parts   int
}

type mergedGroup struct {
	changed  uint64
	segments []*schema.Segment // those with live rows
	parts    int
}

const (
	minCachedParts = 32      // of a group; fewer are quickly unpacked
	maxCachedParts = 1 << 19 // of all groups, at about 150 bytes each
)

func (c *mergedCache) get(k groupKey, changed uint64) ([]*schema.Segment, bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	g, ok := c.byGroup[k]
	return g.segments, ok && g.changed == changed
}

// add caches segments if that pays. Eviction is random, as in summaryCache.
func (c *mergedCache) add(k groupKey, changed uint64, segments []*schema.Segment) {
	g := mergedGroup{changed: changed, segments: segments}
	for _, seg := range segments {
		g.parts += len(seg.Parts)
	}
	if g.parts < minCachedParts {
		return
	}
	for _, seg := range segments {
		seg.Summarize()
	}

	c.mu.Lock()
	defer c.mu.Unlock()
	if c.byGroup == nil {
		c.byGroup = map[groupKey]mergedGroup{}
	}
	c.parts += g.parts - c.byGroup[k].parts
	c.byGroup[k] = g
	for other, evicted := range c.byGroup {
		if c.parts <= maxCachedParts {
			break
		}
		c.parts -= evicted.parts
		delete(c.byGroup, other)
	}
}
