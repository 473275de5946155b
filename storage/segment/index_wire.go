package segment

import (
	"encoding/binary"
	"fmt"
	"math"

	"github.com/zeebo/xxh3"

	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/segment/compression"
	"github.com/assaydb/assay/storage/segment/encoding"
	"github.com/assaydb/assay/storage/segment/parquetmeta"
	"github.com/assaydb/assay/storage/wire"
)

// The format of the index body. name:N is N little-endian bytes, {x} is repeated, [x] is present if its flag is set,
// and other numbers are uvarints.
//
//	body       version:1 segment:16 delivery:16 table tableVersion pageRows footerXXH3:16
//	           n {id type optional:1 name}  n {rows {chunk}}
//	chunk      encoding:1 codec:1 flags:1 min max nulls offset bytes rawBytes
//	           [entries digest:8 extent]      dictionary
//	           [offset size header XXH3:8]    bloom filter
//	           [offset size XXH3:8]           entry counts, since version 2
//	           [sum:16]                       since version 2
//	           n directoryBytes {page}
//	page       extent nulls flags:1 min max
//	extent     size header levels raw rows XXH3:8
//	type       kind:1 precision:1 scale:1
//	name       length bytes
//	min, max   0 for NULL, or 1 and a zigzag varint, int128:16, double:8 or length bytes
//
// The pages of a chunk are contiguous, so their offsets are not stored. A chunk's page directory stays encoded until
// the chunk is read.

// Lower bounds on encoded sizes, for checking counts before allocating.
const (
	minColumnEntry = 6
	minChunkEntry  = 8
	minPageEntry   = 5 + 8 + 1 + 1 + 2
)

const (
	maxIndexedRows  = 1 << 30 // per row group or page
	bloomBlockBytes = 32
)

// append appends the encoded index, followed by its length, checksum and magic.
func (x *index) append(dst []byte) []byte {
	w := wire.NewWriter(dst)
	x.wire(w, math.MaxInt64)
	return appendIndexTail(w.Output(), w.Output()[len(dst):])
}

func appendIndexTail(dst, body []byte) []byte {
	dst = binary.LittleEndian.AppendUint32(dst, uint32(len(body)))
	dst = binary.LittleEndian.AppendUint64(dst, xxh3.Hash(body))
	return append(dst, indexMagic...)
}

// decodeIndex decodes an index body. dataEnd is its offset in the file; everything it refers to must precede it.
func decodeIndex(body []byte, dataEnd int64) (*index, error) {
	x, w := &index{}, wire.NewReader(body)
	x.wire(w, dataEnd)
	if err := w.End(); err != nil {
		return nil, fmt.Errorf("decode index: %w", err)
	}

	for _, g := range x.groups {
		x.rows += g.rows
	}
	return x, nil
}

func (x *index) wire(w *wire.Codec, dataEnd int64) {
	version := byte(IndexVersion)
	if x.subjects.column != 0 {
		version = subjectsIndexVersion
	}
	wire.Byte(w, &version)
	if version < oldestIndexVersion || version > subjectsIndexVersion {
		w.Failf("index version %d, this build reads %d to %d", version, oldestIndexVersion, subjectsIndexVersion)
	}

	w.Raw(x.segment[:])
	w.Raw(x.delivery[:])
	wire.Uvarint(w, &x.table)
	wire.Uvarint(w, &x.version)
	wire.Bounded(w, &x.pageRows, maxIndexedRows)
	require(w, x.pageRows > 0, "rows per page")
	wire.Fixed64(w, &x.footer.Lo)
	wire.Fixed64(w, &x.footer.Hi)

	wire.Slice(w, &x.columns, minColumnEntry, wire.NoLimit)
	if w.Reading() {
		x.optional = make([]bool, len(x.columns))
	}
	for i := range x.columns {
		wire.Uvarint(w, &x.columns[i].ID)
		wireType(w, &x.columns[i].Type)
		w.Flags(&x.optional[i])
		w.String(&x.columns[i].Name)
	}

	wire.Slice(w, &x.groups, 1+minChunkEntry*max(1, len(x.columns)), wire.NoLimit)
	for i := 0; i < len(x.groups) && w.Err() == nil; i++ {
		x.groups[i].wire(w, x.columns, version, dataEnd)
	}
	if version >= subjectsIndexVersion {
		x.subjects.wire(w, dataEnd)
	}
}

func (g *rowGroup) wire(w *wire.Codec, columns []schema.Column, version byte, dataEnd int64) {
	wire.Bounded(w, &g.rows, maxIndexedRows)
	require(w, g.rows > 0, "row group size")

	if w.Reading() {
		chunks := make([]chunk, len(columns))
		g.chunks = make([]*chunk, len(columns))
		for i := range chunks {
			g.chunks[i] = &chunks[i]
		}
	}
	for i, c := range g.chunks {
		c.wire(w, columns[i].Type, version, dataEnd)
	}
}

func (c *chunk) wire(w *wire.Codec, t schema.Type, version byte, dataEnd int64) {
	hasDict, hasBloom, hasCounts := c.dict.size > 0, c.bloom.size > 0, c.counts.size > 0
	wire.Enum(w, &c.encoding, encoding.DeltaLength, "encoding")
	wire.Enum(w, &c.codec, compression.LZ4, "codec")
	w.Flags(&c.Exact, &c.NaN, &hasDict, &hasBloom, &hasCounts, &c.hasSum)
	require(w, hasDict || c.encoding != encoding.Dictionary, "dictionary flag")
	require(w, version >= 2 || !hasCounts && !c.hasSum, "flags for version 1")

	wireValue(w, &c.Min, t)
	wireValue(w, &c.Max, t)
	wire.Uvarint(w, &c.Nulls)
	wire.Uvarint(w, &c.Offset)
	wire.Uvarint(w, &c.Bytes)
	wire.Uvarint(w, &c.raw)
	require(w, parquetmeta.InFile(c.Offset, c.Bytes, dataEnd), "chunk location")

	if hasDict {
		wire.Uvarint(w, &c.Entries)
		wire.Fixed64(w, &c.Digest)
		c.dict.wireExtent(w, c.Offset, c.Offset+c.Bytes)
		require(w, int64(c.Entries) == int64(c.dict.rows), "dictionary size")
	}
	if hasBloom {
		c.bloom.wire(w, dataEnd)
	}
	if hasCounts {
		c.counts.wire(w, c.Entries, dataEnd)
	}
	if c.hasSum {
		wire.Fixed64(w, &c.sum.Lo)
		wire.Fixed64(w, &c.sum.Hi)
	}
	c.wireDirectory(w, t)
}

func (b *bloomRef) wire(w *wire.Codec, dataEnd int64) {
	wire.Uvarint(w, &b.offset)
	wire.Uvarint(w, &b.size)
	wire.Uvarint(w, &b.header)
	wire.Fixed64(w, &b.checksum)
	require(w, parquetmeta.InFile(b.offset, int64(b.size), dataEnd), "bloom filter location")
	require(w, b.header < b.size && (b.size-b.header)%bloomBlockBytes == 0, "bloom filter size")
}

func (c *countsRef) wire(w *wire.Codec, entries int, dataEnd int64) {
	wire.Uvarint(w, &c.offset)
	wire.Uvarint(w, &c.size)
	wire.Fixed64(w, &c.checksum)
	require(w, parquetmeta.InFile(c.offset, int64(c.size), dataEnd), "location of entry counts")
	require(w, int64(c.size) >= int64(max(entries, 1)), "size of entry counts")
}

// wireDirectory codes the page directory as an opaque blob, which a reader leaves to decodePages.
func (c *chunk) wireDirectory(w *wire.Codec, t schema.Type) {
	pages := wire.NewWriter(nil)
	for i := range c.pages {
		c.pages[i].wire(pages, t, c.pages[i].offset, c.Offset+c.Bytes)
	}

	n, directory := len(c.pages), pages.Output()
	wire.Uvarint(w, &n)
	w.Bytes(&directory)
	require(w, n <= len(directory)/minPageEntry, "page count")
	if w.Reading() {
		c.numPages, c.directory = n, directory
	}
}

// decodePages appends the entries of the chunk's page directory to dst.
func (c *chunk) decodePages(dst []page, t schema.Type, rows int64, pageRows int) ([]page, error) {
	w := wire.NewReader(c.directory)
	offset, end := c.Offset+int64(c.dict.size), c.Offset+c.Bytes
	for i := 0; i < c.numPages && w.Err() == nil; i++ {
		dst = append(dst, page{})
		p := &dst[len(dst)-1]
		p.wire(w, t, offset, end)
		require(w, rows > 0 && int64(p.rows) == min(int64(pageRows), rows), "row count")
		rows -= int64(p.rows)
		offset += int64(p.size)
	}

	require(w, rows == 0, "page count")
	if err := w.End(); err != nil {
		return nil, fmt.Errorf("decode page directory: %w", err)
	}
	return dst, nil
}

func (p *page) wire(w *wire.Codec, t schema.Type, offset, end int64) {
	var exact bool // never set for pages
	p.wireExtent(w, offset, end)
	wire.Bounded(w, &p.nulls, p.rows)
	w.Flags(&exact, &p.nan)
	wireValue(w, &p.min, t)
	wireValue(w, &p.max, t)
}

// wireExtent codes the sizes and checksum of a page that starts at offset and must not extend past end.
func (p *page) wireExtent(w *wire.Codec, offset, end int64) {
	if w.Reading() {
		p.offset = offset
	}

	wire.Uvarint(w, &p.size)
	wire.Uvarint(w, &p.header)
	wire.Uvarint(w, &p.levels)
	wire.Uvarint(w, &p.raw)
	wire.Uvarint(w, &p.rows)
	wire.Fixed64(w, &p.checksum)
	require(w, parquetmeta.InFile(offset, int64(p.size), end), "page location")
	require(w, int64(p.header)+int64(p.levels) <= int64(p.size), "page size")
}
