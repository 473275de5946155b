package csvscan

import "slices"

// Cells is a list of cells with their text, which has Padding bytes of spare capacity.
type Cells struct {
	Text   []byte
	Fields []Field
}

// Bytes returns the text of a cell.
func (c *Cells) Bytes(i int) []byte { return c.Text[c.Fields[i].Start:c.Fields[i].End()] }

// Column is one field of all records of a chunk, as the reader of a columnar file hands it over. Its cells are UTF-8
// without zero bytes.
type Column struct {
	// Dictionary, unless it is nil, has the distinct cells, and Codes says which of them each record has. It never
	// changes, so whatever was found out about an entry holds in all chunks that share the dictionary.
	Dictionary *Cells
	Codes      []int32
	// Flat has the cell of each record if there is no Dictionary.
	Flat Cells
	// Longest is at least the length of each cell.
	Longest int
}

// Len returns the number of records.
func (c *Column) Len() int {
	if c.Dictionary != nil {
		return len(c.Codes)
	}
	return len(c.Flat.Fields)
}

// Expand returns the cell of each record. It may use the memory of buffer.
func (c *Column) Expand(buffer *[]Field) Cells {
	if c.Dictionary == nil {
		return c.Flat
	}
	fields, entries := slices.Grow((*buffer)[:0], len(c.Codes))[:len(c.Codes)], c.Dictionary.Fields
	for i, code := range c.Codes {
		fields[i] = entries[code]
	}
	*buffer = fields
	return Cells{c.Dictionary.Text, fields}
}

func (c *Column) cell(row int) (*Cells, int) {
	if c.Dictionary != nil {
		return c.Dictionary, int(c.Codes[row])
	}
	return &c.Flat, row
}

// ResetColumns empties the chunk, and gives it so many Columns. Each record must then get its index times that width
// as First, and the width as Fields.
func (c *Chunk) ResetColumns(width int) {
	c.reset()
	c.Data, c.Contiguous = c.Data[:0], false
	c.Columns = slices.Grow(c.Columns[:0], width)[:width]
}

// IsColumnar reports whether the cells are in Columns, and not yet in Data and Fields.
func (c *Chunk) IsColumnar() bool { return len(c.Columns) > 0 }

// Cell returns the bytes of one field of a well-formed record, and leaves a columnar chunk as it is.
func (c *Chunk) Cell(r *Record, field int) []byte {
	if !c.IsColumnar() {
		return c.Bytes(c.Fields[int(r.First)+field])
	}
	cells, i := c.Columns[field].cell(int(r.First) / len(c.Columns))
	return cells.Bytes(i)
}

// MayHave is false only if no cell of a field passes a test. It spares a columnar chunk the look at each record.
func (c *Chunk) MayHave(field int, test func(cell []byte) bool) bool {
	if field < 0 || !c.IsColumnar() {
		return field >= 0
	}
	column := &c.Columns[field]
	if d := column.Dictionary; d != nil && len(d.Fields) < len(column.Codes) {
		return slices.ContainsFunc(d.Fields, func(f Field) bool { return test(d.Text[f.Start:f.End()]) })
	}
	for row := range column.Len() {
		if cells, i := column.cell(row); test(cells.Bytes(i)) {
			return true
		}
	}
	return false
}

// JoinColumns moves the cells of a columnar chunk to Data and Fields, and sets Start and End of its records. Row and
// Raw call it, so only code that takes the fields or copies the records itself has to.
func (c *Chunk) JoinColumns() {
	width := len(c.Columns)
	if width == 0 {
		return
	}
	size := width * c.Columns[0].Len()
	c.Fields = slices.Grow(c.Fields[:0], size)[:size]
	for i := range c.Records {
		rec := &c.Records[i]
		rec.Start = uint32(len(c.Data))
		c.appendRow(int(rec.First)/width, c.Fields[rec.First:][:width])
		rec.End = uint32(len(c.Data))
	}
	c.Data, c.Columns = slices.Grow(c.Data, Padding), c.Columns[:0]
}

func (c *Chunk) appendRow(row int, fields []Field) {
	const short = 24 // bytes, which are copied without a call
	data := c.Data
	for k := range fields {
		cells, i := c.Columns[k].cell(row)
		cell, at := cells.Fields[i], len(data)
		from, size := int(cell.Start), int(cell.End()-cell.Start)
		if size <= short && at+short <= cap(data) {
			*(*[short]byte)(data[at : at+short]) = [short]byte(cells.Text[from : from+short])
			data = data[:at+size]
		} else {
			data = append(data, cells.Text[from:from+size]...)
		}
		fields[k] = NewField(at, at+size, cell.Quoted())
	}
	c.Data = data
}
