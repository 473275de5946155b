package write

import (
	"context"
	"slices"

	"github.com/assaydb/assay/ingest/sink"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage"
	"github.com/assaydb/assay/storage/schema"
)

// Patch writes the rows of a patch, whose segments are all on one shelf. If the new cells may move a row to another
// partition, shelf or place in the order, it writes all rows anew.
func (d *Draft) Patch(ctx context.Context, p *storage.Patch) error {
	t := d.spec.Table
	placesRows := func(column int) bool {
		id := t.Columns[column].ID
		partitions := func(key schema.Transform) bool { return key.Column == id }
		return id == t.Key.Status || slices.Contains(t.SortBy, id) || slices.ContainsFunc(t.PartitionBy, partitions)
	}
	// The patch of an unsorted segment would get the bounds of the sort key, and pass for sorted from then on.
	isUnsorted := func(c storage.Copy) bool { return catalog.PredatesSortKey(t, &c.Segment) }

	staysInPlace := !slices.ContainsFunc(p.Columns, placesRows) && !slices.ContainsFunc(p.Copies, isUnsorted)
	if staysInPlace || p.Copies[0].Segment.IsShelved() {
		return d.Files.Patch(ctx, p)
	}
	return d.Files.ReadPatched(p, func(rows storage.Stream) error { return d.Write(ctx, rows) })
}

// PatchSorted writes the patch of one segment to its partition, in the order of the table's sort key. The patch must
// have KeepsDeliveries.
func (d *Draft) PatchSorted(ctx context.Context, p *storage.Patch) error {
	return d.Files.ReadPatched(p, func(rows storage.Stream) error {
		write := func(sorted storage.Stream) error { return d.Files.Write(ctx, p.Copies[0].Partition, sorted) }
		return sink.SortStored(ctx, d.writer.Sort, d.spec.Table, d.Totals.Track(rows), write)
	})
}
