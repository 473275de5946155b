package rewrite

import (
	"cmp"
	"context"
	"time"

	"github.com/assaydb/assay/ingest/exclude"
	"github.com/assaydb/assay/ingest/receipt"
	"github.com/assaydb/assay/ingest/txn"
	"github.com/assaydb/assay/ingest/write"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/erasure"
	"github.com/assaydb/assay/storage"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// A cluster without catalog.CapEraseInPlace cannot patch. There, an erasure writes a whole new version of each
// delivery, and package node/erase purges the earlier ones. That package also checks the rights.

// RewriteWithout writes a live or held delivery anew, without the patients on a list. segments hold its rows.
func (rw *Rewriter) RewriteWithout(
	ctx context.Context, list *erasure.List, t *schema.Table,
	id schema.ID, segments []schema.Segment, c *catalog.Change,
) (*catalog.Rewrite, error) {
	old, original, err := rw.readOriginal(ctx, id)
	if err != nil {
		return nil, write.Classify(ctx, err)
	}
	spec := versionSpec{Delivery: id, Change: receipt.Change{
		ID: c.ID, Kind: catalog.EraseKind, StatementNote: receipt.NewNote("", c.By),
	}}
	files := spec.files(t, old, schema.NewID())
	files.Intake = write.IntakeWithout(list, t, old.Source)

	complete := func(r *receipt.Receipt, draft *write.Draft) error {
		spec.Change.Gone = r.Excluded
		spec.describe(r, original, old, t)
		return rw.finishErased(ctx, t, old, original, r, draft)
	}
	var d *write.Delivery
	err = rw.writer.Rows().Stream(ctx, t, segments, func(rows storage.Stream) (err error) {
		d, err = rw.writer.WriteDelivery(ctx, files, rows, complete)
		return err
	})
	if err != nil {
		return nil, write.Classify(ctx, err)
	}

	out := write.OutputOf(t, d.Sealed)
	return &catalog.Rewrite{
		Original: id, ID: out.ID, Deleted: spec.Change.Gone,
		ColumnBytes: out.ColumnBytes, Files: out.Files, Segments: d.Sealed.Segments,
	}, nil
}

// finishErased completes the receipt of a delivery that an erasure has rewritten, and stores its other side files.
func (rw *Rewriter) finishErased(
	ctx context.Context, t *schema.Table, old *catalog.Delivery, was, r *receipt.Receipt, draft *write.Draft,
) error {
	if old.Added == 0 { // it is held, so these rows were never live
		r.Excluded += r.Deleted
		r.Deleted, r.Changes = 0, nil
	}
	r.Comparison = was.Comparison // the file stays as unusual as it was
	lines := rw.writer.ScreenOfLines(exclude.New(draft.Erased, t, old.Source), t, old, was)
	r.Scrub(lines, t)

	return cmp.Or(receipt.MarkBreaches(draft.Files, r), rw.copyRejectsWithout(ctx, lines, old, draft))
}

// CommitErased commits the versions that RewriteWithout has written of live deliveries.
func (rw *Rewriter) CommitErased(
	ctx context.Context, t *schema.Table, c catalog.Change, rewrites []catalog.Rewrite, started time.Time,
) error {
	for _, r := range rewrites {
		c.Rows += r.Deleted
	}
	cmd := &catalog.ChangeRows{Change: c, Expect: t.Version, Rewrites: rewrites}
	change := txn.Change{Command: cmd, Rows: cmd, Table: t.Name, Started: started}
	_, err := rw.cfg.Committer.Begin().CommitChange(ctx, change)
	return err
}

// CheckNoErasure refuses to make stored rows of a table live while an erasure that cannot patch is running, since it
// may not have reached them yet.
func (rw *Rewriter) CheckNoErasure(table uint32) error {
	snap := rw.writer.Snapshot()
	t, ok := snap.TableByID(table)
	if !ok || !t.HasSubject() {
		return nil
	}
	if erasure.IsRunning(snap) && !snap.Has(catalog.CapEraseInPlace) {
		return errs.New(errs.Conflict, "erasure-running", "an erasure is running in table %q", t.Name).
			WithHint("try again when it has ended")
	}
	return nil
}
