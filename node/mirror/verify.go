package mirror

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/object"
	"github.com/assaydb/assay/storage/schema"
)

// Verify reads every mirrored segment, side file and catalog object, and calls found for each one that is damaged or
// missing. Run then rewrites those objects.
func (m *Mirror) Verify(ctx context.Context, found func(key string, err error)) error {
	inv, err := m.awaitListing(ctx)
	if err != nil {
		return err
	}

	v := &verification{m: m, inventory: inv, found: found}
	view := m.cfg.Catalog.Snapshot()
	for s := range view.AllSegments() {
		for _, key := range inv.completeCopies(s) {
			v.moved = func() bool { return v.hasMoved(ctx, s, key) }
			if err := v.checkObject(ctx, key, s.Bytes, s.SHA256); err != nil {
				return err
			}
		}
	}

	v.moved = nil
	for d := range view.AllDeliveries() {
		for _, f := range d.Files {
			if !inv.hasFile(d.ID, f.Name, f.Bytes) {
				continue
			}
			if err := v.checkObject(ctx, fileKey(d.ID, f.Name), f.Bytes, f.SHA256); err != nil {
				return err
			}
		}
	}

	if err := v.checkCatalog(ctx); err != nil {
		return err
	}
	if v.damaged {
		m.markAll()
		m.notify()
	}
	return nil
}

// listWait is how long Verify waits for the first listing, so that it does not fail right after startup.
const listWait = 30 * time.Second

// awaitListing returns the inventory. A follower lists the store itself and leaves repairs to the leader.
func (m *Mirror) awaitListing(ctx context.Context) (*inventory, error) {
	if !m.IsActive() {
		return listInventory(ctx, m.cfg.Objects)
	}
	select {
	case <-m.listed():
		return m.currentInventory(), nil
	case <-ctx.Done():
		return nil, ctx.Err()
	case <-time.After(listWait):
		return nil, errs.New(errs.Unavailable, "mirror-not-listed", "the mirror %s has not been read yet",
			m.cfg.Objects).WithHint("try again once it responds")
	}
}

// verification is one run of Verify.
type verification struct {
	m          *Mirror
	inventory  *inventory
	found      func(key string, err error)
	damaged    bool
	moved      func() bool // reports whether the current segment has moved; nil for side files
	relisted   *inventory  // a more recent listing
	relistedAt time.Time
}

// relistAfter bounds how often a verification lists the mirror again.
const relistAfter = time.Second

// hasMoved reports whether a missing segment exists under another key. Passes copy before they delete, but the
// inventory misses moves made by another node or in a later term, so it may list the store again.
func (v *verification) hasMoved(ctx context.Context, s *schema.Segment, before string) bool {
	if strings.HasPrefix(before, livePrefix) && v.belongsInLive(s) {
		return false
	}

	in := func(inv *inventory) bool {
		return slices.ContainsFunc(inv.completeCopies(s), func(now string) bool { return now != before })
	}
	if in(v.inventory) {
		return true
	}
	if v.relisted == nil || time.Since(v.relistedAt) > relistAfter {
		inv, err := listInventory(ctx, v.m.cfg.Objects)
		if err != nil {
			return false
		}
		v.relisted, v.relistedAt = inv, time.Now()
	}
	return in(v.relisted)
}

// belongsInLive reports whether the current catalog places s in live/.
func (v *verification) belongsInLive(s *schema.Segment) bool {
	for now := range v.m.cfg.Catalog.Snapshot().SegmentsOf(s.Delivery) {
		if now.ID == s.ID {
			return now.Removed == 0 && allRowsLive(now)
		}
	}
	return false
}

// checkObject verifies an object's size and digest. It fails only if the store is unavailable.
func (v *verification) checkObject(ctx context.Context, key string, size int64, sum schema.Digest) error {
	got, n, err := digestOf(ctx, v.m.cfg.Objects, key)
	switch {
	case errs.Is(err, errs.NotFound):
		if v.inventory.remove(key); v.moved != nil && v.moved() {
			return nil // moved by a concurrent pass
		}
	case err != nil && !errs.Is(err, errs.Corrupt):
		return err
	case err == nil && n == size && got == sum:
		return nil
	case err == nil:
		err = errs.New(errs.Corrupt, "mirror-damaged",
			"object %q has %d bytes (the catalog says %d) or a SHA-256 that differs from the catalog's", key, n, size)
		fallthrough
	default:
		v.inventory.add(object.Info{Key: key, Bytes: unknownSize})
	}

	v.damaged = true
	v.found(key, err)
	return nil
}

// checkCatalog verifies the checksums of the mirrored log and snapshots. A new snapshot replaces damaged ones.
func (v *verification) checkCatalog(ctx context.Context) error {
	v.m.mu.Lock()
	sh := v.m.shipped
	snapshots, log := append([]uint64(nil), sh.snapshots...), append([]uint64(nil), sh.log...)
	v.m.mu.Unlock()
	r := &restorer{cfg: RestoreConfig{Objects: v.m.cfg.Objects}}
	for _, index := range snapshots {
		if err := v.reportCatalogError(snapshotKey(index),
			r.loadSnapshot(ctx, catalog.New(), snapshotKey(index))); err != nil {
			return err
		}
	}

	for _, index := range log {
		_, err := r.readCommand(ctx, index, index)
		if err := v.reportCatalogError(logKey(index), err); err != nil {
			return err
		}
	}
	return nil
}

func (v *verification) reportCatalogError(key string, err error) error {
	if err == nil || !errs.Is(err, errs.Corrupt) && !errs.Is(err, errs.NotFound) {
		return err
	}
	if v.m.markCatalogDamaged(key) {
		v.damaged = true
		v.found(key, err)
	}
	return nil
}

// markCatalogDamaged schedules a snapshot, after which the damaged object and its predecessors are pruned. It returns
// false if the object has already been pruned.
func (m *Mirror) markCatalogDamaged(key string) bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	index, _ := indexOf(key)
	list := m.shipped.snapshots
	if strings.HasPrefix(key, logPrefix) {
		list = m.shipped.log
	}
	if !slices.Contains(list, index) {
		return false
	}
	m.needSnapshot, m.shipped.damagedUpTo = true, max(m.shipped.damagedUpTo, index)
	return true
}
