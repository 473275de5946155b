package extsort

import (
	"bytes"
	"encoding/binary"
	"math"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/decimal"
	"github.com/assaydb/assay/storage/kernel/narrow"
	"github.com/assaydb/assay/storage/schema"
)

// A block is a row count followed, per column, by a flag byte, the validity bytes if flagged, and the payload. Codes
// and integers are narrowed, doubles take 8 bytes, wide decimals 16, and text is end offsets plus bytes.
// Everything is little-endian.

// appendBlock encodes some rows that are flat or have codes, and returns the number of text bytes among them.
func appendBlock(dst []byte, cols []*batch.Vector, rows int) (out []byte, texts int) {
	le := binary.LittleEndian
	dst = le.AppendUint32(dst, uint32(rows))
	for _, v := range cols {
		if v.Valid == nil {
			dst = append(dst, 0)
		} else {
			dst = append(append(dst, 1), v.Valid...)
		}

		switch class := v.Type.Class(); {
		case v.Enc == batch.Dict:
			dst = narrow.Append(dst, v.Codes)
		case class == schema.ClassInt64:
			dst = narrow.Append(dst, v.I)
		case class == schema.ClassFloat64:
			for _, f := range v.F {
				dst = le.AppendUint64(dst, math.Float64bits(f))
			}
		case class == schema.ClassInt128:
			for _, w := range v.W {
				dst = le.AppendUint64(le.AppendUint64(dst, w.Lo), uint64(w.Hi))
			}
		default:
			for _, end := range v.Off[1:] {
				dst = le.AppendUint32(dst, end-v.Off[0])
			}
			dst = append(dst, v.Data[v.Off[0]:v.Off[rows]]...)
			texts += v.TextBytes()
		}
	}
	return dst, texts
}

// readBlock decodes a block whose checksum has been verified. The vectors do not alias src. They take over the memory
// of spent, an earlier block that may be nil.
func readBlock(
	src []byte, types []schema.Type, dicts []*batch.Dictionary, spent []*batch.Vector,
) (cols []*batch.Vector, rows int) {
	rows = int(binary.LittleEndian.Uint32(src))
	src = src[4:]
	cols = make([]*batch.Vector, len(types))
	for j, t := range types {
		v := &batch.Vector{Type: t, Len: rows}
		var old batch.Vector
		if spent != nil {
			old = *spent[j]
		}
		valid := src[0] == 1
		src = src[1:]
		if valid {
			if bytes.IndexByte(src[:rows], 0) >= 0 { // some row is NULL
				v.Valid = append(old.Valid[:0], src[:rows]...)
			}
			src = src[rows:]
		}
		if dicts[j] != nil {
			v.Enc, v.Dict = batch.Dict, dicts[j]
		}
		src = readPayload(src, v, &old)
		cols[j] = v
	}
	return cols, rows
}

func readPayload(src []byte, v, old *batch.Vector) []byte {
	le, n := binary.LittleEndian, v.Len
	switch {
	case v.Enc == batch.Dict:
		v.Codes = resize(old.Codes, n)
		return narrow.Read(src, v.Codes)
	case v.Type.Class() == schema.ClassInt64:
		v.I = resize(old.I, n)
		return narrow.Read(src, v.I)
	case v.Type.Class() == schema.ClassFloat64:
		v.F = resize(old.F, n)
		for i := range v.F {
			v.F[i] = math.Float64frombits(le.Uint64(src[8*i:]))
		}
		return src[8*n:]
	case v.Type.Class() == schema.ClassInt128:
		v.W = resize(old.W, n)
		for i := range v.W {
			v.W[i] = decimal.Int128{Lo: le.Uint64(src[16*i:]), Hi: int64(le.Uint64(src[16*i+8:]))}
		}
		return src[16*n:]
	}

	v.Off = resize(old.Off, n+1)
	v.Off[0] = 0
	for i := range n {
		v.Off[i+1] = le.Uint32(src[4*i:])
	}

	src = src[4*n:]
	size := int(v.Off[n])
	if cap(old.Data) <= 2*size { // otherwise one long text would keep its memory to the end of the merge
		v.Data = old.Data[:0]
	}
	v.Data = append(v.Data, src[:size]...)
	return src[size:]
}
