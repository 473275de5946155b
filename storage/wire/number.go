package wire

import (
	"encoding/binary"
	"math"
)

// Signed is any signed integer type.
type Signed interface {
	~int | ~int8 | ~int16 | ~int32 | ~int64
}

// Integer is any integer type.
type Integer interface {
	Signed | ~uint | ~uint8 | ~uint16 | ~uint32 | ~uint64
}

// Byte codes *p as one byte.
func Byte[T ~uint8 | ~int8](w *Codec, p *T) {
	switch {
	case !w.reading:
		w.buf = append(w.buf, byte(*p))
	case w.off < len(w.buf):
		*p = T(w.buf[w.off])
		w.off++
	default:
		*p = 0
		w.failTruncated(1)
	}
}

// Enum codes *p as one byte. A reader rejects values above last; name describes the field in the error.
func Enum[T ~uint8](w *Codec, p *T, last T, name string) {
	Byte(w, p)
	if w.reading && *p > last {
		w.Failf("unknown %s %d", name, uint8(*p))
		*p = 0
	}
}

// Version codes the version byte of a format that has only one version. A reader rejects any other.
func (w *Codec) Version(want byte) {
	version := want
	Byte(w, &version)
	if version != want {
		w.Failf("unknown format version %d", version)
	}
}

// Bool codes *p as one byte, 0 or 1.
func (w *Codec) Bool(p *bool) {
	switch {
	case w.reading:
		var b byte
		Enum(w, &b, 1, "boolean")
		*p = b == 1
	case *p:
		w.buf = append(w.buf, 1)
	default:
		w.buf = append(w.buf, 0)
	}
}

// Flags codes up to eight booleans as one byte, the first in the lowest bit. A reader rejects any other bit.
func (w *Codec) Flags(flags ...*bool) {
	if len(flags) > 8 {
		panic("BUG: wire: more than eight flags")
	}

	var b byte
	if !w.reading {
		for i, p := range flags {
			if *p {
				b |= 1 << i
			}
		}
		w.buf = append(w.buf, b)
		return
	}

	Byte(w, &b)
	if b>>len(flags) != 0 {
		w.Failf("unknown flags %#x", b)
		b = 0
	}
	for _, p := range flags {
		*p = b&1 != 0
		b >>= 1
	}
}

// Uvarint codes a non-negative *p in LEB128. A reader rejects values that do not fit in T.
func Uvarint[T Integer](w *Codec, p *T) {
	if !w.reading {
		w.buf = binary.AppendUvarint(w.buf, uint64(*p))
		return
	}

	v, ok := w.shortUvarint()
	if !ok {
		v = w.longUvarint()
	}
	if T(v) < 0 || uint64(T(v)) != v {
		w.Failf("%d is out of range", v)
		v = 0
	}
	*p = T(v)
}

// Bounded is Uvarint with a reader that also rejects values above limit.
func Bounded[T Integer](w *Codec, p *T, limit T) {
	Uvarint(w, p)
	if w.reading && *p > limit {
		w.Failf("%d exceeds the limit of %d", uint64(*p), uint64(limit))
		*p = 0
	}
}

// Unsigned64 codes the two's complement of *p in LEB128. It suits values that are rarely negative: unlike Varint it
// spends no bit on the sign, and unlike Uvarint it round-trips every value.
func Unsigned64(w *Codec, p *int64) {
	if !w.reading {
		w.buf = binary.AppendUvarint(w.buf, uint64(*p))
		return
	}

	v, ok := w.shortUvarint()
	if !ok {
		v = w.longUvarint()
	}
	*p = int64(v)
}

// Varint codes *p in zigzag LEB128. A reader rejects values that do not fit in T.
func Varint[T Signed](w *Codec, p *T) {
	if !w.reading {
		w.buf = binary.AppendVarint(w.buf, int64(*p))
		return
	}

	u, ok := w.shortUvarint()
	if !ok {
		u = w.longUvarint()
	}
	v := int64(u>>1) ^ -int64(u&1)
	if int64(T(v)) != v {
		w.Failf("%d is out of range", v)
		v = 0
	}
	*p = T(v)
}

// shortUvarint is the inlined fast path for one-byte varints.
func (w *Codec) shortUvarint() (uint64, bool) {
	if off := w.off; off < len(w.buf) && w.buf[off] < 0x80 {
		w.off++
		return uint64(w.buf[off]), true
	}
	return 0, false
}

func (w *Codec) longUvarint() uint64 {
	// Up to nine bytes cannot overflow, and a non-zero last byte makes the encoding minimal.
	var v uint64
	rest := w.Rest()
	for i, b := range rest[:min(len(rest), 9)] {
		v |= uint64(b&0x7f) << (7 * i & 63)
		if b < 0x80 {
			if b == 0 {
				break
			}
			w.off += i + 1
			return v
		}
	}
	return w.checkedUvarint()
}

// checkedUvarint handles ten-byte and malformed varints.
func (w *Codec) checkedUvarint() uint64 {
	rest := w.Rest()
	v, n := binary.Uvarint(rest)
	switch {
	case n == 0:
		w.failTruncated(len(rest) + 1)
	case n < 0:
		w.Failf("varint overflows 64 bits")
	case n > 1 && rest[n-1] == 0:
		w.Failf("varint is not minimally encoded")
	default:
		w.off += n
		return v
	}
	return 0
}

// Fixed32 codes *p as four little-endian bytes.
func Fixed32[T ~uint32 | ~int32](w *Codec, p *T) {
	switch {
	case !w.reading:
		w.buf = binary.LittleEndian.AppendUint32(w.buf, uint32(*p))
	case w.Remaining() >= 4:
		*p = T(binary.LittleEndian.Uint32(w.Rest()))
		w.off += 4
	default:
		*p = 0
		w.failTruncated(4)
	}
}

// Fixed64 codes *p as eight little-endian bytes.
func Fixed64[T ~uint64 | ~int64](w *Codec, p *T) {
	switch {
	case !w.reading:
		w.buf = binary.LittleEndian.AppendUint64(w.buf, uint64(*p))
	case w.Remaining() >= 8:
		*p = T(binary.LittleEndian.Uint64(w.Rest()))
		w.off += 8
	default:
		*p = 0
		w.failTruncated(8)
	}
}

// Float64 codes the IEEE 754 bits of *p like Fixed64.
func (w *Codec) Float64(p *float64) {
	bits := math.Float64bits(*p)
	Fixed64(w, &bits)
	if w.reading {
		*p = math.Float64frombits(bits)
	}
}
