package txn

import (
	"context"
	"fmt"
	"time"

	"github.com/assaydb/assay/ingest/stored"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/settings"
	"github.com/assaydb/assay/storage/errcode"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/failpoint"
	"github.com/assaydb/assay/storage/schema"
)

// Delivery is a new delivery whose files are sealed and replicated.
type Delivery struct {
	Command  *catalog.CommitDelivery
	Started  time.Time      // when the writing of its files began
	Replaces *settings.Move // for CREATE OR REPLACE TABLE: from the old table to the delivery's

	Setting catalog.Command // of the table that Command creates; unless nil, it takes effect at the same index
}

// CommitDelivery commits a delivery, and resolves the outcome as ResolveDelivery does.
func (tx *Tx) CommitDelivery(ctx context.Context, d Delivery) (catalog.Result, error) {
	cmd := d.Command
	failpoint.Hit("load/proposing")
	res, err := tx.commitDelivery(ctx, d)

	// The files may look too old only because a node with a fast clock has committed in the meantime.
	if errcode.Is(err, errcode.StaleLoad) {
		if at := StartedAt(ctx, tx.destination().Snapshot(), d.Started); at > cmd.StartedAt {
			cmd.StartedAt = at
			res, err = tx.commitDelivery(ctx, d)
		}
	}
	failpoint.Hit("load/proposed")

	if err != nil {
		return tx.ResolveDelivery(ctx, err, cmd.Delivery.Table, cmd.Delivery.ID)
	}
	return res, nil
}

func (tx *Tx) commitDelivery(ctx context.Context, d Delivery) (catalog.Result, error) {
	move := d.Replaces
	if d.Setting != nil {
		return tx.commitWithSetting(ctx, d)
	}
	if move == nil {
		return tx.Commit(ctx, d.Command)
	}
	// The settings that follow the table may take several commits, so this is never part of a larger transaction.
	return move.Propose(ctx, tx.committer, func(change *catalog.SettingsChange) catalog.Command {
		return &catalog.ReplaceTable{
			Table: move.From.ID, Expect: move.From.Version, Commit: *d.Command, Settings: change,
		}
	})
}

func (tx *Tx) commitWithSetting(ctx context.Context, d Delivery) (catalog.Result, error) {
	if t := d.Command.Table; t.HasKey() {
		tx.CompareKeysOf(t)
	} else {
		tx.SetCompared(t, d.Started) // there are no keys to compare
	}

	res, err := tx.Commit(ctx, d.Command, d.Setting)
	if errcode.Is(err, "unknown-table", errcode.DefinitionChanged) {
		// The setting is refused only if the delivery was a duplicate, and so has not created the table.
		return tx.Commit(ctx, d.Command)
	}
	return res, err
}

// ResolveDelivery takes the failure of a Commit that was to add or hold a delivery. If only the reply was lost, it
// returns the delivery from the catalog. Otherwise it returns the failure with advice for the sender, and leaves the
// files for repair to remove, unless a quota has refused them.
func (tx *Tx) ResolveDelivery(
	ctx context.Context, failure error, table uint32, delivery schema.ID,
) (catalog.Result, error) {
	w := tx.destination()
	var res catalog.Result
	isCommitted := func() bool {
		d, held, err := stored.Lookup(w.Snapshot(), delivery)
		if err == nil {
			res = catalog.Result{Delivery: d, Held: held != nil, Index: d.Added}
		}
		return err == nil
	}
	if IsCutOff(ctx) { // it would wait in vain, so it looks only once
		if isCommitted() {
			return res, nil
		}
	} else if tookEffect(failure, isCommitted) {
		return res, nil
	}

	w.DiscardOverQuota(failure, table, delivery)
	return catalog.Result{}, Explain(failure, delivery)
}

// Explain adds advice for the sender to the failure of a delivery's commit.
func Explain(err error, id schema.ID) error {
	e := errs.As(err)
	switch {
	case e == nil:
		return fmt.Errorf("commit delivery %s: %w", id, err)
	case e.Code == errcode.OutcomeUnknown:
		return errs.New(errs.Unavailable, e.Code, "it is not known whether delivery %s was committed: %w", id, err).
			WithHint("send the same bytes again: they are never loaded twice")
	case e.Code == errcode.TableChanged && e.Hint == "":
		return errs.New(errs.Conflict, e.Code, "%w", err).
			WithHint("the table was altered during the load: send the file again")
	}
	return err
}
