package groupkey

import (
	"bytes"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/decimal"
	"github.com/assaydb/assay/storage/kernel"
	"github.com/assaydb/assay/storage/kernel/aggregate/accum"
	"github.com/assaydb/assay/storage/kernel/intern"
	"github.com/assaydb/assay/storage/schema"
)

// UnpackArgument appends argument i of all rows to the flat vector v.
func (l *RowLayout) UnpackArgument(v *batch.Vector, i int, rows []uint64, texts *intern.Arena) {
	l.cols[l.keys+i].unpack(v, rows, l.Width, kernel.FirstRows(len(rows)/l.Width), texts)
}

// unpack appends the column of the listed rows to the flat vector v.
func (c *layoutColumn) unpack(v *batch.Vector, rows []uint64, width int, list []int32, texts *intern.Arena) {
	from := v.Len
	v.Type, v.Len = c.typ, from+len(list)
	switch c.typ.Class() {
	case schema.ClassInt64:
		v.I = accum.Grow(v.I, v.Len)
		pick(view[uint64](v.I[from:]), rows, c.At, width, list)
	case schema.ClassFloat64:
		v.F = accum.Grow(v.F, v.Len)
		pick(view[uint64](v.F[from:]), rows, c.At, width, list)
	case schema.ClassInt128:
		v.W = accum.Grow(v.W, v.Len)
		for i, k := range list {
			words := rows[int(k)*width+c.At:]
			v.W[from+i] = decimal.Int128{Lo: words[0], Hi: int64(words[1])}
		}
	default:
		v.Off = accum.Grow(v.Off, v.Len+1)
		v.Data = c.AppendTexts(v.Data, v.Off[from+1:], rows, width, list, texts)
	}

	if v.Valid == nil && !c.hasNulls(rows, width, list) {
		return
	}
	if v.Valid == nil {
		v.Valid = bytes.Repeat([]byte{1}, from)
	}
	v.Valid = accum.Grow(v.Valid, v.Len)
	for i, k := range list {
		v.Valid[from+i] = byte((rows[int(k)*width+c.nullWord]&c.nullBit - 1) >> 63)
	}
}

//go:noinline
func pick(dst, rows []uint64, word, width int, list []int32) {
	for i, k := range list[:len(dst)] {
		dst[i] = rows[int(k)*width+word]
	}
}

func (c *layoutColumn) hasNulls(rows []uint64, width int, list []int32) bool {
	flags, word := uint64(0), c.nullWord
	for _, k := range list {
		flags |= rows[int(k)*width+word]
	}
	return flags&c.nullBit != 0
}
