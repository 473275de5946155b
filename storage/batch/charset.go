package batch

import (
	"encoding/binary"

	"github.com/segmentio/asm/utf8"
)

// IsASCII reports whether no byte of b has its top bit set.
func IsASCII(b []byte) bool {
	high := uint64(0)
	for word := binary.LittleEndian; len(b) >= 32; b = b[32:] {
		high |= word.Uint64(b) | word.Uint64(b[8:]) | word.Uint64(b[16:]) | word.Uint64(b[24:])
	}
	for len(b) >= 8 {
		high |= binary.LittleEndian.Uint64(b)
		b = b[8:]
	}
	for _, c := range b {
		high |= uint64(c)
	}
	return high&0x8080_8080_8080_8080 == 0
}

// IsUTF8 is utf8.Valid with vector instructions. It is several times as fast on long text that is not ASCII.
func IsUTF8(b []byte) bool { return utf8.Valid(b) }
