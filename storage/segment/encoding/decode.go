package encoding

import (
	"encoding/binary"
	"fmt"

	"github.com/parquet-go/parquet-go/encoding/plain"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/decimal"
	"github.com/assaydb/assay/storage/schema"
)

// Decoder decodes the pages that Encoder writes. Results are valid until the next call. The zero value is ready to use.
type Decoder struct {
	plain   plain.Encoding
	narrow  []int32
	codeBuf []int32
	Values
}

// Decode decodes n dense values into v's payload.
func (d *Decoder) Decode(v *batch.Vector, kind Kind, body []byte, n int) (err error) {
	switch PhysicalOf(v.Type) {
	case Bool:
		d.Ints, err = unpackBits(Resize(d.Ints, n), body)
		v.I = d.Ints
	case Int32:
		d.Ints, err = d.int32s(d.Ints, kind, body, n, v.Type.Kind == schema.Uint32)
		v.I = d.Ints
	case Int64:
		d.Ints, err = d.int64s(d.Ints, kind, body, n)
		v.I = d.Ints
	case Double:
		d.Floats, err = d.doubles(d.Floats, body, n)
		v.F = d.Floats
	case Fixed16:
		d.Wide, err = decodeFixed16(Resize(d.Wide, n), body)
		v.W = d.Wide
	case ByteArray:
		d.Data, d.Off, err = d.texts(d.Data, d.Off, kind, body, n)
		v.Data, v.Off = d.Data, d.Off
	}
	return err
}

// DecodeDictionary decodes n entries into a fresh vector, which outlives the decoder's buffers.
func (d *Decoder) DecodeDictionary(t schema.Type, body []byte, n int) (*batch.Vector, error) {
	fresh := Decoder{}
	v := &batch.Vector{Type: t, Len: n}
	return v, fresh.Decode(v, Plain, body, n)
}

func (d *Decoder) int32s(dst []int64, kind Kind, body []byte, n int, unsigned bool) (_ []int64, err error) {
	if dst = Resize(dst, n); kind == Delta {
		_, err = DecodeDelta(dst, body)
		return Widen32(dst, dst, unsigned), err
	}
	if len(body) != 4*n {
		return nil, fmt.Errorf("%d bytes for %d 4-byte values", len(body), n)
	}
	d.narrow, err = d.plain.DecodeInt32(Resize(d.narrow, n)[:0], body)
	return Widen32(dst, d.narrow, unsigned), err
}

func (d *Decoder) int64s(dst []int64, kind Kind, body []byte, n int) (out []int64, err error) {
	if kind == Delta {
		out = Resize(dst, n)
		_, err = DecodeDelta(out, body)
	} else if len(body) == 8*n {
		out, err = d.plain.DecodeInt64(Resize(dst, n)[:0], body)
	}
	return out, CheckCount(len(out), n, err)
}

func (d *Decoder) doubles(dst []float64, body []byte, n int) (out []float64, err error) {
	if len(body) == 8*n {
		out, err = d.plain.DecodeDouble(Resize(dst, n)[:0], body)
	}
	return out, CheckCount(len(out), n, err)
}

func (d *Decoder) texts(data []byte, off []uint32, kind Kind, body []byte, n int) ([]byte, []uint32, error) {
	if n == 0 {
		return data[:0], append(off[:0], 0), nil
	}

	if kind == DeltaLength {
		d.Ints = Resize(d.Ints, n)
		return DecodeDeltaLengths(data, off, d.Ints, body)
	}
	return plainTexts(data, off, body, n)
}

// plainTexts decodes PLAIN byte arrays. parquet-go's decoder sizes its output from the first value; here the size is
// known: the body without its n lengths.
func plainTexts(data []byte, off []uint32, body []byte, n int) ([]byte, []uint32, error) {
	if len(body) < 4*n {
		return nil, nil, fmt.Errorf("%d bytes for %d texts", len(body), n)
	}

	data, off = Resize(data, len(body)-4*n)[:0], append(Resize(off, n+1)[:0], 0)
	for range n {
		if len(body) < 4 {
			return nil, nil, fmt.Errorf("string data is truncated")
		}
		size := int(binary.LittleEndian.Uint32(body))
		if size > len(body)-4 {
			return nil, nil, fmt.Errorf("a text of %d bytes, but only %d remain", size, len(body)-4)
		}
		data = append(data, body[4:4+size]...)
		off = append(off, uint32(len(data)))
		body = body[4+size:]
	}

	if len(body) > 0 {
		return nil, nil, fmt.Errorf("%d bytes after the last text", len(body))
	}
	return data, off, nil
}

// CheckCount returns err if it is set, and otherwise an error if got differs from want.
func CheckCount(got, want int, err error) error {
	if err == nil && got != want {
		return fmt.Errorf("%d values, expected %d", got, want)
	}
	return err
}

// DecodeLevels decodes n definition levels of 0 or 1, and counts the ones.
func DecodeLevels(dst, body []byte, n int) (levels []byte, ones int, err error) {
	var h Hybrid
	h.Reset(body, 1)
	return h.AppendLevels(dst[:0], n)
}

// DecodeCodes decodes n dictionary codes and reports whether they are one run. The caller must check their range. body
// must have Padding bytes of spare capacity.
func (d *Decoder) DecodeCodes(body []byte, n int) (codes []int32, single bool, err error) {
	if n == 0 {
		return d.codeBuf[:0], false, nil
	}
	if len(body) == 0 || body[0] > 31 {
		return nil, false, fmt.Errorf("codes without a bit width")
	}

	var h Hybrid
	h.Reset(body[1:], uint(body[0]))
	_, single = h.PeekRun(n)
	d.codeBuf, err = h.Append(d.codeBuf[:0], n)
	return d.codeBuf, single, err
}

// unpackBits reads booleans, least significant bit first.
func unpackBits(dst []int64, body []byte) ([]int64, error) {
	if len(body) != (len(dst)+7)/8 {
		return nil, fmt.Errorf("%d bytes for %d booleans", len(body), len(dst))
	}
	for i := range dst {
		dst[i] = int64(body[i>>3] >> (i & 7) & 1)
	}
	return dst, nil
}

// Widen32 extends the low 32 bits of each value to 64. dst may be src.
func Widen32[T int32 | int64](dst []int64, src []T, unsigned bool) []int64 {
	dst = dst[:len(src)]
	if unsigned {
		for i, x := range src {
			dst[i] = int64(uint32(x))
		}
		return dst
	}
	for i, x := range src {
		dst[i] = int64(int32(x))
	}
	return dst
}

func decodeFixed16(dst []decimal.Int128, body []byte) ([]decimal.Int128, error) {
	if len(body) != 16*len(dst) {
		return nil, fmt.Errorf("%d bytes for %d 16-byte values", len(body), len(dst))
	}
	for i := range dst {
		dst[i] = decimal.Int128{
			Hi: int64(binary.BigEndian.Uint64(body[16*i:])),
			Lo: binary.BigEndian.Uint64(body[16*i+8:]),
		}
	}
	return dst, nil
}
