package ingest

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/assaydb/assay/ingest/receipt"
	"github.com/assaydb/assay/ingest/stored"
	"github.com/assaydb/assay/ingest/txn"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/failpoint"
	"github.com/assaydb/assay/storage/schema"
)

// proposeHold stores the commit command in the catalog, to be applied on approval. Until then no index or total
// includes the delivery, so no query can see it by mistake.
func (ld *load) proposeHold(
	ctx context.Context, tx *txn.Tx, cmd *catalog.CommitDelivery, r *Receipt, reason string,
) (*Receipt, error) {
	failpoint.Hit("hold/proposing")
	res, err := tx.Commit(ctx, &catalog.HoldDelivery{
		Commit: *cmd,
		Reason: reason,
		At:     r.LoadedAt.UnixMicro(),
	})
	failpoint.Hit("hold/proposed")
	if err != nil {
		res, err = tx.ResolveDelivery(ctx, err, cmd.Delivery.Table, ld.id)
	}
	if err == nil && res.Held && ld.req.within == nil {
		err = ld.writer.AwaitHold(ctx, ld.durability, res.Delivery, ld.snapshot().Index())
	}

	switch {
	case err != nil:
		return nil, err
	case res.Duplicate && res.Held:
		first, err := ld.writer.Receipts().ForCaller(ctx, ld.writer.Caller(ctx), res.Delivery.ID)
		if err == nil {
			first.Duplicate = true
		}
		return first, err
	case res.Duplicate:
		return ld.confirmDuplicate(ctx, res.Delivery, r.Table)
	}

	r.State, r.HeldFor, r.CatalogIndex = receipt.StateHeld, reason, res.Index
	r.NeedsMode = cmd.IsUndecided()
	if ld.req.within == nil {
		ld.loader.cfg.Logger.Info("delivery held", "delivery", ld.id, "table", r.Table, "rows", r.Accepted,
			"rejected", r.Rejected, "bytes", r.BytesIn)
	}
	return r, nil
}

// Approve verifies a held delivery's files and commits it.
func (l *Loader) Approve(ctx context.Context, delivery schema.ID, by string, choices txn.Choices) (*Receipt, error) {
	delivery = l.heldInPlaceOf(ctx, delivery)
	if err := l.writer.Caller(ctx).Decide(delivery); err != nil {
		return nil, err
	}

	if h, held := l.cfg.Catalog.Snapshot().Held(delivery); held && h.Delivery.HasQuestion() {
		return l.Answer(ctx, delivery, Answer{Parameters: map[string]string{"mode": choices.Mode}})
	}
	if err := l.checkApproval(ctx, delivery); err != nil {
		return nil, err
	}
	failpoint.Hit("approve/checked")
	cmd := &catalog.DecideDelivery{Delivery: delivery, Approve: true, By: by, At: time.Now().UnixMicro()}
	if h, held := l.cfg.Catalog.Snapshot().Held(delivery); held && !h.Rejected {
		if err := checkMode(h, choices.Mode); err != nil {
			return nil, err
		}
		cmd.Replace = h.IsUndecided() && choices.Mode == "replace"
	}
	return l.decide(ctx, cmd, choices)
}

// checkMode demands the answer to "add or replace?" from the approval of an undecided delivery. Any other delivery
// keeps the mode with which it was sent.
func checkMode(h *catalog.Held, given string) error {
	mode, err := ParseMode(given)
	switch {
	case err != nil:
		return err
	case h.IsUndecided() && mode == ModeDefault:
		return errs.New(errs.Conflict, "period-loaded", "add or replace? delivery %s lacks results that its period has",
			h.Delivery.ID).
			WithHint("approve it with mode=append to keep both, or with mode=replace to drop the earlier results")
	case !h.IsUndecided() && mode != ModeDefault && h.Replace != (mode == ModeReplace):
		return errs.New(errs.Invalid, "bad-parameter", "delivery %s was not sent with mode=%s", h.Delivery.ID, given).
			WithHint("approve it without a mode, or decline it and send the file again")
	}
	return nil
}

// checkNotResent refuses a held file that its source has since sent for another period, where its rows count.
func checkNotResent(snap *catalog.Snapshot, held *catalog.Delivery) error {
	for _, d := range snap.WithBytes(held.Table, held.SHA256) {
		isResent := d.Source == held.Source && d.Period != held.Period && d.LoadedAt > held.LoadedAt
		if isResent && d.Removed == 0 && d.Accepted > 0 && held.Export == "" {
			return errs.New(errs.Conflict, "other-period", "the same file has since loaded for period %s", d.Period).
				WithHint("decline this one; if that period is wrong, revert that delivery first")
		}
	}
	return nil
}

func (l *Loader) checkApproval(ctx context.Context, delivery schema.ID) error {
	snap := l.cfg.Catalog.Snapshot()
	h, ok := snap.Held(delivery)
	if !ok || h.Rejected {
		return nil
	}
	if err := snap.CheckApprovalOrder(h); err != nil {
		return err
	}
	if d := &h.Delivery; stored.DeclaresEmptyPeriod(d) {
		if err := checkNothingLoaded(l.writer.Snapshot(), d.Table, d.Source, d.Period); err != nil {
			return errs.As(err).WithHint("decline the declaration")
		}
	}
	if err := checkNotResent(snap, &h.Delivery); err != nil {
		return err
	}
	if err := l.checkStillOpen(ctx, snap, &h.Delivery); err != nil {
		return err
	}
	if err := l.writer.Receipts().CheckStillUntyped(ctx, h.NewDefinition()); err != nil {
		return err
	}
	if err := l.verifyHeld(ctx, h); err != nil {
		return err
	}
	return l.maskNewColumns(ctx, l.writer.Snapshot(), h.NewDefinition())
}

// verifyHeld checks a held delivery's files, which may be old.
func (l *Loader) verifyHeld(ctx context.Context, h *catalog.Held) (err error) {
	fail := func(e error) {
		if e != nil && err == nil {
			err = errs.New(errs.Corrupt, "held-damaged", "the files of delivery %s are damaged: %w", h.Delivery.ID, e).
				WithHint("decline it and load the file again")
		}
	}
	pointers := make([]*schema.Segment, len(h.Segments))
	for i := range h.Segments {
		h.Segments[i].Table, h.Segments[i].Delivery = h.Delivery.Table, h.Delivery.ID
		pointers[i] = &h.Segments[i]
	}

	// Fetch segments that are damaged or stored only on other nodes.
	check := func(seg *schema.Segment, e error) {
		if e != nil {
			e = l.cfg.Store.Ensure(ctx, seg)
		}
		fail(e)
	}
	if e := l.cfg.Store.Verify(ctx, slices.Values(pointers), check); e != nil {
		return e
	}

	for _, f := range h.Delivery.Files {
		fail(l.cfg.Store.EnsureFile(ctx, h.Delivery.Table, h.Delivery.ID, storage.FileRef(f)))
	}
	return err
}

// Reject discards a held delivery's rows. Its record and the reason are retained.
func (l *Loader) Reject(ctx context.Context, delivery schema.ID, reason, by string) (*Receipt, error) {
	delivery = l.heldInPlaceOf(ctx, delivery)
	if err := l.writer.Caller(ctx).Decide(delivery); err != nil {
		return nil, err
	}

	return l.decide(ctx, &catalog.DecideDelivery{
		Delivery: delivery,
		Reason:   reason,
		By:       by,
		At:       time.Now().UnixMicro(),
	}, txn.Choices{})
}

func (l *Loader) decide(ctx context.Context, cmd *catalog.DecideDelivery, choices txn.Choices) (*Receipt, error) {
	failpoint.Hit("decide/proposing")
	res, err := l.proposeDecision(ctx, cmd, choices)
	failpoint.Hit("decide/proposed")
	if err != nil {
		return nil, fmt.Errorf("decide on delivery %s: %w", cmd.Delivery, err)
	}

	r, err := l.Receipt(ctx, res.Delivery.ID)
	if err != nil {
		return nil, err
	}
	if r.CatalogIndex == 0 {
		r.CatalogIndex = l.writer.Caller(ctx).Index(res.Index)
	}
	return r, nil
}

// heldInPlaceOf lets a steward decide by the ID on the sender's receipt, after an erasure has rewritten the delivery.
func (l *Loader) heldInPlaceOf(ctx context.Context, id schema.ID) schema.ID {
	if next := l.cfg.Catalog.Snapshot().HeldInPlaceOf(id); next != id && l.writer.Caller(ctx).Decide(next) == nil {
		return next
	}
	return id
}
