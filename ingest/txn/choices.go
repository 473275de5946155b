package txn

import (
	"context"

	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/schema"
)

// Choices are what the author of a commit has decided about results that change their patient. An approval, revert or
// UNDO obeys them only if the caller holds APPROVE.
type Choices struct {
	// ApproveReused lets a result supersede one that has its key and another patient.
	ApproveReused bool
	// MixUp says that the rows which leave a patient's number were another patient's all along.
	MixUp bool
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
