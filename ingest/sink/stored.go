package sink

import (
	"context"
	"slices"

	"github.com/assaydb/assay/storage"
	"github.com/assaydb/assay/storage/schema"
)

// SortStored passes stored rows of one partition to consume, in the order of the table's sort key. Each batch has the
// table's columns, schema.VirtualDeliveryID and schema.RowLineID. The sort retains the batches.
func SortStored(
	ctx context.Context, cfg Config, t *schema.Table, rows storage.Stream, consume func(storage.Stream) error,
) error {
	unpartitioned := *t
	unpartitioned.PartitionBy = nil
	layout := newSortLayout(&unpartitioned)
	layout.types = slices.Insert(layout.types, len(t.Columns), schema.TypeVarchar)

	sorter := cfg.NewSorter(layout.types, layout.keys)
	defer sorter.Close()
	sorted, err := layout.sort(ctx, sorter, rows)
	if err != nil {
		return err
	}
	return consume(sorted.Next)
}
