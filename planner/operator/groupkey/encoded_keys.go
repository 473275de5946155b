package groupkey

import (
	"encoding/binary"
	"math"
	"math/bits"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/decimal"
	"github.com/assaydb/assay/storage/kernel/intern"
	"github.com/assaydb/assay/storage/schema"
)

// Keys that fit no other representation are encoded as byte strings. Each column is a tag byte and a payload. The tag
// is 0 for NULL, 255 if a uvarint length follows, and otherwise the payload length plus one. Integers are zigzag
// encoded, little-endian, without leading zeros:
//
//	('ab', NULL, 3)  ->  03 61 62 | 00 | 02 06
//
// Equal keys have equal encodings: -0 is 0, and all NaNs are the same.

func appendKey(dst []byte, v *batch.Vector, row int) []byte {
	if v.IsNull(row) {
		return append(dst, 0)
	}
	switch v.Type.Class() {
	case schema.ClassBytes:
		return appendKeyText(dst, v.Bytes(row))
	case schema.ClassInt128:
		return appendKeyText(dst, appendInt128(nil, v.Int128(row)))
	}
	return appendKeyNumber(dst, bits64(v, row))
}

func appendKeyText(dst, b []byte) []byte {
	if len(b) < 254 {
		dst = append(dst, byte(len(b)+1))
	} else {
		dst = binary.AppendUvarint(append(dst, 255), uint64(len(b)))
	}
	return append(dst, b...)
}

func appendKeyNumber(dst []byte, x int64) []byte {
	u := uint64(x<<1) ^ uint64(x>>63)
	n := (bits.Len64(u) + 7) / 8
	dst = append(dst, byte(n+1))
	for range n {
		dst = append(dst, byte(u))
		u >>= 8
	}
	return dst
}

func appendInt128(dst []byte, w decimal.Int128) []byte {
	return binary.LittleEndian.AppendUint64(binary.LittleEndian.AppendUint64(dst, w.Lo), uint64(w.Hi))
}

// eachColumn calls f with the payload of each column of an encoded key, nil for NULL.
func eachColumn(b []byte, f func(column int, payload []byte)) {
	for i := 0; len(b) > 0; i++ {
		tag := b[0]
		b = b[1:]
		if tag == 0 {
			f(i, nil)
			continue
		}

		n := int(tag) - 1
		if tag == 255 {
			u, w := binary.Uvarint(b)
			n, b = int(u), b[w:]
		}
		f(i, b[:n:n])
		b = b[n:]
	}
}

func keyNumber(payload []byte) int64 {
	var u uint64
	for i, c := range payload {
		u |= uint64(c) << (8 * i)
	}
	return int64(u>>1) ^ -int64(u&1)
}

func isNumber(t schema.Type) bool {
	c := t.Class()
	return c == schema.ClassInt64 || c == schema.ClassFloat64
}

// keySeed is the initial hash of a multi-column key.
const keySeed = 0x8ebc6af09c88c6e3

// mixHash adds the hash of one more column.
func mixHash(h, column uint64) uint64 {
	hi, lo := bits.Mul64(h^0xa0761d6478bd642f, column^0xe7037ed1a0b428db)
	return hi ^ lo
}

// hashEncoded hashes an encoded key. It must agree with packedKeys.hash.
func hashEncoded(types []schema.Type, key []byte) uint64 {
	h := uint64(keySeed)
	eachColumn(key, func(i int, payload []byte) {
		switch {
		case payload == nil:
			h = mixHash(h, 0)
		case isNumber(types[i]):
			h = mixHash(h, intern.Number(keyNumber(payload)).Hash())
		default:
			h = mixHash(h, intern.KeyOf(payload).Hash())
		}
	})
	return h
}

func emitEncoded(out []*batch.Builder, types []schema.Type, key []byte) {
	eachColumn(key, func(i int, payload []byte) {
		switch {
		case payload == nil:
			out[i].Null()
		case isNumber(types[i]):
			emitNumber(out[i], types[i], keyNumber(payload))
		default:
			emitText(out[i], types[i], payload)
		}
	})
}

func emitNumber(out *batch.Builder, t schema.Type, x int64) {
	if t.Class() == schema.ClassFloat64 {
		out.Float64(math.Float64frombits(uint64(x)))
		return
	}
	out.Int64(x)
}

func emitText(out *batch.Builder, t schema.Type, b []byte) {
	if t.Class() == schema.ClassInt128 {
		out.Int128(decimal.Int128{Lo: binary.LittleEndian.Uint64(b), Hi: int64(binary.LittleEndian.Uint64(b[8:]))})
		return
	}
	out.Bytes(b)
}

// emitKey appends an interned value; the zero Key is NULL.
func emitKey(out *batch.Builder, t schema.Type, ids *intern.Table, id uint32) {
	k := ids.Key(id)
	switch {
	case k == intern.Key{}:
		out.Null()
	case isNumber(t):
		emitNumber(out, t, int64(k[0]))
	default:
		var buf [16]byte
		emitText(out, t, ids.Text(id, &buf))
	}
}

// bits64 returns a 64-bit integer or double as a bit pattern that is the same for equal values.
func bits64(v *batch.Vector, row int) int64 {
	if v.Type.Class() == schema.ClassFloat64 {
		return doubleBits(v.Float64(row))
	}
	return v.Int64(row)
}

func doubleBits(f float64) int64 {
	switch {
	case f == 0:
		return 0
	case f != f:
		return int64(math.Float64bits(math.NaN()))
	}
	return int64(math.Float64bits(f))
}
