package planner

import (
	"context"

	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/raft/catalog"
)

// maxProbedSegments bounds the statistics that are read to decide on a warning.
const maxProbedSegments = 1024

// probe is the answer of mayHold at one catalog index.
type probe struct {
	index   uint64
	mayHold bool
}

// mayHold implements bind.Binder.MayHold.
func (s *execution) mayHold(scan *logical.Scan, column uint32) bool {
	if t := s.temporaryTables().Get(scan.Table.Name); t != nil && scan.Table.ID == 0 {
		return t.Rows.HasValues(t.Def.ColumnByID(column))
	}

	snap := s.snap
	if scan.Version != 0 {
		var err error
		if snap, err = snap.At(scan.Version); err != nil {
			return true
		}
	}
	if s.statistics.files == nil || scan.Table.IsAttached() {
		return true
	}
	return s.statistics.mayHold(s.ctx, snap, columnKey{scan.Table.ID, column})
}

// mayHold reports false if the statistics prove that a column is NULL in every live segment.
func (c *statsCache) mayHold(ctx context.Context, snap *catalog.Snapshot, key columnKey) bool {
	c.mu.Lock()
	known, ok := c.probes[key]
	c.mu.Unlock()
	if ok && known.index == snap.Index() {
		return known.mayHold
	}

	known = probe{index: snap.Index()}
	read := 0
	for seg := range snap.Segments(key.table) {
		columns, ok := c.segmentColumns(ctx, seg)
		if !ok {
			return true
		}
		read++
		if columns[key.column].hasValues || read > maxProbedSegments {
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
