package roster

import (
	"context"
	"encoding/binary"
	"slices"

	"github.com/zeebo/xxh3"

	"github.com/assaydb/assay/ingest/renumber"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/schema"
)

// Covers reports whether one version of a list is sure to have each row of another, in some columns.
func (read Reader) Covers(ctx context.Context, all, some *catalog.Snapshot, list uint32, columns []uint32) bool {
	missing := map[xxh3.Uint128]bool{}
	return read.eachRow(ctx, some, list, columns, func(row xxh3.Uint128) { missing[row] = true }) &&
		read.eachRow(ctx, all, list, columns, func(row xxh3.Uint128) { delete(missing, row) }) && len(missing) == 0
}

// eachRow yields a hash of each row, and reports whether it could read them all.
func (read Reader) eachRow(
	ctx context.Context, snap *catalog.Snapshot, list uint32, columns []uint32, yield func(xxh3.Uint128),
) bool {
	t, ok := snap.TableByID(list)
	lacks := func(id uint32) bool { return id < schema.VirtualSourceID && t.ColumnByID(id) < 0 }
	if !ok || slices.ContainsFunc(columns, lacks) || snap.Totals(list).Rows > MaxEntries {
		return false
	}

	var text []byte
	return read(ctx, t, columns, segmentsOf(snap, t), func(b *batch.Batch) {
		for row := range b.Len {
			text = text[:0]
			for _, v := range b.Cols {
				value := renumber.Cell(v, row)
				text = append(binary.AppendUvarint(text, uint64(len(value))), value...)
			}
			yield(xxh3.Hash128(text))
		}
	}) == nil
}
