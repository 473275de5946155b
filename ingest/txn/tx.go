package txn

import (
	"context"
	"sync/atomic"

	"github.com/assaydb/assay/ingest/write"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/schema"
)

// Tx is a list of commands, and the snapshot of the catalog after them. It holds no lock, so dropping it rolls it back.
// Only Snapshot is safe for concurrent use.
type Tx struct {
	committer *Committer
	outer     *Tx // into which this one commits; nil if it commits to the catalog
	choices   Choices

	commands  []catalog.Command
	after     atomic.Pointer[catalog.Snapshot]
	followUps []catalog.Command

	keyed        *schema.Table // see CompareKeysOf
	compared     *comparison   // see SetCompared
	defersChecks bool
}

// Begin starts a transaction at the newest catalog.
func (c *Committer) Begin() *Tx { return c.BeginAt(c.Snapshot()) }

// BeginAt starts a transaction at a snapshot that the caller has been reading.
func (c *Committer) BeginAt(snap *catalog.Snapshot) *Tx {
	tx := &Tx{committer: c}
	tx.after.Store(snap)
	return tx
}

// Begin starts a nested transaction, whose Commit adds its command to tx instead of proposing it.
func (tx *Tx) Begin() *Tx {
	nested := tx.committer.BeginAt(tx.Snapshot())
	nested.outer = tx
	nested.choices = tx.choices
	return nested
}

// Snapshot returns the catalog as it was at the start, with the transaction's commands applied.
func (tx *Tx) Snapshot() *catalog.Snapshot { return tx.after.Load() }

// Commands returns the commands so far. The caller must not modify the list.
func (tx *Tx) Commands() []catalog.Command { return tx.commands }

// Writer returns a Writer that sees the transaction's snapshot.
func (tx *Tx) Writer() *write.Writer { return tx.committer.cfg.Writer.At(tx.Snapshot) }

// Apply adds a command, and returns the result that it will have. A command that the snapshot refuses, or that only
// repeats a delivery, is not added.
func (tx *Tx) Apply(cmd catalog.Command) (catalog.Result, error) {
	return tx.applyTo(&tx.commands, cmd)
}

// FollowUp is Apply for a command that is not worth failing the transaction for, such as a note of a source's habits.
// Commit leaves it out, and ProposeFollowUps proposes it.
func (tx *Tx) FollowUp(cmd catalog.Command) (catalog.Result, error) {
	return tx.applyTo(&tx.followUps, cmd)
}

func (tx *Tx) applyTo(list *[]catalog.Command, cmd catalog.Command) (catalog.Result, error) {
	after, res, err := tx.Snapshot().Preview(cmd)
	if err == nil && !res.Duplicate {
		tx.after.Store(after)
		*list = append(*list, cmd)
	}
	return res, err
}

// ProposeFollowUps commits each follow-up on its own, and ignores failures. Call it once the transaction has committed.
func (tx *Tx) ProposeFollowUps(ctx context.Context) {
	for _, cmd := range tx.followUps {
		_, _ = tx.committer.Propose(ctx, cmd)
	}
}

// DeferChecks lets nested transactions add their commands as they are. Keys and mapping tables are then checked once,
// when those commands are committed to the catalog.
func (tx *Tx) DeferChecks() { tx.defersChecks = true }

// destination returns a Writer that sees what tx commits into, as it is now: the outer transaction, or the catalog.
func (tx *Tx) destination() *write.Writer {
	if tx.outer != nil {
		return tx.outer.Writer()
	}
	return tx.committer.cfg.Writer
}
