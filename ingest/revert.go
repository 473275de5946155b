package ingest

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/assaydb/assay/ingest/coverage"
	"github.com/assaydb/assay/ingest/keys"
	"github.com/assaydb/assay/ingest/stored"
	"github.com/assaydb/assay/ingest/txn"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/loss"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/failpoint"
	"github.com/assaydb/assay/storage/schema"
)

// Revert withdraws a delivery, restores the ones it replaced, and returns its receipt.
func (l *Loader) Revert(ctx context.Context, delivery schema.ID, choices txn.Choices) (*Receipt, error) {
	for {
		id := l.AfterMoves(ctx, delivery)
		r, err := l.revert(ctx, id, choices)
		if !errs.Is(err, errs.Conflict) || l.AfterMoves(ctx, delivery) == id { // or a load has just moved its rows
			return r, err
		}
	}
}

func (l *Loader) revert(ctx context.Context, delivery schema.ID, choices txn.Choices) (*Receipt, error) {
	caller := l.writer.Caller(ctx)
	if err := caller.Revert(delivery); err != nil {
		return nil, err
	}

	d, held, err := stored.Lookup(l.cfg.Catalog.Snapshot(), delivery)
	if err != nil {
		return nil, err
	}
	if held != nil { // whoever may take a live file back need not wait for a steward to decline this one
		by := caller.Principal().Name
		reason := coverage.WithdrawnPrefix + cmp.Or(by, "its sender")
		r, err := l.writer.Receipts().Decode(ctx, d)
		if err == nil && r.SentBy != by && caller.Decide(delivery) == nil {
			reason = "declined by " + cmp.Or(by, "a steward") // so that its sender is told
		}
		return l.decide(ctx, &catalog.DecideDelivery{
			Delivery: delivery, Reason: reason, By: by, At: time.Now().UnixMicro(),
		}, choices)
	}
	before := l.cfg.Catalog.Snapshot()
	table, _ := before.TableByID(d.Table)
	if err := catalog.CheckNotSummary(table); err != nil { // the catalog allows it, for a restore that lacks files
		return nil, err
	}

	failpoint.Hit("revert/proposing")
	res, err := l.revertTogether(ctx, table, d, choices)
	if err != nil {
		return nil, fmt.Errorf("revert delivery %s: %w", delivery, err)
	}

	failpoint.Hit("revert/proposed")
	l.records().ForgetReverted(ctx, d)
	r, err := l.writer.Receipts().Read(ctx, res.Delivery)
	if err != nil { // the revert stands regardless
		r = l.writer.Receipts().Summary(res.Delivery)
	}
	if !before.UndoesStatement(d) { // its later versions have gone with it
		r.SetCommit(l.cfg.Catalog.Snapshot().FirstVersion(d))
	}
	if before.HadKey(d.Table) {
		keys.DescribeRevert(r, before, l.cfg.Catalog.Snapshot(), d)
	}
	r.CatalogIndex = res.Index
	r.Redact(caller)
	return r, nil
}

// revertTogether reverts a delivery together with the other months of its file and, if that is chosen, with their
// corrections. Reverting the version that a statement has written undoes the statement there, as for any delivery.
func (l *Loader) revertTogether(
	ctx context.Context, t *schema.Table, d *catalog.Delivery, choices txn.Choices,
) (catalog.Result, error) {
	snap := l.cfg.Catalog.Snapshot()
	withCorrections := choices.WithCorrections && !loss.IsHealed(snap, snap.BeforeMoves(d))
	isAlone := d.Export == "" && (!withCorrections || len(snap.Amendments(snap.LastVersion(d).ID)) == 0)
	if isAlone || t == nil || snap.UndoesStatement(d) {
		return l.proposeRevert(ctx, d, choices)
	}

	now := time.Now().UnixMicro()
	var commands []catalog.Command
	var withdraw func(file *catalog.Delivery)
	withdraw = func(file *catalog.Delivery) {
		if withCorrections { // a correction can have corrections, and each must leave before what it corrects
			for _, correction := range slices.Backward(snap.Amendments(snap.LastVersion(file).ID)) {
				withdraw(correction)
			}
		}
		if snap.UndoesStatement(file) {
			file = snap.FirstVersion(file)
		}
		commands = append(commands, &catalog.RevertDelivery{Delivery: file.ID, At: now})
	}

	withdraw(d)
	if d.Export != "" {
		for _, other := range snap.WithBytes(d.Table, d.SHA256) {
			if other.Removed == 0 && isOtherMonth(other, snap.LastVersion(d)) {
				withdraw(other)
			}
		}
		for _, id := range l.otherHeldMonths(d) {
			commands = append(commands,
				&catalog.DecideDelivery{Delivery: id, Reason: "its export was reverted", At: now})
		}
	}

	tx := l.committer.With(choices).Begin()
	tx.CompareKeysOf(t)
	res, err := tx.Commit(ctx, commands...)
	if err == nil && withCorrections { // the result is that of the first command, which may be a correction's
		res.Delivery, err = stored.Find(l.cfg.Catalog.Snapshot(), snap.LastVersion(d).ID)
	}
	return res, err
}

// proposeRevert reverts d. Reverting a healed delivery brings its lost version back, so that is reverted as well.
func (l *Loader) proposeRevert(ctx context.Context, d *catalog.Delivery, choices txn.Choices) (catalog.Result, error) {
	snap := l.cfg.Catalog.Snapshot()
	cmd := &catalog.RevertDelivery{Delivery: d.ID, At: time.Now().UnixMicro()}
	d = snap.BeforeMoves(d)
	if !loss.IsHealed(snap, d) {
		return l.committer.With(choices).Propose(ctx, cmd)
	}

	after, err := snap.After(cmd)
	if err != nil {
		return catalog.Result{}, err
	}
	original, err := after.DryRun(&catalog.RevertDelivery{Delivery: d.Replaced[0], At: cmd.At})
	if err != nil {
		return catalog.Result{}, err
	}

	res, err := l.committer.With(choices).Propose(ctx, cmd)
	if err != nil {
		return res, err
	}
	lost, err := stored.Find(l.cfg.Catalog.Snapshot(), l.AfterMoves(ctx, original.Delivery.ID))
	if err != nil {
		return res, err
	}
	last, err := l.proposeRevert(ctx, lost, choices)
	res.Index = last.Index
	return res, err
}
