package roster

import (
	"context"
	"slices"
	"strings"

	"github.com/assaydb/assay/ingest/renumber"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/schema"
)

// MergedNumbers returns, as rows of the platform's opt-out list, the numbers that were merged with the entries of one
// of its deliveries and that are not listed yet, or nil. A merge after the opt-out would have listed them too. As
// entries, they outlast the history from which they are known, an erasure and a restore.
func (l Lists) MergedNumbers(ctx context.Context, list *schema.Table, delivery schema.ID) (*batch.Batch, error) {
	use, _ := l.useOf(list)
	var added []entry
	err := l.Read.eachIn(ctx, l.Snap.RowsOf(delivery), list, use, func(e entry, _ catalog.Slot) {
		added = append(added, e)
	})
	if err != nil {
		return nil, err
	}

	merged := map[renumber.Patient]bool{}
	for len(added) > 0 { // a number may have been merged again, or several into one
		found, err := l.mergedWith(ctx, added)
		if err != nil {
			return nil, err
		}
		added = nil
		for _, p := range found {
			if !merged[p] {
				merged[p] = true
				added = append(added, entry{p.Source, p.Identifier})
			}
		}
	}
	if len(merged) == 0 {
		return nil, nil
	}

	err = l.Read.each(ctx, l.Snap, list, use, func(e entry, _ catalog.Slot) {
		delete(merged, renumber.Patient{Source: e.source, Identifier: e.identifier})
	})
	return (&Carry{List: list, use: use}).rowsFor(merged), err
}

// mergedWith returns the numbers that were merged into some entries, and those into which the entries were merged.
func (l Lists) mergedWith(ctx context.Context, entries []entry) (found []renumber.Patient, _ error) {
	named := map[string]bool{}
	for _, e := range entries {
		named[e.source] = true
	}
	for _, t := range l.Snap.Tables() {
		if !t.Protected || !t.HasSubject() || t.FromProtected {
			continue
		}
		anySource := named[""] || !t.Subject.PerSource || t.Subject.SourceColumn != 0
		concerned := func(source string) bool { return anySource || named[strings.TrimSpace(source)] }
		finder := renumber.Finder{Read: l.Read, Snap: l.Snap, Table: t, Wanted: listedIn(t, entries)}
		earlier, err := finder.Merged(ctx, concerned)
		if err != nil {
			return nil, err
		}
		later, err := finder.Successors(ctx, concerned)
		if err != nil {
			return nil, err
		}
		found = slices.Concat(found, earlier, later)
	}
	return found, nil
}
