package ingest

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"time"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/loss"
	"github.com/assaydb/assay/storage"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/failpoint"
	"github.com/assaydb/assay/storage/schema"
)

// duplicateReceipt returns the receipt of a live delivery, marked as a duplicate.
func (l *Loader) duplicateReceipt(ctx context.Context, d *catalog.Delivery, table string) (*Receipt, error) {
	r, err := l.receiptOrSummary(ctx, d)
	if err != nil {
		return nil, err
	}
	r.Table, r.Duplicate = table, true
	r.Fixed = nil // this load creates nothing
	r.warnOfDeletedRows()
	return r, nil
}

// readReceipt reads a delivery's receipt file and completes it from the catalog.
func (l *Loader) readReceipt(ctx context.Context, d *catalog.Delivery) (*Receipt, error) {
	r, err := l.decodeReceipt(ctx, d)
	if err != nil {
		return nil, err
	}
	r.HideLiterals(l.cfg.WithoutLiterals)
	r.fromCatalog(l.cfg.Catalog.Snapshot().BeforeMoves(d))
	r.followSegments(l.cfg.Catalog.Snapshot(), d)
	r.addAmendments(l.cfg.Catalog.Snapshot(), d)
	r.Seen = seenOf(l.cfg.Catalog.Snapshot(), d)
	return r, nil
}

// decodeReceipt returns a receipt as it is stored.
func (l *Loader) decodeReceipt(ctx context.Context, d *catalog.Delivery) (*Receipt, error) {
	f, err := l.openSideFile(ctx, d, receiptFile)
	if err != nil {
		return nil, fmt.Errorf("read the receipt of delivery %s: %w", d.ID, err)
	}
	defer f.Close()
	r := &Receipt{}
	if err := json.NewDecoder(f).Decode(r); err != nil {
		return nil, errs.New(errs.Corrupt, "bad-receipt", "the receipt of delivery %s cannot be read: %w", d.ID, err)
	}
	if d.Moved { // it has a copy
		r.DeliveryID = d.ID
	}
	return r, nil
}

// openSideFile returns a NotFound error if the delivery has no such file.
func (l *Loader) openSideFile(ctx context.Context, d *catalog.Delivery, name string) (io.ReadCloser, error) {
	if d.Purged && d.Removed > l.cfg.Catalog.Snapshot().Horizon() {
		return nil, errs.New(errs.Gone, "purged", "an erasure has removed the files of delivery %s", d.ID).
			WithHint("use the delivery that is now live for its source and period")
	}
	if d.Purged {
		return nil, errs.New(errs.Gone, "purged", "delivery %s is past retention: its files are gone", d.ID)
	}
	if f, ok := d.File(name); ok {
		r, err := l.cfg.Store.OpenFile(ctx, d.Table, d.ID, storage.FileRef(f))
		if err != nil && l.isRejected(d) {
			return nil, errs.New(errs.Gone, "purged", "delivery %s was rejected: its files are gone", d.ID)
		}
		return r, err
	}
	if loss.IsEmptied(l.cfg.Catalog.Snapshot(), d) {
		return nil, errEmptied(d)
	}
	return nil, errs.New(errs.NotFound, "no-file", "delivery %s has no file %s", d.ID, name)
}

func (l *Loader) isRejected(d *catalog.Delivery) bool {
	h, ok := l.cfg.Catalog.Snapshot().Held(d.ID)
	return ok && h.Rejected
}

func (l *Loader) find(delivery schema.ID) (*catalog.Delivery, error) {
	d, _, err := l.lookup(delivery)
	return d, err
}

// Receipt returns the current receipt of a delivery.
func (l *Loader) Receipt(ctx context.Context, delivery schema.ID) (*Receipt, error) {
	delivery = l.AfterMoves(ctx, delivery)
	caller := l.caller(ctx)
	if err := caller.Receipt(delivery); err != nil {
		return nil, err
	}

	d, h, err := l.lookup(delivery)
	if err != nil {
		return nil, err
	}

	r, err := l.readReceipt(ctx, d)
	if err != nil && l.isRejected(d) { // nothing repairs or mirrors the receipt of a rejected delivery
		r, err = l.summary(d), nil
	}
	if err == nil {
		r.Redact(caller)
	}
	if h == nil || err != nil {
		return r, err
	}

	r.State, r.HeldFor = StateHeld, h.Reason
	if h.Rejected {
		r.State = StateRejected
	}
	return r, nil
}

// Revert withdraws a delivery, restores the ones it replaced, and returns its receipt.
func (l *Loader) Revert(ctx context.Context, delivery schema.ID) (*Receipt, error) {
	for {
		id := l.AfterMoves(ctx, delivery)
		r, err := l.revert(ctx, id)
		if !errs.Is(err, errs.Conflict) || l.AfterMoves(ctx, delivery) == id { // or a load has just moved its rows
			return r, err
		}
	}
}

// AfterMoves returns the version that stands for a delivery some of whose results were superseded, if the caller may
// know of it. So the ID on a receipt keeps working.
func (l *Loader) AfterMoves(ctx context.Context, id schema.ID) schema.ID {
	if next := l.cfg.Catalog.Snapshot().AfterMoves(id); next != id {
		if _, err := l.caller(ctx).Delivery(next); err == nil {
			return next
		}
	}
	return id
}

func (l *Loader) revert(ctx context.Context, delivery schema.ID) (*Receipt, error) {
	caller := l.caller(ctx)
	if err := caller.Revert(delivery); err != nil {
		return nil, err
	}

	d, held, err := l.lookup(delivery)
	if err != nil {
		return nil, err
	}
	if held != nil { // whoever may take a live file back need not wait for a steward to decline this one
		by := caller.Principal().Name
		return l.decide(ctx, &catalog.DecideDelivery{
			Delivery: delivery, Reason: "withdrawn by " + cmp.Or(by, "its sender"), By: by, At: time.Now().UnixMicro(),
		})
	}
	before := l.cfg.Catalog.Snapshot()
	table, _ := before.TableByID(d.Table)
	if err := catalog.CheckNotSummary(table); err != nil { // the catalog allows it, for a restore that lacks files
		return nil, err
	}
	if err := l.checkNoErasure(d.Table); err != nil && len(d.Replaced) > 0 {
		return nil, err
	}

	failpoint.Hit("revert/proposing")
	res, err := l.revertExport(ctx, table, d)
	if err != nil {
		return nil, fmt.Errorf("revert delivery %s: %w", delivery, err)
	}

	failpoint.Hit("revert/proposed")
	l.keepHabitsOfLiveFiles(ctx, d)
	r, err := l.readReceipt(ctx, res.Delivery)
	if err != nil { // the revert stands regardless
		r = l.summary(res.Delivery)
	}
	if !before.UndoesStatement(d) { // its later versions have gone with it
		r.fromCatalog(l.cfg.Catalog.Snapshot().FirstVersion(d))
	}
	if before.HadKey(d.Table) {
		r.tellOfStatements(before, l.cfg.Catalog.Snapshot(), d)
	}
	r.CatalogIndex = res.Index
	r.Redact(caller)
	return r, nil
}

// FindCommitted returns the receipt of the first of the given deliveries (see Request.Intent) that was committed or is
// held, or nil. The local catalog must be up to date, as it is after startup.
func (l *Loader) FindCommitted(ctx context.Context, tried []schema.ID) (*Receipt, error) {
	snap := l.cfg.Catalog.Snapshot()
	for _, id := range tried {
		if snap.References(id) {
			return l.Receipt(ctx, id)
		}
	}
	return nil, nil
}

// lookup finds a delivery in any state. h is non-nil if it is held or was rejected.
func (l *Loader) lookup(delivery schema.ID) (d *catalog.Delivery, h *catalog.Held, err error) {
	snap := l.cfg.Catalog.Snapshot()
	if d, ok := snap.Delivery(delivery); ok && !d.Compaction {
		return d, nil, nil
	}
	if h, ok := snap.Held(delivery); ok {
		return &h.Delivery, h, nil
	}
	return nil, nil, errs.New(errs.NotFound, "unknown-delivery", "there is no delivery %s", delivery)
}
