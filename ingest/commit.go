package ingest

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/assaydb/assay/ingest/receipt"
	"github.com/assaydb/assay/ingest/reject"
	"github.com/assaydb/assay/ingest/txn"
	"github.com/assaydb/assay/ingest/write"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/failpoint"
	"github.com/assaydb/assay/storage/schema"
)

// commit validates the conversion, seals and replicates the draft, and proposes it to the catalog.
func (c *conversion) commit(ctx context.Context) (*Receipt, error) {
	release, err := c.ld.lock(ctx, c.ld.commitKey())
	if err != nil {
		return nil, err
	}
	defer release()

	if c.unshelved != nil {
		return c.commitInTurn(ctx)
	}
	if c.dependsOnPeriod() {
		release, err := c.ld.lock(ctx, c.ld.req.periodKey())
		if err != nil {
			return nil, err
		}
		defer release()
	}
	return c.commitDraft(ctx)
}

func (c *conversion) commitDraft(ctx context.Context) (*Receipt, error) {
	ld := c.ld
	checkedAt := ld.snapshot().Index()
	if duplicate, err := c.validate(ctx); duplicate != nil || err != nil {
		return duplicate, err
	}
	if err := c.checkNotOutdated(); err != nil {
		return nil, err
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
	segments, err := c.draft.Verify(ctx)
	if err != nil {
		return nil, err
	}
	failpoint.Hit("load/read-back")

	r := c.receipt()
	r.AddSegments(schema.WithoutTombstones(segments), c.target.Table)
	hold, err := c.judge(ctx, r)
	if err != nil {
		return nil, err
	}
	if err := ld.recordServers(ctx, c.target.Table.ID); err != nil {
		return nil, err
	}
	hold = c.intake.Screen.Scrub(hold)
	r.Scrub(c.lines, c.target.Table)
	sealed, err := c.seal(ctx, r)
	if err != nil {
		return nil, err
	}

	tx := ld.begin()
	if hold == "" { // the keys of a held delivery are compared again when it is approved
		if err := c.moveStoredRows(ctx, tx); err != nil {
			return nil, err
		}
	}
	if ld.durability.Ack != write.AckLocal {
		c.reportPhase(PhaseMirror)
	}
	if err := c.draft.Replicate(ctx, sealed); err != nil {
		return nil, err
	}
	c.reportPhase(PhaseCommit)
	r, err = c.propose(ctx, tx, sealed, r, hold)
	if refusal := c.withdrawIfOvertaken(ctx, checkedAt); refusal != nil {
		return nil, refusal
	}
	return r, err
}

// seal adds the rejects and the receipt to the draft, and seals it.
func (c *conversion) seal(ctx context.Context, r *Receipt) (*storage.Sealed, error) {
	files := c.draft.Files
	if c.rejects.Count > 0 {
		if err := files.File(reject.FileName, c.rejects.CopyTo); err != nil {
			return nil, fmt.Errorf("store rejects: %w", err)
		}
	}
	if err := files.File(receipt.FileName, receipt.File{Receipt: r, Tests: c.tests}.Encode); err != nil {
		return nil, err
	}
	if err := receipt.MarkFindings(files, r); err != nil {
		return nil, err
	}
	failpoint.Hit("load/side-files")

	if c.ld.heals != nil {
		c.draft.WaiveQuota()
	}
	sealed, err := c.draft.Seal(ctx)
	if err != nil {
		return nil, err
	}
	failpoint.Hit("load/sealed")
	return sealed, nil
}

// propose commits the delivery with tx, or holds it for approval if hold gives a reason.
func (c *conversion) propose(
	ctx context.Context, tx *txn.Tx, sealed *storage.Sealed, r *Receipt, hold string,
) (*Receipt, error) {
	ld, t := c.ld, c.target.Table
	if err := ld.authorize(ctx); err != nil {
		return nil, err
	}
	cmd := c.command(r, sealed.Segments)
	write.DescribeFiles(&cmd.Delivery, t, sealed)
	if c.exposed != 0 {
		if err := c.refuseExchangedPartitions(); err != nil {
			return nil, err
		}
		cmd.Segments = withoutBounds(cmd.Segments, c.exposed)
	}
	if err := ld.writer.Recheck(ctx, t, cmd); err != nil {
		return nil, err
	}
	if ld.req.Intent != nil {
		if err := ld.req.Intent(ld.id); err != nil {
			return nil, fmt.Errorf("record the intent to commit delivery %s: %w", ld.id, err)
		}
	}

	if ld.heals != nil {
		return ld.proposeHealing(ctx, tx, cmd, r)
	}
	if c.outcome == undecided && !ld.snapshot().ExcludesLastRelease() { // a sender must not raise the format level
		return nil, errs.New(errs.Conflict, "period-loaded", "%s", hold).
			WithHint("nothing was loaded; such a file can wait only once the cluster is at the newest format level")
	}
	declareZone, err := c.adoptZone(ctx)
	if err != nil {
		return nil, err
	}
	if hold != "" { // a file that creates its table is never held
		return ld.proposeHold(ctx, tx, cmd, r, hold)
	}

	if ld.req.within == nil { // the file is converted again afterwards
		ld.loader.rewriter.AwaitRetype(ctx, t.ID)
	}
	if r.Source != "" {
		if err := ld.loader.maskNewColumns(ctx, ld.snapshot(), cmd.Table); err != nil {
			return nil, err
		}
	}

	res, err := c.commitDelivery(ctx, tx, txn.Delivery{Command: cmd, Started: ld.started, Setting: declareZone})
	switch {
	case err != nil:
		return nil, err
	case res.Duplicate:
		return ld.confirmDuplicate(ctx, res.Delivery, r.Table)
	}
	return ld.acknowledge(ctx, res.Delivery, r)
}

// withoutBounds returns segments that lack the lowest and highest value of a column. Even the command of a held
// delivery stays in the catalog's log, which no erasure rewrites.
func withoutBounds(segments []schema.Segment, column uint32) []schema.Segment {
	segments = slices.Clone(segments) // replication may still read them
	for i := range segments {
		bounds := slices.Clone(segments[i].Bounds)
		segments[i].Bounds = slices.DeleteFunc(bounds, func(b schema.Bound) bool { return b.Column == column })
	}
	return segments
}

// command builds the catalog command that commits the delivery, except for the details of its files.
func (c *conversion) command(r *Receipt, segments []schema.Segment) *catalog.CommitDelivery {
	ld, target := c.ld, c.target
	d := r.Delivery(target.Table.ID)
	d.Options = ld.options
	d.Amends = ld.req.Amends
	d.Append = ld.req.Mode == ModeAppend || !ld.req.Amends.IsZero() || c.outcome == addsToPeriod
	d.Screened = c.intake.Screened
	d.Export = ld.exportPeriod()
	d.Reinstates = target.Table.HasKey() && ld.req.reinstates()

	cmd := &catalog.CommitDelivery{
		Delivery: d, Segments: segments, Replace: ld.req.replaces() && c.outcome == replacesPeriod,
		Force: ld.req.Force, Expect: target.Version, StartedAt: ld.startedAt(),
	}
	if target.Changed {
		cmd.Table = target.Table
	}
	return cmd
}

// startedAt returns the load's start time by the catalog's clock.
func (ld *load) startedAt() int64 {
	return ld.snapshot().StartTime(time.Now(), time.Since(ld.started))
}

// acknowledge completes the receipt of a committed delivery once it meets the ack level.
func (ld *load) acknowledge(ctx context.Context, d *catalog.Delivery, r *Receipt) (*Receipt, error) {
	r.SetCommit(d)
	if err := ld.awaitDurableCommit(ctx, d); err != nil {
		return nil, err
	}

	ld.progress.enter(PhaseDone)
	if ld.req.within == nil {
		ld.writer.LogDelivery(r, ld.started)
	}
	return r, nil
}

// refuseExchangedPartitions stops a file with patients in another column, if its partitions would name them in the
// catalog's log. Even a held file's command goes there, and nothing rewrites the log.
func (c *conversion) refuseExchangedPartitions() error {
	t := c.target.Table
	isExposed := func(key schema.Transform) bool { return key.Column == c.exposed }
	if c.ld.req.Force || !slices.ContainsFunc(t.PartitionBy, isExposed) {
		return nil
	}
	column := t.Columns[t.ColumnByID(c.exposed)].Name
	return errs.New(errs.Meaning, "bad-header", "column %q seems to have patients' numbers, and "+
		"table %q is partitioned by it; nothing was loaded", column, t.Name).
		WithHint("check the headings of the patient and that column; if they are right, send the file with force=1")
}
