package physical

import (
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/schema"
)

const (
	// maxSynopsisItems bounds the segments and deliveries of a table with a Synopsis. Its first one walks them all.
	maxSynopsisItems = 1 << 18
	// maxSynopses bounds the tables in a SynopsisCache. 2,000 hospitals with five years take about 4 MB.
	maxSynopses = 256
)

// SynopsisCache keeps the latest Synopsis of each table. The zero value is ready for concurrent use.
type SynopsisCache struct {
	mu     sync.Mutex
	tables map[uint32]*cachedSynopsis
}

type cachedSynopsis struct {
	mu     sync.Mutex // held during an update, so that the cards of a dashboard share one
	latest *Synopsis
	index  uint64 // of its snapshot
}

// For returns the synopsis for a scan of the present rows. It returns nil if the scan is better judged by a walk: its
// table is huge, or its predicate names a few sources, a delivery or a segment. c may be nil.
func (c *SynopsisCache) For(n *logical.Scan, snap *catalog.Snapshot, zone *time.Location) *ScanSynopsis {
	t, exists := snap.TableByID(n.Table.ID)
	if c == nil || !exists {
		return nil
	}
	tested, totals := testedColumns(n), snap.Totals(t.ID)
	isUnbounded := func(id uint32) bool { return id == schema.VirtualDeliveryID || id == schema.VirtualSegmentID }
	if totals.Segments+totals.Deliveries > maxSynopsisItems || slices.ContainsFunc(tested, isUnbounded) {
		return nil
	}
	if _, few := fewSources(n, snap, zone); few {
		return nil
	}
	return c.find(snap, t.ID).get(snap, t).under(n, zone, tested)
}

// Clear forgets all tables. Their bounds may come from erased rows.
func (c *SynopsisCache) Clear() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.tables = nil
}

func (c *SynopsisCache) find(snap *catalog.Snapshot, table uint32) *cachedSynopsis {
	c.mu.Lock()
	defer c.mu.Unlock()
	if known := c.tables[table]; known != nil {
		return known
	}

	maps.DeleteFunc(c.tables, func(id uint32, _ *cachedSynopsis) bool {
		_, exists := snap.TableByID(id)
		return !exists || len(c.tables) >= maxSynopses // eviction is random
	})
	if c.tables == nil {
		c.tables = map[uint32]*cachedSynopsis{}
	}
	c.tables[table] = &cachedSynopsis{}
	return c.tables[table]
}

func (c *cachedSynopsis) get(snap *catalog.Snapshot, t *schema.Table) *Synopsis {
	version := synopsisVersion{epoch: snap.Epoch(), patched: snap.PatchedAt(t.ID), definition: t.Version}
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.latest != nil && c.latest.version == version && c.latest.rows == snap.RowsVersion(t.ID) {
		return c.latest
	}

	y := newSynopsis(snap, t.ID, version, c.latest)
	if c.latest == nil || c.latest.version.epoch != version.epoch || c.index < snap.Index() {
		c.latest, c.index = y, snap.Index()
	}
	return y
}
