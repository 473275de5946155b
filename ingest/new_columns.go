package ingest

import (
	"context"

	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// A steward who loads or approves a hospital's file may add its columns to a table with rules. No rule was written for
// them, so each gets a mask before it exists.

// unruledColumns returns those that a definition would add. next may be nil.
func (l *Loader) unruledColumns(snap *catalog.Snapshot, next *schema.Table) (added []schema.Column) {
	if next == nil {
		return nil
	}
	t, ok := snap.TableByID(next.ID)
	if !ok || !opensNewColumns(l.writer.Policy(snap), t) {
		return nil
	}
	for _, c := range next.Columns {
		if c.ID >= t.NextColumn && !next.IsCompanion(c) {
			added = append(added, c)
		}
	}
	return added
}

// maskNewColumns must precede the commit of a definition. If that fails, the masks stay for the file's next attempt.
func (l *Loader) maskNewColumns(ctx context.Context, snap *catalog.Snapshot, next *schema.Table) error {
	added := l.unruledColumns(snap, next)
	switch {
	case len(added) == 0:
		return nil
	case l.cfg.Access == nil:
		return errs.New(errs.Conflict, "unknown-column", "the file would add column %q, but %s", added[0].Name,
			ruledNote)
	}
	return l.cfg.Access.Update(ctx, func(e *access.Edit) error {
		for _, c := range added {
			e.MaskNewColumn(next, c)
		}
		return nil
	})
}

func (c *conversion) warnOfMaskedColumns(r *Receipt) {
	if r.Source == "" {
		return
	}
	for _, column := range c.ld.loader.unruledColumns(c.ld.snapshot(), c.target.Table) {
		r.Warn("the table has masks or row policies, so its readers get NULL for the new column %q until an "+
			"administrator runs DROP MASK %s ON %s (`%[1]s`)", column.Name, access.NewColumnMask, c.target.Table.Name)
	}
}
