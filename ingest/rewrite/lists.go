package rewrite

import (
	"context"
	"fmt"

	"github.com/assaydb/assay/ingest/receipt"
	"github.com/assaydb/assay/ingest/roster"
	"github.com/assaydb/assay/ingest/stored"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/loss"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/plural"
	"github.com/assaydb/assay/storage/schema"
)

// followList returns what counts the entries that an INSERT adds, or nil unless the table is a list of people.
func (rw *Rewriter) followList(t *schema.Table) *roster.Change {
	return rw.writer.Lists(rw.writer.Snapshot()).NewChange(t, "")
}

// checkInsertedEntries refuses an opt-out without an identifier, and counts the new entries on the receipt.
func (rw *Rewriter) checkInsertedEntries(
	ctx context.Context, change *roster.Change, t *schema.Table, r *receipt.Receipt,
) error {
	if change == nil {
		return nil
	}
	if t.OptOutList && change.Nameless > 0 {
		return errs.New(errs.Meaning, "list-incomplete", "each entry of %q needs its %s", t.Name,
			schema.OptOutIdentifier)
	}

	snap := rw.writer.Snapshot()
	rights := rw.writer.Caller(ctx).Rights
	replacesNothing := func(catalog.Slot) bool { return false }
	counts, err := change.Compare(ctx, snap, rights, replacesNothing)
	if loss.Confirmed(err) { // a list whose earlier entries are lost must still take new ones
		return nil
	} else if err != nil {
		return err
	}
	counts.Unmatched = change.Unmatched(ctx, snap, rights)
	r.List = counts

	if n := r.List.Unmatched; n != nil && *n > 0 {
		entry := "identifier"
		if t.OptOutList {
			entry = "opt-out"
		}
		expr.WarningsOf(ctx).Add(expr.Warning{Code: "entries-unmatched", Message: fmt.Sprintf(
			"%s added to the list %s %s nobody so far; %s", plural.Count(*n, entry), t.Name,
			plural.Pick(*n, "matches", "match"), roster.UnmatchedAdvice)})
	}
	return nil
}

// checkWrittenEntries is checkInsertedEntries for the segments that other nodes have written, which it reads back.
func (rw *Rewriter) checkWrittenEntries(
	ctx context.Context, t *schema.Table, segments []schema.Segment, r *receipt.Receipt,
) error {
	list := rw.followList(t)
	if list == nil {
		return nil
	}
	var columns []uint32
	for _, c := range t.Columns {
		columns = append(columns, c.ID)
	}
	for _, seg := range segments {
		seg.Parts = stored.AllParts(seg.Parts)
		if err := rw.writer.Rows().Read(ctx, t, columns, []schema.Segment{seg}, list.Add); err != nil {
			return err
		}
	}
	return rw.checkInsertedEntries(ctx, list, t, r)
}

// CheckListsSurvive refuses a new type for a column if an opt-out would no longer match it.
func (rw *Rewriter) CheckListsSurvive(
	ctx context.Context, snap *catalog.Snapshot, t *schema.Table, c schema.Column, to schema.Type,
) error {
	if !c.Type.IsExact() || to.Class() != schema.ClassBytes || snap.Totals(t.ID).Rows == 0 {
		return nil
	}
	return rw.writer.Lists(snap).CheckAsText(ctx, t, c)
}
