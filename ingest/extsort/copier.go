package extsort

import (
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/schema"
)

// Copier copies batches whose memory a scan will reuse. Dictionary-encoded text stays encoded, with only the entries in
// use.
type Copier struct {
	rows  []int32
	codes []int32 // source code to copied code plus one
}

// Batch copies the selected rows, flattening runs and constants as the sort requires.
func (c *Copier) Batch(b *batch.Batch) *batch.Batch {
	rows := b.Sel
	if rows == nil {
		c.rows = c.rows[:0]
		for i := range b.Len {
			c.rows = append(c.rows, int32(i))
		}
		rows = c.rows
	}

	out := &batch.Batch{Len: len(rows), Cols: make([]*batch.Vector, len(b.Cols))}
	for i, v := range b.Cols {
		switch {
		case v.Type.Class() == schema.ClassBytes && v.Enc == batch.Const && !v.IsNull(0):
			// The sort can merge a dictionary of one entry with others.
			out.Cols[i] = batch.NewConst(v.Value(0), len(rows)).ConstAsDict()
		case v.Type.Class() == schema.ClassBytes && v.Enc == batch.Dict:
			out.Cols[i] = c.coded(v, rows)
		default:
			bld := batch.NewBuilder(v.Type, len(rows))
			bld.Append(v, rows)
			out.Cols[i] = bld.Finish()
		}
	}
	return out
}

func (c *Copier) coded(v *batch.Vector, rows []int32) *batch.Vector {
	c.codes = resize(c.codes, v.Dict.Values.Len)
	clear(c.codes)
	out := &batch.Vector{Type: v.Type, Enc: batch.Dict, Len: len(rows), Codes: make([]int32, len(rows))}
	if v.Valid != nil {
		out.Valid = make([]byte, len(rows))
	}

	words := batch.NewBuilder(v.Type, 0)
	for i, r := range rows {
		if v.Valid != nil {
			if out.Valid[i] = v.Valid[r]; v.Valid[r] == 0 {
				continue
			}
		}
		code := v.Codes[r]
		if c.codes[code] == 0 {
			words.Bytes(v.Dict.Values.Bytes(int(code)))
			c.codes[code] = int32(words.Len())
		}
		out.Codes[i] = c.codes[code] - 1
	}

	if words.Len() == 0 {
		words.Text("")
	}
	out.Dict = &batch.Dictionary{Values: words.Finish()}
	return out
}
