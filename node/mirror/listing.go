package mirror

import (
	"cmp"
	"context"
	"fmt"
	"iter"
	"path"
	"strings"
	"time"

	"github.com/assaydb/assay/storage/loop"
	"github.com/assaydb/assay/storage/object"
	"github.com/assaydb/assay/storage/schema"
)

// runListings lists the store at a fixed interval, however busy the passes are. They go on meanwhile, since a listing
// of millions of objects takes minutes.
func (m *Mirror) runListings(ctx context.Context) {
	defer m.cfg.Failures.ReportItem(ctx, loop.MirrorUpkeep, "listing", nil)
	tick := time.NewTicker(min(m.cfg.FullEvery, heartbeatInterval))
	defer tick.Stop()

	for last, interval := time.Now(), m.cfg.FullEvery; ; {
		select {
		case <-ctx.Done():
			return
		case <-m.checks.due:
		case <-tick.C:
			if isRecent(&last, interval) {
				continue
			}
		}

		last = time.Now()
		_, err := m.checkHere(ctx, Inquiry{List: true})
		m.cfg.Failures.ReportItem(ctx, loop.MirrorUpkeep, "listing", err)
		if interval = m.cfg.FullEvery; err != nil {
			interval = min(interval, max(heartbeatInterval, time.Since(last)))
		}
	}
}

// relist corrects the inventory and the shipped catalog by what the store has now.
func (m *Mirror) relist(ctx context.Context, v *verification) error {
	select {
	case m.checks.listing <- struct{}{}:
		defer func() { <-m.checks.listing }()
	case <-ctx.Done():
		return ctx.Err()
	}

	began := time.Now()
	err := v.inventory.refresh(func() (*inventory, error) {
		listed, err := listInventory(ctx, m.cfg.Objects)
		return listed, cmp.Or(err, m.checkPresent(ctx))
	})
	if err == nil {
		err = v.checkCatalogPresent(ctx)
	}
	if err != nil {
		return fmt.Errorf("list the mirror: %w", err)
	}

	m.mu.Lock()
	defer m.mu.Unlock()
	m.full, m.checks.listingBegan = true, began
	return nil
}

// checkPresent tells a store that is unmounted, or another's, from one that lacks some objects.
func (m *Mirror) checkPresent(ctx context.Context) error {
	if err := m.verifyOwner(ctx); err != nil {
		return err
	}
	return m.Claim(ctx)
}

// checkCatalogPresent has a snapshot replace the parts of the mirrored catalog that have vanished.
func (v *verification) checkCatalogPresent(ctx context.Context) error {
	expected := map[string]uint64{}
	v.m.mu.Lock()
	for _, index := range v.m.shipped.snapshots {
		expected[snapshotKey(index)] = index
	}
	for _, o := range v.m.shipped.log {
		expected[o.key()] = o.last
	}
	v.m.mu.Unlock()

	sh, err := listShipped(ctx, v.m.cfg.Objects)
	if err != nil {
		return err
	}
	for _, index := range sh.snapshots {
		delete(expected, snapshotKey(index))
	}
	for _, o := range sh.log {
		delete(expected, o.key())
	}
	for key, index := range expected {
		_, err := v.m.cfg.Objects.Head(ctx, key)
		if err := v.reportCatalogError(key, index, err); err != nil {
			return err
		}
	}
	return nil
}

// refresh takes over a new listing, except for the keys that were written or deleted while it was made, and those whose
// contents are in doubt. Only one may run at a time.
func (inv *inventory) refresh(list func() (*inventory, error)) error {
	skip := map[string]bool{}
	inv.mu.Lock()
	inv.touched = skip
	inv.mu.Unlock()
	listed, err := list()

	inv.mu.Lock()
	defer inv.mu.Unlock()
	if inv.touched = nil; err != nil {
		return err
	}
	for known := range inv.allLocked() {
		switch size, exists := listed.sizeLocked(known.Key); {
		case known.Bytes == unknownSize:
			skip[known.Key] = true
		case !skip[known.Key] && (!exists || size != known.Bytes):
			inv.removeLocked(known.Key)
		}
	}
	for i := range listed.allLocked() {
		if _, known := inv.sizeLocked(i.Key); !known && !skip[i.Key] {
			inv.addLocked(i)
		}
	}
	return nil
}

func (inv *inventory) allLocked() iter.Seq[object.Info] {
	return func(yield func(object.Info) bool) {
		for _, places := range inv.segments {
			for _, i := range places {
				if !yield(i) {
					return
				}
			}
		}
		for id, files := range inv.files {
			for name, bytes := range files {
				if !yield(object.Info{Key: fileKey(id, name), Bytes: bytes, Modified: inv.modified[id]}) {
					return
				}
			}
		}
	}
}

func (inv *inventory) sizeLocked(key string) (bytes int64, exists bool) {
	if strings.HasPrefix(key, deliveriesPrefix) {
		id, _ := schema.ParseID(path.Base(path.Dir(key)))
		bytes, exists = inv.files[id][path.Base(key)]
		return bytes, exists
	}
	id, _ := segmentOf(key)
	i, exists := inv.segments[id][key]
	return i.Bytes, exists
}
