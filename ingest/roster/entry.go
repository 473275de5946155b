package roster

import (
	"context"
	"slices"

	"github.com/assaydb/assay/ingest/renumber"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/protection"
	"github.com/assaydb/assay/raft/sources"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/subject"
)

// Reader passes some columns of the live rows in some segments to consume, in batches without a selection.
type Reader func(
	ctx context.Context, t *schema.Table, columns []uint32, segments []schema.Segment, consume func(*batch.Batch),
) error

// Lists reads the lists of one snapshot.
type Lists struct {
	Read     Reader
	Snap     *catalog.Snapshot
	Policy   *access.Policy
	Classify access.ListClassifier
	Twins    func() *sources.Twins
	Catalog  renumber.Catalog
}

// Finder returns a Finder for a table with a subject. The caller says whom it wants.
func (l Lists) Finder(t *schema.Table) *renumber.Finder {
	return &renumber.Finder{
		Read: l.Read, Snap: l.Snap, Table: t, Catalog: l.Catalog, Secret: l.Policy.HashKey(renumber.HashLabel),
	}
}

// finderOf returns a Finder that wants the patients of a table whom some entries name.
func (l Lists) finderOf(t *schema.Table, entries []entry) *renumber.Finder {
	f := l.Finder(t)
	f.Wanted, f.Identifiers = listedIn(t, entries), make([]string, len(entries))
	for i, e := range entries {
		f.Identifiers[i] = e.Identifier
	}
	return f
}

func (l Lists) useOf(list *schema.Table) (protection.ListUse, bool) {
	return protection.UseOf(l.Snap, l.Policy, l.Classify, list)
}

// entry is a person on a list. Its source is empty if it means those of all sources.
type entry = renumber.Patient

// each yields the entries of a list, with the slot in which each was delivered.
func (read Reader) each(
	ctx context.Context, snap *catalog.Snapshot, list *schema.Table, use protection.ListUse,
	yield func(entry, catalog.Slot),
) error {
	return read.eachIn(ctx, segmentsOf(snap, list), list, use, yield)
}

// eachIn is each for some segments of the list.
func (read Reader) eachIn(
	ctx context.Context, segments []schema.Segment, list *schema.Table, use protection.ListUse,
	yield func(entry, catalog.Slot),
) error {
	columns := []uint32{use.Identifier, schema.VirtualSourceID, schema.VirtualPeriodID}
	if use.Source != 0 && !slices.Contains(columns, use.Source) {
		columns = append(columns, use.Source)
	}
	source := slices.Index(columns, use.Source)

	return read(ctx, list, columns, segments, func(b *batch.Batch) {
		for row := range b.Len {
			e := entry{Identifier: string(renumber.Cell(b.Cols[0], row))}
			if source >= 0 {
				e.Source = string(renumber.Cell(b.Cols[source], row))
			}
			if e.Identifier != "" {
				yield(e, catalog.Slot{Source: b.Cols[1].Value(row).S, Period: b.Cols[2].Value(row).S})
			}
		}
	})
}

func plainNumber(identifier string) string { return string(subject.PlainNumber([]byte(identifier))) }

func segmentsOf(snap *catalog.Snapshot, t *schema.Table) (segments []schema.Segment) {
	for s := range snap.Segments(t.ID) {
		segments = append(segments, *s)
	}
	return segments
}
