package mirror

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// runPass reconciles the store with the current catalog. Failed work is requeued and does not stop the rest.
func (m *Mirror) runPass(ctx context.Context) error {
	if err := m.open(ctx); err != nil {
		m.finishPass(Status{Error: err.Error()}, 0)
		return err
	}

	work, full, marked := m.drainDirty()
	view := m.cfg.Catalog.Snapshot() // after drainDirty, so that it includes every marked change
	if tail := m.tail(); tail > view.Index() {
		m.requeue(work, full)
		err := errs.New(errs.Conflict, "mirror-ahead",
			"the mirror holds the catalog up to index %d, this node only up to %d", tail, view.Index()).
			WithHint("this node lost commands: run `assay restore`")
		m.finishPass(Status{Error: err.Error()}, 0)
		return err
	}

	if err := m.checkHistory(ctx); err != nil {
		m.requeue(work, full)
		m.finishPass(Status{Error: err.Error()}, 0)
		return err
	}

	compared := deliveriesOf(view, work, full)
	p := makePlan(view, m.inventory, compared, func() bool { return m.migration.hasLegacyMember(ctx) })
	m.migration.postpone(p)
	if full {
		p.addOrphans(m.inventory, knownSegments(view), time.Now(), m.cfg.Grace)
		m.planOrphanDeletes(ctx, p)
	}

	stopShipping := m.shipConcurrently(ctx)
	err := m.newExecutor().execute(ctx, p)
	stopShipping()
	if err != nil {
		m.requeue(work, full)
	}

	m.recordSkipped(p, compared, full)
	logErr := m.ship(ctx)
	if err = errors.Join(err, logErr); err != nil {
		m.finishPass(p.status(err), 0)
		return err
	}
	if full {
		marked = view.Index() // everything in the view was compared
	}
	m.finishPass(p.status(nil), min(marked, m.tail()))
	m.notices.sweep(ctx, view.Epoch())
	return nil
}

func (m *Mirror) tail() uint64 {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.shipped.tail
}

// open checks the owner and, the first time, lists the store.
func (m *Mirror) open(ctx context.Context) error {
	if err := m.Claim(ctx); err != nil || m.inventory != nil {
		return err
	}

	inv, err := listInventory(ctx, m.cfg.Objects)
	if err != nil {
		return fmt.Errorf("list the mirror: %w", err)
	}

	sh, err := listShipped(ctx, m.cfg.Objects)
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

	same, err := m.cfg.sameEpoch(ctx, sh)
	if err != nil {
		return err
	}

	m.mu.Lock()
	defer m.mu.Unlock()
	m.inventory, m.shipped, m.needSnapshot = inv, sh, !same
	select {
	case <-m.opened:
	default:
		close(m.opened)
	}
	return nil
}

// sameEpoch reports whether the newest mirrored snapshot has the catalog's epoch. A restore starts a new epoch, which
// the log does not record. Without a new snapshot, a second restore would reuse that epoch and its indexes.
func (c Config) sameEpoch(ctx context.Context, sh shippedCatalog) (bool, error) {
	if len(sh.snapshots) == 0 {
		return false, nil
	}

	r, err := c.Objects.Get(ctx, snapshotKey(sh.snapshots[len(sh.snapshots)-1]))
	if err != nil {
		return false, fmt.Errorf("read the mirrored catalog: %w", err)
	}
	defer r.Close()

	epoch, _, err := catalog.Peek(r)
	if err != nil && !errs.Is(err, errs.Corrupt) {
		return false, fmt.Errorf("read the mirrored catalog: %w", err)
	}
	return err == nil && epoch == c.Catalog.Snapshot().Epoch(), nil
}

// drainDirty returns and resets the dirty set.
func (m *Mirror) drainDirty() (work map[schema.ID]bool, full bool, marked uint64) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if time.Now().After(m.retryUnreachable) {
		maps.Copy(m.dirty, m.unreachable)
	}
	work, full = m.dirty, m.full
	m.dirty, m.full = map[schema.ID]bool{}, false
	return work, full, m.markedIndex
}

func (m *Mirror) requeue(work map[schema.ID]bool, full bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	maps.Copy(m.dirty, work)
	m.full = m.full || full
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

	for _, id := range append([]schema.ID{id, d.Superseded}, d.Replaced...) {
		if n, ok := view.Delivery(id); ok && !seen[id] {
			seen[id] = true
			out = append(out, n)
		}
		for _, h := range view.CompactionsOf(id) {
			if !seen[h.ID] {
				seen[h.ID] = true
				out = append(out, h)
			}
		}
	}
	return out
}

func knownSegments(view *catalog.Snapshot) map[schema.ID]bool {
	known := map[schema.ID]bool{}
	for s := range view.AllSegments() {
		known[s.ID] = true
	}
	return known
}

func (p *plan) status(err error) Status {
	if err == nil {
		return Status{}
	}

	s := Status{
		Objects: len(p.evictions) + len(p.additions) + len(p.files) + len(p.deletes),
		Bytes:   p.bytes,
	}
	if p.oldest != 0 {
		s.Oldest = time.UnixMicro(p.oldest).UTC()
	}
	s.Error = err.Error()
	return s
}
