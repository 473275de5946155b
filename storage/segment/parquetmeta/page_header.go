package parquetmeta

import "fmt"

// PageHeader is the header of a data or dictionary page. The level sizes and Compressed apply only to V2 pages.
type PageHeader struct {
	Kind             int32
	UncompressedSize int32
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
	r := &thriftReader{b: b}
	h := PageHeader{Kind: -1, Values: -1, Nulls: -1, Compressed: true}
	r.fields(func(id int, k compactKind) bool {
		switch id {
		case 1:
			h.Kind = r.int32(k)
		case 2:
			h.UncompressedSize = r.int32(k)
		case 3:
			h.CompressedSize = r.int32(k)
		case 4:
			h.CRC, h.HasCRC = uint32(r.int32(k)), true
		case 5, 7:
			r.structure(k, func(id int, k compactKind) bool { return r.pageV1(&h, id, k) })
		case 8:
			r.structure(k, func(id int, k compactKind) bool { return r.pageV2(&h, id, k) })
		default:
			return false
		}
		return true
	})
	h.HeaderSize = r.pos
	if r.err != nil {
		return h, r.err
	}

	if h.CompressedSize < 0 || h.UncompressedSize < 0 || h.DefinitionBytes < 0 || h.RepetitionBytes < 0 ||
		h.Values < 0 && h.Kind != PageIndex {
		return h, fmt.Errorf("a page header with a negative size or count")
	}
	return h, nil
}

// pageV1 reads a data page header of version 1, or a dictionary page header, which begins the same way.
func (r *thriftReader) pageV1(h *PageHeader, id int, k compactKind) bool {
	switch id {
	case 1:
		h.Values = r.int32(k)
		h.Rows = h.Values
	case 2:
		h.Encoding = r.int32(k)
	case 3:
		if k == compactTrue || k == compactFalse {
			return false // a dictionary's is_sorted
		}
		h.LevelEncoding = r.int32(k)
	default:
		return false
	}
	return true
}

func (r *thriftReader) pageV2(h *PageHeader, id int, k compactKind) bool {
	switch id {
	case 1:
		h.Values = r.int32(k)
	case 2:
		h.Nulls = r.int32(k)
	case 3:
		h.Rows = r.int32(k)
	case 4:
		h.Encoding = r.int32(k)
	case 5:
		h.DefinitionBytes = r.int32(k)
	case 6:
		h.RepetitionBytes = r.int32(k)
	case 7:
		h.Compressed = r.bool(k)
	default:
		return false
	}
	return true
}
