package statistics

import (
	"context"

	"github.com/assaydb/assay/raft/catalog"
)

// maxProbedSegments bounds the statistics that are read to decide on a warning.
const maxProbedSegments = 1024

// probe is the answer of MayHold for one version of a table's segments.
type probe struct {
	epoch, changed uint64
	mayHold        bool
}

// MayHold reports false if the statistics prove that a column is NULL in every live segment.
func (c *Cache) MayHold(ctx context.Context, snap *catalog.Snapshot, table, column uint32) bool {
	if snap.Totals(table).Segments > maxProbedSegments {
		return true
	}
	key := columnKey{table, column}
	c.mu.Lock()
	known, ok := c.probes[key]
	c.mu.Unlock()
	if ok && known.epoch == snap.Epoch() && known.changed == snap.TableChanged(table) {
		return known.mayHold
	}

	known = probe{epoch: snap.Epoch(), changed: snap.TableChanged(table)}
	for seg := range snap.Segments(key.table) {
		columns, ok := c.segmentColumns(ctx, seg)
		if !ok {
			return true
		}
		if columns[key.column].hasValues {
			known.mayHold = true
			break
		}
	}

	c.mu.Lock()
	defer c.mu.Unlock()
	if c.probes == nil || len(c.probes) > maxCachedStats {
		c.probes = map[columnKey]probe{}
	}
	c.probes[key] = known
	return known.mayHold
}
