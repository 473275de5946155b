package foreign

import (
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/segment/parquetmeta"
)

const maxColumnIndexBytes = 64 << 20

// chunkIndex is a chunk's Parquet page index: the location and bounds of each stored page.
type chunkIndex struct {
	locations []parquetmeta.PageLocation
	bounds    parquetmeta.ColumnIndex
}

// loadIndex reads the page index on first use. It returns nil unless both parts exist and are consistent.
func (r *Reader) loadIndex() *chunkIndex {
	if r.indexLoaded {
		return r.index
	}

	r.indexLoaded, r.index = true, nil
	p := &r.pages
	if p.chunk.offsetIndexBytes <= 0 || p.chunk.ColumnIndexBytes <= 0 ||
		p.chunk.ColumnIndexBytes > maxColumnIndexBytes {
		return nil
	}

	raw := make([]byte, p.chunk.ColumnIndexBytes)
	if p.src.ReadFull(raw, p.chunk.columnIndex) != nil {
		return nil
	}

	b, err := parquetmeta.DecodeColumnIndex(raw)
	if p.locations == nil {
		p.locations = p.readOffsetIndex()
	}

	n := len(p.locations)
	sameLength := len(b.NullPages) == n && len(b.Min) == n && len(b.Max) == n &&
		(b.NullCounts == nil || len(b.NullCounts) == n)
	if err != nil || n == 0 || p.locations[0].FirstRow != 0 || !sameLength {
		return nil
	}
	r.index = &chunkIndex{locations: p.locations, bounds: b}
	return r.index
}

// RangeBounds merges the bounds of the stored pages that overlap rows [first, end). lo and hi are NULL if all rows are,
// and nulls reports whether some may be. ok is false if the chunk has no usable page index.
func (r *Reader) RangeBounds(first, end int64) (lo, hi schema.Value, nulls, ok bool) {
	i, col := r.loadIndex(), r.column
	if i == nil {
		return lo, hi, false, false
	}

	lo, hi = schema.NullValue(col.Type), schema.NullValue(col.Type)
	counted := i.bounds.NullCounts != nil
	for k, p := range i.locations {
		if p.FirstRow >= end || k+1 < len(i.locations) && i.locations[k+1].FirstRow <= first {
			continue
		}
		if i.bounds.NullPages[k] {
			nulls = true
			continue
		}

		a, b, ok := col.boundPair(i.bounds.Min[k], i.bounds.Max[k])
		if !ok {
			return lo, hi, false, false
		}
		if lo.Null || a.Compare(lo) < 0 {
			lo = a
		}
		if hi.Null || b.Compare(hi) > 0 {
			hi = b
		}
		nulls = nulls || !counted || i.bounds.NullCounts[k] != 0
	}
	return lo, hi, nulls && col.Optional, true
}
