package roster

import (
	"context"
	"strings"

	"github.com/assaydb/assay/ingest/renumber"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/schema"
)

// MergedNumbers returns, as rows of the platform's opt-out list, the numbers that were merged into the entries of one
// of its deliveries and that are not listed yet, or nil. A merge after the opt-out would have listed them too. As
// entries, they outlast the history from which they are known, an erasure and a restore.
func (l Lists) MergedNumbers(ctx context.Context, list *schema.Table, delivery schema.ID) (*batch.Batch, error) {
	use, _ := l.useOf(list)
	var added []entry
	named := map[string]bool{}
	err := l.Read.eachIn(ctx, l.Snap.RowsOf(delivery), list, use, func(e entry, _ catalog.Slot) {
		added = append(added, e)
		named[e.source] = true
	})
	if err != nil {
		return nil, err
	}

	merged := map[renumber.Patient]bool{}
	for _, t := range l.Snap.Tables() {
		if !t.Protected || !t.HasSubject() || t.FromProtected {
			continue
		}
		anySource := named[""] || !t.Subject.PerSource || t.Subject.SourceColumn != 0
		finder := renumber.Finder{Read: l.Read, Snap: l.Snap, Table: t, Wanted: listedIn(t, added)}
		concerned := func(source string) bool { return anySource || named[strings.TrimSpace(source)] }
		found, err := finder.Merged(ctx, concerned)
		if err != nil {
			return nil, err
		}
		for _, p := range found {
			merged[p] = true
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
