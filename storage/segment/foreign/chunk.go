package foreign

import (
	"fmt"
	"strings"
	"sync/atomic"

	"github.com/parquet-go/parquet-go/format"

	"github.com/assaydb/assay/storage/prefetch"
	"github.com/assaydb/assay/storage/segment/compression"
	"github.com/assaydb/assay/storage/segment/parquetmeta"
)

// Chunk locates the pages of one column in one row group. It may be shared by concurrent Readers.
type Chunk struct {
	Column     *Column
	codec      format.CompressionCodec
	Start, End int64 // file range of the pages, including the dictionary
	Rows       int64

	BloomOffset                        int64
	offsetIndex, columnIndex           int64
	offsetIndexBytes, ColumnIndexBytes int32

	distinctDigest atomic.Uint64 // XXH3 of the dictionary page once it is known to have no duplicates; else 0
}

// IndexRanges returns the ranges of the chunk's page index, which are empty if it has none.
func (c *Chunk) IndexRanges() []prefetch.Range {
	return []prefetch.Range{
		{Offset: c.offsetIndex, Bytes: int64(c.offsetIndexBytes)},
		{Offset: c.columnIndex, Bytes: int64(c.ColumnIndexBytes)},
	}
}

// NewChunk validates the metadata of one of the column's chunks. end is the offset of the footer.
func (col *Column) NewChunk(m *parquetmeta.ColumnChunk, rows, end int64, by CreatedBy) (*Chunk, error) {
	switch name := strings.Join(m.Path, "."); {
	case m.File != "" || m.Encrypted:
		return nil, fmt.Errorf("it is stored in another file or is encrypted")
	case m.Physical != col.physical || name != col.Name:
		return nil, fmt.Errorf("the column chunk belongs to %q with physical type %d, the schema has type %d",
			name, m.Physical, col.physical)
	case m.Values != rows:
		return nil, fmt.Errorf("%d values in %d rows", m.Values, rows)
	}

	if err := compression.CheckSupported(m.Codec); err != nil {
		return nil, err
	}

	start := m.DataPageOffset
	if m.DictionaryPageOffset > 0 && m.DictionaryPageOffset < start {
		start = m.DictionaryPageOffset
	}

	size := m.CompressedSize
	if strings.HasPrefix(string(by), "parquet-mr version 1.2") {
		size = min(size+100, end-start) // this version omits the dictionary header (PARQUET-816)
	}
	if start < int64(len(parquetmeta.Magic)) || !parquetmeta.InFile(start, size, end) {
		return nil, fmt.Errorf("%d bytes at offset %d, the data ends at %d", m.CompressedSize, start, end)
	}

	chunk := &Chunk{
		Column:      col,
		codec:       m.Codec,
		Start:       start,
		End:         start + size,
		Rows:        rows,
		BloomOffset: m.BloomOffset,
	}
	if parquetmeta.InFile(m.OffsetIndex, int64(m.OffsetIndexLength), end) {
		chunk.offsetIndex, chunk.offsetIndexBytes = m.OffsetIndex, m.OffsetIndexLength
	}
	if parquetmeta.InFile(m.ColumnIndex, int64(m.ColumnIndexLength), end) {
		chunk.columnIndex, chunk.ColumnIndexBytes = m.ColumnIndex, m.ColumnIndexLength
	}
	if !parquetmeta.InFile(m.BloomOffset, 1, end) {
		chunk.BloomOffset = 0
	}
	return chunk, nil
}
