package spreadsheet

import (
	"bytes"
	"errors"
	"io"
	"slices"
	"strings"
)

// renderer writes the spooled cells of a sheet as CSV.
type renderer struct {
	sheet   *Sheet
	decimal string
	plain   bool  // every stored cell, without annotations
	fields  []int // see Sheet

	in         *cellReader
	filler     filler
	out        bytes.Buffer
	row, field int // of the last cell in out
	err        error
}

func newRenderer(s *Sheet, decimal string, plain bool) *renderer {
	r := &renderer{sheet: s, decimal: decimal, plain: plain, in: s.book.cells.readCells(s.start, s.end)}
	if plain {
		r.fields = s.allColumns()
	} else {
		r.fields, r.filler.ahead = slices.Clone(s.fields), s.down
	}
	r.out.WriteString(ByteOrderMark) // so that no first cell is taken for the magic number of another format
	return r
}

// Read implements io.Reader.
func (r *renderer) Read(p []byte) (int, error) {
	for r.out.Len() < len(p) && r.err == nil {
		var c cell
		c, r.err = r.in.next()
		switch {
		case errors.Is(r.err, io.EOF):
			r.endRow()
		case r.err == nil && (r.plain || !r.sheet.unused.has(c.row)):
			r.err = r.add(c)
		}
	}
	if r.out.Len() == 0 {
		return 0, r.err
	}
	return r.out.Read(p)
}

func (r *renderer) add(c cell) error {
	field, shown := slices.BinarySearch(r.fields, c.column)
	if !shown && !r.sheet.labelsField(c.position, field) {
		return nil
	}

	if c.row > r.row {
		r.endRow()
		r.out.WriteString(strings.Repeat("\n", c.row-r.row-1))
		r.row, r.field = c.row, -1
	}
	r.fillUpTo(field)
	if field > r.field {
		r.write(field, c)
	}
	return r.filler.observe(c)
}

// fillUpTo writes the values that are merged down into the current row, left of a field.
func (r *renderer) fillUpTo(end int) {
	for field := r.field + 1; field < end && len(r.filler.open) > 0; field++ {
		if c, ok := r.filler.at(position{r.row, r.fields[field]}); ok {
			r.write(field, c)
		}
	}
}

func (r *renderer) write(field int, c cell) {
	for range field - max(r.field, 0) {
		r.out.WriteByte(',')
	}
	r.field = field

	var text string
	switch {
	case c.kind == numberCell:
		text = strings.Replace(c.text, ".", r.decimal, 1)
	case r.plain:
		text = c.plainText()
	default:
		text = c.annotatedText()
	}
	if text == "" || strings.ContainsFunc(text, needsQuotes) {
		text = `"` + strings.ReplaceAll(text, `"`, `""`) + `"`
	}
	r.out.WriteString(text)
}

func needsQuotes(c rune) bool { return c == ',' || c == '"' || c == '\r' || c == '\n' }

func (r *renderer) endRow() {
	if r.row > 0 {
		r.fillUpTo(len(r.fields))
		r.out.WriteString(strings.Repeat(",", len(r.fields)-1-r.field) + "\n")
	}
}
