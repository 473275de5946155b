package groupkey

import (
	"math"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/decimal"
	"github.com/assaydb/assay/storage/kernel/intern"
	"github.com/assaydb/assay/storage/schema"
)

// RowUnpacker turns packed rows of one aggregation back into columns, reusing its vectors. The zero value is ready to
// use.
type RowUnpacker struct {
	cols []*batch.Vector // by input ordinal
}

// Bytes returns the memory that the unpacker occupies.
func (u *RowUnpacker) Bytes() (n int64) {
	for _, v := range u.cols {
		if v != nil {
			n += v.MemBytes()
		}
	}
	return n
}

// Unpack returns the argument columns of the n rows in chunks, at their input ordinals. Other columns are nil. The
// batch is valid until the next call.
func (u *RowUnpacker) Unpack(layout *RowLayout, chunks [][]uint64, n int, texts *intern.Arena) *batch.Batch {
	if u.cols == nil {
		u.cols = make([]*batch.Vector, layout.inputColumns)
		for _, c := range layout.cols[layout.keys:] {
			u.cols[c.input] = &batch.Vector{Type: c.typ}
		}
	}

	all := uint64(math.MaxUint64)
	for _, c := range chunks {
		for i := 0; i < len(c); i += layout.Width {
			all &= c[i]
		}
	}

	for i := layout.keys; i < len(layout.cols); i++ {
		v := u.cols[layout.cols[i].input]
		*v = batch.Vector{
			Type:  v.Type,
			Len:   n,
			I:     v.I[:0],
			F:     v.F[:0],
			W:     v.W[:0],
			Off:   v.Off[:0],
			Data:  v.Data[:0],
			Valid: v.Valid[:0],
		}
		for _, c := range chunks {
			layout.unpackColumn(v, i, c, texts)
		}

		if all>>i&1 != 0 {
			v.Valid = nil
			continue
		}

		for _, c := range chunks {
			for at := 0; at < len(c); at += layout.Width {
				v.Valid = append(v.Valid, byte(c[at]>>i&1))
			}
		}
	}
	return &batch.Batch{Len: n, Cols: u.cols}
}

// unpackColumn appends column i of the rows to v.
func (s *RowLayout) unpackColumn(v *batch.Vector, i int, rows []uint64, texts *intern.Arena) {
	width := s.Width
	at := s.cols[i].at
	switch v.Type.Class() {
	case schema.ClassInt64:
		for ; at < len(rows); at += width {
			v.I = append(v.I, int64(rows[at]))
		}
	case schema.ClassFloat64:
		for ; at < len(rows); at += width {
			v.F = append(v.F, math.Float64frombits(rows[at]))
		}
	case schema.ClassInt128:
		for ; at < len(rows); at += width {
			v.W = append(v.W, decimal.Int128{Lo: rows[at], Hi: int64(rows[at+1])})
		}
	default:
		if len(v.Off) == 0 {
			v.Off = append(v.Off, 0)
		}
		var buf [16]byte
		for ; at < len(rows); at += width {
			switch k := (intern.Key{rows[at], rows[at+1]}); {
			case k == intern.Key{}: // NULL
			case k.Long():
				v.Data = append(v.Data, intern.LongText(k[1], texts)...)
			default:
				v.Data = append(v.Data, k.InlineText(&buf)...)
			}
			v.Off = append(v.Off, uint32(len(v.Data)))
		}
	}
}
