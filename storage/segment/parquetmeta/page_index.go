package parquetmeta

// PageLocation is one entry of an offset index.
type PageLocation struct {
	Offset   int64
	FirstRow int64 // within the row group
	Size     int32
}

// DecodeOffsetIndex decodes the page locations of a chunk.
func DecodeOffsetIndex(b []byte) (locations []PageLocation, err error) {
	location := func(p *PageLocation) any { return fields{1: &p.Offset, 2: &p.Size, 3: &p.FirstRow} }
	_, err = decode(b, fields{1: structsOf(&locations, location)})
	return locations, err
}

// ColumnIndex is a column index: bounds per page.
type ColumnIndex struct {
	NullPages  []bool
	Min, Max   [][]byte
	NullCounts []int64 // nil if absent
}

// DecodeColumnIndex decodes the page bounds of a chunk.
func DecodeColumnIndex(raw []byte) (b ColumnIndex, err error) {
	_, err = decode(raw, fields{
		1: listOf(&b.NullPages), 2: listOf(&b.Min), 3: listOf(&b.Max), 5: listOf(&b.NullCounts),
	})
	return b, err
}
