package rewrite

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/assaydb/assay/ingest/receipt"
	"github.com/assaydb/assay/ingest/renumber"
	"github.com/assaydb/assay/ingest/source"
	"github.com/assaydb/assay/ingest/txn"
	"github.com/assaydb/assay/ingest/write"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/pieces"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// Alteration is an UPDATE or DELETE whose rows the planner has found.
type Alteration struct {
	Table *schema.Table
	Kind  string // "delete" or "update"
	Rows  int64  // deleted or updated
	Sets  []int  // the ordinals of the columns that an UPDATE may change
	Parts []AlteredPart
	// Query computes the rows of AlteredPart.Open on any node. If it is nil, this node does all the work.
	Query       *pieces.Query
	SetsSubject bool              // the statement may give a row to another person
	MixUp       bool              // see txn.Choices
	ChangesKeys bool              // it may add or remove keys
	Snapshot    *catalog.Snapshot // that the statement has read; nil for the newest
	// Renumbering is set with SetsSubject. It passes some columns of the matching rows to consume, followed by the same
	// columns after the statement. The latter are missing if they would differ from run to run.
	Renumbering func(columns []uint32, consume func(*batch.Batch)) error
	Statement
}

// AlteredPart is a statement's effect on one delivery.
type AlteredPart struct {
	Delivery schema.ID
	Gone     int64              // rows deleted
	Hits     map[schema.ID]bool // the segments with deleted or updated rows

	// Open returns the rows that the statement matches, in any order. Each ends with its schema.VirtualSegmentID and
	// schema.RowPositionID. For an UPDATE, it begins with the table's columns as they become.
	Open func(context.Context) (rows func(context.Context) (*batch.Batch, error), end func() error, err error)
}

// Change rewrites the segments that a statement hits and commits them all with one command. On any error except
// "outcome-unknown", nothing was changed.
func (rw *Rewriter) Change(ctx context.Context, a *Alteration) (*catalog.Change, error) {
	if err := rw.writer.Caller(ctx).Rewrite(a.Table, a.Kind); err != nil {
		return nil, err
	}

	var c *catalog.Change
	moves := renumber.NewRecorder(a.Table, rw.writer.Policy(rw.writer.Snapshot()).HashKey(renumber.HashLabel))
	err := rw.cfg.Pieces.Do(ctx, txn.JobOfStatement(ctx, a.Table), func(ctx context.Context) (err error) {
		c, err = rw.change(ctx, a, moves)
		return err
	})
	if err == nil {
		rw.recordMoves(ctx, a.Table, c, moves)
	}
	return c, write.Classify(ctx, err)
}

func (rw *Rewriter) change(ctx context.Context, a *Alteration, moves *renumber.Recorder) (*catalog.Change, error) {
	started := time.Now()
	rows := catalog.ChangeRows{Expect: a.Table.Version, Change: catalog.Change{
		ID:        a.changeID(),
		Table:     a.Table.ID,
		Kind:      a.Kind,
		Statement: source.Truncate(a.digestComment()+rw.writer.WithoutLiterals(a.Text), catalog.MaxStatementBytes),
		By:        source.Truncate(a.By, catalog.MaxReasonBytes),
		Rows:      a.Rows,
	}}
	snap := cmp.Or(a.Snapshot, rw.writer.Snapshot())
	versions, err := rw.planVersions(snap, a, rows.Change.ID)
	if err != nil {
		return nil, err
	}

	if err := rw.writeVersions(ctx, snap, a.Table, versions); err != nil {
		return nil, err
	}
	if a.Table.HasKey() {
		return rw.commitWithKeys(ctx, a, rows, versions, moves, started)
	}
	cmd, err := rw.completeChange(ctx, a, rows, versions, moves)
	if err != nil {
		return nil, err
	}
	return rw.commitVersions(ctx, rw.beginChange(a), cmd, a.Table, started)
}

func (rw *Rewriter) beginChange(a *Alteration) *txn.Tx {
	return rw.cfg.Committer.With(txn.Choices{MixUp: a.MixUp && a.SetsSubject}).Begin()
}

// planVersions decides, for each delivery that a statement hits, where the new rows come from and which segments they
// replace.
func (rw *Rewriter) planVersions(snap *catalog.Snapshot, a *Alteration, change schema.ID) ([]*version, error) {
	note := receipt.NewNote(rw.writer.WithoutLiterals(a.Text), a.By)
	var versions []*version
	for _, p := range a.Parts {
		d, ok := snap.Delivery(p.Delivery)
		if !ok {
			return nil, errs.New(errs.NotFound, "unknown-delivery", "there is no delivery %s", p.Delivery)
		}
		v := &version{of: d, basis: snap.BasisFor(d, p.Hits), edit: edit{Sets: a.Sets}, spec: versionSpec{
			Delivery: d.ID, Screens: a.SetsSubject,
			Change: receipt.Change{ID: change, Kind: a.Kind, Gone: p.Gone, StatementNote: note},
		}}
		switch {
		case p.Gone >= d.Rows: // no row is left
		case a.Query != nil:
			v.query = a.Query
		default:
			v.edit.Rows.open = p.Open
		}
		versions = append(versions, v)
	}
	return versions, nil
}

// completeChange writes the receipts of a statement's versions, carries opt-outs over, and returns its command.
func (rw *Rewriter) completeChange(
	ctx context.Context, a *Alteration, rows catalog.ChangeRows, versions []*version, moves *renumber.Recorder,
) (*catalog.ChangeSegments, error) {
	if err := rw.describeVersions(ctx, a.Table, versions); err != nil {
		return nil, err
	}
	if err := rw.writer.Caller(ctx).Rewrite(a.Table, a.Kind); err != nil { // the right may have been revoked since
		return nil, err
	}
	cmd := &catalog.ChangeSegments{Rows: rows}
	for _, v := range versions {
		v.addTo(cmd)
	}
	return cmd, rw.carryThroughUpdate(ctx, a, moves)
}

// RevertChange restores every delivery that a statement changed.
func (rw *Rewriter) RevertChange(ctx context.Context, change schema.ID, choices txn.Choices) (*catalog.Change, error) {
	if err := rw.writer.Caller(ctx).RevertChange(change); err != nil {
		return nil, err
	}
	stored, _ := rw.writer.Snapshot().Change(change)
	if stored.Kind == catalog.SupersedeKind {
		return nil, errs.New(errs.Conflict, "follows-from-key", "change %s follows from the table's key", change).
			WithHint("revert the delivery that superseded the results")
	}

	cmd := &catalog.RevertDelivery{Delivery: change, At: time.Now().UnixMicro()}
	res, err := rw.cfg.Committer.With(choices).Propose(ctx, cmd)
	if err != nil {
		return nil, fmt.Errorf("revert change %s: %w", change, err)
	}
	return res.Change, nil
}
