package erase

import (
	"context"
	"slices"
	"time"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// Other history that holds a person is purged. What a drop, a truncation or retention has removed is rewritten instead,
// since it may be the last copy of everybody else's rows.

// canRewrite reports whether a retained delivery is readable and has the table's present types.
func (s *survey) canRewrite(snap *catalog.Snapshot, d *catalog.Delivery) bool {
	retypedSince := func(c catalog.Change) bool { return c.Kind == catalog.RetypeKind && c.Index >= d.Removed }
	unreadable := func(seg schema.Segment) bool { return s.segments[seg.ID] != nil && s.segments[seg.ID].Unreadable }
	return !slices.Contains(s.damaged, d.ID) && !slices.ContainsFunc(snap.Changes(d.Table), retypedSince) &&
		!slices.ContainsFunc(currentSegments(snap, d.ID), unreadable)
}

// beforeDrop returns the last state in which a delivery's table existed, and with it its compactions.
func beforeDrop(snap *catalog.Snapshot, delivery schema.ID) *catalog.Snapshot {
	d, ok := snap.Delivery(delivery)
	if !ok {
		return snap
	}
	for _, step := range snap.Steps(d.Table) {
		if before, err := snap.At(step.Index - 1); err == nil && step.EndsTable() {
			return before
		}
	}
	return snap
}

// taintMerged marks all deliveries in a compaction of a dropped table. Once each has been rewritten, it can go.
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

func (c *clearing) rewriteRetained(ctx context.Context, snap *catalog.Snapshot, f *findings) error {
	began, cmd := time.Now(), c.newEraseRetained(f)
	for _, id := range f.retained[:min(len(f.retained), rewritesPerRound)] {
		rewrite, err := c.rewrite(ctx, f.table, id, currentSegments(snap, id), &cmd.Change)
		if errs.Is(err, errs.Corrupt) { // damage that the search did not meet must not keep the people in
			c.surveyOf(f.table.ID).damaged = append(c.surveyOf(f.table.ID).damaged, id)
			continue
		} else if err != nil {
			return err
		}
		cmd.Rewrites = append(cmd.Rewrites, *rewrite)
		cmd.Change.Rows += rewrite.Deleted
		if time.Since(began) > roundTime {
			break
		}
	}

	c.awaitMirror(ctx, snap)
	_, err := c.cfg.Catalog.Propose(ctx, cmd)
	return err
}

// purgeDropped purges parts of a dropped table that can still return.
func (c *clearing) purgeDropped(ctx context.Context, snap *catalog.Snapshot, f *findings) error {
	cmd := c.newEraseRetained(f)
	cmd.Texts = f.texts
	cmd.Entries = f.purge[max(0, len(f.purge)-entriesPerPurge):] // the deliveries, which must go first, are last
	c.awaitMirror(ctx, snap)
	_, err := c.cfg.Catalog.Propose(ctx, cmd)
	return err
}

func (c *clearing) newEraseRetained(f *findings) *catalog.EraseRetained {
	return &catalog.EraseRetained{Change: catalog.Change{
		ID: schema.NewID(), Table: f.table.ID, Kind: catalog.EraseKind, By: c.by, At: time.Now().UnixMicro(),
	}}
}
