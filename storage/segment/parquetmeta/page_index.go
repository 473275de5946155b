package parquetmeta

// PageLocation is one entry of an offset index.
type PageLocation struct {
	Offset   int64
	FirstRow int64 // within the row group
	Size     int32
}

// DecodeOffsetIndex decodes the page locations of a chunk.
func DecodeOffsetIndex(b []byte) (locations []PageLocation, err error) {
	c := &thriftReader{b: b}
	c.fields(func(id int, k compactKind) bool {
		if id != 1 {
			return false
		}

		c.list(k, compactStruct, 1, func() {
			var p PageLocation
			c.fields(func(id int, k compactKind) bool {
				switch id {
				case 1:
					p.Offset = c.int(k)
				case 2:
					p.Size = c.int32(k)
				case 3:
					p.FirstRow = c.int(k)
				default:
					return false
				}
				return true
			})
			locations = append(locations, p)
		})
		return true
	})
	return locations, c.err
}

// ColumnIndex is a column index: bounds per page.
type ColumnIndex struct {
	NullPages  []bool
	Min, Max   [][]byte
	NullCounts []int64 // nil if absent
}

// DecodeColumnIndex decodes the page bounds of a chunk.
func DecodeColumnIndex(raw []byte) (b ColumnIndex, err error) {
	c := &thriftReader{b: raw}
	c.fields(func(id int, k compactKind) bool {
		switch id {
		case 1:
			b.NullPages = c.bools(k)
		case 2:
			c.list(k, compactBinary, 1, func() { b.Min = append(b.Min, c.bytes(compactBinary)) })
		case 3:
			c.list(k, compactBinary, 1, func() { b.Max = append(b.Max, c.bytes(compactBinary)) })
		case 5:
			c.list(k, compactI64, 1, func() { b.NullCounts = append(b.NullCounts, c.zigzag()) })
		default:
			return false
		}
		return true
	})
	return b, c.err
}
