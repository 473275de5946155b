package ingest

import (
	"cmp"
	"context"
	"slices"

	"github.com/assaydb/assay/ingest/keys"
	"github.com/assaydb/assay/ingest/receipt"
	"github.com/assaydb/assay/ingest/slots"
	"github.com/assaydb/assay/ingest/source"
	"github.com/assaydb/assay/ingest/supersede"
	"github.com/assaydb/assay/ingest/txn"
	"github.com/assaydb/assay/ingest/write"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/tables"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/calendar"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// The months of a rolling export are ordinary loads into one transaction, which then commits them all.

// loadMonths loads all parts of a rolling export, or none.
func (s *splitting) loadMonths(ctx context.Context, notRead []string) (*Split, error) {
	if !s.req.Rehearse {
		release, err := s.loader.commits.Acquire(ctx, s.req.Table, turnOf(s.req.Source))
		if err != nil {
			return nil, err
		}
		defer release()
	}

	for attempt := 1; ; attempt++ {
		out, err := s.tryMonths(ctx, &Split{NotRead: notRead})
		if again := tableChanged(err) && attempt < maxAttempts; !again && !keys.AwaitNextAttempt(ctx, err, attempt) {
			return out, write.Classify(ctx, err)
		}
	}
}

func (s *splitting) tryMonths(ctx context.Context, out *Split) (*Split, error) {
	ld, err := s.newLoad(ctx)
	if err != nil {
		return nil, err
	}
	before := ld.snapshot()
	t, _ := before.Table(s.req.Table)
	if !t.HasKey() {
		return nil, tables.ErrNoKey(s.req.Table, "a rolling export")
	}
	s.planRolling(before, t)
	for _, sv := range s.surveys {
		if err := sv.findLastLines(ctx, before, s.opts.Unit); err != nil {
			return nil, err
		}
	}

	tx := s.loader.committer.BeginAt(before)
	months := *s
	months.req.within = &enclosingTx{Tx: tx}

	for _, p := range s.parts {
		outcome := months.loadAfter(ctx, p, out)
		if e := errs.As(outcome.Err); e != nil && (e.Code == "too-many-rejects" || e.Code == "bad-row") {
			outcome.Err = cmp.Or(p.survey.checkRejects(ctx, before), outcome.Err)
		}
		if outcome.Err != nil {
			return nil, s.loader.committer.Keys().BlameErasure(before, t.ID, outcome.Err)
		}
		if outcome.Receipt != nil {
			p.survey.rejectLines += outcome.Receipt.RejectLines
			if !outcome.Receipt.Duplicate {
				ld.id = outcome.Receipt.DeliveryID
			}
		}
	}

	if s.holdTogether(out) {
		for _, r := range out.Receipts() {
			if !r.Duplicate {
				s.loader.writer.Discard(t.ID, r.DeliveryID)
			}
		}
		return s.tryMonths(ctx, &Split{NotRead: out.NotRead})
	}

	// Each month has brought its own moves. What is left to check is that the source has not changed meanwhile.
	read := keys.Outcome{Source: s.req.Source, Version: before.SourceVersion(t.ID, s.req.Source)}
	tx.SetCompared(t, ld.started, read)
	if err := ld.commitMonths(ctx, tx, t, out); err != nil {
		return nil, err
	}
	tx.ProposeFollowUps(ctx)
	if !s.req.Rehearse { // ld only reads, and so has the durability of a rehearsal
		if ld.durability, err = ld.writer.ReceiptDurability(s.req.Ack, s.req.Table); err != nil {
			return nil, err
		}
	}

	for _, r := range out.Receipts() {
		if d, committed := ld.snapshot().Delivery(r.DeliveryID); committed {
			err = ld.awaitDurableCommit(ctx, d)
		} else if h, held := ld.snapshot().Held(r.DeliveryID); held {
			err = ld.writer.AwaitHold(ctx, ld.durability, &h.Delivery, ld.snapshot().Index())
		}
		if err != nil {
			return nil, err
		}
	}
	return out, nil
}

// checkRejects converts the whole file for its refusal, since the limit of a rolling export counts all months.
func (sv *survey) checkRejects(ctx context.Context, snap *catalog.Snapshot) error {
	file, target, err := sv.ld.openTarget(ctx, snap)
	if err != nil {
		return err
	}
	defer file.Close()
	c, err := sv.ld.newConversion(file, target)
	if err != nil {
		return err
	}
	c.start(ctx)
	defer c.close()
	if err := c.eachBatch(ctx, func(*batch.Batch) error { return nil }); err != nil {
		return err
	}
	return c.checkRejects()
}

// findLastLines converts the whole file once, since a rejected line repeats nothing.
func (sv *survey) findLastLines(ctx context.Context, snap *catalog.Snapshot, unit calendar.Unit) error {
	sv.lastLines.Close()
	sv.lastLines = nil
	if sv.err != nil || sv.groups == nil || len(sv.groups) == 2 && sv.groups[0].records == 0 {
		return nil
	}
	file, target, err := sv.ld.openTarget(ctx, snap)
	if err != nil {
		return err
	}
	defer file.Close()

	t := target.Table
	keyHasPeriod := slices.Contains(t.KeyOrdinals(), t.Column(sv.ld.req.Options.PeriodColumn))
	if date := t.Column(sv.column); date < 0 || keyHasPeriod || slices.Contains(t.KeyOrdinals(), date) {
		return nil
	}
	c, err := sv.ld.newConversion(file, target)
	if err != nil {
		return err
	}
	c.start(ctx)
	defer c.close()
	dater := slots.Dater{Unit: unit, Zone: c.config.Plan.Rules.Zone}
	sv.lastLines = supersede.NewLastLines(sv.ld.writer.Sort, sv.column, dater)
	if err := c.eachBatch(ctx, func(b *batch.Batch) error { return sv.lastLines.Add(t, b) }); err != nil {
		return err
	}
	return sv.lastLines.Finish(ctx)
}

// holdTogether reports whether only some months were held. It then has all held when they are loaded again, so that
// nothing of a rejected file counts.
func (s *splitting) holdTogether(out *Split) bool {
	reason, someLive := "", false
	for _, r := range out.Receipts() {
		if r.State == receipt.StateHeld {
			reason = source.Truncate("in the rows of "+r.Period+": "+r.HeldFor, catalog.MaxReasonBytes)
		} else if !r.Duplicate {
			someLive = true
		}
	}
	if reason == "" || !someLive || s.parts[0].heldFor != "" {
		return false
	}
	for _, p := range s.parts {
		p.heldFor = reason
	}
	return true
}

// commitMonths commits the transaction, and completes the receipts. ld.id must be that of one of the months.
func (ld *load) commitMonths(ctx context.Context, tx *txn.Tx, t *schema.Table, out *Split) error {
	if len(tx.Commands()) == 0 { // a rehearsal, or every month is a duplicate
		return nil
	}
	l := ld.loader
	l.rewriter.AwaitRetype(ctx, t.ID)
	if err := ld.authorize(ctx); err != nil {
		return err
	}
	res, err := tx.Commit(ctx)
	if err != nil {
		if res, err = tx.ResolveDelivery(ctx, err, t.ID, ld.id); err != nil {
			return err
		}
	}

	for _, r := range out.Receipts() {
		if !r.Duplicate {
			r.CatalogIndex = ld.sender.Index(res.Index)
		}
	}
	l.cfg.Logger.Info("rolling export loaded", "delivery", ld.id, "table", ld.req.Table, "months", out.Loaded+out.Held)
	return nil
}
