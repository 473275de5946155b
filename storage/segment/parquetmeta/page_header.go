package parquetmeta

import (
	"fmt"

	"github.com/parquet-go/parquet-go/format"
)

// PageHeader is the header of a data or dictionary page. The level sizes and Compressed apply only to V2 pages.
type PageHeader struct {
	Kind             format.PageType
	UncompressedSize int32
	CompressedSize   int32
	CRC              int32
	HasCRC           bool
	Values           int32
	Rows             int32
	Nulls            int32 // -1 if absent
	Encoding         format.Encoding
	LevelEncoding    format.Encoding // encoding of definition levels, version 1
	DefinitionBytes  int32           // bytes of definition levels
	RepetitionBytes  int32           // bytes of repetition levels
	Compressed       bool
	HeaderSize       int // size of the header itself
}

// DecodePageHeader reads the header at the start of b, which may hold more.
func DecodePageHeader(b []byte) (h PageHeader, err error) {
	h = PageHeader{Kind: -1, Values: -1, Nulls: -1, Compressed: true}
	encoding := (*int32)(&h.Encoding)
	h.HeaderSize, err = decode(b, fields{
		1: (*int32)(&h.Kind), 2: &h.UncompressedSize, 3: &h.CompressedSize, 4: marking(&h.HasCRC, &h.CRC),
		5: fields{1: &h.Values, 2: encoding, 3: (*int32)(&h.LevelEncoding)},
		7: fields{1: &h.Values, 2: encoding},
		8: fields{
			1: &h.Values, 2: &h.Nulls, 3: &h.Rows, 4: encoding, 5: &h.DefinitionBytes, 6: &h.RepetitionBytes,
			7: &h.Compressed,
		},
	})
	if h.Kind == format.DataPage {
		h.Rows = h.Values
	}

	if err == nil && (min(h.CompressedSize, h.UncompressedSize, h.DefinitionBytes, h.RepetitionBytes) < 0 ||
		h.Values < 0 && h.Kind != format.IndexPage) {
		err = fmt.Errorf("a page header with a negative size or count")
	}
	return h, err
}

// DecodeBloomHeader returns the sizes in bytes of a bloom filter's bitset and header. bits is 0 for unsupported kinds.
func DecodeBloomHeader(b []byte) (bits int32, header int, err error) {
	var splitBlock, xxh64, uncompressed bool
	header, err = decode(b, fields{
		1: &bits,
		2: fields{1: marking(&splitBlock, nil)},
		3: fields{1: marking(&xxh64, nil)},
		4: fields{1: marking(&uncompressed, nil)},
	})
	if !splitBlock || !xxh64 || !uncompressed {
		bits = 0
	}
	return bits, header, err
}
