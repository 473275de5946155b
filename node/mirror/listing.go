package mirror

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/assaydb/assay/storage/loop"
	"github.com/assaydb/assay/storage/object"
)

// listFirst builds the inventory of a term.
func (m *Mirror) listFirst(ctx context.Context) error {
	inv := newInventory()
	m.latestInventory.Store(inv)
	stopLane := m.startExpressLane(ctx)
	defer stopLane()
	if err := listObjects(ctx, m.cfg.Objects, m.cfg.Catalog.Snapshot(), inv.addUnlessKnown); err != nil {
		return fmt.Errorf("list the mirror: %w", err)
	}

	m.mu.Lock()
	defer m.mu.Unlock()
	m.inventory = inv
	close(m.inventoried)
	return nil
}

// runListings lists the store at a fixed interval, however busy the passes are. They go on meanwhile, since a listing
// of millions of objects takes long.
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
	err := v.inventory.refresh(func(visit func(object.Info)) error {
		err := listObjects(ctx, m.cfg.Objects, m.cfg.Catalog.Snapshot(), visit)
		return cmp.Or(err, m.checkPresent(ctx))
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

	sh, err := v.m.listShipped(ctx)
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
