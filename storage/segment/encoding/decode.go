package encoding

import (
	"encoding/binary"
	"fmt"
	"unsafe"

	"github.com/parquet-go/parquet-go/encoding/delta"
	"github.com/parquet-go/parquet-go/encoding/plain"
	"github.com/parquet-go/parquet-go/encoding/rle"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/decimal"
	"github.com/assaydb/assay/storage/schema"
)

// Decoder decodes the pages that Encoder writes. It checks counts before calling parquet-go, whose decoders allocate
// whatever a header claims. Results are valid until the next call. The zero value is ready to use.
type Decoder struct {
	plain plain.Encoding
	delta delta.BinaryPackedEncoding
	text  delta.LengthByteArrayEncoding
	rle   rle.DictionaryEncoding
	level rle.Encoding

	narrow  []int32
	codeBuf []int32
	Values
}

// Decode decodes n dense values into v's payload.
func (d *Decoder) Decode(v *batch.Vector, kind Kind, body []byte, n int) (err error) {
	if kind == Delta || kind == DeltaLength {
		if got, err := DeltaCount(body); err != nil || got != uint64(n) {
			return fmt.Errorf("a delta header of %d values, expected %d", got, n)
		}
	}

	switch PhysicalOf(v.Type) {
	case Bool:
		d.Ints, err = unpackBits(Resize(d.Ints, n), body)
		v.I = d.Ints
	case Int32:
		if d.narrow, err = d.int32s(d.narrow, kind, body, n); err == nil {
			d.Ints = widen(Resize(d.Ints, n), d.narrow, unsigned32(v.Type))
			v.I = d.Ints
		}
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

func (d *Decoder) int32s(dst []int32, kind Kind, body []byte, n int) (out []int32, err error) {
	if kind == Delta {
		out, err = d.delta.DecodeInt32(Resize(dst, n)[:0], body)
	} else if len(body) == 4*n {
		out, err = d.plain.DecodeInt32(Resize(dst, n)[:0], body)
	}
	return out, CheckCount(len(out), n, err)
}

func (d *Decoder) int64s(dst []int64, kind Kind, body []byte, n int) (out []int64, err error) {
	if kind == Delta {
		out, err = d.delta.DecodeInt64(Resize(dst, n)[:0], body)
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

	var err error
	if kind == DeltaLength {
		data, off, err = d.text.DecodeByteArray(data[:0], body, Resize(off, n+1)[:0])
	} else {
		data, off, err = plainTexts(data, off, body, n)
	}
	if err == nil && len(off) > 0 && int(off[len(off)-1]) != len(data) {
		err = fmt.Errorf("%d bytes of text, expected %d", len(data), off[len(off)-1])
	}
	return data, off, CheckCount(len(off), n+1, err)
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

// DeltaCount reads the number of values from a DELTA_BINARY_PACKED header: block size, miniblocks, count.
func DeltaCount(body []byte) (count uint64, err error) {
	for range 3 {
		v, n := binary.Uvarint(body)
		if n <= 0 {
			return 0, fmt.Errorf("a delta header is truncated")
		}
		count, body = v, body[n:]
	}
	return count, nil
}

// DecodeLevels decodes n definition levels of 0 or 1.
func (d *Decoder) DecodeLevels(dst, body []byte, n int) ([]byte, error) {
	if _, err := scanRuns(body, 1, n); err != nil {
		return nil, err
	}
	d.level.BitWidth = 1
	out, err := d.level.DecodeLevels(Resize(dst, n)[:0], body)
	if err != nil {
		return nil, fmt.Errorf("decode %d levels: %w", n, err)
	}
	if len(out) < n {
		return nil, fmt.Errorf("%d levels, expected %d", len(out), n)
	}
	return out[:n], nil
}

// DecodeCodes decodes n dictionary codes and reports whether they are one run. Every code is below entries.
func (d *Decoder) DecodeCodes(body []byte, n, entries int) (codes []int32, single bool, err error) {
	if n == 0 {
		return d.codeBuf[:0], false, nil
	}
	if len(body) == 0 || body[0] > 31 {
		return nil, false, fmt.Errorf("codes without a bit width")
	}

	single, err = scanRuns(body[1:], int(body[0]), n)
	if err != nil {
		return nil, false, err
	}

	out, err := d.rle.DecodeInt32(Resize(d.codeBuf, n)[:0], body)
	if err != nil {
		return nil, false, fmt.Errorf("decode %d codes: %w", n, err)
	}
	if len(out) < n {
		return nil, false, fmt.Errorf("%d codes, expected %d", len(out), n)
	}
	d.codeBuf = out
	return out[:n], single, CheckCodes(out[:n], entries)
}

// CheckCodes verifies that all codes are in [0, limit). It tests two codes per 64-bit word: subtracting a code from
// limit-1 sets the sign bit of its half if it is too large, and only then can a borrow cross between the halves.
func CheckCodes(codes []int32, limit int) error {
	const signs = 1<<63 | 1<<31
	top := uint64(limit-1)<<32 | uint64(limit-1)
	over := uint64(0)
	var pairs []uint64
	if len(codes) > 1 { // a pointer to a pair would overrun a single code
		pairs = unsafe.Slice((*uint64)(unsafe.Pointer(unsafe.SliceData(codes))), len(codes)/2)
	}

	for len(pairs) >= 4 {
		p := pairs[:4]
		over |= p[0] | (top - p[0]) | p[1] | (top - p[1]) | p[2] | (top - p[2]) | p[3] | (top - p[3])
		pairs = pairs[4:]
	}

	for _, p := range pairs {
		over |= p | (top - p)
	}

	if len(codes)%2 == 1 {
		last := uint64(uint32(codes[len(codes)-1]))
		over |= last | (top - last)
	}
	if over&signs != 0 {
		return fmt.Errorf("a code outside the dictionary of %d entries", limit)
	}
	return nil
}

// scanRuns checks that RLE/bit-packed data holds n values, plus at most seven of padding. single reports whether one
// RLE run covers them all.
func scanRuns(body []byte, width, n int) (single bool, err error) {
	total := uint64(0)
	for i := 0; len(body) > 0; i++ {
		h, k := binary.Uvarint(body)
		if k <= 0 {
			return false, fmt.Errorf("a run's header is truncated")
		}

		count, size := h>>1, uint64(width+7)/8
		if h&1 == 1 {
			count, size = 8*(h>>1), (h>>1)*uint64(width)
		} else if i == 0 && count >= uint64(n) {
			single = true
		}
		if h>>1 > uint64(n) || size > uint64(len(body)-k) {
			return false, fmt.Errorf("a run of %d values, expected %d", count, n)
		}
		total += count
		body = body[k+int(size):]
	}

	if total < uint64(n) || total > uint64(n)+7 {
		return false, fmt.Errorf("runs of %d values, expected %d", total, n)
	}
	return single, nil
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

func unsigned32(t schema.Type) bool { return t.Kind == schema.Uint32 }

// widen extends INT32 values to 64 bits.
func widen(dst []int64, src []int32, unsigned bool) []int64 {
	if unsigned {
		for i, x := range src {
			dst[i] = int64(uint32(x))
		}
		return dst
	}
	for i, x := range src {
		dst[i] = int64(x)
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
