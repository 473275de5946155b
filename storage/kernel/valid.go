package kernel

import (
	"bytes"
	"encoding/binary"
)

// MergeValid writes the AND of two validity masks to dst and returns it. A nil mask means no NULLs.
func MergeValid(dst, a, b []byte) []byte {
	switch {
	case a == nil && b == nil:
		return nil
	case a == nil:
		return append(dst[:0], b...)
	case b == nil:
		return append(dst[:0], a...)
	}

	dst = append(dst[:0], a...)
	b = b[:len(dst)]
	i := 0
	for ; i+8 <= len(dst); i += 8 {
		binary.LittleEndian.PutUint64(dst[i:], binary.LittleEndian.Uint64(dst[i:])&binary.LittleEndian.Uint64(b[i:]))
	}
	for ; i < len(dst); i++ {
		dst[i] &= b[i]
	}
	return dst
}

// AllValid reports whether every byte is 1.
func AllValid(valid []byte) bool { return bytes.IndexByte(valid, 0) < 0 }
