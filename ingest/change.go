package ingest

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/assaydb/assay/ingest/infer"
	"github.com/assaydb/assay/ingest/receipt"
	"github.com/assaydb/assay/ingest/reject"
	"github.com/assaydb/assay/ingest/source"
	"github.com/assaydb/assay/ingest/stored"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/erasure"
	"github.com/assaydb/assay/raft/pieces"
	"github.com/assaydb/assay/storage"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/failpoint"
	"github.com/assaydb/assay/storage/loop"
	"github.com/assaydb/assay/storage/plural"
	"github.com/assaydb/assay/storage/schema"
)

// Alteration is a statement that deletes or updates rows.
type Alteration struct {
	Table *schema.Table
	Kind  string // "delete" or "update"
	Rows  int64  // deleted or updated
	Parts []AlteredPart
	// Query computes the new rows on any node. If it is nil, those of AlteredPart.Open are written here.
	Query       *pieces.Query
	SetsSubject bool              // the statement may give a row to another person
	ChangesKeys bool              // it may add or remove keys
	Snapshot    *catalog.Snapshot // that the statement has read; nil for the newest
	Statement
}

// AlteredPart is a statement's effect on one delivery.
type AlteredPart struct {
	Delivery schema.ID
	Gone     int64              // rows deleted
	Hits     map[schema.ID]bool // the segments with such rows, or with updated ones

	// Open returns the delivery's rows after the statement, in any order, with the table's columns.
	Open func(context.Context) (rows func(context.Context) (*batch.Batch, error), end func() error, err error)
}

// changeID derives the change's ID from the idempotency key, if there is one.
func (s *Statement) changeID() schema.ID {
	if s.Key == "" {
		return schema.NewID()
	}
	sum := s.identity(schema.ID{})
	return schema.ID(sum[:len(schema.ID{})])
}

// Changed returns the change made by an earlier statement with the same key, or nil.
func (l *Loader) Changed(s *Statement) (*catalog.Change, error) {
	if s.Key == "" {
		return nil, nil
	}

	c, ok := l.cfg.Catalog.Snapshot().Change(s.changeID())
	switch {
	case !ok:
		return nil, nil
	case !s.madeChange(&c):
		return nil, errs.New(errs.Meaning, "idempotency-key-reused",
			"the key was used for another statement, which made change %s", c.ID).
			WithHint("use a new key for each statement")
	case c.Reverted != 0:
		return nil, errs.New(errs.Conflict, "change-reverted",
			"the statement with this key was done as change %s and reverted since", c.ID).
			WithHint("use a new key to do it once more")
	}
	return &c, nil
}

// Change rewrites the segments that a statement hits and commits them all with one command. On any error except
// "outcome-unknown", nothing was changed.
func (l *Loader) Change(ctx context.Context, a *Alteration) (*catalog.Change, error) {
	if err := l.caller(ctx).Rewrite(a.Table, a.Kind); err != nil {
		return nil, err
	}

	var c *catalog.Change
	err := l.cfg.Pieces.Do(ctx, statementJob(ctx, a.Table), func(ctx context.Context) (err error) {
		c, err = l.change(ctx, a)
		return err
	})
	return c, classify(ctx, err)
}

func (l *Loader) change(ctx context.Context, a *Alteration) (*catalog.Change, error) {
	started := time.Now()
	rows := catalog.ChangeRows{Expect: a.Table.Version, Change: catalog.Change{
		ID:        a.changeID(),
		Table:     a.Table.ID,
		Kind:      a.Kind,
		Statement: source.Truncate(a.digestComment()+l.cfg.WithoutLiterals(a.Text), catalog.MaxStatementBytes),
		By:        source.Truncate(a.By, catalog.MaxReasonBytes),
		Rows:      a.Rows,
	}}
	snap := cmp.Or(a.Snapshot, l.cfg.Catalog.Snapshot())
	note := receipt.Change{
		ID: rows.Change.ID, Kind: a.Kind, StatementNote: receipt.NewNote(l.cfg.WithoutLiterals(a.Text), a.By),
	}
	var versions []*version
	for _, p := range a.Parts {
		d, ok := snap.Delivery(p.Delivery)
		if !ok {
			return nil, errs.New(errs.NotFound, "unknown-delivery", "there is no delivery %s", p.Delivery)
		}
		note.Gone = p.Gone
		v := &version{of: d, rewrite: rewrite{Delivery: d.ID, Change: note, Screens: a.SetsSubject}}
		if v.basis.Patched = d.Patched; a.Query == nil {
			v.rows.open = p.Open
		} else if p.Gone < d.Rows {
			v.query = a.Query
		}
		if v.query != nil && snap.Level() >= catalog.LevelKinds {
			v.basis = snap.BasisFor(d, p.Hits)
		} else if stored.HasShelves(snap, d) {
			v.basis = snap.BasisFor(d, currentSegments(snap, d))
		}
		versions = append(versions, v)
	}

	if err := l.writeVersions(ctx, snap, a.Table, versions); err != nil {
		return nil, err
	}
	if a.Table.HasKey() {
		return l.commitWithKeys(ctx, a, rows, versions, started)
	}
	cmd, err := l.completeChange(ctx, a.Table, rows, versions)
	if err != nil {
		return nil, err
	}
	return l.proposeSegments(ctx, cmd, a.Table, started)
}

// completeChange writes the receipts of a statement's versions, and returns its command.
func (l *Loader) completeChange(
	ctx context.Context, t *schema.Table, rows catalog.ChangeRows, versions []*version,
) (*catalog.ChangeSegments, error) {
	if err := l.describeVersions(ctx, t, versions); err != nil {
		return nil, err
	}
	cmd := &catalog.ChangeSegments{Rows: rows}
	for _, v := range versions {
		v.addTo(cmd)
	}
	return cmd, l.caller(ctx).Rewrite(t, rows.Change.Kind) // days may have passed
}

// proposeSegments proposes a ChangeSegments, or a Supersede of one, in the form that the format level has.
func (l *Loader) proposeSegments(
	ctx context.Context, change catalog.Command, t *schema.Table, started time.Time,
) (*catalog.Change, error) {
	cmd, table := catalog.Cause(change).(*catalog.ChangeSegments), t.Name
	l.timestamp(ctx, &cmd.Rows, started)
	if l.cfg.Catalog.Snapshot().Level() < catalog.LevelKinds {
		return l.proposeChange(ctx, cmd.Whole(), &cmd.Rows, table, started)
	}

	// The work should not be lost to an election.
	for began := time.Now(); ; {
		var c *catalog.Change
		var err error
		whole := change
		if keyedTableOf(l.cfg.Catalog.Snapshot(), change) == nil { // or Intercept must see it, and stages it
			whole, err = pieces.Of(ctx).Stage(ctx, change)
		}
		if err == nil {
			c, err = l.proposeChange(ctx, whole, &cmd.Rows, table, started)
		}
		e := errs.As(err)
		if e == nil || e.Code != "no-leader" || time.Since(began) > quorumWatch || !loop.Sleep(ctx, quorumInterval) {
			return c, err
		}
	}
}

// proposeChange timestamps cmd and proposes whole, which is or contains it.
func (l *Loader) proposeChange(
	ctx context.Context, whole catalog.Command, cmd *catalog.ChangeRows, table string, started time.Time,
) (*catalog.Change, error) {
	l.timestamp(ctx, cmd, started)
	failpoint.Hit("change/proposing")
	res, err := l.cfg.Catalog.Propose(ctx, whole)
	failpoint.Hit("change/proposed")
	if err == nil {
		l.cfg.Logger.Info("rows changed", "change", cmd.Change.ID, "kind", cmd.Change.Kind, "table", table, "rows",
			cmd.Change.Rows, "deliveries", len(cmd.Rewrites), "elapsed", time.Since(started).Round(time.Millisecond))
		return res.Change, nil
	}

	if c, ok := l.findChange(cmd.Change.ID, err); ok {
		return c, nil
	}
	if e := errs.As(err); e != nil && e.Code == "outcome-unknown" {
		return nil, errs.New(errs.Unavailable, e.Code, "it is not known whether change %s was made: %w",
			cmd.Change.ID, err).WithHint("look for it in assay.changes before you run the statement again")
	}
	for _, r := range cmd.Rewrites {
		l.discardOverQuota(err, cmd.Change.Table, r.ID)
	}
	return nil, err
}

func (l *Loader) timestamp(ctx context.Context, cmd *catalog.ChangeRows, started time.Time) {
	cmd.Change.At = time.Now().UnixMicro()
	cmd.StartedAt = l.cfg.Catalog.Snapshot().StartTime(time.Now(), pieces.Of(ctx).Unclaimed(started))
}

// findChange looks for a change in the catalog after a lost response.
func (l *Loader) findChange(id schema.ID, err error) (*catalog.Change, bool) {
	if e := errs.As(err); e != nil && e.Kind != errs.Unavailable && e.Kind != errs.Timeout && e.Kind != errs.Canceled {
		return nil, false
	}
	for until := time.Now().Add(outcomeTimeout); ; time.Sleep(20 * time.Millisecond) {
		if c, ok := l.cfg.Catalog.Snapshot().Change(id); ok {
			return &c, true
		}
		if e := errs.As(err); e == nil || e.Code != "outcome-unknown" || time.Now().After(until) {
			return nil, false
		}
	}
}

// rewrite describes the new version of a delivery.
type rewrite struct {
	Delivery schema.ID                    `json:"delivery"`
	Change   receipt.Change               `json:"change"`
	Forms    map[string]*infer.ColumnForm `json:"forms,omitempty"`   // of the columns that were read again
	Screens  bool                         `json:"screens,omitempty"` // a row may get the identifier of an erased person
	Cold     bool                         `json:"cold,omitempty"`

	erases *erasure.List // set by an erasure
}

// newVersion starts the load of rows that replace some of a delivery's.
func (l *Loader) newVersion(table *schema.Table, old *catalog.Delivery, rw *rewrite) (*load, error) {
	ld, err := l.newStatement(table.Name, old.Source, old.Period)
	if ld.cold = rw.Cold; !rw.Screens {
		ld.erased = rw.erases
	}
	return ld, err
}

func errErasedSubject(rows int64) error {
	return errs.New(errs.Conflict, "erased-subject", "%s would have the identifier of an erased person; "+
		"nothing was changed", plural.Count(rows, "row")).WithHint("delete those rows, or erase the person again")
}

// describe turns the receipt of the new rows into that of the new version.
func (rw *rewrite) describe(r, original *Receipt, old *catalog.Delivery, table *schema.Table) {
	rw.Change.At = r.LoadedAt
	r.Inherit(original, rw.Change)
	if original.Record != nil {
		r.Record = new(original.RecordFor(old, table)) // its columns may have been renamed
	}
	for name, form := range rw.Forms {
		r.Columns[table.Column(name)].Form = form
	}
}

// stageFinal mirrors files before a change that a restore could not undo if it lacked them.
func (ld *load) stageFinal(ctx context.Context, kind string, sealed *storage.Sealed) error {
	if !(catalog.Change{Kind: kind}).IsFinal() || ld.loader.cfg.Mirror == nil || ld.cold {
		return nil
	}
	return ld.loader.cfg.Mirror.Stage(ctx, sealed)
}

// rewriteDelivery writes the new version of one delivery. Its counts and rejects carry over.
func (l *Loader) rewriteDelivery(
	ctx context.Context, table *schema.Table, rw rewrite, rows storage.Stream,
) (*catalog.Rewrite, error) {
	old, err := stored.Find(l.cfg.Catalog.Snapshot(), rw.Delivery)
	if err != nil {
		return nil, err
	}
	original, err := l.receipts().ReadOrSummary(ctx, old)
	if err != nil {
		return nil, err
	}
	ld, err := l.newVersion(table, old, &rw)
	if err != nil {
		return nil, err
	}

	sealed, _, err := ld.storeRows(ctx, &infer.Target{Table: table}, rows,
		func(r *Receipt, draft *storage.Draft) error {
			if r.Excluded > 0 && rw.erases == nil {
				return errErasedSubject(r.Excluded)
			}
			rw.Change.Gone += r.Excluded
			rw.describe(r, original, old, table)
			if rw.erases != nil {
				return ld.finishErased(ctx, table, old, original, r, draft)
			}
			return l.copyRejects(ctx, old, draft)
		})
	if err == nil {
		err = ld.stageFinal(ctx, rw.Change.Kind, sealed)
	}
	if err != nil {
		return nil, err
	}

	var d catalog.Delivery
	describeFiles(&d, table, sealed)
	return &catalog.Rewrite{
		Original:    old.ID,
		ID:          ld.id,
		Deleted:     rw.Change.Gone,
		ColumnBytes: d.ColumnBytes,
		Files:       d.Files,
		Segments:    sealed.Segments,
	}, nil
}

// copyRejects copies a delivery's rejects file into the draft of its new version.
func (l *Loader) copyRejects(ctx context.Context, old *catalog.Delivery, draft *storage.Draft) error {
	if old.Rejected == 0 {
		return nil
	}
	return l.receipts().CopyFile(ctx, old, reject.FileName, draft)
}

// RevertChange restores every delivery that a statement changed.
func (l *Loader) RevertChange(ctx context.Context, change schema.ID) (*catalog.Change, error) {
	if err := l.caller(ctx).RevertChange(change); err != nil {
		return nil, err
	}
	stored, _ := l.cfg.Catalog.Snapshot().Change(change)
	if stored.Kind == catalog.SupersedeKind {
		return nil, errs.New(errs.Conflict, "follows-from-key", "change %s follows from the table's key", change).
			WithHint("revert the delivery that superseded the results")
	}
	if err := l.checkNoErasure(stored.Table); err != nil {
		return nil, err
	}

	res, err := l.cfg.Catalog.Propose(ctx, &catalog.RevertDelivery{Delivery: change, At: time.Now().UnixMicro()})
	if err != nil {
		return nil, fmt.Errorf("revert change %s: %w", change, err)
	}
	return res.Change, nil
}
