package ingest

import (
	"context"
	"slices"
	"sync/atomic"
	"time"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// The catalog enforces storage quotas when it commits. The checks here refuse sooner, before the disk fills up.

// segmentHook is the type of storage.DraftOptions.OnDurable.
type segmentHook = func(context.Context, storage.Replica, *storage.RawFile) error

// checkQuotas fails if a file or an INSERT cannot store this many bytes. A rewrite, which may be a DELETE, passes.
func (ld *load) checkQuotas(bytes int64) error {
	if ld.body == nil && ld.inserts == nil {
		return nil
	}
	snap, now := ld.snapshot(), time.Now().UnixMicro()
	if ld.inserts != nil {
		return snap.CheckQuotas(ld.inserts.Database, "", bytes, now)
	}
	return snap.CheckQuotas(snap.DatabaseOf(ld.req.Table), ld.req.Source, bytes, now)
}

// checkQuotasEarly is checkQuotas for content that is not fully known. A file that is sent again needs no room, and its
// sender must learn that it has arrived.
func (ld *load) checkQuotasEarly(bytes int64) error {
	if err := ld.checkQuotas(bytes); err != nil && !ld.mayBeDuplicate(bytes) {
		return err
	}
	return nil
}

func (ld *load) mayBeDuplicate(written int64) bool {
	snap := ld.snapshot()
	table, exists := snap.Table(ld.req.Table)
	if !exists || ld.inserts != nil {
		return false
	}

	matches := func(d *catalog.Delivery) bool { // wider types can make the same rows larger
		return d.Removed == 0 && d.Source == ld.req.Source && d.Period == ld.req.Period && written <= 2*d.StoredBytes()
	}
	candidates := snap.Deliveries(table.ID)
	if ld.req.named() {
		candidates = slices.Values(snap.Slot(table.ID, ld.req.Source, ld.req.Period))
	}
	for d := range candidates {
		if matches(d) {
			return true
		}
	}
	return slices.ContainsFunc(snap.HeldOf(table.ID), func(h *catalog.Held) bool {
		return !h.Rejected && matches(&h.Delivery)
	})
}

// withinQuotas fails a draft at the first segment that does not fit, and passes the others to next, which may be nil.
func (ld *load) withinQuotas(next segmentHook) segmentHook {
	snap := ld.snapshot()
	if !snap.HasQuota(snap.DatabaseOf(ld.req.Table), ld.req.Source) {
		return next
	}

	var written atomic.Int64
	return func(ctx context.Context, c storage.Replica, body *storage.RawFile) error {
		if err := ld.checkQuotasEarly(written.Add(c.Bytes)); err != nil || next == nil {
			return err
		}
		return next(ctx, c, body)
	}
}

// checkSealed keeps a delivery that does not fit from being copied to other nodes and the mirror.
func (ld *load) checkSealed(sealed *storage.Sealed) error {
	if ld.heals != nil {
		return nil
	}
	bytes := sealed.Bytes
	for _, f := range sealed.Files {
		bytes += f.Bytes
	}
	err := ld.checkQuotas(bytes)
	ld.loader.discardOverQuota(err, sealed.Table, sealed.Delivery)
	return err
}

// discardOverQuota removes the files of a delivery if a quota has refused it. Repair would leave them for a day, in
// which repeated attempts could fill the disk.
func (l *Loader) discardOverQuota(refusal error, table uint32, delivery schema.ID) {
	if !isOverQuota(refusal) || delivery.IsZero() || l.cfg.Catalog.Snapshot().References(delivery) {
		return
	}
	if err := l.cfg.Store.RemoveDelivery(table, delivery); err != nil {
		l.cfg.Logger.Warn("could not remove a refused delivery; repair will", "delivery", delivery, "error", err)
	}
}

func isOverQuota(err error) bool {
	e := errs.As(err)
	return e != nil && e.Code == catalog.CodeOverQuota
}
