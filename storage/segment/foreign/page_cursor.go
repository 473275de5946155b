package foreign

import (
	"fmt"
	"hash/crc32"
	"sort"

	"github.com/parquet-go/parquet-go/format"

	"github.com/assaydb/assay/storage/segment/compression"
	"github.com/assaydb/assay/storage/segment/encoding"
	"github.com/assaydb/assay/storage/segment/parquetmeta"
)

// pageCursor iterates over the stored pages of a chunk. It reads a small chunk at once and a large one in windows, so
// that unneeded pages can be skipped by their headers.
type pageCursor struct {
	src          Source
	chunk        *Chunk
	locations    []parquetmeta.PageLocation // the offset index; nil until loaded
	offset       int64                      // file offset of the next page header
	firstRow     int64                      // first row of the next page
	window       []byte
	windowOffset int64 // file offset of window
	body         []byte
	decompressor compression.Decompressor
}

const (
	wholeChunkBytes = 1 << 20   // chunks up to this size are read at once
	readAheadBytes  = 256 << 10 // minimum read in larger chunks
	maxHeaderBytes  = 1 << 20   // allows for long statistics in a page header
	maxPageBytes    = 256 << 20 // uncompressed
)

func (p *pageCursor) reset(src Source, chunk *Chunk) {
	p.src, p.chunk, p.locations = src, chunk, nil
	p.offset, p.firstRow = chunk.Start, 0
	p.window, p.windowOffset = p.window[:0], chunk.Start
}

// bytes returns n stored bytes at offset, valid until the next call. If short is set, it may return fewer at the end of
// the chunk.
func (p *pageCursor) bytes(offset int64, n int, short bool) ([]byte, error) {
	if int64(n) > p.chunk.End-offset {
		if !short || offset > p.chunk.End {
			return nil, fmt.Errorf("%d bytes at offset %d extend past the column chunk, which ends at %d",
				n, offset, p.chunk.End)
		}
		n = int(p.chunk.End - offset)
	}
	if have := p.windowOffset + int64(len(p.window)); offset < p.windowOffset || offset+int64(n) > have {
		if err := p.fillWindow(offset, n); err != nil {
			return nil, err
		}
	}
	return p.window[offset-p.windowOffset : offset-p.windowOffset+int64(n)], nil
}

func (p *pageCursor) fillWindow(offset int64, n int) error {
	ahead := int64(readAheadBytes)
	if p.chunk.End-p.chunk.Start <= wholeChunkBytes {
		ahead = p.chunk.End - offset
	}

	size := int(min(max(int64(n), ahead), p.chunk.End-offset))
	if cap(p.window) < size+encoding.Padding {
		p.window = make([]byte, size+encoding.Padding, size+encoding.Padding+size/4)
	}

	p.window, p.windowOffset = p.window[:size], offset
	if err := p.src.ReadFull(p.window, offset); err != nil {
		p.window = p.window[:0]
		return err
	}
	return nil
}

// header reads the header of the next page.
func (p *pageCursor) header() (parquetmeta.PageHeader, error) {
	for n := 256; ; n *= 16 {
		b, err := p.bytes(p.offset, n, true)
		if err != nil {
			return parquetmeta.PageHeader{}, err
		}
		h, err := parquetmeta.DecodePageHeader(b)
		if err == nil || len(b) < n || n > maxHeaderBytes {
			if err != nil {
				err = fmt.Errorf("page header at offset %d: %w", p.offset, err)
			}
			return h, err
		}
	}
}

// stored returns the bytes of the page whose header is h.
func (p *pageCursor) stored(h *parquetmeta.PageHeader) ([]byte, error) {
	b, err := p.bytes(p.offset+int64(h.HeaderSize), int(h.CompressedSize), false)
	if err == nil && h.HasCRC && crc32.ChecksumIEEE(b) != uint32(h.CRC) {
		err = fmt.Errorf("the page at offset %d does not match its CRC", p.offset)
	}
	return b, err
}

// advance moves past the page with header h.
func (p *pageCursor) advance(h *parquetmeta.PageHeader) {
	p.offset += int64(h.HeaderSize) + int64(h.CompressedSize)
	if h.Kind == format.DataPage || h.Kind == format.DataPageV2 {
		p.firstRow += int64(h.Rows)
	}
}

// decompress returns a page's raw uncompressed bytes, with encoding.Padding spare capacity.
func (p *pageCursor) decompress(stored []byte, raw int64, compressed bool) ([]byte, error) {
	if !compressed || p.chunk.codec == format.Uncompressed {
		if int64(len(stored)) != raw {
			return nil, fmt.Errorf("%d bytes, expected %d", len(stored), raw)
		}
		return stored, nil
	}
	if raw < 0 || raw > maxPageBytes {
		return nil, fmt.Errorf("a page of %d bytes unpacked: the limit max_page_bytes is %d", raw, maxPageBytes)
	}
	if err := compression.CheckRatio(len(stored), raw); err != nil {
		return nil, err
	}

	if cap(p.body) < int(raw)+encoding.Padding {
		p.body = make([]byte, raw+encoding.Padding, raw+encoding.Padding+raw/4)
	}

	p.body = p.body[:raw]
	if raw == 0 {
		return p.body, nil
	}
	return p.body, p.decompressor.Decompress(p.chunk.codec, p.body, stored)
}

// seekByIndex uses the offset index of a large chunk, if any, to skip ahead to the page that contains row.
func (p *pageCursor) seekByIndex(row int64) {
	if p.locations == nil && p.chunk.offsetIndexBytes > 0 && p.chunk.End-p.chunk.Start > wholeChunkBytes {
		p.locations = p.readOffsetIndex()
	}
	i := sort.Search(len(p.locations), func(i int) bool { return p.locations[i].FirstRow > row }) - 1
	if i >= 0 && p.locations[i].FirstRow > p.firstRow {
		p.offset, p.firstRow = p.locations[i].Offset, p.locations[i].FirstRow
	}
}

// readOffsetIndex returns an empty list if the index is invalid. Page headers give the same information, more slowly.
func (p *pageCursor) readOffsetIndex() []parquetmeta.PageLocation {
	raw := make([]byte, p.chunk.offsetIndexBytes)
	if p.src.ReadFull(raw, p.chunk.offsetIndex) != nil {
		return []parquetmeta.PageLocation{}
	}

	locations, err := parquetmeta.DecodeOffsetIndex(raw)
	for i, e := range locations {
		inChunk := e.Offset >= p.chunk.Start && e.Offset < p.chunk.End && e.FirstRow >= 0 && e.FirstRow < p.chunk.Rows
		ascending := i == 0 || e.FirstRow >= locations[i-1].FirstRow && e.Offset > locations[i-1].Offset
		if err != nil || !inChunk || !ascending {
			return []parquetmeta.PageLocation{}
		}
	}
	return locations
}
