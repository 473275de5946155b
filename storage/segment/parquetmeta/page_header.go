package parquetmeta

import "fmt"

// PageHeader is the header of a data or dictionary page. The level sizes and Compressed apply only to V2 pages.
type PageHeader struct {
	Kind             int32
	UncompressedSize int32 // uncompressed bytes
	CompressedSize   int32
	CRC              uint32
	HasCRC           bool
	Values           int32
	Rows             int32
	Nulls            int32 // -1 if absent
	Encoding         int32
	LevelEncoding    int32 // encoding of definition levels, version 1
	DefinitionBytes  int32 // bytes of definition levels
	RepetitionBytes  int32 // bytes of repetition levels
	Compressed       bool
	HeaderSize       int // size of the header itself
}

// DecodePageHeader reads the header at the start of b, which may hold more.
func DecodePageHeader(b []byte) (PageHeader, error) {
	c := &thriftReader{b: b}
	h := PageHeader{Kind: -1, Values: -1, Nulls: -1, Compressed: true}
	c.fields(func(id int, k compactKind) bool {
		switch id {
		case 1:
			h.Kind = c.int32(k)
		case 2:
			h.UncompressedSize = c.int32(k)
		case 3:
			h.CompressedSize = c.int32(k)
		case 4:
			h.CRC, h.HasCRC = uint32(c.int32(k)), true
		case 5, 7:
			c.structure(k, func(id int, k compactKind) bool { return c.pageV1(&h, id, k) })
		case 8:
			c.structure(k, func(id int, k compactKind) bool { return c.pageV2(&h, id, k) })
		default:
			return false
		}
		return true
	})
	h.HeaderSize = c.pos
	if c.err != nil {
		return h, c.err
	}

	if h.CompressedSize < 0 || h.UncompressedSize < 0 || h.DefinitionBytes < 0 || h.RepetitionBytes < 0 ||
		h.Values < 0 && h.Kind != PageIndex {
		return h, fmt.Errorf("a page header with a negative size or count")
	}
	return h, nil
}

// pageV1 reads a data page header of version 1, or a dictionary page header, which begins the same way.
func (c *thriftReader) pageV1(h *PageHeader, id int, k compactKind) bool {
	switch id {
	case 1:
		h.Values = c.int32(k)
		h.Rows = h.Values
	case 2:
		h.Encoding = c.int32(k)
	case 3:
		if k == compactTrue || k == compactFalse {
			return false // a dictionary's is_sorted
		}
		h.LevelEncoding = c.int32(k)
	default:
		return false
	}
	return true
}

func (c *thriftReader) pageV2(h *PageHeader, id int, k compactKind) bool {
	switch id {
	case 1:
		h.Values = c.int32(k)
	case 2:
		h.Nulls = c.int32(k)
	case 3:
		h.Rows = c.int32(k)
	case 4:
		h.Encoding = c.int32(k)
	case 5:
		h.DefinitionBytes = c.int32(k)
	case 6:
		h.RepetitionBytes = c.int32(k)
	case 7:
		h.Compressed = c.bool(k)
	default:
		return false
	}
	return true
}
