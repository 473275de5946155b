package mirror

import (
	"cmp"
	"context"
	"fmt"
	"iter"
	"maps"
	"slices"
	"time"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage"
	"github.com/assaydb/assay/storage/schema"
)

// storeClockSlack covers a store whose clock is ahead of this node's.
const storeClockSlack = 15 * time.Minute

// OrphansUntil lists the store, and returns when the grace period ends for the objects written by a given time
// that neither the catalog nor a backup needs. It returns zero if there are none. Only the leader may call it.
func (m *Mirror) OrphansUntil(ctx context.Context, writtenBy time.Time) (until time.Time, _ error) {
	inv, err := listInventory(ctx, m.cfg.Objects, m.cfg.Catalog.Snapshot())
	if err != nil {
		return until, fmt.Errorf("list the mirror: %w", err)
	}
	written, owners := m.orphansIn(inv)

	ids := map[schema.ID]bool{}
	for id, at := range written {
		if at.Before(writtenBy.Add(storeClockSlack)) {
			ids[id] = true
		}
	}
	needed, err := m.needed(ctx, maps.Keys(ids), owners)
	if err != nil {
		return until, err
	}

	for id := range ids {
		if needed[id] {
			continue
		}
		end := written[id].Add(m.cfg.Grace)
		if renewed := m.currentInventory().lastModified(id); renewed.After(written[id]) {
			end = renewed.Add(m.cfg.Grace)
		}
		if end.After(until) {
			until = end
		}
		if m.cfg.Now().After(end) { // an erasure should not wait for the next listing
			signal(m.checks.due)
		}
	}
	return until, nil
}

// orphansIn returns when each segment or side file that the catalog does not need was last written.
func (m *Mirror) orphansIn(inv *inventory) (written map[schema.ID]time.Time, owners map[schema.ID]schema.ID) {
	view := m.cfg.Catalog.Snapshot()
	known := knownFiles(view)

	written, owners = map[schema.ID]time.Time{}, map[schema.ID]schema.ID{}
	for id := range inv.segments.first {
		if !known[id] {
			written[id] = inv.segments.lastModified(id)
		}
	}
	for id := range inv.files.first {
		d, _ := view.Delivery(id)
		for o := range inv.files.of(id) {
			name := o.text.Value()
			if file := fileID(id, name); isOrphanFile(d, name) && !known[file] {
				written[file], owners[file] = inv.files.lastModified(id), id
			}
		}
	}
	return written, owners
}

// isOrphanFile reports whether the catalog does without a side file.
func isOrphanFile(d *catalog.Delivery, name string) bool {
	return d == nil || !d.HasFiles() ||
		name != sumsFile && !slices.ContainsFunc(d.Files, func(f catalog.File) bool { return f.Name == name })
}

// fileID identifies one side file to Config.Needed. The ID of a delivery stands for all of its own.
func fileID(delivery schema.ID, name string) schema.ID {
	return (&storage.Replica{Delivery: delivery, File: name}).Key()
}

// needed asks Config.Needed, if it is set. owners has the deliveries of those IDs that are of side files.
func (m *Mirror) needed(
	ctx context.Context, ids iter.Seq[schema.ID], owners map[schema.ID]schema.ID,
) (map[schema.ID]bool, error) {
	if m.cfg.Needed == nil {
		return nil, nil
	}
	asked := map[schema.ID]bool{}
	for id := range ids {
		asked[id], asked[cmp.Or(owners[id], id)] = true, true
	}
	needed, err := m.cfg.Needed(ctx, asked)
	for file, owner := range owners {
		if needed[owner] {
			needed[file] = true
		}
	}
	return needed, err
}
