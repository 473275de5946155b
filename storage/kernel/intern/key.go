package intern

import (
	"encoding/binary"
	"math/bits"

	"github.com/assaydb/assay/storage/batch"
	"github.com/zeebo/xxh3"
)

// Key is a text in 16 bytes. A text of up to MaxInline bytes is stored inline, with its length plus one in the last
// byte: "HB" is {0x4248, 3<<56}. A longer text is {hash, longMark | arena reference}. The zero Key is NULL.
type Key [2]uint64

// MaxInline is the length of the longest inline text.
const MaxInline = 15

const longMark = uint64(0xff) << 56

// Long reports whether the text is stored out of line.
func (k Key) Long() bool { return k[1] >= longMark }

// Pack returns the words of the Key of a text of up to MaxInline bytes. Unlike an array they stay in registers.
func Pack(b []byte) (head, tail uint64) {
	switch n := len(b); {
	case n >= 8:
		head = binary.LittleEndian.Uint64(b)
		if n > 8 {
			tail = binary.LittleEndian.Uint64(b[n-8:]) >> (8 * uint(16-n))
		}
	case n >= 4:
		head = uint64(binary.LittleEndian.Uint32(b)) | uint64(binary.LittleEndian.Uint32(b[n-4:]))<<(8*uint(n-4))
	default:
		for i, c := range b {
			head |= uint64(c) << (8 * i)
		}
	}
	tail |= uint64(len(b)+1) << 56
	return head, tail
}

// Hash depends only on the text. It is wyhash's multiply-and-fold for an inline text or a UUID, and XXH3 otherwise.
func (k Key) Hash() uint64 {
	if k.Long() {
		return k[0]
	}
	return HashPair(k[0], k[1])
}

// HashPair is the hash of a packed text.
func HashPair(x, y uint64) uint64 {
	hi, lo := bits.Mul64(x^0xa0761d6478bd642f, y^0xe7037ed1a0b428db)
	hi, lo = bits.Mul64(hi^lo^0x8ebc6af09c88c6e3, x^0x589965cc75374cc3)
	return hi ^ lo
}

// KeyOf returns the key of a text. Long texts with the same hash have the same key.
func KeyOf(b []byte) Key {
	if len(b) <= MaxInline {
		head, tail := Pack(b)
		return Key{head, tail}
	}
	if len(b) == batch.UUIDLen {
		if hi, lo, ok := batch.ParseUUID(b); ok {
			return Key{HashUUID(hi, lo), longMark}
		}
	}
	return Key{xxh3.Hash(b), longMark}
}

// HashUUID hashes a UUID given as two words.
func HashUUID(hi, lo uint64) uint64 { return HashPair(hi, lo) }

// KeysOf writes the keys of the listed rows (nil means all) of a flat text column to dst. NULL rows get arbitrary keys.
func KeysOf(dst []Key, v *batch.Vector, rows []int32) {
	data, off := v.Data, v.Off
	for i := range dst {
		row := i
		if rows != nil {
			row = int(rows[i])
		}

		lo, hi := off[row], off[row+1]
		if n := hi - lo; n <= MaxInline && int(lo)+16 <= len(data) { // masking spares a branch on the length
			b, mask := (*[16]byte)(data[lo:]), &textMasks[n]
			dst[i][0] = binary.LittleEndian.Uint64(b[:]) & mask[0]
			dst[i][1] = binary.LittleEndian.Uint64(b[8:])&mask[1] | uint64(n+1)<<56
			continue
		}
		dst[i] = KeyOf(data[lo:hi])
	}
}

// Number returns the key of the eight bytes of x.
func Number(x int64) Key { return Key{uint64(x), 9 << 56} }

// HashNumber returns the hash of Number(x).
func HashNumber(x uint64) uint64 { return HashPair(x, 9<<56) }

// AppendText appends the text of an inline key.
func (k Key) AppendText(dst []byte) []byte {
	var b [16]byte
	binary.LittleEndian.PutUint64(b[:], k[0])
	binary.LittleEndian.PutUint64(b[8:], k[1])
	return append(dst, b[:k[1]>>56-1]...)
}
