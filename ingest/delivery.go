package ingest

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/assaydb/assay/ingest/stored"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/failpoint"
	"github.com/assaydb/assay/storage/schema"
)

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

	d, held, err := stored.Lookup(l.cfg.Catalog.Snapshot(), delivery)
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
	l.records().ForgetReverted(ctx, d)
	r, err := l.receipts().Read(ctx, res.Delivery)
	if err != nil { // the revert stands regardless
		r = l.receipts().Summary(res.Delivery)
	}
	if !before.UndoesStatement(d) { // its later versions have gone with it
		r.SetCommit(l.cfg.Catalog.Snapshot().FirstVersion(d))
	}
	if before.HadKey(d.Table) {
		tellOfStatements(r, before, l.cfg.Catalog.Snapshot(), d)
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

// Receipt returns the current receipt of a delivery.
func (l *Loader) Receipt(ctx context.Context, delivery schema.ID) (*Receipt, error) {
	delivery = l.AfterMoves(ctx, delivery)
	return l.receipts().ForCaller(ctx, l.caller(ctx), delivery)
}

// Audit checks a delivery's counts in the catalog against its files; see receipt.Reader.Audit.
func (l *Loader) Audit(ctx context.Context, d *catalog.Delivery) error {
	return l.receipts().Audit(ctx, d)
}
