package ingest

import (
	"context"
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/assaydb/assay/ingest/convert"
	"github.com/assaydb/assay/ingest/infer"
	"github.com/assaydb/assay/ingest/reject"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/erasure"
	"github.com/assaydb/assay/storage"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/failpoint"
	"github.com/assaydb/assay/storage/plural"
	"github.com/assaydb/assay/storage/schema"
)

// Alteration is a statement that deletes or updates rows.
type Alteration struct {
	Table *schema.Table
	Kind  string // "delete" or "update"
	Rows  int64  // deleted or updated
	Parts []AlteredPart
	Statement
}

// AlteredPart is a statement's effect on one delivery.
type AlteredPart struct {
	Delivery schema.ID
	Gone     int64 // rows deleted

	// Open returns the delivery's rows after the statement, in any order, with the table's columns.
	Open func(context.Context) (rows func(context.Context) (*batch.Batch, error), end func() error, err error)
}

// ReceiptChange records a statement that changed a delivery's rows after the load.
type ReceiptChange struct {
	ID   schema.ID `json:"id"`
	Kind string    `json:"kind"`
	At   time.Time `json:"at"`
	Gone int64     `json:"deleted_rows"`
	*StatementNote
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

// Change rewrites every delivery that a statement affects and commits them all with one command. On any error except
// "outcome-unknown", nothing was changed.
func (l *Loader) Change(ctx context.Context, a *Alteration) (*catalog.Change, error) {
	if err := l.caller(ctx).Rewrite(a.Table, a.Kind); err != nil {
		return nil, err
	}

	c, err := l.change(ctx, a)
	return c, classify(ctx, err)
}

func (l *Loader) change(ctx context.Context, a *Alteration) (*catalog.Change, error) {
	started := time.Now()
	cmd := &catalog.ChangeRows{Expect: a.Table.Version, Change: catalog.Change{
		ID:        a.changeID(),
		Table:     a.Table.ID,
		Kind:      a.Kind,
		Statement: truncate(a.digestComment()+l.cfg.WithoutLiterals(a.Text), catalog.MaxStatementBytes),
		By:        truncate(a.By, catalog.MaxReasonBytes),
		Rows:      a.Rows,
	}}
	for i := range a.Parts {
		form, err := l.rewritePart(ctx, a, &a.Parts[i], cmd.Change.ID)
		if err != nil {
			return nil, fmt.Errorf("rewrite delivery %s: %w", a.Parts[i].Delivery, err)
		}
		cmd.Rewrites = append(cmd.Rewrites, *form)
	}

	return l.proposeChange(ctx, cmd, cmd, a.Table.Name, started)
}

// proposeChange timestamps cmd and proposes whole, which is or contains it.
func (l *Loader) proposeChange(
	ctx context.Context, whole catalog.Command, cmd *catalog.ChangeRows, table string, started time.Time,
) (*catalog.Change, error) {
	l.timestamp(cmd, started)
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

func (l *Loader) timestamp(cmd *catalog.ChangeRows, started time.Time) {
	cmd.Change.At = time.Now().UnixMicro()
	cmd.StartedAt = l.cfg.Catalog.Snapshot().StartTime(time.Now(), time.Since(started))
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

func (l *Loader) rewritePart(
	ctx context.Context, a *Alteration, p *AlteredPart, change schema.ID,
) (*catalog.Rewrite, error) {
	rows, end, err := p.Open(ctx)
	if err != nil {
		return nil, err
	}
	defer end() //nolint:errcheck // by then all rows were read, or another error is returned

	note := ReceiptChange{ID: change, Kind: a.Kind, Gone: p.Gone}
	note.StatementNote = newNote(l.cfg.WithoutLiterals(a.Text), a.By)
	return l.rewriteDelivery(ctx, a.Table, rewrite{delivery: p.Delivery, change: note}, rows)
}

// rewrite describes the new version of a delivery.
type rewrite struct {
	delivery schema.ID
	change   ReceiptChange
	forms    map[string]convert.Form // of the columns that were read again
	erases   *erasure.List           // set by an erasure
}

// rewriteDelivery writes the new version of one delivery. Its counts and rejects carry over.
func (l *Loader) rewriteDelivery(
	ctx context.Context, table *schema.Table, rw rewrite, rows storage.Stream,
) (*catalog.Rewrite, error) {
	old, err := l.find(rw.delivery)
	if err != nil {
		return nil, err
	}
	original, err := l.receiptOrSummary(ctx, old)
	if err != nil {
		return nil, err
	}
	ld, err := l.newStatement(table.Name, old.Source, old.Period)
	if err != nil {
		return nil, err
	}
	// Only an UPDATE can give a row the identifier of an erased person.
	if rw.change.Kind != "update" {
		ld.erased = rw.erases
	}

	sealed, _, err := ld.storeRows(ctx, &infer.Target{Table: table}, rows,
		func(r *Receipt, draft *storage.Draft) error {
			rw.change.At = r.LoadedAt
			if r.Excluded > 0 && rw.erases == nil {
				return errs.New(errs.Conflict, "erased-subject", "%s would have the identifier of an erased person; "+
					"nothing was changed", plural.Count(r.Excluded, "row")).
					WithHint("delete those rows, or erase the person again")
			}
			rw.change.Gone += r.Excluded
			r.inherit(original, rw.change)
			if original.Record != nil {
				r.Record = new(original.recordFor(old, table)) // its columns may have been renamed
			}
			for name, form := range rw.forms {
				r.Columns[table.Column(name)].Form = infer.DescribeForm(form)
			}
			if rw.erases != nil {
				return ld.finishErased(ctx, table, old, original, r, draft)
			}
			return l.copyRejects(ctx, old, draft)
		})
	if err == nil && (catalog.Change{Kind: rw.change.Kind}).IsFinal() && l.cfg.Mirror != nil {
		err = l.cfg.Mirror.Stage(ctx, sealed) // a restore could not undo the change if it lacked the files
	}
	if err != nil {
		return nil, err
	}

	var d catalog.Delivery
	describeFiles(&d, table, sealed)
	return &catalog.Rewrite{
		Original:    old.ID,
		ID:          ld.id,
		Deleted:     rw.change.Gone,
		ColumnBytes: d.ColumnBytes,
		Files:       d.Files,
		Segments:    sealed.Segments,
	}, nil
}

// inherit turns r into the receipt of a rewritten delivery. The facts about the original upload are preserved.
func (r *Receipt) inherit(was *Receipt, c ReceiptChange) {
	now := *was
	now.DeliveryID, now.Accepted, now.Segments = r.DeliveryID, r.Accepted, r.Segments
	for i := range r.Columns {
		for j := range was.Columns {
			if was.Columns[j].Name == r.Columns[i].Name {
				r.Columns[i].Form = was.Columns[j].Form
				if k := slices.IndexFunc(was.Columns[j].Evidence, provesPoint); k >= 0 {
					r.Columns[i].Evidence = was.Columns[j].Evidence[k : k+1]
				}
			}
		}
	}

	now.Columns, now.Duplicate, now.Comparison = r.Columns, false, nil
	now.Deleted += c.Gone
	now.Changes = append(now.Changes[:len(now.Changes):len(now.Changes)], c)
	*r = now
}

// copyRejects copies a delivery's rejects file into the draft of its new version.
func (l *Loader) copyRejects(ctx context.Context, old *catalog.Delivery, draft *storage.Draft) error {
	if old.Rejected == 0 {
		return nil
	}
	from, err := l.openSideFile(ctx, old, reject.FileName)
	if err != nil {
		return err
	}
	defer from.Close()
	return draft.File(reject.FileName, func(out io.Writer) error {
		_, err := io.Copy(out, from)
		return err
	})
}

// RevertChange restores every delivery that a statement changed.
func (l *Loader) RevertChange(ctx context.Context, change schema.ID) (*catalog.Change, error) {
	if err := l.caller(ctx).RevertChange(change); err != nil {
		return nil, err
	}
	stored, _ := l.cfg.Catalog.Snapshot().Change(change)
	if err := l.checkNoErasure(stored.Table); err != nil {
		return nil, err
	}

	res, err := l.cfg.Catalog.Propose(ctx, &catalog.RevertDelivery{Delivery: change, At: time.Now().UnixMicro()})
	if err != nil {
		return nil, fmt.Errorf("revert change %s: %w", change, err)
	}
	return res.Change, nil
}
