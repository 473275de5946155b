package ingest

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/assaydb/assay/ingest/sink"
	"github.com/assaydb/assay/ingest/stored"
	"github.com/assaydb/assay/ingest/supersede"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/loss"
	"github.com/assaydb/assay/raft/pieces"
	"github.com/assaydb/assay/raft/tables"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/plural"
	"github.com/assaydb/assay/storage/schema"
)

// Intercept proposes a command. If that changes the key of a table, or the live deliveries of a table with a key, it
// adds the moves that follow. So reverts, approvals, INSERT, UNDO, healing and ALTER need not know of keys.
//
// Retention and erasure pass unchanged, since they bring no version back. Loads, UPDATE and DELETE compare their keys
// themselves.
func (l *Loader) Intercept(ctx context.Context, cmd catalog.Command, propose catalog.Proposer) (catalog.Result, error) {
	if table := keyedTableOf(l.cfg.Catalog.Snapshot(), cmd); table != nil {
		return l.proposeWithKeys(ctx, table, propose, cmd)
	}
	return propose(ctx, cmd)
}

// keyedTableOf returns the table whose rows a command may move, or nil.
func keyedTableOf(snap *catalog.Snapshot, cmd catalog.Command) *schema.Table {
	id := changedTable(snap, cmd)
	switch c := cmd.(type) {
	case *catalog.Supersede:
		return nil
	case *catalog.PutTable:
		if old, ok := snap.Table(c.Table.Name); ok && keyChange(old, &c.Table) != supersede.Exchange {
			return old
		}
	case *catalog.ReplaceTable:
		return keyedTableOf(snap, &c.Commit)
	case *catalog.CommitDelivery:
		if c.Table.HasKey() {
			return c.Table
		}
	case *catalog.ChangeSegments:
		if c.Retype == nil {
			return nil
		}
	case *catalog.Undo:
		id = c.Table
	case *catalog.PutDocument:
		if c.Document.Kind == catalog.StaleKeysKind {
			t, _ := snap.TableByID(c.Document.Table)
			return t
		}
	}

	t, ok := snap.TableByID(id)
	if _, adds := cmd.(*catalog.CommitDelivery); !ok || !t.HasKey() && (adds || !snap.HadKey(t.ID)) {
		return nil
	}
	return t
}

// keyChange returns Exchange unless a new definition calls for a comparison of all rows.
func keyChange(old, next *schema.Table) supersede.Cause {
	recollated := func(id uint32) bool {
		at := next.ColumnByID(id)
		return at >= 0 && next.Columns[at].Collation != old.Columns[old.ColumnByID(id)].Collation
	}
	switch {
	case old.Key.Columns != next.Key.Columns || slices.ContainsFunc(old.Key.ColumnIDs(), recollated):
		return supersede.NewKey
	case old.Key != next.Key:
		return supersede.NewRules
	}
	return supersede.Exchange
}

// proposeWithKeys commits commands atomically, with the moves that follow from them.
func (l *Loader) proposeWithKeys(
	ctx context.Context, t *schema.Table, propose catalog.Proposer, commands ...catalog.Command,
) (res catalog.Result, err error) {
	if err := l.checkLevel(ctx, catalog.LevelKinds); err != nil { // Propose would tell only after the rewrite
		return res, err
	}
	release, err := l.commits.Acquire(ctx, t.Name, sha256.Sum256([]byte("keys of commands")))
	if err != nil {
		return res, err
	}
	defer release()

	op := &keyedCommands{loader: l, id: t.ID, started: time.Now()}
	for _, c := range commands {
		op.commands = append(op.commands, l.cfg.Catalog.Snapshot().MakeUndoable(c))
	}
	err = l.cfg.Pieces.Do(ctx, statementJob(ctx, t), func(ctx context.Context) (err error) {
		for op.attempt = 1; ; op.attempt++ {
			op.before = l.cfg.Catalog.Snapshot()
			bare := &catalog.Supersede{Commands: op.commands}
			if op.after, err = op.before.After(bare); err != nil {
				res, err = op.before.DryRun(bare) // a refusal may come with a delivery
				return err
			}
			if res, err = op.propose(ctx, propose); !awaitNextAttempt(ctx, err, op.attempt) {
				return err
			}
		}
	})
	return res, classify(ctx, err)
}

// keyedCommands is one call of proposeWithKeys.
type keyedCommands struct {
	loader   *Loader
	commands []catalog.Command
	id       uint32 // of the table
	started  time.Time

	attempt       int
	before, after *catalog.Snapshot
}

func (op *keyedCommands) propose(ctx context.Context, propose catalog.Proposer) (res catalog.Result, err error) {
	t, exists := op.after.TableByID(op.id)
	if !exists {
		return res, errs.New(errs.Conflict, "table-changed", "the table was replaced meanwhile")
	}
	task := keyTask{Table: catalog.TableText{Def: t}, AllowReused: tables.ApprovesReused(ctx)}
	old, _ := op.before.TableByID(op.id)
	task.Cause = keyChange(cmp.Or(old, t), t)
	redefines := task.Cause != supersede.Exchange

	var outcomes []keyOutcome
	switch c := op.commands[0].(type) {
	case *catalog.PutTable:
		outcomes, err = op.compareInPieces(ctx, task)
	case *catalog.PutDocument:
		task.Cause, task.AllowReused = supersede.NewKey, true
		task.Source, outcomes = c.Document.Name, make([]keyOutcome, 1)
		outcomes[0], err = op.loader.keyPiece(ctx, task)
	default:
		outcomes, err = op.compareHere(ctx, task)
	}
	if err != nil {
		return res, err
	}

	whole := op.loader.supersession(ctx, t, op.started, outcomes, op.commands...)
	whole.ReadAll = redefines
	staged, err := pieces.Of(ctx).Stage(ctx, whole)
	if err == nil {
		res, err = propose(ctx, staged)
	}
	if err == nil && redefines {
		op.warnOfRedefinition(ctx, t, outcomes)
	}
	return res, err
}

// compareInPieces shares the sources among the nodes. A further attempt repeats only those that have changed.
func (op *keyedCommands) compareInPieces(ctx context.Context, task keyTask) ([]keyOutcome, error) {
	versions := op.before.SourceVersions(op.id)
	if len(versions) > 0 { // what moves, and how much, tells of rows that the caller may not see
		old, _ := op.before.TableByID(op.id)
		if err := op.loader.caller(ctx).Rewrite(old, catalog.SupersedeKind); err != nil {
			return nil, err
		}
	}

	var all []pieces.Piece[keyTask]
	for _, task.Source = range slices.Sorted(maps.Keys(versions)) {
		key := fmt.Sprint(task.Source, "\n", versions[task.Source], op.attempt/maxAttempts) // compactions do not show
		all = append(all, pieces.Piece[keyTask]{Input: task, Key: key})
	}
	return op.loader.steps.keys.Map(ctx, "comparing keys", all)
}

// compareHere handles the sources whose live deliveries differ between the two snapshots.
func (op *keyedCommands) compareHere(ctx context.Context, task keyTask) (outcomes []keyOutcome, _ error) {
	before, after := op.before.LiveDeliveries(op.id), op.after.LiveDeliveries(op.id)
	versions := op.before.SourceVersions(op.id)
	sources := maps.Clone(before)
	maps.Copy(sources, after)

	for _, task.Source = range slices.Sorted(maps.Keys(sources)) {
		req := op.loader.keyRequest(op.after, task.Table.Def, task.Cause)
		if task.Cause == supersede.Exchange {
			op.addExchange(&req, before[task.Source], after[task.Source])
		} else {
			req.Arriving = rowsOfAll(op.after, after[task.Source])
		}
		if len(req.Arriving)+len(req.Leaving) == 0 {
			continue
		}
		if task.Cause == supersede.Exchange {
			op.addForeign(ctx, &req, task.Source, after)
			op.approveReused(ctx, &task)
		}

		var taken []*catalog.Delivery
		req.Staying, taken = takeDeletionsBack(req.Staying, req.Arriving)
		out, err := op.loader.compareAndMove(ctx, &task, req)
		if err != nil {
			return nil, op.loader.unlessOvertaken(op.before, op.id, err)
		}
		for _, d := range taken {
			out.endDeletions(d)
		}
		out.Version = versions[task.Source]
		outcomes = append(outcomes, out)
	}
	return outcomes, nil
}

// restores reports whether the commands bring stored rows back at somebody's request.
func (op *keyedCommands) restores() bool {
	switch c := op.commands[0].(type) {
	case *catalog.RevertDelivery:
		change, _ := op.before.Change(c.Delivery)
		return change.Statement != loss.EmptyStatement // which healing reverts
	case *catalog.Undo:
		return true
	}
	return false
}

// addForeign adds the rows of other sources that an INSERT or a revert must not double. It leaves out those of which a
// refusal would tell the caller too much, and those that return in the same step.
func (op *keyedCommands) addForeign(
	ctx context.Context, req *supersede.Request, source string, live map[string][]*catalog.Delivery,
) {
	if op.loader.recovering || req.Cause != supersede.Statement && !op.restores() {
		return
	}
	inserts := slices.ContainsFunc(req.Arriving, func(rows supersede.Rows) bool { return stored.IsInserted(rows.Delivery) })
	if source == "" && !inserts {
		return
	}
	isVisible := op.loader.caller(ctx).DeliveryFilter(req.Table)
	req.Foreign = rowsOfAll(op.after, slices.DeleteFunc(foreignTo(source, live), func(d *catalog.Delivery) bool {
		was, known := op.before.Delivery(d.ID)
		return !isVisible(d.Source) || !known || was.Removed != 0
	}))
}

// approveReused tells a task how many keys it may give to another patient, and what else a steward has seen.
func (op *keyedCommands) approveReused(ctx context.Context, task *keyTask) {
	l := op.loader
	_, decides := op.commands[0].(*catalog.DecideDelivery)
	isRepair := l.recovering || !decides && !op.restores()
	task.AllowReused = isRepair ||
		tables.ApprovesReused(ctx) && l.caller(ctx).CanSource(access.Approve, task.Table.Def, task.Source) == nil

	task.howToApprove = "have a steward repeat this step with --approve-reused (over HTTP, approve_reused=1)"
	if _, undoes := op.commands[0].(*catalog.Undo); undoes {
		task.howToApprove = "revert the files that were loaded since, and send them again after the UNDO"
	}

	// To approve a delivery is to approve what its receipt tells, but not what has been loaded since.
	for _, cmd := range op.commands {
		c, isDecision := cmd.(*catalog.DecideDelivery)
		if !isDecision || !c.Approve {
			continue
		}
		if h, held := op.before.Held(c.Delivery); held {
			if r, err := l.receipts().Decode(ctx, &h.Delivery); err == nil && r.Results != nil {
				task.told.Add(r.Results.Counts)
			}
			task.staleReceipt = task.staleReceipt || hasStatementSince(op.before, &h.Delivery)
		}
	}
}

func hasStatementSince(snap *catalog.Snapshot, d *catalog.Delivery) bool {
	return slices.ContainsFunc(snap.Changes(d.Table), func(c catalog.Change) bool {
		return !c.IsFinal() && c.At >= d.LoadedAt
	})
}

func (op *keyedCommands) addExchange(req *supersede.Request, before, after []*catalog.Delivery) {
	gone := map[schema.ID]bool{}
	for _, d := range before {
		gone[d.ID] = true
	}
	_, retypes := op.commands[0].(*catalog.ChangeSegments)

	for _, d := range after {
		was := d.ID
		if retypes && !d.Changed.IsZero() { // its rows have their old keys and shelves
			was = d.Replaced[0]
		}
		if gone[was] {
			delete(gone, was)
			req.Staying = append(req.Staying, d)
			continue
		}

		req.Arriving = append(req.Arriving, supersede.Rows{Delivery: d, Segments: op.after.RowsOf(d.ID)})
		if d.Export != "" && !slices.Contains(req.Export, d.Export) { // its months arrive together
			req.Export = append(req.Export, d.Export)
		}
		inserts := stored.IsInserted(d) && d.Changed.IsZero() && !op.before.References(d.ID)
		if inserts && len(d.Replaced) == 0 {
			req.Cause = supersede.Statement
		}
	}

	for _, d := range slices.DeleteFunc(before, func(d *catalog.Delivery) bool { return !gone[d.ID] }) {
		isSameFile := func(o supersede.Rows) bool {
			return o.Delivery.LoadedAt == d.LoadedAt && o.Delivery.Period == d.Period
		}
		rows := leavingRows(op.before, req.Table, d)
		rows.Outlasted = rows.Outlasted && !slices.ContainsFunc(req.Arriving, isSameFile)
		req.Leaving = append(req.Leaving, rows)
	}
}

func (op *keyedCommands) warnOfRedefinition(ctx context.Context, t *schema.Table, outcomes []keyOutcome) {
	warn := func(code, format string, args ...any) {
		expr.WarningsOf(ctx).Add(expr.Warning{Code: code, Message: fmt.Sprintf(format, args...)})
	}
	if was, is := op.before.Totals(t.ID).Rows, op.loader.cfg.Catalog.Snapshot().Totals(t.ID).Rows; is != was {
		warn("rows-superseded", "table %q had %s, and now has %d", t.Name, plural.Count(was, "row"), is)
	}

	var repeated, apart, suppressed, undeleted int64
	for _, o := range outcomes {
		repeated, apart = repeated+o.Repeated, apart+o.Apart
		suppressed, undeleted = suppressed+o.Suppressed, undeleted+o.Undeleted
	}
	if undeleted > 0 {
		warn("rows-undeleted", "a later file has brought back %s that a DELETE had removed; if that still applies, "+
			"run the statement again", plural.Count(undeleted, "result"))
	}
	if suppressed > 0 {
		warn("rows-superseded", "%s stayed out for having the former key of a deleted result; if they are other "+
			"results, revert their files and send them again", plural.Count(suppressed, "row"))
	}
	if repeated > 0 && sink.Sorts(t) {
		warn("line-order-unknown", "%s had the key of another in the same file; the table does not keep the order of "+
			"lines, so the last in its own order counts; to have the last line count, revert such a file and send it "+
			"again", plural.Count(repeated, "row"))
	}
	if apart > 0 {
		warn("beyond-reach", "%s had the key of another that is more than %d periods away, and both count; if they "+
			"are one result, run ALTER TABLE ... SET REACH ALL", plural.Count(apart, "row"), t.Key.Reach)
	}
}

// CompareStaleKeys puts right the sources that are marked with catalog.StaleKeysKind.
func (l *Loader) CompareStaleKeys(ctx context.Context) (err error) {
	snap := l.cfg.Catalog.Snapshot()
	for _, t := range snap.Tables() {
		for _, mark := range snap.Documents(catalog.StaleKeysKind, t.ID) {
			err = errors.Join(err, tables.DeleteDocument(ctx, l.cfg.Catalog, mark.Kind, t.ID, mark.Name))
		}
	}
	return err
}
