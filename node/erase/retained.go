package erase

import (
	"context"
	"time"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/schema"
)

// taintMerged marks all deliveries in a damaged compaction of a dropped table. Once each has been purged, it can go.
func taintMerged(snap *catalog.Snapshot, compaction schema.ID, tainted map[schema.ID]bool) {
	for seg := range snap.SegmentsOf(compaction) {
		if snap.IsCompacted(seg) {
			continue
		}
		for _, p := range seg.Parts {
			tainted[p.Delivery] = true
		}
	}
}

// purgeDropped purges parts of a dropped table that can still return.
func (c *clearing) purgeDropped(ctx context.Context, f *findings) error {
	cmd := &catalog.EraseRetained{Table: f.table.ID, Texts: f.texts, At: time.Now().UnixMicro()}
	cmd.Entries = f.purge[max(0, len(f.purge)-entriesPerPurge):] // the deliveries, which must go first, are last
	_, err := c.cfg.Catalog.Propose(ctx, cmd)
	return err
}

// countRowsAtDrop counts the people's rows that undoing the drop of a table would bring back.
func (s *survey) countRowsAtDrop(snap *catalog.Snapshot, f *findings) {
	table := f.table.ID
	steps := snap.Steps(table)
	if len(steps) == 0 {
		return
	}
	before, err := snap.At(steps[len(steps)-1].Index - 1)
	if err != nil { // past retention, so the table cannot return
		return
	}

	for seg := range storedSegments(before, table) {
		o := s.segments[seg.ID]
		for _, p := range seg.Parts {
			if o != nil && p.Live && seg.Removed == 0 {
				f.countRows(seg, o.Rows[p.StoredID()])
			}
		}
	}
}
