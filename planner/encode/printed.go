package encode

import (
	"slices"

	"github.com/assaydb/assay/storage/batch"
)

// printFunc appends one cell in some format.
type printFunc func(dst []byte, v *batch.Vector, row int) []byte

// printedColumn prints each dictionary entry, run or constant of a batch's column once, and then copies the text. Most
// columns of results are such: the hospital, the test, the unit and the limits.
type printedColumn struct {
	v     *batch.Vector
	print printFunc
	codes []int32 // of each row in spans; nil if each row is printed
	spans []span  // in text; empty until the entry is printed
	text  []byte
	own   []int32 // the memory of codes, unless they are the vector's
}

type span struct{ start, end int32 }

const (
	maxPrintedBytes = 64 << 10 // of one column; further entries are printed for each row
	shortCell       = 16       // bytes, which are copied without a call
)

// beginBatch returns a printedColumn for each column of b, in the memory of earlier ones.
func beginBatch(columns []printedColumn, b *batch.Batch, printCell printFunc) []printedColumn {
	columns = slices.Grow(columns[:0], len(b.Cols))[:len(b.Cols)]
	for i, v := range b.Cols {
		c, entries := &columns[i], 0
		c.v, c.print, c.codes, c.text = v, printCell, nil, c.text[:0]
		switch v.Enc {
		case batch.Dict:
			entries = v.Dict.Values.Len
		case batch.Const:
			entries = 1
		case batch.Runs:
			entries = len(v.Ends)
		}
		if entries > 0 && entries < b.NumSelected() {
			c.numberRows()
			c.spans = append(c.spans[:0], make([]span, entries)...)
		}
	}
	return columns
}

func (c *printedColumn) numberRows() {
	if c.v.Enc == batch.Dict {
		c.codes = c.v.Codes
		return
	}
	c.own = append(c.own[:0], make([]int32, c.v.Len)...)
	for run := 1; c.v.Enc == batch.Runs && run < len(c.v.Ends); run++ {
		for row := c.v.Ends[run-1]; row < c.v.Ends[run]; row++ {
			c.own[row] = int32(run)
		}
	}
	c.codes = c.own
}

// append appends the cell of a row.
func (c *printedColumn) append(dst []byte, row int) []byte {
	if c.codes == nil || c.v.Enc == batch.Dict && c.v.Valid != nil && c.v.Valid[row] == 0 {
		return c.print(dst, c.v, row)
	}
	s, at := &c.spans[c.codes[row]], len(dst)
	switch size := int(s.end - s.start); {
	case size == 0:
		if dst = c.print(dst, c.v, row); len(c.text)+len(dst)-at <= maxPrintedBytes {
			*s = span{int32(len(c.text)), int32(len(c.text) + len(dst) - at)}
			c.text = slices.Grow(append(c.text, dst[at:]...), shortCell)
		}
		return dst
	case size <= shortCell && cap(dst)-at >= shortCell:
		*(*[shortCell]byte)(dst[at : at+shortCell]) = [shortCell]byte(c.text[s.start : s.start+shortCell])
		return dst[:at+size]
	}
	return append(dst, c.text[s.start:s.end]...)
}
