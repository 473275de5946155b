package ingest

import (
	"context"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// checkReference refuses a request that only suits a reference table if its table is none. table is nil if it is new.
func (r *Request) checkReference(table *schema.Table) error {
	switch {
	case table == nil && r.Reference, table != nil && table.Reference:
	case r.Reference:
		return errs.New(errs.Conflict, "not-reference", "table %q exists and is not a reference table", table.Name).
			WithHint("to make it one, run: ALTER TABLE %s SET REFERENCE", table.Name)
	case r.Mode == ModeReplace && !r.named():
		return errs.New(errs.Invalid, "no-slot", "mode=replace needs a slot to replace").
			WithHint("name source= or period=, or use mode=append; a list is replaced whole after "+
				"ALTER TABLE %s SET REFERENCE", r.Table)
	}
	return nil
}

// warnOfLongerList speaks up if a file may have been meant as the new version of a list. Replacing is not the default,
// because a file of additions would then drop the earlier opt-outs.
func (c *conversion) warnOfLongerList(snap *catalog.Snapshot) {
	if c.ld.req.Mode == ModeDefault && snap.Totals(c.target.Table.ID).Rows > 0 {
		c.target.Warnings = append(c.target.Warnings, "this file "+c.ld.req.tense("was", "would be")+
			" added to the rows that the table has; if it is a "+
			"new version of the whole list, send it again with mode=replace (mode=append silences this warning)")
	}
}

// CheckMapping returns why an existing table cannot map tests and units, or nil.
func (l *Loader) CheckMapping(ctx context.Context, t *schema.Table) error {
	return l.committer.CheckMapping(ctx, t)
}
