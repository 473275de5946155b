package ingest

import (
	"context"
	"slices"

	"github.com/assaydb/assay/ingest/keys"
	"github.com/assaydb/assay/ingest/txn"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/calendar"
	"github.com/assaydb/assay/storage/errcode"
	"github.com/assaydb/assay/storage/errs"
)

// checkOnlyNew enforces Request.OnlyNew: the slot must have no delivery, live or held. A load without a slot passes,
// unless it would replace a reference table's rows.
func (ld *load) checkOnlyNew(snap *catalog.Snapshot) error {
	req := ld.req
	if !req.OnlyNew {
		return nil
	}
	t, exists := snap.Table(req.Table)
	if !exists {
		return nil
	}
	if !req.named() {
		if req.replaces() && snap.Totals(t.ID).Deliveries > 0 {
			return errSlotTaken("table %q already has a delivery", t.Name)
		}
		return nil
	}

	// Early in a load, the period is still spelled as it was sent.
	canonical := catalog.Slot{Source: req.Source, Period: calendar.Canonical(req.Period), Named: true}
	for _, slot := range append([]catalog.Slot{req.slot(), canonical}, ld.stale...) {
		isWaiting := func(h *catalog.Held) bool { return !h.Rejected && h.Delivery.Slot() == slot }
		if len(snap.Slot(t.ID, slot.Source, slot.Period)) > 0 || slices.ContainsFunc(snap.HeldOf(t.ID), isWaiting) {
			return errSlotTaken("table %q already has a delivery of source %q for period %q",
				t.Name, slot.Source, slot.Period)
		}
	}
	return nil
}

func errSlotTaken(format string, args ...any) error {
	return errs.New(errs.Conflict, errcode.SlotTaken, format+", and If-None-Match: * forbids replacing it", args...).
		WithHint("nothing was loaded; leave the header out to replace that delivery")
}

// commitDelivery commits a delivery with tx. If it matters what the slot has, the commit expects the version of the
// source that was checked, so that of two senders at different nodes only one succeeds.
func (c *conversion) commitDelivery(ctx context.Context, tx *txn.Tx, d txn.Delivery) (catalog.Result, error) {
	ld, t := c.ld, c.target.Table

	// The catalog refuses a second creation of a table, and the comparison of keys expects that version already.
	isGuarded := c.target.Version == 0 || t.HasKey() || ld.req.within != nil
	mayBeOvertaken := c.dependsOnPeriod() && ld.durability.Clustered && !isGuarded
	needsVersion := ld.req.OnlyNew && !isGuarded || mayBeOvertaken
	isUnseen := func(d *catalog.Delivery) bool {
		return !slices.ContainsFunc(c.replaced, func(seen *catalog.Delivery) bool { return seen.SHA256 == d.SHA256 })
	}
	for attempt := 1; ; attempt++ {
		snap := ld.snapshot()
		if err := ld.checkOnlyNew(snap); err != nil {
			return catalog.Result{}, err
		}
		if mayBeOvertaken && slices.ContainsFunc(c.otherFiles(c.liveInPeriod(snap)), isUnseen) {
			return catalog.Result{}, errs.New(errs.Unavailable, "period-loaded",
				"another file for period %q has arrived during this load", ld.req.Period).
				WithHint("nothing was loaded; send the file again")
		}
		if !needsVersion {
			return tx.CommitDelivery(ctx, d)
		}

		read := keys.Outcome{Source: ld.req.Source, Version: snap.SourceVersion(t.ID, ld.req.Source)}
		tx.SetCompared(t, ld.started, read)
		if res, err := tx.CommitDelivery(ctx, d); !keys.AwaitNextAttempt(ctx, err, attempt) {
			return res, err
		}
	}
}
