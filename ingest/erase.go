package ingest

import (
	"cmp"
	"context"
	"io"
	"maps"
	"slices"
	"time"

	"github.com/assaydb/assay/ingest/exclude"
	"github.com/assaydb/assay/ingest/profile"
	"github.com/assaydb/assay/ingest/receipt"
	"github.com/assaydb/assay/ingest/reject"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/erasure"
	"github.com/assaydb/assay/raft/loss"
	"github.com/assaydb/assay/storage"
	"github.com/assaydb/assay/storage/schema"
)

// These are the steps of an erasure that know a delivery's files. They check no rights; see node/erase.

// Mentions is what a delivery's receipt and rejects hold of listed people.
type Mentions struct {
	Rejects   int64
	Receipt   bool
	Positions []int // see exclude.Screen.Positions
}

// Any reports whether the files must be rewritten.
func (m Mentions) Any() bool { return m.Rejects > 0 || m.Receipt }

// FindMentions searches a delivery's receipt and rejects. A file that is lost for good mentions nobody.
func (l *Loader) FindMentions(
	ctx context.Context, list *erasure.List, t *schema.Table, d *catalog.Delivery,
) (m Mentions, _ error) {
	screen := exclude.New(list, t, d.Source)
	if screen == nil || len(d.Files) == 0 {
		return m, nil
	}
	stored, err := l.receipts().Decode(ctx, d)
	if loss.Confirmed(err) {
		stored = l.receipts().Summary(d)
	} else if err != nil {
		return m, err
	}

	lines := l.linesOf(screen, t, d, stored)
	m.Receipt = stored.Scrub(lines, t)
	err = l.receipts().WithRejects(ctx, d, func(rejects *reject.Reader) error {
		return rejects.Each(func(r *reject.Record) error {
			if lines.Blank(r) {
				m.Rejects++
			}
			return nil
		})
	})
	m.Positions = slices.Collect(maps.Keys(screen.Positions))
	return m, err
}

func (l *Loader) linesOf(screen *exclude.Screen, t *schema.Table, d *catalog.Delivery, r *Receipt) *exclude.Lines {
	var editor *reject.Editor
	if r.Dialect.Delimiter != "" || r.Dialect.Format != "" { // a statement has no dialect
		editor, _ = profile.RejectEditor(l.cfg.Catalog.Snapshot(), d, r) // without one, every cell counts
	}
	lines := screen.Lines(editor)
	at := slices.IndexFunc(d.ColumnBytes, func(c catalog.ColumnBytes) bool { return c.Column == t.Subject.Column })
	if lines != nil && at >= 0 && len(r.Columns) == len(d.ColumnBytes) {
		lines.LoadedAs(r.Columns[at].Name)
	}
	return lines
}

// RewriteWithout writes a live or held delivery anew, without the listed people. segments are those with its rows.
// It serves clusters below catalog.LevelKinds; see PatchSegments.
func (l *Loader) RewriteWithout(
	ctx context.Context, list *erasure.List, t *schema.Table,
	id schema.ID, segments []schema.Segment, c *catalog.Change,
) (written *catalog.Rewrite, err error) {
	note := receipt.Change{ID: c.ID, Kind: catalog.EraseKind, StatementNote: receipt.NewNote("", c.By)}
	err = l.rows().Stream(ctx, t, segments, func(rows storage.Stream) (err error) {
		written, err = l.rewriteDelivery(ctx, t, rewrite{Delivery: id, Change: note, erases: list}, rows)
		return err
	})
	return written, classify(ctx, err)
}

// finishErased completes the receipt of a delivery that an erasure has rewritten, and stores its other side files.
func (ld *load) finishErased(
	ctx context.Context, t *schema.Table, old *catalog.Delivery, was, r *Receipt, draft *storage.Draft,
) error {
	if old.Added == 0 { // it is held, so these rows were never live
		r.Excluded += r.Deleted
		r.Deleted, r.Changes = 0, nil
	}
	r.Comparison = was.Comparison // the file stays as unusual as it was
	lines := ld.loader.linesOf(ld.screen(t), t, old, was)
	r.Scrub(lines, t)

	return cmp.Or(receipt.MarkBreaches(draft, r), ld.loader.receipts().WithRejects(ctx, old, func(rejects *reject.Reader) error {
		return draft.File(reject.FileName, func(w io.Writer) error {
			return rejects.Rewrite(w, func(r *reject.Record) { lines.Blank(r) })
		})
	}))
}

// CommitErased makes the rewrites of live deliveries replace them.
func (l *Loader) CommitErased(
	ctx context.Context, t *schema.Table, c catalog.Change, rewrites []catalog.Rewrite, started time.Time,
) error {
	for _, r := range rewrites {
		c.Rows += r.Deleted
	}
	cmd := &catalog.ChangeRows{Change: c, Expect: t.Version, Rewrites: rewrites}
	_, err := l.proposeChange(ctx, cmd, cmd, t.Name, started)
	return err
}
