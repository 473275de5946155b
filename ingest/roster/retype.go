package roster

import (
	"context"
	"slices"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/protection"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// CheckAsText refuses to turn a numeric column into text if that would lift an opt-out: the entry 007 hides the number
// 7, but not the text 7. The platform's list needs no check, since protected tables remember that they were numeric.
func (l Lists) CheckAsText(ctx context.Context, t *schema.Table, column schema.Column) error {
	isColumn := func(c protection.Target) bool { return c.Table.ID == t.ID && c.Identifier == column.ID }
	for _, list := range l.Snap.Tables() {
		use, _ := l.useOf(list)
		if list.OptOutList || !use.Hides || use.Identifier == 0 || !slices.ContainsFunc(use.Targets, isColumn) {
			continue
		}

		listed := map[entry]bool{}
		if err := l.Read.each(ctx, l.Snap, list, use, func(e entry, _ catalog.Slot) { listed[e] = true }); err != nil {
			return err
		}
		for e := range listed {
			if !listed[entry{Source: e.Source, Identifier: plainNumber(e.Identifier)}] {
				return errs.New(errs.Conflict, "list-padded",
					"the opt-out list %q has entries such as 007, which would no longer hide 7 once column %q is text",
					list.Name, column.Name).WithHint("add those entries without their leading zeros, then try again")
			}
		}
	}
	return nil
}
