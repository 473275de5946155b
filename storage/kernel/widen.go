package kernel

import "encoding/binary"

// NarrowCodes stores codes in width bytes each, 1 or 2, in the machine's byte order.
func NarrowCodes(codes []int32, width int) []byte {
	out, done := make([]byte, width*len(codes)), 0
	if blocks := len(codes) / 16; haveSIMD && blocks > 0 {
		narrowAVX2(&out[0], &codes[0], blocks, width)
		done = 16 * blocks
	}
	for i := done; i < len(codes); i++ {
		if width == 1 {
			out[i] = byte(codes[i])
		} else {
			binary.NativeEndian.PutUint16(out[2*i:], uint16(codes[i]))
		}
	}
	return out
}

// WidenCodes is the inverse of NarrowCodes. The lengths give the width.
func WidenCodes(dst []int32, narrow []byte) {
	width, done := len(narrow)/len(dst), 0
	if blocks := len(dst) / 32; haveSIMD && blocks > 0 {
		widenAVX2(&dst[0], &narrow[0], blocks, width)
		done = 32 * blocks
	}
	for i := done; i < len(dst); i++ {
		if width == 1 {
			dst[i] = int32(narrow[i])
		} else {
			dst[i] = int32(binary.NativeEndian.Uint16(narrow[2*i:]))
		}
	}
}
