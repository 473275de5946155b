package txn

import (
	"context"
	"time"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/errcode"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/failpoint"
)

// Change is a command that replaces deliveries with new versions, whose files are sealed and replicated.
type Change struct {
	Command catalog.Command
	Rows    *catalog.ChangeRows // within Command, or Command itself
	Table   string              // for the log
	Started time.Time           // when the writing of the files began
}

// CommitChange stamps and commits a change, and returns the catalog's record of it, even if the reply was lost. On any
// error except "outcome-unknown", nothing was changed.
func (tx *Tx) CommitChange(ctx context.Context, c Change) (*catalog.Change, error) {
	w, change := tx.destination(), &c.Rows.Change
	Stamp(ctx, w.Snapshot(), c.Rows, c.Started)

	failpoint.Hit("change/proposing")
	res, err := tx.Commit(ctx, c.Command)
	failpoint.Hit("change/proposed")
	if err == nil {
		if tx.outer == nil {
			w.Logger.Info("rows changed", "change", change.ID, "kind", change.Kind, "table", c.Table,
				"rows", change.Rows, "deliveries", len(c.Rows.Rewrites),
				"elapsed", time.Since(c.Started).Round(time.Millisecond))
		}
		return res.Change, nil
	}

	var committed catalog.Change
	isCommitted := func() (found bool) {
		committed, found = w.Snapshot().Change(change.ID)
		return found
	}
	if tookEffect(err, isCommitted) {
		tx.recordMixUp(ctx, c.Command, committed.Index)
		return &committed, nil
	}

	if e := errs.As(err); e != nil && e.Code == errcode.OutcomeUnknown {
		return nil, errs.New(errs.Unavailable, e.Code, "it is not known whether change %s was made: %w",
			change.ID, err).WithHint("look for it in assay.changes before you run the statement again")
	}
	for _, r := range c.Rows.Rewrites {
		w.DiscardOverQuota(err, change.Table, r.ID)
	}
	return nil, err
}
