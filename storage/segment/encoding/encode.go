package encoding

import (
	"encoding/binary"
	"fmt"
	"math"

	"github.com/parquet-go/parquet-go/encoding/delta"
	"github.com/parquet-go/parquet-go/encoding/plain"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/schema"
)

// Encoder turns dense values into the body of a page. Results are valid until the next call.
type Encoder struct {
	plain plain.Encoding
	delta delta.BinaryPackedEncoding
	text  delta.LengthByteArrayEncoding

	out, levelBuf   []byte
	narrow, uniform []int32
	off             []uint32
}

// NewEncoder returns an Encoder.
func NewEncoder() *Encoder { return &Encoder{} }

// Encode encodes values [from, to) of a flat vector.
func (e *Encoder) Encode(kind Kind, v *batch.Vector, from, to int) (out []byte, err error) {
	switch PhysicalOf(v.Type) {
	case Bool:
		out = packBits(e.out[:0], v.I[from:to])
	case Int32:
		if narrow := e.narrowed(v.I[from:to]); kind == Delta {
			out, err = e.delta.EncodeInt32(e.out[:0], narrow)
		} else {
			out, err = e.plain.EncodeInt32(e.out[:0], narrow)
		}
	case Int64:
		if kind == Delta {
			out, err = e.delta.EncodeInt64(e.out[:0], v.I[from:to])
		} else {
			out, err = e.plain.EncodeInt64(e.out[:0], v.I[from:to])
		}
	case Double:
		out, err = e.plain.EncodeDouble(e.out[:0], v.F[from:to])
	case Fixed16:
		out = appendFixed16(e.out[:0], v, from, to)
	case ByteArray:
		out, err = e.encodeText(kind, v, from, to)
	}

	if err != nil {
		return nil, fmt.Errorf("encode values: %w", err)
	}
	e.out = out
	return out, nil
}

func (e *Encoder) encodeText(kind Kind, v *batch.Vector, from, to int) ([]byte, error) {
	base := v.Off[from]
	e.off = e.off[:0]
	for _, o := range v.Off[from : to+1] {
		e.off = append(e.off, o-base)
	}
	data := v.Data[base:v.Off[to]]
	if kind == DeltaLength {
		return e.text.EncodeByteArray(e.out[:0], data, e.off)
	}
	return e.plain.EncodeByteArray(e.out[:0], data, e.off)
}

func (e *Encoder) narrowed(src []int64) []int32 {
	e.narrow = e.narrow[:0]
	for _, x := range src {
		e.narrow = append(e.narrow, int32(x))
	}
	return e.narrow
}

// packBits writes booleans as Parquet's PLAIN does: least significant bit first.
func packBits(dst []byte, src []int64) []byte {
	for i, x := range src {
		if i%8 == 0 {
			dst = append(dst, 0)
		}
		dst[len(dst)-1] |= byte(x&1) << (i % 8)
	}
	return dst
}

// appendFixed16 writes 128-bit integers big-endian, as DECIMAL in a fixed array is defined.
func appendFixed16(dst []byte, v *batch.Vector, from, to int) []byte {
	for _, x := range v.W[from:to] {
		dst = binary.BigEndian.AppendUint64(dst, uint64(x.Hi))
		dst = binary.BigEndian.AppendUint64(dst, x.Lo)
	}
	return dst
}

// AppendPlain appends Parquet's PLAIN form of a single value, without a length.
func AppendPlain(dst []byte, v schema.Value) []byte {
	switch PhysicalOf(v.Type) {
	case Bool:
		return append(dst, byte(v.I))
	case Int32:
		return binary.LittleEndian.AppendUint32(dst, uint32(v.I))
	case Double:
		return binary.LittleEndian.AppendUint64(dst, math.Float64bits(v.F))
	case ByteArray:
		return append(dst, v.S...)
	case Fixed16:
		dst = binary.BigEndian.AppendUint64(dst, uint64(v.W.Hi))
		return binary.BigEndian.AppendUint64(dst, v.W.Lo)
	}
	return binary.LittleEndian.AppendUint64(dst, uint64(v.I))
}

// CanonicalFloat maps -0 to 0 and all NaNs to one. SQL treats them as equal, so the representative of a group must not
// depend on which row a plan sees first.
func CanonicalFloat(f float64) float64 {
	switch {
	case f == 0:
		return 0
	case f != f:
		return math.NaN()
	}
	return f
}
