package txn

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/pieces"
)

// Commit commits the transaction's commands, followed by the given ones, and returns the result of the first. Its
// errors are those of consensus.Log.Propose, and it may be called again after a refusal.
//
// Unlike Apply, it does not try the given commands on the transaction's snapshot: this node may lag behind, and would
// then refuse a command that the catalog accepts.
//
// The catalog has one command that holds several, catalog.Supersede, and that names a table. So a transaction with
// several commands needs SetCompared or CompareKeysOf.
func (tx *Tx) Commit(ctx context.Context, last ...catalog.Command) (catalog.Result, error) {
	commands := slices.Concat(tx.commands, last)
	res, err := tx.commit(ctx, commands)
	if err == nil && len(commands) > 0 {
		tx.recordMixUp(ctx, commands[0], res.Index)
	}
	return res, err
}

func (tx *Tx) commit(ctx context.Context, commands []catalog.Command) (catalog.Result, error) {
	switch {
	case len(commands) == 0:
		return catalog.Result{}, nil
	case tx.compared != nil:
		return tx.propose(ctx, tx.supersede(ctx, tx.compared, commands))
	case tx.keyed != nil:
		return tx.compareAndPropose(ctx, tx.keyed, commands)
	case len(commands) > 1:
		return catalog.Result{}, errors.New("BUG: a transaction has several commands, and names no table")
	case tx.outer != nil && tx.outer.defersChecks:
		return tx.outer.Apply(commands[0])
	}
	return tx.commitOne(ctx, commands[0])
}

// commitOne compares keys if the command calls for that.
func (tx *Tx) commitOne(ctx context.Context, cmd catalog.Command) (catalog.Result, error) {
	snapshot := tx.destination().Snapshot
	t := snapshot().KeyedTable(cmd)
	if t == nil {
		res, err := tx.propose(ctx, cmd)
		if errors.Is(err, catalog.ErrKeysNotCompared) { // the table has got its key this very moment
			t = snapshot().KeyedTable(cmd)
		}
		if t == nil {
			return res, err
		}
	}
	return tx.compareAndPropose(ctx, t, []catalog.Command{cmd})
}

// propose checks a mapping table, and hands the finished command to the outer transaction or the catalog.
func (tx *Tx) propose(ctx context.Context, cmd catalog.Command) (_ catalog.Result, err error) {
	w := tx.destination()
	// The log checks this too, but it does not look into a nested or staged command.
	if err := w.Snapshot().CheckKeysCompared(cmd); err != nil {
		return catalog.Result{}, err
	}
	if err := tx.beforeExchange(ctx, cmd); err != nil {
		return catalog.Result{}, err
	}
	if t := changedMappingTable(w.Snapshot(), cmd); t != nil {
		tx.committer.mappings.Lock()
		defer tx.committer.mappings.Unlock()
		if err := tx.checkMappingChange(ctx, t.ID, cmd); err != nil {
			return catalog.Result{}, err
		}
	}
	if tx.outer != nil {
		return tx.outer.Apply(cmd)
	}

	var add Addition
	if hook := tx.committer.cfg.BeforeCommit; hook != nil {
		if add, err = hook(ctx, cmd); err != nil {
			return catalog.Result{}, err
		}
	}
	if add.Command != nil {
		snap := w.Snapshot()
		both := &catalog.Supersede{Commands: []catalog.Command{snap.MakeUndoable(cmd), add.Command}}
		both.Moves.Rows.Change.Table = snap.ChangedTable(cmd)
		cmd = both
	}

	switch cmd.(type) {
	case *catalog.Supersede, *catalog.ChangeSegments: // these grow with the table, and may not fit into one log entry
		if cmd, err = pieces.Of(ctx).Stage(ctx, cmd); err != nil {
			return catalog.Result{}, err
		}
	}
	res, err := tx.committer.cfg.Catalog.Propose(ctx, cmd)
	if err == nil && add.After != nil {
		add.After(ctx)
	}
	return res, err
}

func (tx *Tx) beforeExchange(ctx context.Context, cmd catalog.Command) error {
	hook := tx.committer.cfg.BeforeExchange
	if hook == nil || tx.outer != nil {
		return nil
	}
	switch catalog.Cause(cmd).(type) {
	case *catalog.DecideDelivery, *catalog.RevertDelivery, *catalog.Undo:
		snap := tx.committer.Snapshot()
		t, ok := snap.TableByID(snap.ChangedTable(cmd))
		if ok && t.HasSubject() {
			return hook(ctx, t, cmd, tx.declaresMixUp(ctx, t, cmd))
		}
	}
	return nil
}

// StartedAt converts the time at which the writing of files began to the catalog's clock. The catalog refuses files
// that are old enough to have been removed as orphans. Time under the claim of ctx's job does not count.
func StartedAt(ctx context.Context, snap *catalog.Snapshot, started time.Time) int64 {
	return snap.StartTime(time.Now(), pieces.Of(ctx).Unclaimed(started))
}

// Stamp sets the times of a change that is about to be committed.
func Stamp(ctx context.Context, snap *catalog.Snapshot, change *catalog.ChangeRows, started time.Time) {
	change.Change.At = time.Now().UnixMicro()
	change.StartedAt = StartedAt(ctx, snap, started)
}
