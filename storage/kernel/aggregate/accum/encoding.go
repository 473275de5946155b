package accum

import (
	"cmp"
	"encoding/binary"
	"math"
	"unsafe"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/decimal"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/kernel"
	"github.com/assaydb/assay/storage/schema"
)

// StateVersion is the first byte of a binary partial state.
const StateVersion = 1

// CorruptState returns the error for a partial state that cannot be decoded.
func CorruptState(what string) error {
	return errs.New(errs.Corrupt, "bad-state", "the partial state of an aggregate (%s) has an unknown format", what).
		WithHint("the sending node may be running a different version")
}

// IntCodec orders and serializes 64-bit values in partial states.
type IntCodec struct{}

// Compare returns -1, 0 or 1.
func (IntCodec) Compare(a, b int64) int { return cmp.Compare(a, b) }

// Append appends eight little-endian bytes.
func (IntCodec) Append(dst []byte, x int64) []byte {
	return binary.LittleEndian.AppendUint64(dst, uint64(x))
}

// Decode returns the first value and the remaining bytes, or false if b is too short.
func (IntCodec) Decode(b []byte) (int64, []byte, bool) {
	if len(b) < 8 {
		return 0, nil, false
	}
	return int64(binary.LittleEndian.Uint64(b)), b[8:], true
}

// Int128Codec orders and serializes 128-bit values in partial states.
type Int128Codec struct{}

// Compare returns -1, 0 or 1.
func (Int128Codec) Compare(a, b decimal.Int128) int { return a.Cmp(b) }

// Append appends 16 little-endian bytes.
func (Int128Codec) Append(dst []byte, x decimal.Int128) []byte {
	return binary.LittleEndian.AppendUint64(binary.LittleEndian.AppendUint64(dst, x.Lo), uint64(x.Hi))
}

// Decode returns the first value and the remaining bytes, or false if b is too short.
func (Int128Codec) Decode(b []byte) (x decimal.Int128, rest []byte, ok bool) {
	if len(b) < 16 {
		return x, nil, false
	}
	return decimal.Int128{Lo: binary.LittleEndian.Uint64(b), Hi: int64(binary.LittleEndian.Uint64(b[8:]))}, b[16:], true
}

// TextCodec orders and serializes texts in partial states.
type TextCodec struct{}

// Compare returns -1, 0 or 1.
func (TextCodec) Compare(a, b string) int { return cmp.Compare(a, b) }

// Append appends a uvarint length and the bytes.
func (TextCodec) Append(dst []byte, x string) []byte {
	return append(binary.AppendUvarint(dst, uint64(len(x))), x...)
}

// Decode returns the first value and the remaining bytes, or false if b is too short.
func (TextCodec) Decode(b []byte) (string, []byte, bool) {
	n, w := binary.Uvarint(b)
	if w <= 0 || n > uint64(len(b)-w) {
		return "", nil, false
	}
	return string(b[w : w+int(n)]), b[w+int(n):], true
}

// AppendValue appends a non-NULL value. Sequences of the same types are equal exactly when their bytes are.
func AppendValue(dst []byte, v *batch.Vector, row int) []byte {
	switch v.Type.Class() {
	case schema.ClassBytes:
		b := v.Bytes(row)
		return append(binary.AppendUvarint(dst, uint64(len(b))), b...)
	case schema.ClassInt128:
		return Int128Codec{}.Append(dst, v.Int128(row))
	case schema.ClassFloat64:
		return IntCodec{}.Append(dst, kernel.FloatKey(v.Float64(row)))
	}
	return IntCodec{}.Append(dst, v.Int64(row))
}

// DecodeValue decodes the output of AppendValue and returns the remaining bytes.
func DecodeValue(typ schema.Type, b []byte) (v schema.Value, rest []byte, ok bool) {
	v.Type = typ
	switch typ.Class() {
	case schema.ClassBytes:
		v.S, rest, ok = TextCodec{}.Decode(b)
	case schema.ClassInt128:
		v.W, rest, ok = Int128Codec{}.Decode(b)
	default:
		if v.I, rest, ok = (IntCodec{}).Decode(b); typ.Class() == schema.ClassFloat64 {
			v.F, v.I = FloatFromKey(v.I), 0
		}
	}
	return v, rest, ok
}

// FloatFromKey is the inverse of kernel.FloatKey.
func FloatFromKey(k int64) float64 {
	if k == math.MaxInt64 {
		return math.NaN()
	}
	return math.Float64frombits(uint64(k ^ int64(uint64(k>>63)>>1)))
}

// AsBytes views values as their wire form, without copying. Assay is built only for little-endian machines.
func AsBytes[T int32 | uint32 | uint64](vals []T) []byte {
	return unsafe.Slice((*byte)(unsafe.Pointer(unsafe.SliceData(vals))), int(unsafe.Sizeof(T(0)))*len(vals))
}
