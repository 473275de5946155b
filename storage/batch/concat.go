package batch

import (
	"bytes"

	"github.com/assaydb/assay/storage/decimal"
	"github.com/assaydb/assay/storage/schema"
)

// Range is the rows Lo to Hi (exclusive) of a vector.
type Range struct {
	*Vector
	Lo, Hi int
}

// Concat copies ranges into a new vector. They must all be flat, or all have the same dictionary.
func Concat(t schema.Type, ranges []Range) *Vector { return ConcatInto(&Vector{}, t, ranges) }

// ConcatInto is Concat that may reuse buf and its memory. Nothing else may write to buf.
func ConcatInto(buf *Vector, t schema.Type, ranges []Range) *Vector {
	out := Vector{Type: t}
	for _, r := range ranges {
		out.Len += r.Hi - r.Lo
	}

	switch class := t.Class(); {
	case len(ranges) > 0 && ranges[0].Enc == Dict:
		out.Enc, out.Dict = Dict, ranges[0].Dict
		out.Codes = concatPayloads(resize(buf.Codes, out.Len), ranges, func(v *Vector) []int32 { return v.Codes })
	case class == schema.ClassInt64:
		out.I = concatPayloads(resize(buf.I, out.Len), ranges, func(v *Vector) []int64 { return v.I })
	case class == schema.ClassInt128:
		out.W = concatPayloads(resize(buf.W, out.Len), ranges, func(v *Vector) []decimal.Int128 { return v.W })
	case class == schema.ClassFloat64:
		out.F = concatPayloads(resize(buf.F, out.Len), ranges, func(v *Vector) []float64 { return v.F })
	case class == schema.ClassBytes:
		out.Off, out.Data = concatTexts(buf, ranges, out.Len)
	}
	out.Valid = concatValidity(ranges, out.Len)
	*buf = out
	return buf
}

func concatPayloads[T any](out []T, ranges []Range, of func(*Vector) []T) []T {
	at := 0
	for _, r := range ranges {
		at += copy(out[at:], of(r.Vector)[r.Lo:r.Hi])
	}
	return out
}

func concatTexts(buf *Vector, ranges []Range, rows int) (offsets []uint32, data []byte) {
	size := 0
	for _, r := range ranges {
		size += int(r.Off[r.Hi] - r.Off[r.Lo])
	}

	offsets, data = append(resize(buf.Off, rows+1)[:0], 0), resize(buf.Data, size)[:0]
	for _, r := range ranges {
		shift := uint32(len(data)) - r.Off[r.Lo]
		data = append(data, r.Data[r.Off[r.Lo]:r.Off[r.Hi]]...)
		for _, end := range r.Off[r.Lo+1 : r.Hi+1] {
			offsets = append(offsets, end+shift)
		}
	}
	return offsets, data
}

// concatValidity concatenates per-row validity. It returns nil if no vector has any.
func concatValidity(ranges []Range, rows int) []byte {
	var out []byte
	at := 0
	for _, r := range ranges {
		if r.Valid != nil {
			if out == nil {
				out = bytes.Repeat([]byte{1}, rows)
			}
			copy(out[at:], r.Valid[r.Lo:r.Hi])
		}
		at += r.Hi - r.Lo
	}
	return out
}
