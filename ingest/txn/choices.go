package txn

import (
	"context"
	"time"

	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/protection"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/loop"
	"github.com/assaydb/assay/storage/schema"
)

// Choices are what the author of a commit has decided about results that change their patient. An approval, revert or
// UNDO obeys them only if the caller holds APPROVE.
type Choices struct {
	// ApproveReused lets a result supersede one that has its key and another patient.
	ApproveReused bool
	// MixUp says that the rows which leave a patient's number were another patient's all along. Commit records
	// that, so that the two numbers never count as one patient.
	MixUp bool
	// WithCorrections lets a revert take a delivery's corrections along. Whoever may revert it can choose that.
	WithCorrections bool
	// Mode is "append" or "replace", for the approval of a delivery that was held undecided between the two.
	Mode string
}

// Chooser begins transactions with the same Choices.
type Chooser struct {
	committer *Committer
	choices   Choices
}

// With returns a Chooser.
func (c *Committer) With(choices Choices) Chooser { return Chooser{c, choices} }

// Begin starts a transaction at the newest catalog.
func (c Chooser) Begin() *Tx {
	tx := c.committer.Begin()
	tx.choices = c.choices
	return tx
}

// Snapshot returns the newest catalog.
func (c Chooser) Snapshot() *catalog.Snapshot { return c.committer.Snapshot() }

// Propose commits one command in a transaction of its own.
func (c Chooser) Propose(ctx context.Context, cmd catalog.Command) (catalog.Result, error) {
	return c.Begin().Commit(ctx, cmd)
}

// declaresMixUp reports whether the author of a command has declared a mix-up, and may do so. Whoever may run an UPDATE
// sees the whole table, but a hospital may revert its own files.
func (tx *Tx) declaresMixUp(ctx context.Context, t *schema.Table, cmd catalog.Command) bool {
	switch catalog.Cause(cmd).(type) {
	case *catalog.DecideDelivery, *catalog.RevertDelivery, *catalog.Undo:
		return tx.choices.MixUp && tx.destination().Caller(ctx).Holds(access.Approve, t)
	}
	return tx.choices.MixUp
}

// mixUpRetryPause separates the attempts to record a mix-up, which go on for OutcomeTimeout.
const mixUpRetryPause = 200 * time.Millisecond

// recordMixUp follows a commit, because only then is its index known. The rows have moved, so it goes on even if the
// client has left.
func (tx *Tx) recordMixUp(ctx context.Context, cmd catalog.Command, index uint64) {
	if !tx.choices.MixUp || tx.outer != nil {
		return
	}
	t, exists := tx.committer.Snapshot().TableByID(tx.Snapshot().ChangedTable(cmd))
	if !exists || !t.HasSubject() || !tx.declaresMixUp(ctx, t, cmd) {
		return
	}

	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), OutcomeTimeout)
	defer cancel()
	err := protection.RecordMixUp(ctx, tx.committer.cfg.Catalog, t.ID, index)
	for errs.Is(err, errs.Unavailable) && loop.Sleep(ctx, mixUpRetryPause) {
		err = protection.RecordMixUp(ctx, tx.committer.cfg.Catalog, t.ID, index)
	}
	if err != nil {
		tx.destination().Logger.Warn("could not record a mix-up", "table", t.Name, "index", index, "error", err)
		expr.WarningsOf(ctx).Add(expr.Warning{Code: "mix-up-not-recorded", Message: "the rows have moved, but the " +
			"mix-up could not be recorded, so the two numbers may later count as one patient; revert the step and " +
			"repeat it, and declare the mix-up both times"})
	}
}
