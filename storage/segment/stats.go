package segment

import (
	"slices"

	"github.com/assaydb/assay/storage/schema"
)

// ColumnStats holds the statistics of one column of a segment.
type ColumnStats struct {
	Column   uint32 // column id
	Min, Max schema.Value
	Exact    bool // Min and Max occur in the data; false if they are truncated or NaN is set
	NaN      bool // some value is NaN, which Min and Max do not cover
	Nulls    int64
	Bytes    int64 // stored: pages with their headers, dictionaries and bloom filters

	// Set by Info.ReadBack.
	Distinct Sketch // empty for wide tables, where sketches would outweigh the data
	Hash     schema.ColumnHash
}

// columnSummary gathers ColumnStats over the row groups of a file.
type columnSummary struct {
	ColumnStats
	seen bool
}

func (s *columnSummary) addChunk(c *chunk) {
	s.Bytes += c.Bytes + int64(c.bloom.size)
	s.Nulls += c.Nulls
	if !s.seen {
		s.Min, s.Max, s.Exact, s.NaN, s.seen = c.Min, c.Max, c.Exact, c.NaN, true
		return
	}

	s.NaN = s.NaN || c.NaN
	s.Exact = s.Exact && c.Exact
	if s.Min.Null || (!c.Min.Null && c.Min.Compare(s.Min) < 0) {
		s.Min = c.Min
	}
	if s.Max.Null || (!c.Max.Null && c.Max.Compare(s.Max) > 0) {
		s.Max = c.Max
	}
}

// countCodes adds the occurrences of each code to counts. Increments of one counter wait for each other, so it counts
// long runs a block at a time.
func countCodes(counts []uint64, codes []int32) {
	const block = 32
	for ; len(codes) >= block; codes = codes[block:] {
		if (codes[0]^codes[9])|(codes[0]^codes[20])|(codes[0]^codes[block-1]) == 0 &&
			*(*[block - 1]int32)(codes) == *(*[block - 1]int32)(codes[1:]) {
			counts[codes[0]] += block
			continue
		}
		for b, i := (*[block]int32)(codes), 0; i <= block-4; i += 4 {
			counts[b[i]]++
			counts[b[i+1]]++
			counts[b[i+2]]++
			counts[b[i+3]]++
		}
	}
	for _, c := range codes {
		counts[c]++
	}
}

// Info describes a completed segment file.
type Info struct {
	Rows      int64
	Bytes     int64
	SHA256    schema.Digest
	Columns   []ColumnStats   // one per table column, in the table's order
	RowGroups []RowGroupStats // nil for wide tables, which have them only in the index
}

// RowGroupStats holds the statistics of one row group.
type RowGroupStats struct {
	Rows   int64
	Chunks []ChunkStats // one per table column, in the table's order
}

// Bounds returns catalog bounds for the given column IDs, or for all columns if ids is nil. Columns with NaN are
// omitted, because NaN sorts after Max.
func (in *Info) Bounds(ids ...uint32) []schema.Bound {
	var out []schema.Bound
	for _, c := range in.Columns {
		if c.NaN || ids != nil && !slices.Contains(ids, c.Column) {
			continue
		}
		out = append(out, schema.Bound{Column: c.Column, Min: c.Min, Max: c.Max, Nulls: c.Nulls, Exact: c.Exact})
	}
	return out
}
