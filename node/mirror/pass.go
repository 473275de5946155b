package mirror

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/loss"
	"github.com/assaydb/assay/storage/schema"
)

// runPass reconciles the store with the current catalog. It fails only if the store or the log fails as a whole. A
// delivery whose steps fail is left behind, and later passes take it up again.
func (m *Mirror) runPass(ctx context.Context) error {
	err := m.open(ctx)

	if err == nil {
		err = m.checkHistory(ctx)
	}
	if err == nil && m.inventory == nil {
		err = m.listFirst(ctx)
	}
	if err != nil {
		m.finishPass(err, 0)
		return err
	}

	stopLane := m.startExpressLane(ctx)
	work, full, marked := m.drainDirty()
	view := m.cfg.Catalog.Snapshot() // after drainDirty, so that it includes every marked change
	compared := deliveriesOf(view, work, full)
	if full {
		m.distrustLost(view)
	}
	p := m.makePlan(view, compared)
	for _, h := range heldOf(view, work, full) {
		p.addHeld(m.inventory, h)
		compared = append(compared, &h.Delivery)
	}
	var expired map[string]time.Time
	if full {
		marked = view.Index() // everything in the view is compared
		p.addOrphans(m.inventory, knownFiles(view), view.OrphanClock(m.cfg.Now()), m.cfg.Grace)
		expired = m.unneededOrphans(ctx, p)
	}

	stopLane()

	if p.size() > 0 {
		m.beginSteps(p)
		stopShipping := m.shipConcurrently(ctx)
		m.newExecutor().execute(ctx, p)
		stopShipping()
	}
	p.addMovesOfUploads(m.inventory)
	m.mover.add(p.moves)
	if full || len(work) > 0 {
		m.recordSkipped(p, compared, full)
		m.recordBehind(p, full)
	}

	m.recordLosses(ctx)
	if err := cmp.Or(ctx.Err(), m.ship(ctx)); err != nil {
		m.finishPass(err, 0)
		return err
	}
	if full { // only now does the mirrored catalog do without them too
		m.deleter.replace(expired)
	}
	signal(m.logUpkeepDue)
	m.finishPass(nil, min(marked, m.tail()))
	return nil
}

func (m *Mirror) tail() uint64 {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.shipped.tail
}

// open checks the owner and, the first time, reads what the store has of the catalog.
func (m *Mirror) open(ctx context.Context) error {
	if err := m.Claim(ctx); err != nil || m.isOpen {
		return err
	}

	sh, err := m.listShipped(ctx)
	if err != nil {
		return fmt.Errorf("list the mirrored catalog: %w", err)
	}

	if len(sh.log) == 0 && m.cfg.Owner != "" { // checkHistory has no command to compare
		if err := checkSnapshotOwner(ctx, m.cfg.Objects, m.cfg.Owner); err != nil {
			return err
		}
	}

	wanted, err := m.cfg.decideIceberg(ctx)
	if err != nil {
		return fmt.Errorf("set up the Iceberg view: %w", err)
	}
	m.noIceberg.Store(!wanted)

	// A restore starts a new epoch, which the log does not record. Without a new snapshot, a second restore would reuse
	// that epoch and its indexes.
	epoch, err := sh.epoch(ctx, m.cfg.Objects)
	if err != nil {
		return err
	}

	verified := readVerified(ctx, m.cfg.Objects)

	m.mu.Lock()
	defer m.mu.Unlock()
	m.checks.verifiedAt = verified
	m.shipped = sh
	m.needSnapshot = epoch != m.cfg.Catalog.Snapshot().Epoch()
	m.isOpen = true
	close(m.opened)
	return nil
}

// drainDirty returns and resets the dirty set. Any work includes the deliveries that are behind, since it may have to
// wait for them.
func (m *Mirror) drainDirty() (work map[schema.ID]bool, full bool, marked uint64) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if time.Now().After(m.retryUnreachable) {
		m.requeueUnreachableLocked()
	}
	if m.retryDue || len(m.dirty) > 0 {
		for id := range m.behind {
			m.dirty[id] = true
			m.full = m.full || m.retryDue && id.IsZero()
		}
	}

	work, full = m.dirty, m.full
	m.dirty, m.full, m.retryDue = map[schema.ID]bool{}, false, false
	return work, full, m.markedIndex
}

// deliveriesOf returns the deliveries and compactions to compare: all of them in a full pass, otherwise the dirty ones,
// their predecessors and successors, and the compactions that contain their rows.
func deliveriesOf(view *catalog.Snapshot, work map[schema.ID]bool, full bool) []*catalog.Delivery {
	if full {
		return slices.Collect(view.AllDeliveries())
	}
	seen := map[schema.ID]bool{}
	var out []*catalog.Delivery
	for id := range work {
		out = appendNeighbours(view, out, seen, id)
		for _, d := range view.ChangedBy(id) { // a change that was reverted as a whole
			out = appendNeighbours(view, out, seen, d.ID)
		}
	}
	return out
}

func appendNeighbours(
	view *catalog.Snapshot, out []*catalog.Delivery, seen map[schema.ID]bool, id schema.ID,
) []*catalog.Delivery {
	d, ok := view.Delivery(id)
	if !ok {
		return out
	}

	// A revert retires the version that stands for d, and restores what the first such version had replaced.
	versions := []schema.ID{id, d.Superseded, view.AfterMoves(id)}
	for _, id := range slices.Concat(versions, d.Replaced, view.BeforeMoves(d).Replaced) {
		if n, ok := view.Delivery(id); ok && !seen[id] {
			seen[id] = true
			out = append(out, n)
		}
		for _, h := range view.HostsOf(id) {
			if !seen[h.ID] {
				seen[h.ID] = true
				out = append(out, h)
			}
		}
	}
	return out
}

// heldOf is deliveriesOf for the deliveries that await approval.
func heldOf(view *catalog.Snapshot, work map[schema.ID]bool, full bool) (all []*catalog.Held) {
	if !full && len(work) == 0 {
		return nil
	}
	for _, t := range view.Tables() {
		for w := range view.Waiting(t.ID) {
			if full || work[w.ID] {
				h, _ := view.Held(w.ID)
				all = append(all, h)
			}
		}
	}
	return all
}

// knownFiles returns the IDs of all segments, and those of the held deliveries' files; see fileID.
func knownFiles(view *catalog.Snapshot) map[schema.ID]bool {
	known := map[schema.ID]bool{}
	for s := range view.AllSegments() {
		known[s.ID] = true
	}
	for _, f := range loss.HeldFiles(view) {
		known[f.Key()] = true
	}
	return known
}
