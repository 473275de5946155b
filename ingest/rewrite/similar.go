package rewrite

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/assaydb/assay/ingest/renumber"
	"github.com/assaydb/assay/ingest/roster"
	"github.com/assaydb/assay/ingest/stored"
	"github.com/assaydb/assay/ingest/txn"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/loss"
	"github.com/assaydb/assay/raft/protection"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/plural"
	"github.com/assaydb/assay/storage/schema"
)

// An opt-out that matches nobody also hides the similar numbers; see roster.Spellings. Whichever of the two comes
// second adds the entry: an opt-out just after its commit, so that it waits for nothing, and rows just before theirs,
// so that nobody sees them. similar_check.go makes up for what a crash or an earlier release has left out.

const similarCode = "opt-out-similar"

// similarAdvice says where the similar numbers are. No message names them, since receipts and logs keep messages.
const similarAdvice = "a steward finds them in " + schema.OptOutTable + " WHERE _period = '" +
	protection.SimilarPeriod + "', and deletes those of other patients"

// hideSimilar adds the entries that some given ones call for, and returns how many. On an error, it adds those that it
// has found. lists may be the state after a commit that is yet to come.
func (rw *Rewriter) hideSimilar(ctx context.Context, lists roster.Lists, given []renumber.Patient) (int, error) {
	if len(given) == 0 {
		return 0, nil
	}
	listed, err := rw.spellings.Of(ctx, rw.writer.Lists(rw.writer.Snapshot()))
	if err != nil {
		return 0, err
	}
	entries, failure := lists.SimilarEntries(ctx, listed, given)
	if entries == nil {
		return 0, failure
	}
	if err := rw.appendEntries(ctx, listed.List, protection.SimilarPeriod, entries); err != nil {
		return 0, fmt.Errorf("hide the numbers that are spelled like an opt-out: %w", err)
	}
	return entries.Len, failure
}

// hideSimilarOfNew is hideSimilar for entries that have just been committed. It returns what their author should know.
func (rw *Rewriter) hideSimilarOfNew(ctx context.Context, list *schema.Table, given []renumber.Patient) []expr.Warning {
	var warnings []expr.Warning
	added, err := rw.hideSimilar(ctx, rw.writer.Lists(rw.writer.Snapshot()).Hurried(), given)
	if added > 0 && rw.writer.Caller(ctx).Holds(access.Select, list) {
		warnings = append(warnings, expr.Warning{Code: similarCode, Message: fmt.Sprintf("%s hidden too, for "+
			"differing from an entry that matches nobody only in leading zeros, case or blanks; %s",
			plural.Count(added, "stored number")+plural.Pick(added, " is", " are"), similarAdvice)})
	}
	if err != nil {
		warnings = append(warnings, expr.Warning{Code: similarCode, Message: "the entries hold, but the search for " +
			"numbers with a similar spelling is incomplete; it goes on in the background"})
	}
	return warnings
}

// FollowSimilar is txn.Config.BeforeCommit. It keeps the similar entries in step with a command.
func (rw *Rewriter) FollowSimilar(ctx context.Context, cmd catalog.Command) (txn.Addition, error) {
	snap := rw.writer.Snapshot()
	list, hasList := snap.OptOutList()
	switch table := snap.ChangedTable(cmd); {
	case !hasList || table == 0:
		return txn.Addition{}, nil
	case table == list.ID:
		return rw.followListChange(ctx, snap, list, cmd)
	default:
		return rw.followArrival(ctx, snap, table, cmd)
	}
}

// followArrival hides the similar numbers among the rows that a command brings to a table.
func (rw *Rewriter) followArrival(
	ctx context.Context, snap *catalog.Snapshot, table uint32, cmd catalog.Command,
) (txn.Addition, error) {
	if t, exists := snap.TableByID(table); exists && !t.IsProtectedOriginal() {
		return txn.Addition{}, nil
	}

	list, _ := snap.OptOutList()
	isChecked := snap.Totals(list.ID).Rows == 0
	if !isChecked {
		// A node that lags may refuse what the catalog accepts. It checks afterwards, as it does after a failure.
		if after, _, err := snap.Preview(cmd); err == nil {
			isChecked = rw.hideArrived(ctx, after, table, snap.Index()) == nil
		}
	}

	return txn.Addition{After: func(ctx context.Context) {
		now := rw.writer.Snapshot()
		if isChecked && now.RowsVersion(list.ID) == snap.RowsVersion(list.ID) { // no opt-out has come in between
			return
		}
		if err := rw.hideArrived(ctx, now, table, snap.Index()); err != nil {
			rw.writer.Logger.Warn("could not compare new rows with the opt-out list; the leader will", "error", err)
			rw.requestCheck(ctx, table)
		}
	}}, nil
}

func (rw *Rewriter) hideArrived(ctx context.Context, snap *catalog.Snapshot, table uint32, since uint64) error {
	t, exists := snap.TableByID(table)
	if !exists || !t.IsProtectedOriginal() || !t.HasSubject() {
		return nil
	}
	listed, err := rw.spellings.Of(ctx, rw.writer.Lists(rw.writer.Snapshot()))
	if err != nil {
		return err
	}
	// Every load passes here, and next month's amendments replace its segments. Their pages would only fill the cache.
	arrived := rw.writer.Lists(snap)
	arrived.Read = stored.Rows{Store: rw.writer.Store, Uncached: true}.Read
	given, err := arrived.Hurried().EntriesNear(ctx, listed, t, since)
	if err == nil {
		_, err = rw.hideSimilar(ctx, rw.writer.Lists(snap).Hurried(), given)
	}
	return err
}

// followListChange handles the commands that may remove entries from the list, or change them.
func (rw *Rewriter) followListChange(
	ctx context.Context, snap *catalog.Snapshot, list *schema.Table, cmd catalog.Command,
) (txn.Addition, error) {
	load, isLoad := catalog.Cause(cmd).(*catalog.CommitDelivery)
	if isLoad && !load.Replace { // it only adds, and FollowOptOuts comes next
		return txn.Addition{}, nil
	}
	_, isApproval := catalog.Cause(cmd).(*catalog.DecideDelivery)
	isFile := isLoad || isApproval

	after, _, refusal := snap.Preview(cmd)
	if refusal != nil {
		return txn.Addition{}, nil //nolint:nilerr // the catalog has the last word
	}
	lists := rw.writer.Lists(after)
	old, errOld := rw.spellings.Of(ctx, rw.writer.Lists(snap))
	next, errNext := lists.Spellings(ctx)
	if err := cmp.Or(errOld, errNext); isFile && err != nil || loss.Confirmed(err) {
		return txn.Addition{}, nil //nolint:nilerr // a file may replace the damaged entries, and is searched later
	} else if err != nil {
		return txn.Addition{}, err
	}

	var add txn.Addition
	records := lists.EndedDecisions(next)
	if isFile {
		// Without their other numbers, the similar entries are still worth keeping.
		if kept, _ := lists.Hurried().StillSimilar(ctx, next, old); kept != nil {
			written, err := rw.writeEntries(ctx, list, protection.SimilarPeriod, kept)
			if err != nil {
				return add, err
			}
			add.Command = written.commit.Command
			written.commit.Command.StartedAt = txn.StartedAt(ctx, snap, written.commit.Started)
		}
	} else {
		records = slices.Concat(records, lists.Decisions(next, old))
	}
	if len(records) > 0 {
		if _, err := rw.cfg.Committer.Propose(ctx, &catalog.WriteRecords{Put: records}); err != nil {
			return add, err
		}
	}

	if !isLoad {
		add.After = func(ctx context.Context) { rw.afterListChange(ctx, next, old) }
	}
	return add, nil
}

// afterListChange follows an UPDATE, DELETE, approval or revert of the list.
func (rw *Rewriter) afterListChange(ctx context.Context, next, old *roster.Spellings) {
	for _, w := range rw.hideSimilarOfNew(ctx, next.List, next.GivenSince(old)) {
		expr.WarningsOf(ctx).Add(w)
	}
	if n := next.Orphaned(old); n > 0 {
		expr.WarningsOf(ctx).Add(expr.Warning{Code: similarCode, Message: fmt.Sprintf("the list still has %s that "+
			"it has only for the spelling of a removed entry; %s", plural.Count(n, "number"), similarAdvice)})
	}
}
