package parquetmeta

// PageLocation is one entry of an offset index.
type PageLocation struct {
	Offset   int64
	FirstRow int64 // within the row group
	Size     int32
}

// DecodeOffsetIndex decodes the page locations of a chunk.
func DecodeOffsetIndex(b []byte) (locations []PageLocation, err error) {
	r := &thriftReader{b: b}
	r.fields(func(id int, k compactKind) bool {
		if id != 1 {
			return false
		}

		r.list(k, compactStruct, 1, func() {
			var p PageLocation
			r.fields(func(id int, k compactKind) bool {
				switch id {
				case 1:
					p.Offset = r.int(k)
				case 2:
					p.Size = r.int32(k)
				case 3:
					p.FirstRow = r.int(k)
				default:
					return false
				}
				return true
			})
			locations = append(locations, p)
		})
		return true
	})
	return locations, r.err
}

// ColumnIndex is a column index: bounds per page.
type ColumnIndex struct {
	NullPages  []bool
	Min, Max   [][]byte
	NullCounts []int64 // nil if absent
}

// DecodeColumnIndex decodes the page bounds of a chunk.
func DecodeColumnIndex(raw []byte) (b ColumnIndex, err error) {
	r := &thriftReader{b: raw}
	r.fields(func(id int, k compactKind) bool {
		switch id {
		case 1:
			b.NullPages = r.bools(k)
		case 2:
			r.list(k, compactBinary, 1, func() { b.Min = append(b.Min, r.bytes(compactBinary)) })
		case 3:
			r.list(k, compactBinary, 1, func() { b.Max = append(b.Max, r.bytes(compactBinary)) })
		case 5:
			r.list(k, compactI64, 1, func() { b.NullCounts = append(b.NullCounts, r.zigzag()) })
		default:
			return false
		}
		return true
	})
	return b, r.err
}
