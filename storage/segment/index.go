package segment

import (
	"encoding/binary"

	"github.com/assaydb/assay/storage/schema"
	"github.com/zeebo/xxh3"
)

// index holds everything needed to find, verify and decode the pages of a file. Parquet has no checksum for its footer,
// page headers or page index, so a segment stores this index too, where other readers ignore it:
//
//	"PAR1"
//	for each row group:
//		chunks: [dictionary page], data pages (V2)
//		bloom filters
//		entry counts                        Assay only
//	column indexes, offset indexes
//	index body, length:4, XXH3:8, "ASYX"    Assay only
//	Parquet footer, length:4, "PAR1"
//
// index_wire.go defines the body.
type index struct {
	segment, delivery schema.ID
	table, version    uint32
	pageRows          int
	footer            xxh3.Uint128 // checksum of the Parquet footer with its length and magic
	columns           []schema.Column
	optional          []bool
	rows              int64
	groups            []rowGroup
}

// Versions of the index format. Version 2 added sums and entry counts; version 1 is still readable.
const (
	IndexVersion       = 2
	oldestIndexVersion = 1
)

// The index ends with its length (4 bytes), the XXH3 of its body (8) and the magic, so it can be found from the footer.
const (
	indexMagic     = "ASYX"
	indexTailBytes = 4 + 8 + len(indexMagic)
)

func (x *index) append(dst []byte) []byte {
	start := len(dst)
	dst = append(dst, IndexVersion)
	dst = append(dst, x.segment[:]...)
	dst = append(dst, x.delivery[:]...)
	dst = appendUint(dst, x.table)
	dst = appendUint(dst, x.version)
	dst = appendUint(dst, x.pageRows)
	dst = binary.LittleEndian.AppendUint64(dst, x.footer.Lo)
	dst = binary.LittleEndian.AppendUint64(dst, x.footer.Hi)
	dst = appendUint(dst, len(x.columns))
	for i, c := range x.columns {
		dst = appendUint(dst, c.ID)
		dst = appendType(dst, c.Type)
		dst = append(dst, flags(x.optional[i]))
		dst = appendText(dst, c.Name)
	}

	dst = appendUint(dst, len(x.groups))
	for _, g := range x.groups {
		dst = appendUint(dst, g.rows)
		for _, c := range g.chunks {
			dst = c.append(dst)
		}
	}

	body := dst[start:]
	dst = binary.LittleEndian.AppendUint32(dst, uint32(len(body)))
	dst = binary.LittleEndian.AppendUint64(dst, xxh3.Hash(body))
	return append(dst, indexMagic...)
}

func (c *chunk) append(dst []byte) []byte {
	dst = append(dst, byte(c.encoding), byte(c.codec),
		flags(c.Exact, c.NaN, c.dict.size > 0, c.bloom.size > 0, c.counts.size > 0, c.hasSum))
	dst = appendValue(appendValue(dst, c.Min), c.Max)
	dst = appendUint(dst, c.Nulls)
	dst = appendUint(dst, c.Offset)
	dst = appendUint(dst, c.Bytes)
	dst = appendUint(dst, c.raw)
	if c.dict.size > 0 {
		dst = appendUint(dst, c.Entries)
		dst = binary.LittleEndian.AppendUint64(dst, c.Digest)
		dst = c.dict.appendPlace(dst)
	}

	if c.bloom.size > 0 {
		dst = appendUint(dst, c.bloom.offset)
		dst = appendUint(appendUint(dst, c.bloom.size), c.bloom.header)
		dst = binary.LittleEndian.AppendUint64(dst, c.bloom.checksum)
	}
	if c.counts.size > 0 {
		dst = appendUint(appendUint(dst, c.counts.offset), c.counts.size)
		dst = binary.LittleEndian.AppendUint64(dst, c.counts.checksum)
	}
	if c.hasSum {
		dst = binary.LittleEndian.AppendUint64(dst, c.sum.Lo)
		dst = binary.LittleEndian.AppendUint64(dst, uint64(c.sum.Hi))
	}

	var dir []byte
	for i := range c.pages {
		p := &c.pages[i]
		dir = p.appendPlace(dir)
		dir = appendUint(dir, p.nulls)
		dir = append(dir, flags(false, p.nan))
		dir = appendValue(appendValue(dir, p.min), p.max)
	}
	dst = appendUint(dst, len(c.pages))
	return append(appendUint(dst, len(dir)), dir...)
}

// appendPlace appends a page's cut and checksum; pages of a chunk lie one after another, so offsets follow.
func (p *page) appendPlace(dst []byte) []byte {
	for _, n := range [...]uint32{p.size, p.header, p.levels, p.raw, p.rows} {
		dst = appendUint(dst, n)
	}
	return binary.LittleEndian.AppendUint64(dst, p.checksum)
}

// columnByID returns the ordinal of the column with the id, -1 when there is none.
func (x *index) columnByID(id uint32) int {
	for i, c := range x.columns {
		if c.ID == id {
			return i
		}
	}
	return -1
}
