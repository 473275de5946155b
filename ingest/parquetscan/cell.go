package parquetscan

import (
	"bytes"
	"math"
	"slices"

	"github.com/assaydb/assay/ingest/csvscan"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/schema"
)

// page is the current page of one column.
type page struct {
	values     *batch.Vector
	dictionary dictionary
}

// dictionary has the cells of the entries of a column chunk's dictionary, and then that of NULL.
type dictionary struct {
	of       *batch.Dictionary
	cells    *csvscan.Cells // nil if the dictionary is too large to be handed over
	longest  int
	isFaulty bool
}

// setPage makes v the current page of column k.
func (s *Scanner) setPage(k int, v *batch.Vector) {
	p := &s.pages[k]
	if p.values = v; v.Enc != batch.Dict || v.Dict == p.dictionary.of {
		return
	}

	entries, width := v.Dict.Values, len(s.columns)
	p.dictionary = dictionary{of: v.Dict}
	if entries.Len*width <= maxEntries && len(entries.Data)*width <= maxEntryBytes {
		cells := new(csvscan.Cells)
		longest := s.setCells(cells, k, entries, 0, entries.Len)
		cells.Fields = append(cells.Fields, csvscan.Field{})
		p.dictionary = dictionary{v.Dict, cells, longest, hasFaults(cells)}
	}
}

func hasFaults(c *csvscan.Cells) bool {
	return bytes.IndexByte(c.Text, 0) >= 0 || !batch.IsUTF8(c.Text)
}

func (p *page) isCoded() bool { return p.values.Enc == batch.Dict && p.dictionary.cells != nil }

// setColumn hands over some rows of the page of column k, and reports whether a cell may be no valid text.
func (s *Scanner) setColumn(c *csvscan.Column, k, from, to int) (isFaulty bool) {
	p := &s.pages[k]
	if !p.isCoded() {
		c.Dictionary, c.Longest = nil, s.setCells(&c.Flat, k, p.values, from, to)
		return hasFaults(&c.Flat)
	}

	d, v := &p.dictionary, p.values
	c.Dictionary, c.Longest, c.Codes = d.cells, d.longest, append(c.Codes[:0], v.Codes[from:to]...)
	if v.Valid != nil {
		for i, valid := range v.Valid[from:to] {
			if valid == 0 {
				c.Codes[i] = int32(len(d.cells.Fields) - 1)
			}
		}
	}
	return d.isFaulty
}

// setCells gives c the cells of some values of column k, and returns the length of the longest. They are quoted, so
// that only NULL is not.
func (s *Scanner) setCells(c *csvscan.Cells, k int, v *batch.Vector, from, to int) (longest int) {
	text, fields := c.Text[:0], slices.Grow(c.Fields[:0], to-from+1)[:to-from]
	isText, isFlat := v.Type.Class() == schema.ClassBytes, v.Enc == batch.Flat
	if isText && isFlat {
		text = append(text, v.Data[v.Off[from]:v.Off[to]]...)
	}
	hasIntegers := isFlat && v.Type.Class() == schema.ClassInt64
	for i := range fields {
		row, start := from+i, len(text)
		switch {
		case v.IsNull(row):
			fields[i] = csvscan.Field{}
			continue
		case isText && isFlat:
			start = int(v.Off[row] - v.Off[from])
			fields[i] = csvscan.NewField(start, int(v.Off[row+1]-v.Off[from]), true)
		case isText:
			text = append(text, v.Bytes(row)...)
			fields[i] = csvscan.NewField(start, len(text), true)
		case hasIntegers && i > 0 && v.I[row] == v.I[row-1] && fields[i-1].Quoted():
			fields[i] = fields[i-1] // the results of a sample repeat its times
			continue
		default:
			text = s.print(text, k, v.Value(row))
			fields[i] = csvscan.NewField(start, len(text), true)
		}
		longest = max(longest, int(fields[i].End())-start)
	}
	c.Text, c.Fields = slices.Grow(text, csvscan.Padding), fields
	return longest
}

// print appends a value of a column that is no text.
func (s *Scanner) print(text []byte, k int, value schema.Value) []byte {
	switch {
	case value.Type.Kind == schema.Timestamp && s.wallClocks && s.f.Facts()[k].WallClock:
		return bytes.TrimSuffix(value.AppendText(text), []byte("Z"))
	case value.Type.Kind == schema.Double && math.IsInf(value.F, 1):
		return append(text, "Inf"...)
	}
	return value.AppendText(text)
}

// rowsThatFit returns how many of the pages' remaining rows make a chunk, and the bytes of their texts at most. A long
// entry of a dictionary counts for each row that has it, since the columns may have to be joined.
func (s *Scanner) rowsThatFit() (rows, size int) {
	var texts []*batch.Vector
	for k := range s.pages {
		switch p, v := &s.pages[k], s.pages[k].values; {
		case v.Type.Class() != schema.ClassBytes || v.AllNull():
			continue
		case p.isCoded():
			size += p.dictionary.longest * (s.rows - s.at)
		case v.Enc == batch.Flat:
			size += int(v.Off[s.rows] - v.Off[s.at])
		default:
			size += maxDataBytes + 1
		}
		texts = append(texts, s.pages[k].values)
	}
	if size <= maxDataBytes {
		return s.rows - s.at, size
	}

	for size = 0; s.at+rows < s.rows && size < maxDataBytes; rows++ {
		for _, v := range texts {
			if !v.IsNull(s.at + rows) {
				size += len(v.Bytes(s.at + rows))
			}
		}
	}
	return rows, size
}
