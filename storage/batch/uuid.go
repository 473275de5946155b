package batch

import (
	"encoding/binary"

	"github.com/assaydb/assay/storage/decimal"
	"github.com/assaydb/assay/storage/schema"
)

// UUIDLen is the length of a UUID in canonical form: 8-4-4-4-12 lower-case hexadecimal digits.
const UUIDLen = 36

// ParseUUID parses a UUID. It accepts only the canonical form, so two strings are equal exactly when their numbers are.
func ParseUUID(b []byte) (hi, lo uint64, ok bool) {
	if len(b) != UUIDLen || b[8]&b[13]&b[18]&b[23] != '-' || b[8]|b[13]|b[18]|b[23] != '-' {
		return 0, 0, false
	}
	le := binary.LittleEndian
	a, bad0 := parseEightHex(le.Uint64(b))
	c, bad1 := parseEightHex(uint64(le.Uint32(b[9:])) | uint64(le.Uint32(b[14:]))<<32)
	d, bad2 := parseEightHex(uint64(le.Uint32(b[19:])) | uint64(le.Uint32(b[24:]))<<32)
	e, bad3 := parseEightHex(le.Uint64(b[28:]))
	return a<<32 | c, d<<32 | e, bad0|bad1|bad2|bad3 == 0
}

// AppendUUID appends the text of a number.
func AppendUUID(dst []byte, hi, lo uint64) []byte {
	at := len(dst)
	dst = append(dst, "00000000-0000-0000-0000-000000000000"...)
	putUUID(dst[at:], hi, lo)
	return dst
}

// putUUID writes the digits between the dashes.
func putUUID(b []byte, hi, lo uint64) {
	le := binary.LittleEndian
	b = b[:UUIDLen]
	le.PutUint64(b, formatEightHex(hi>>32))
	c, d := formatEightHex(hi&0xffffffff), formatEightHex(lo>>32)
	le.PutUint32(b[9:], uint32(c))
	le.PutUint32(b[14:], uint32(c>>32))
	le.PutUint32(b[19:], uint32(d))
	le.PutUint32(b[24:], uint32(d>>32))
	le.PutUint64(b[28:], formatEightHex(lo&0xffffffff))
}

const ones = 0x0101010101010101

// parseEightHex parses eight hexadecimal digits, the first in the lowest byte. It formats the result again and compares
// it with x; bad is non-zero if they differ.
func parseEightHex(x uint64) (n, bad uint64) {
	v := x&(0x0f*ones) + 9*(x>>6&ones)
	bad = hexDigits(v) ^ x | v&(0xf0*ones)
	v = (v<<4 | v>>8) & 0x00ff00ff00ff00ff
	v = (v<<8 | v>>16) & 0x0000ffff0000ffff
	return (v<<16 | v>>32) & 0xffffffff, bad
}

// formatEightHex formats 32 bits with the first digit in the lowest byte.
func formatEightHex(n uint64) uint64 {
	v := (n>>16 | n<<32) & 0x0000ffff0000ffff
	v = (v>>8 | v<<16) & 0x00ff00ff00ff00ff
	v = (v>>4 | v<<8) & (0x0f * ones)
	return hexDigits(v)
}

// hexDigits turns bytes below 16 into digits.
func hexDigits(v uint64) uint64 { return v + '0'*ones + ('a'-'0'-10)*((v+6*ones)>>4&ones) }

// UUIDsOf converts a flat string vector to UUIDs, or returns nil unless all values are canonical UUIDs. The result
// shares v's validity.
func UUIDsOf(v *Vector) *Vector {
	if v.Enc != Flat || v.Type.Kind != schema.Varchar || v.Len == 0 {
		return nil
	}

	var out *Vector
	for i := range v.Len {
		if v.Valid != nil && v.Valid[i] == 0 {
			continue
		}
		hi, lo, ok := ParseUUID(v.Data[v.Off[i]:v.Off[i+1]])
		if !ok {
			return nil
		}
		if out == nil { // allocate lazily: most columns fail on the first row
			out = &Vector{Type: v.Type, Enc: UUIDs, Len: v.Len, Valid: v.Valid, W: make([]decimal.Int128, v.Len)}
		}
		out.W[i] = decimal.Int128{Hi: int64(hi), Lo: lo}
	}
	return out
}

// FormatUUIDs writes the flat form of v to into, reusing its buffers, and returns into.
func (v *Vector) FormatUUIDs(into *Vector) *Vector {
	off, data := into.Off, into.Data
	if cap(off) <= v.Len {
		off = make([]uint32, v.Len+1)
	}
	if cap(data) < v.Len*UUIDLen {
		data = make([]byte, v.Len*UUIDLen)
	}

	off, data = off[:v.Len+1], data[:v.Len*UUIDLen]
	for i := range off {
		off[i] = uint32(i * UUIDLen)
	}
	if haveSIMD && v.Len > 0 {
		formatUUIDsAVX2(&data[0], &v.W[:v.Len][0], v.Len, &canonicalUUID)
	} else {
		for i, w := range v.W[:v.Len] {
			AppendUUID(data[:i*UUIDLen], uint64(w.Hi), w.Lo)
		}
	}
	*into = Vector{Type: v.Type, Len: v.Len, Valid: v.Valid, Off: off, Data: data}
	return into
}

// uuidLayout tells vector code how each character of a UUID's text comes from the 16 bytes of a decimal.Int128.
type uuidLayout struct {
	pick   [UUIDLen]byte // the byte that holds the digit; 0x80 yields the digit 0
	high   [UUIDLen]byte // 0x80 if the digit is the upper half of that byte
	less   [UUIDLen]byte // subtracted from the character, to make a dash of a 0
	digits [16]byte
}

var canonicalUUID = func() (l uuidLayout) {
	copy(l.digits[:], "0123456789abcdef")
	digit := byte(0)
	for i, c := range AppendUUID(nil, 0, 0) {
		if c == '-' {
			l.pick[i], l.less[i] = 0x80, '0'-'-'
			continue
		}
		l.pick[i], l.high[i] = digit/2^7, ^digit<<7 // both words are little-endian
		digit++
	}
	return l
}()
