package parquetscan

import (
	"bytes"
	"math"
	"slices"

	"github.com/assaydb/assay/ingest/csvscan"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/schema"
)

// columnCells has the cells of one column's page. Those of equal dictionary entries, and of equal values in adjacent
// rows, are printed once and share their text.
type columnCells struct {
	text  []byte          // which the cells point into
	cells []csvscan.Field // by row; quoted, so that only NULL is not

	printed []byte
	entries []csvscan.Field // in printed, by code; zero until the entry is printed
}

// beginRowGroup forgets the dictionary.
func (c *columnCells) beginRowGroup() { c.printed, c.entries = c.printed[:0], c.entries[:0] }

// setCells prepares the cells of column k from its current page.
func (s *Scanner) setCells(k int, v *batch.Vector) {
	c := &s.cells[k]
	c.cells = slices.Grow(c.cells[:0], v.Len)[:v.Len]
	switch {
	case v.AllNull():
		clear(c.cells)
		return
	case v.Type.Class() == schema.ClassBytes:
		c.setTexts(v)
	case v.Enc == batch.Dict:
		s.printEntries(k, v)
	default:
		s.printValues(k, v.Flatten())
	}
	for row := 0; v.Enc != batch.Const && row < len(v.Valid); row++ {
		if v.Valid[row] == 0 {
			c.cells[row] = csvscan.Field{}
		}
	}
}

func (c *columnCells) setTexts(v *batch.Vector) {
	if v.Enc == batch.Const {
		v = v.ConstAsDict()
	}
	if v.Enc == batch.Dict {
		entries := v.Dict.Values
		c.text = entries.Data
		for row, code := range v.Codes[:v.Len] {
			c.cells[row] = csvscan.NewField(int(entries.Off[code]), int(entries.Off[code+1]), true)
		}
		return
	}
	v = v.Flatten()
	c.text = v.Data
	for row := range c.cells {
		c.cells[row] = csvscan.NewField(int(v.Off[row]), int(v.Off[row+1]), true)
	}
}

func (s *Scanner) printEntries(k int, v *batch.Vector) {
	c, entries := &s.cells[k], v.Dict.Values
	if entries.Len*len(s.columns) > maxEntries {
		s.printValues(k, v.Flatten())
		return
	}
	if len(c.entries) == 0 {
		c.printed, c.entries = c.printed[:0], append(c.entries, make([]csvscan.Field, entries.Len)...)
	}
	for row, code := range v.Codes[:v.Len] {
		if !c.entries[code].Quoted() {
			c.entries[code] = s.print(k, entries, int(code))
		}
		c.cells[row] = c.entries[code]
	}
	c.text = c.printed
}

func (s *Scanner) printValues(k int, v *batch.Vector) {
	c := &s.cells[k]
	c.beginRowGroup() // a chunk's later pages may do without its dictionary
	hasIntegers := v.Type.Class() == schema.ClassInt64
	for row := range c.cells {
		if hasIntegers && row > 0 && v.I[row] == v.I[row-1] && !v.IsNull(row-1) {
			c.cells[row] = c.cells[row-1]
		} else {
			c.cells[row] = s.print(k, v, row)
		}
	}
	c.text = c.printed
}

// print prints a value of a column that is no text, and returns its cell.
func (s *Scanner) print(k int, v *batch.Vector, row int) csvscan.Field {
	c := &s.cells[k]
	from := len(c.printed)
	switch value := v.Value(row); {
	case value.Type.Kind == schema.Timestamp && s.wallClocks && s.f.Facts()[k].WallClock && !value.Null:
		c.printed = bytes.TrimSuffix(value.AppendText(c.printed), []byte("Z"))
	case value.Type.Kind == schema.Double && math.IsInf(value.F, 1):
		c.printed = append(c.printed, "Inf"...)
	default:
		c.printed = value.AppendText(c.printed)
	}
	return csvscan.NewField(from, len(c.printed), true)
}

// appendRow appends the cells of the current row to a chunk.
func (s *Scanner) appendRow(ch *csvscan.Chunk) {
	const short = 24 // bytes, which are copied without a call
	data := ch.Data
	for k := range s.cells {
		c, at := &s.cells[k], len(data)
		cell := c.cells[s.at]
		from, size := int(cell.Start), int(cell.End()-cell.Start)
		if size <= short && from+short <= cap(c.text) && at+short <= cap(data) {
			*(*[short]byte)(data[at : at+short]) = [short]byte(c.text[from : from+short])
			data = data[:at+size]
		} else {
			data = append(data, c.text[from:from+size]...)
		}
		ch.Fields = append(ch.Fields, csvscan.NewField(at, at+size, cell.Quoted()))
	}
	ch.Data = data
}
