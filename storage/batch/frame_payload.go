package batch

import (
	"encoding/binary"
	"math"
	"unsafe"

	"github.com/assaydb/assay/storage/decimal"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/wire"
)

// A frame's payload is the row count and the column count, u32 each, followed by the columns:
//
//	| kind | precision | scale | form | size u32 | validity | values |
//
// Validity, one byte per row, is present if form has the bit formNulls. Every buffer is padded to a multiple of eight
// bytes for alignment. The values depend on the form:
//
//	flat      numbers: 8 or 16 bytes per row (high half first)
//	          strings: rows+1 u32 offsets starting at 0, then size bytes of data
//	const     a flat column of one row
//	dict      u32 codes, then a flat column of size entries
//	numbered  the prefix, then u32 numbers; size is prefix length | digits << 16
const (
	formFlat = iota
	formConst
	formDict
	formNumbered
	formNulls = 0x80
)

type payloadHeader struct{ rows, columns uint32 }

func (h *payloadHeader) wire(w *wire.Codec) {
	wire.Fixed32(w, &h.rows)
	wire.Fixed32(w, &h.columns)
}

type columnHeader struct {
	typ  schema.Type
	form byte
	size uint32
}

func (h *columnHeader) wire(w *wire.Codec) {
	wire.Byte(w, &h.typ.Kind)
	wire.Byte(w, &h.typ.Precision)
	wire.Byte(w, &h.typ.Scale)
	wire.Byte(w, &h.form)
	wire.Fixed32(w, &h.size)
}

func appendPayload(dst []byte, b *Batch, fields []Field) ([]byte, error) {
	if len(b.Cols) != len(fields) {
		return dst, errs.New(errs.Internal, "bug", "BUG: a batch of %d columns for a frame of %d",
			len(b.Cols), len(fields))
	}
	w := wire.NewWriter(dst)
	h := payloadHeader{rows: uint32(b.Len), columns: uint32(len(b.Cols))}
	h.wire(w)
	dst = w.Output()
	for i, v := range b.Cols {
		dst = appendColumn(dst, v, fields[i].Type, b.Len)
	}
	return dst, nil
}

// minRowsPerEntry is the ratio below which a dictionary vector is sent flat.
const minRowsPerEntry = 2

func appendColumn(dst []byte, v *Vector, t schema.Type, n int) []byte {
	switch {
	case v.AllNull() || v.Type.Kind == schema.Null && n > 0:
		return appendFlat(appendHeader(dst, t, formConst, 0, nil), NewConst(schema.NullValue(t), 1), t, 1)
	case v.Enc == Const && n > 0:
		return appendFlat(appendHeader(dst, t, formConst, 0, nil), v, t, 1)
	case v.Enc == Dict && minRowsPerEntry*v.Dict.Values.Len <= n:
		dst = appendPadded(appendHeader(dst, t, formDict, v.Dict.Values.Len, v.Valid), rawBytes(v.Codes[:n]))
		return appendFlat(dst, v.Dict.Values, t, v.Dict.Values.Len)
	case v.Enc == Numbered:
		dst = appendHeader(dst, t, formNumbered, len(v.Digits.Prefix)|v.Digits.Width<<16, v.Valid)
		return appendPadded(appendPadded(dst, []byte(v.Digits.Prefix)), rawBytes(v.N[:n]))
	}
	return appendFlat(dst, v.Flatten(), t, n)
}

func appendHeader(dst []byte, t schema.Type, form byte, size int, valid []byte) []byte {
	if valid != nil {
		form |= formNulls
	}
	w := wire.NewWriter(dst)
	h := columnHeader{typ: t, form: form, size: uint32(size)}
	h.wire(w)
	return appendPadded(w.Output(), valid)
}

// appendFlat appends the first n payloads of v as a flat column.
func appendFlat(dst []byte, v *Vector, t schema.Type, n int) []byte {
	valid := v.Valid
	if valid != nil {
		valid = valid[:n]
	}

	switch t.Class() {
	case schema.ClassFloat64:
		return appendPadded(appendHeader(dst, t, formFlat, 0, valid), rawBytes(v.F[:n]))
	case schema.ClassInt128:
		return appendPadded(appendHeader(dst, t, formFlat, 0, valid), rawBytes(widened(v, n)))
	case schema.ClassInt64:
		return appendPadded(appendHeader(dst, t, formFlat, 0, valid), rawBytes(v.I[:n]))
	}

	if len(v.Off) == 0 {
		return appendPadded(appendHeader(dst, t, formFlat, 0, valid), make([]byte, 4*(n+1)))
	}

	first, last := v.Off[0], v.Off[n]
	dst = appendHeader(dst, t, formFlat, int(last-first), valid)
	at := len(dst)
	dst = appendPadded(dst, rawBytes(v.Off[:n+1]))
	if first > 0 {
		for i := range n + 1 {
			binary.LittleEndian.PutUint32(dst[at+4*i:], v.Off[i]-first)
		}
	}
	return appendPadded(dst, v.Data[first:last])
}

// widened returns the payload as 128-bit integers, even if the column was computed in 64 bits.
func widened(v *Vector, n int) []decimal.Int128 {
	if v.Type.Class() == schema.ClassInt128 {
		return v.W[:n]
	}
	out := make([]decimal.Int128, n)
	for i, x := range v.I[:n] {
		out[i] = decimal.Int128{Hi: x >> 63, Lo: uint64(x)}
	}
	return out
}

func appendPadded(dst, b []byte) []byte {
	var zeros [8]byte
	return append(append(dst, b...), zeros[:-len(b)&7]...)
}

// rawBytes reinterprets numbers as bytes. Frames and all supported platforms are little-endian.
func rawBytes[T int32 | uint32 | int64 | float64 | decimal.Int128](s []T) []byte {
	if len(s) == 0 {
		return nil
	}
	return unsafe.Slice((*byte)(unsafe.Pointer(&s[0])), len(s)*int(unsafe.Sizeof(s[0])))
}

// payloadReader decodes the columns of a payload without copying their buffers. Errors are sticky.
type payloadReader struct{ w wire.Codec }

func (p *payloadReader) fail()        { p.w.Failf("malformed column") }
func (p *payloadReader) failed() bool { return p.w.Err() != nil }

// buffer returns the next n bytes and skips their padding.
func (p *payloadReader) buffer(n int) []byte {
	b := p.w.Next(n)
	p.w.Next(-n & 7)
	return b
}

// readNumbers returns the next buffer as n numbers. It copies only if the buffer is misaligned.
func readNumbers[T int32 | uint32 | int64 | float64 | decimal.Int128](p *payloadReader, n int) []T {
	var zero T
	size := int(unsafe.Sizeof(zero))
	if n > p.w.Remaining()/size {
		p.fail()
		return nil
	}

	b := p.buffer(n * size)
	if len(b) == 0 {
		return nil
	}
	if at := unsafe.Pointer(&b[0]); uintptr(at)%8 == 0 {
		return unsafe.Slice((*T)(at), n)
	}

	out := make([]T, n)
	copy(rawBytes(out), b)
	return out
}

// DecodePayload decodes a frame's payload. It validates every length, offset and code, so the batch cannot cause an
// out-of-bounds access. The batch points into payload.
func DecodePayload(payload []byte, fields []Field) (*Batch, error) {
	p := &payloadReader{w: *wire.NewReader(payload)}
	var h payloadHeader
	h.wire(&p.w)
	if p.failed() || h.rows > math.MaxInt32 || int64(h.columns) != int64(len(fields)) {
		return nil, errs.New(errs.Corrupt, "bad-frame", "a frame has %d columns, %d were expected",
			h.columns, len(fields))
	}

	b := &Batch{Len: int(h.rows), Cols: make([]*Vector, len(fields))}
	for i, f := range fields {
		if b.Cols[i] = p.column(f.Type, b.Len, true); p.failed() {
			return nil, errs.New(errs.Corrupt, "bad-frame", "column %q of a frame is malformed, or not %s",
				f.Name, f.Type)
		}
	}

	if p.w.Remaining() > 0 {
		return nil, errs.New(errs.Corrupt, "bad-frame", "a frame is %d bytes longer than its columns", p.w.Remaining())
	}
	return b, nil
}

// column decodes a column of n rows. Unless outer is set, it must be flat.
func (p *payloadReader) column(t schema.Type, n int, outer bool) *Vector {
	var h columnHeader
	h.wire(&p.w)
	if p.failed() || h.typ.Kind != t.Kind || h.typ.Precision != t.Precision || h.typ.Scale != t.Scale {
		p.fail()
		return nil
	}

	form, size := h.form, int(h.size)
	v := &Vector{Type: t, Len: n}
	if form&formNulls != 0 {
		v.Valid = p.valid(n)
	}

	form &^= formNulls
	switch {
	case form == formFlat:
		p.flat(v, size)
	case !outer || t.Class() != schema.ClassBytes && form == formNumbered:
		p.fail()
	case form == formConst:
		if v = p.column(t, 1, false); !p.failed() {
			v.Enc, v.Len = Const, n
		}
	case form == formDict:
		v.Enc, v.Codes = Dict, readNumbers[int32](p, n)
		v.Dict = &Dictionary{Values: p.column(t, size, false)}
		if !p.failed() && !codesFit(v) {
			p.fail()
		}
	case form == formNumbered:
		p.numbered(v, size)
	default:
		p.fail()
	}
	return v
}

func (p *payloadReader) valid(n int) []byte {
	valid, other := p.buffer(n), byte(0)
	for _, x := range valid {
		other |= x
	}
	if other > 1 {
		p.fail()
	}
	return valid
}

func (p *payloadReader) flat(v *Vector, size int) {
	switch v.Type.Class() {
	case schema.ClassInt64:
		v.I = readNumbers[int64](p, v.Len)
	case schema.ClassInt128:
		v.W = readNumbers[decimal.Int128](p, v.Len)
	case schema.ClassFloat64:
		v.F = readNumbers[float64](p, v.Len)
	case schema.ClassBytes:
		v.Off = readNumbers[uint32](p, v.Len+1)
		v.Data = p.buffer(size)
		if !p.failed() && !offsetsFit(v) {
			p.fail()
		}
	}
}

func offsetsFit(v *Vector) bool {
	last, decreases := uint32(0), false
	for _, off := range v.Off {
		decreases = decreases || off < last
		last = off
	}
	return !decreases && v.Off[0] == 0 && int(last) == len(v.Data)
}

func codesFit(v *Vector) bool {
	largest := uint32(0)
	for _, c := range v.Codes {
		largest = max(largest, uint32(c))
	}
	return v.Dict.Values.Valid == nil && int(largest) < v.Dict.Values.Len
}

func (p *payloadReader) numbered(v *Vector, size int) {
	d := &Digits{Prefix: string(p.buffer(size & 0xffff)), Width: size >> 16}
	v.Enc, v.Digits, v.N = Numbered, d, readNumbers[uint32](p, v.Len)
	if k := len(d.Prefix); d.Width < 1 || d.Width > maxDigits || k > 0 && d.Prefix[k-1]-'0' <= 9 {
		p.fail()
		return
	}

	largest := uint64(0)
	for _, n := range v.N {
		largest = max(largest, uint64(n))
	}

	if largest >= uint64(math.Pow10(d.Width)) {
		p.fail()
	}
}
