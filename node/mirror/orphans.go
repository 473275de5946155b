package mirror

import (
	"context"
	"fmt"
	"time"

	"github.com/assaydb/assay/raft/loss"
	"github.com/assaydb/assay/storage/schema"
)

// storeClockSlack covers a store whose clock is ahead of this node's.
const storeClockSlack = 15 * time.Minute

// OrphansUntil lists the store, and returns when the grace period ends for the objects written by a given time
// that neither the catalog nor a backup needs. It returns zero if there are none. Only the leader may call it.
func (m *Mirror) OrphansUntil(ctx context.Context, writtenBy time.Time) (until time.Time, _ error) {
	inv, err := listInventory(ctx, m.cfg.Objects)
	if err != nil {
		return until, fmt.Errorf("list the mirror: %w", err)
	}
	written := m.orphansIn(inv)

	ids := map[schema.ID]bool{}
	for id, at := range written {
		if at.Before(writtenBy.Add(storeClockSlack)) {
			ids[id] = true
		}
	}
	var needed map[schema.ID]bool
	if m.cfg.Needed != nil {
		if needed, err = m.cfg.Needed(ctx, ids); err != nil {
			return until, err
		}
	}

	for id := range ids {
		if needed[id] {
			continue
		}
		end := written[id].Add(m.cfg.Grace)
		if end.After(until) {
			until = end
		}
		if m.cfg.Now().After(end) { // an erasure should not wait for the next listing
			signal(m.checks.due)
		}
	}
	return until, nil
}

// orphansIn returns when each segment or delivery that the catalog does not need was last written.
func (m *Mirror) orphansIn(inv *inventory) map[schema.ID]time.Time {
	view := m.cfg.Catalog.Snapshot()
	known := map[schema.ID]bool{}
	for s := range view.AllSegments() {
		known[s.ID] = true
		for _, key := range inv.remaindersOf(s.ID) {
			id, _ := segmentOf(key)
			known[id] = true
		}
	}
	for _, f := range loss.HeldFiles(view) {
		known[f.PlacementKey()] = true
	}

	written := map[schema.ID]time.Time{}
	for id, places := range inv.segments {
		for _, i := range places {
			if !known[id] && i.Modified.After(written[id]) {
				written[id] = i.Modified
			}
		}
	}
	for id, at := range inv.modified {
		if d, ok := view.Delivery(id); (!ok || d.Purged) && !known[id] {
			written[id] = at
		}
	}
	return written
}
