package ingest

import (
	"context"
	"crypto/sha256"
	"fmt"
	"slices"
	"time"

	"github.com/assaydb/assay/ingest/reject"
	"github.com/assaydb/assay/ingest/stored"
	"github.com/assaydb/assay/ingest/txn"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/loss"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// Each amendment lists the lines that it corrects in its receipt. A line is open unless a live amendment lists it, so a
// revert reopens it without any bookkeeping, and the catalog needs nothing that earlier releases lack.

// commitKey is equal for the loads that must be checked against each other: those of the same bytes, and the
// corrections of one delivery.
func (ld *load) commitKey() schema.Digest {
	if ld.amended != nil {
		return sha256.Sum256(ld.req.Amends[:])
	}
	return ld.digest()
}

// checkAmended ties each record of an amendment to an open rejected line.
func (c *conversion) checkAmended(ctx context.Context, snap *catalog.Snapshot) error {
	a, heals := c.ld.amended, c.ld.heals
	if a == nil {
		return nil
	}

	others := slices.DeleteFunc(snap.Amendments(a.DeliveryID), func(d *catalog.Delivery) bool {
		return heals != nil && d.ID == heals.ID
	})
	err := c.checkAmendedCount(others)
	if err == nil {
		err = c.tieCorrections(ctx, others)
	}
	if heals != nil && errs.Is(err, errs.Meaning) {
		return nil // an earlier release accepted these records
	}
	return err
}

// checkAmendedCount refuses more corrections than there are open lines: the excess would be new records.
func (c *conversion) checkAmendedCount(others []*catalog.Delivery) error {
	a := c.ld.amended
	open := a.RejectedLines()
	for _, other := range others {
		open -= other.Lines()
	}

	if in := c.reader.Counts.Lines(); in > open {
		return errs.New(errs.Meaning, "amends-too-many", "the file holds %d records, but of the %d that delivery %s "+
			"rejected only %d lines are left to be corrected", in, a.Rejected, a.DeliveryID, max(0, open)).
			WithHint("send only the corrected lines; load new records with mode=append and without amends=; " +
				"to change a correction, revert it first")
	}
	return nil
}

func (c *conversion) tieCorrections(ctx context.Context, others []*catalog.Delivery) error {
	receipts, a := c.ld.writer.Receipts(), c.ld.amended
	warnUnchecked := func(why string, id schema.ID) {
		c.target.Warnings = append(c.target.Warnings,
			fmt.Sprintf("delivery %s %s, so check that no line was corrected twice", id, why))
	}
	if c.corrections == nil {
		warnUnchecked("has too many rejects to tie each correction to its line", a.DeliveryID)
		return nil
	}

	earlier, err := receipts.Amendments(ctx, others)
	if err != nil {
		return err
	}
	if i := slices.IndexFunc(earlier, func(e reject.Amendment) bool { return e.Lines == nil }); i >= 0 {
		warnUnchecked("did not record which lines it corrected", earlier[i].ID)
	}

	d, err := stored.Find(c.ld.snapshot(), a.DeliveryID)
	if err != nil {
		return err
	}
	rejects, err := receipts.OpenRejects(ctx, d)
	if loss.Confirmed(err) {
		warnUnchecked("has lost its rejects", d.ID)
		return nil
	} else if err != nil {
		return err
	}
	defer rejects.Close()

	lines, warnings, err := c.corrections.Tie(rejects, a.Origin(), earlier)
	c.corrected = lines
	c.target.Warnings = append(c.target.Warnings, warnings...)
	return err
}

// withdrawIfOvertaken reverts a committed amendment if another node has corrected one of its lines since the given
// catalog index. Both nodes see the same order of commits, so exactly the later one withdraws.
func (c *conversion) withdrawIfOvertaken(ctx context.Context, checkedAt uint64) error {
	ld := c.ld
	if ld.amended == nil || ld.heals != nil {
		return nil
	}
	all := ld.snapshot().Amendments(ld.req.Amends)
	before := all[:max(0, slices.IndexFunc(all, func(d *catalog.Delivery) bool { return d.ID == ld.id }))]
	if !slices.ContainsFunc(before, func(d *catalog.Delivery) bool { return d.Added > checkedAt }) {
		return nil
	}

	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), 3*txn.OutcomeTimeout)
	defer cancel()
	refusal := c.checkOverlap(ctx, before)
	if refusal == nil {
		return nil
	}
	undo := &catalog.RevertDelivery{Delivery: ld.id, At: time.Now().UnixMicro()}
	if _, err := ld.begin().Commit(ctx, undo); err != nil {
		return errs.New(errs.Unavailable, "amends-repeated",
			"delivery %s may repeat a simultaneous correction, and could not be reverted: %w", ld.id, err).
			WithHint("run: assay delivery revert %s", ld.id)
	}
	return refusal
}

func (c *conversion) checkOverlap(ctx context.Context, others []*catalog.Delivery) error {
	earlier, err := c.ld.writer.Receipts().Amendments(ctx, others)
	if err != nil {
		return err
	}
	for _, other := range earlier {
		if line := other.Lines.FirstCommon(c.corrected); line != 0 {
			return errs.New(errs.Meaning, "amends-repeated",
				"delivery %s corrected rejected line %d at the same time, so this file was reverted", other.ID, line).
				WithHint(reject.RepeatedHint)
		}
	}
	return c.checkAmendedCount(others)
}

// checkStillOpen refuses to approve a held correction if one of its lines has been corrected again meanwhile.
func (l *Loader) checkStillOpen(ctx context.Context, snap *catalog.Snapshot, held *catalog.Delivery) error {
	if held.Amends.IsZero() {
		return nil
	}
	others := snap.Amendments(snap.AfterMoves(held.Amends))
	all, err := l.writer.Receipts().Amendments(ctx, append([]*catalog.Delivery{held}, others...))
	if err != nil {
		return err
	}
	for _, other := range all[1:] {
		if line := other.Lines.FirstCommon(all[0].Lines); line != 0 {
			return errs.New(errs.Conflict, "amends-repeated", "delivery %s has corrected rejected line %d since "+
				"delivery %s was held", other.ID, line, held.ID).
				WithHint("decline the held correction; its other lines stay open, and can be corrected again")
		}
	}
	return nil
}
