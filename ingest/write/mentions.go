package write

import (
	"context"
	"maps"
	"slices"

	"github.com/assaydb/assay/ingest/exclude"
	"github.com/assaydb/assay/ingest/profile"
	"github.com/assaydb/assay/ingest/receipt"
	"github.com/assaydb/assay/ingest/reject"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/erasure"
	"github.com/assaydb/assay/raft/loss"
	"github.com/assaydb/assay/storage/schema"
)

// Mentions is what a delivery's receipt and rejects hold of erased patients.
type Mentions struct {
	Rejects   int64
	Receipt   bool
	Positions []int // see exclude.Screen.Positions
}

// Any reports whether the files must be rewritten.
func (m Mentions) Any() bool { return m.Rejects > 0 || m.Receipt }

// FindMentions searches a delivery's receipt and rejects for the patients on a list. A file that is lost for good
// mentions nobody.
func (w *Writer) FindMentions(
	ctx context.Context, list *erasure.List, t *schema.Table, d *catalog.Delivery,
) (m Mentions, _ error) {
	screen := exclude.New(list, t, d.Source)
	if screen == nil || len(d.Files) == 0 {
		return m, nil
	}
	r, err := w.Receipts().Decode(ctx, d)
	if loss.Confirmed(err) {
		r = w.Receipts().Summary(d)
	} else if err != nil {
		return m, err
	}

	lines := w.ScreenOfLines(screen, t, d, r)
	m.Receipt = r.Scrub(lines, t)
	err = w.Receipts().WithRejects(ctx, d, func(rejects *reject.Reader) error {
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

// ScreenOfLines returns what recognizes the patients of a screen in the rejected and skipped lines of d, whose receipt
// is r. It returns nil for a nil screen.
func (w *Writer) ScreenOfLines(
	screen *exclude.Screen, t *schema.Table, d *catalog.Delivery, r *receipt.Receipt,
) *exclude.Lines {
	var editor *reject.Editor
	if r.Dialect.Delimiter != "" || r.Dialect.Format != "" { // a statement has no dialect
		editor, _ = profile.RejectEditor(w.Snapshot(), d, r) // without an editor, every cell is searched
	}
	lines := screen.Lines(editor)

	// The subject column may have been renamed since the load.
	at := slices.IndexFunc(d.ColumnBytes, func(c catalog.ColumnBytes) bool { return c.Column == t.Subject.Column })
	if lines != nil && at >= 0 && len(r.Columns) == len(d.ColumnBytes) {
		lines.LoadedAs(r.Columns[at].Name)
	}
	return lines
}
