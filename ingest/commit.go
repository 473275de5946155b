package ingest

import (
	"context"
	"fmt"
	"time"

	"github.com/assaydb/assay/ingest/infer"
	"github.com/assaydb/assay/ingest/receipt"
	"github.com/assaydb/assay/ingest/reject"
	"github.com/assaydb/assay/ingest/stored"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/failpoint"
	"github.com/assaydb/assay/storage/schema"
)

// commit validates the conversion, seals and replicates the draft, and proposes it to the catalog.
func (c *conversion) commit(ctx context.Context) (*Receipt, error) {
	ld := c.ld
	release, err := ld.loader.commits.Acquire(ctx, ld.req.Table, ld.commitKey())
	if err != nil {
		return nil, err
	}
	defer release()

	if c.unshelved != nil {
		return c.commitInTurn(ctx)
	}
	return c.commitDraft(ctx)
}

func (c *conversion) commitDraft(ctx context.Context) (*Receipt, error) {
	ld := c.ld
	checkedAt := ld.snapshot().Index()
	if duplicate, err := c.validate(ctx); duplicate != nil || err != nil {
		return duplicate, err
	}
	if ld.req.Admit != nil {
		if err := ld.req.Admit(ld.req.Source, ld.req.Period, ld.sha); err != nil {
			return nil, err
		}
	}
	failpoint.Hit("load/converted")

	c.reportPhase(PhaseSeal)
	if err := c.compareKeys(ctx); err != nil {
		return nil, err
	}
	segments, err := c.totals.Verify(ctx, ld.id, c.draft)
	if err != nil {
		return nil, err
	}
	failpoint.Hit("load/read-back")

	r := c.receipt()
	r.AddSegments(segments, c.target.Table)
	c.warnOfMaskedColumns(r)
	if err := c.checkList(ctx, r); err != nil {
		return nil, err
	}
	hold := c.screen.Scrub(c.judge(ctx, r))
	r.Scrub(c.lines, c.target.Table)
	if c.rejects.Count > 0 {
		if err := c.draft.File(reject.FileName, c.rejects.CopyTo); err != nil {
			return nil, fmt.Errorf("store rejects: %w", err)
		}
	}
	if err := c.draft.File(receipt.FileName, receipt.File{Receipt: r, Tests: c.tests}.Encode); err != nil {
		return nil, err
	}
	if err := receipt.MarkBreaches(c.draft, r); err != nil {
		return nil, err
	}
	failpoint.Hit("load/side-files")

	sealed, err := c.draft.Seal(ctx)
	if err != nil {
		return nil, err
	}
	failpoint.Hit("load/sealed")

	if err := ld.checkSealed(sealed); err != nil {
		return nil, err
	}
	if hold == "" {
		if err := ld.moveOthers(ctx, c.target.Table); err != nil {
			return nil, err
		}
	}
	if ld.ack != AckLocal {
		c.reportPhase(PhaseMirror)
	}
	if err := ld.replicate(ctx, sealed); err != nil {
		return nil, err
	}
	c.reportPhase(PhaseCommit)
	r, err = ld.propose(ctx, c.target, sealed, r, hold)
	if refusal := c.withdrawIfOvertaken(ctx, checkedAt); refusal != nil {
		return nil, refusal
	}
	return r, err
}

// propose commits the delivery, or holds it for approval if hold gives a reason. After a lost response it consults the
// catalog. Unless a quota refuses the files, it leaves them for repair to remove as orphans.
func (ld *load) propose(
	ctx context.Context, target *infer.Target, sealed *storage.Sealed, r *Receipt, hold string,
) (*Receipt, error) {
	if err := ld.loader.authorize(ctx, ld); err != nil {
		return nil, err
	}

	cmd := ld.command(target, r, sealed.Segments)
	describeFiles(&cmd.Delivery, target.Table, sealed)
	if err := ld.loader.receipts().CheckStillUntyped(ctx, cmd.Table); err != nil {
		return nil, err
	}
	if err := ld.screenAgain(ctx, target.Table, cmd); err != nil {
		return nil, err
	}
	if ld.req.Intent != nil {
		if err := ld.req.Intent(ld.id); err != nil {
			return nil, fmt.Errorf("record the intent to commit delivery %s: %w", ld.id, err)
		}
	}
	if ld.heals != nil {
		return ld.proposeHealing(ctx, cmd, r)
	}
	if hold != "" {
		return ld.proposeHold(ctx, cmd, r, hold)
	}

	if ld.spool != nil { // any other would fail afterwards, so it goes first
		ld.loader.awaitRetype(ctx, target.Table.ID)
	}
	if r.Source != "" {
		if err := ld.loader.maskNewColumns(ctx, cmd.Table); err != nil {
			return nil, err
		}
	}
	failpoint.Hit("load/proposing")
	res, err := ld.proposeCommit(ctx, cmd)
	failpoint.Hit("load/proposed")
	if err != nil && !isCutOff(ctx) {
		if d, ok := ld.findCommitted(err); ok {
			res, err = catalog.Result{Delivery: d}, nil
		}
	}

	switch {
	case err != nil:
		ld.loader.discardOverQuota(err, sealed.Table, ld.id)
		return nil, ld.explain(err)
	case res.Duplicate:
		return ld.confirmDuplicate(ctx, res.Delivery, r.Table)
	}
	return ld.acknowledge(ctx, res.Delivery, r)
}

// acknowledge completes the receipt of a committed delivery once it meets the ack level.
func (ld *load) acknowledge(ctx context.Context, d *catalog.Delivery, r *Receipt) (*Receipt, error) {
	r.SetCommit(d)
	if err := ld.awaitDurableCommit(ctx, d); err != nil {
		return nil, err
	}

	ld.progress.enter(PhaseDone)
	ld.loader.cfg.Logger.Info("delivery loaded", "delivery", ld.id, "table", r.Table, "rows", r.Accepted,
		"rejected", r.Rejected,
		"bytes", r.BytesIn, "segments", len(r.Segments), "elapsed", time.Since(ld.started).Round(time.Millisecond))
	return r, nil
}

// startedAt returns the load's start time by the catalog's clock.
func (ld *load) startedAt() int64 {
	return ld.snapshot().StartTime(time.Now(), time.Since(ld.started))
}

// proposeCommit proposes a commit. It retries once if the load looked stale only because a node with a fast clock
// committed in the meantime.
func (ld *load) proposeCommit(ctx context.Context, cmd *catalog.CommitDelivery) (catalog.Result, error) {
	propose := func() (catalog.Result, error) {
		cat, move := ld.loader.cfg.Catalog, ld.replaces
		if move == nil {
			return ld.proposeWithMoves(ctx, cmd)
		}
		return move.Propose(ctx, cat, func(change *catalog.SettingsChange) catalog.Command {
			return &catalog.ReplaceTable{Table: move.From.ID, Expect: move.From.Version, Commit: *cmd, Settings: change}
		})
	}

	res, err := propose()
	if e := errs.As(err); e != nil && e.Code == "stale-load" && ld.startedAt() > cmd.StartedAt {
		cmd.StartedAt = ld.startedAt()
		return propose()
	}
	return res, err
}

// delivery builds the catalog record, except for the details of its files.
func (ld *load) delivery(target *infer.Target, r *Receipt) catalog.Delivery {
	d := r.Delivery(target.Table.ID)
	d.Options, d.Amends = ld.options, ld.req.Amends
	d.Append = ld.req.Mode == ModeAppend || !ld.req.Amends.IsZero()
	d.Screened = ld.screened(target.Table)
	d.Export = ld.exportPeriod()
	d.Reinstates = target.Table.HasKey() && (ld.req.reinstates() || ld.inserts != nil)
	return d
}

// describeFiles adds the sizes and checksums of the sealed files to a delivery.
func describeFiles(d *catalog.Delivery, table *schema.Table, sealed *storage.Sealed) {
	d.Segments, d.Rows, d.Bytes = int32(len(sealed.Segments)), sealed.Rows, sealed.Bytes
	for _, c := range table.Columns {
		d.ColumnBytes = append(d.ColumnBytes, catalog.ColumnBytes{Column: c.ID, Bytes: sealed.ColumnBytes[c.ID]})
	}
	for _, f := range sealed.Files {
		d.Files = append(d.Files, catalog.File{Name: f.Name, Bytes: f.Bytes, SHA256: f.SHA256})
	}
}

// outcomeTimeout is how long to look for a commit whose outcome is unknown.
const outcomeTimeout = 10 * time.Second

// findCommitted looks for the delivery in the catalog after a lost response, even if the request was canceled.
func (ld *load) findCommitted(err error) (*catalog.Delivery, bool) {
	if e := errs.As(err); e != nil && e.Kind != errs.Unavailable && e.Kind != errs.Timeout && e.Kind != errs.Canceled {
		return nil, false
	}

	wait := time.NewTimer(outcomeTimeout)
	defer wait.Stop()
	tick := time.NewTicker(20 * time.Millisecond)
	defer tick.Stop()

	for {
		if d, err := stored.Find(ld.loader.cfg.Catalog.Snapshot(), ld.id); err == nil {
			return d, true
		}
		if e := errs.As(err); e == nil || e.Code != "outcome-unknown" {
			return nil, false
		}
		select {
		case <-wait.C:
			return nil, false
		case <-tick.C:
		}
	}
}

// explain adds advice for the sender to an error from the catalog.
func (ld *load) explain(err error) error {
	e := errs.As(err)
	switch {
	case e == nil:
		return fmt.Errorf("commit delivery %s: %w", ld.id, err)
	case e.Code == "outcome-unknown":
		return errs.New(errs.Unavailable, e.Code, "it is not known whether delivery %s was committed: %w", ld.id, err).
			WithHint("send the same bytes again: they are never loaded twice")
	case e.Code == "table-changed" && e.Hint == "":
		return errs.New(errs.Conflict, e.Code, "%w", err).
			WithHint("the table was altered during the load: send the file again")
	}
	return err
}

// command builds the catalog command that commits the delivery.
func (ld *load) command(target *infer.Target, r *Receipt, segments []schema.Segment) *catalog.CommitDelivery {
	cmd := &catalog.CommitDelivery{
		Delivery: ld.delivery(target, r), Segments: segments, Replace: ld.req.replaces(), Force: ld.req.Force,
		Expect: target.Version, StartedAt: ld.startedAt(),
	}
	if target.Changed {
		cmd.Table = target.Table
	}
	return cmd
}
