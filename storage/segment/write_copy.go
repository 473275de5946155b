package segment

import (
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/schema"
)

// A patch is a segment that is written from another one. Where a row group keeps all its rows, the chunks of its
// unchanged columns are copied as bytes. For an UPDATE of column b in one row:
//
//	original   a0 b0 c0 | a1 b1 c1 | a2 b2 c2
//	patch      a0 b0 c0 | a1 B1 c1 | a2 b2 c2      only B1 is encoded
//
// A chunk has its own dictionary, bounds, bloom filter and counts, so it tells nothing of the rows of other groups.

// Expected is what a patch must contain. Copied chunks are verified by their checksums, and the others by their values.
type Expected struct {
	copied   []bool              // by chunk, row group after row group
	input    []schema.ColumnHash // by column: of the values that the Writer has encoded
	readBack []schema.ColumnHash // likewise, as they were decoded
	known    []*ColumnStats      // by column; set if all of its chunks are those of one whole segment
}

// BeginPatch must precede the rows of a patch. The result is for Info.ReadBack.
func (s *Writer) BeginPatch() *Expected {
	n := len(s.columns)
	s.expected = &Expected{
		input: make([]schema.ColumnHash, n), readBack: make([]schema.ColumnHash, n), known: make([]*ColumnStats, n),
	}
	return s.expected
}

// Inherit spares ReadBack the decoding of the columns that were copied whole. The patch is closed, and has all rows of
// the original that was describes.
func (e *Expected) Inherit(t *schema.Table, was *Info) {
	isEncoded := make([]bool, len(e.known))
	for chunk, copied := range e.copied {
		isEncoded[chunk%len(e.known)] = isEncoded[chunk%len(e.known)] || !copied
	}
	for i := range was.Columns {
		if at := t.ColumnByID(was.Columns[i].Column); at >= 0 && !isEncoded[at] {
			e.known[at] = &was.Columns[i]
		}
	}
	if last := len(e.known) - 1; last >= len(t.Columns) && !isEncoded[last] { // the lines have no statistics
		e.known[last] = &ColumnStats{}
	}
}

// knownStats may be called on nil.
func (e *Expected) knownStats(column int) *ColumnStats {
	if e == nil {
		return nil
	}
	return e.known[column]
}

func (s *Writer) hashInput(cols []*batch.Vector) {
	for i := 0; s.expected != nil && i < len(s.opt.Table.Columns); i++ {
		if s.columns[i].stored == nil {
			sum, _ := Hash(cols[i])
			s.expected.input[i].Add(sum)
		}
	}
}

// Copyable returns the IDs of the table's columns, and of the lines, that a row group stores as the Writer would.
func (s *Writer) Copyable(f *File, group int) (ids []uint32) {
	if f.index.pageRows != s.opt.PageRows || f.RowGroupRows(group) > int64(s.opt.RowGroupRows) {
		return nil
	}
	for i, c := range s.opt.Table.Columns {
		at := f.Column(c.ID)
		if at >= 0 && f.index.columns[at].Type == c.Type && f.index.optional[at] == s.index.optional[i] {
			ids = append(ids, c.ID)
		}
	}
	if s.opt.Lines && f.LinesOf(group) >= 0 {
		ids = append(ids, schema.RowLineID)
	}
	return ids
}

// CopyChunks begins a row group with chunks of so many rows, by column ID. Write must then be called with that many
// rows, whose values it ignores in those columns. sortedBy lists the columns by which all rows of the segment ascend.
func (s *Writer) CopyChunks(chunks map[uint32]*StoredChunk, rows int, sortedBy []uint32) error {
	if s.err != nil {
		return s.err
	}
	if s.columns[0].rows > 0 {
		if err := s.endRowGroup(); err != nil {
			return err
		}
	}

	for _, c := range s.columns {
		c.stored = chunks[c.ID]
	}
	s.copyRows = rows
	var order []int
	for _, id := range sortedBy {
		order = append(order, s.opt.Table.ColumnByID(id))
	}
	s.order.assume(order)
	return nil
}

// CopyFilter gives the segment the filter of another that has exactly the same subjects. Without it, the Writer must be
// given the values of the subject column.
func (s *Writer) CopyFilter(f *StoredFilter) { s.storedFilter = f }
