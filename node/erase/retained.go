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
func (c *clearing) purgeDropped(ctx context.Context, snap *catalog.Snapshot, f *findings) error {
	cmd := &catalog.EraseRetained{Table: f.table.ID, Texts: f.texts, At: time.Now().UnixMicro()}
	cmd.Entries = f.purge[max(0, len(f.purge)-entriesPerPurge):] // the deliveries, which must go first, are last
	c.awaitMirror(ctx, snap)
	_, err := c.cfg.Catalog.Propose(ctx, cmd)
	return err
}
