package kernel

import "encoding/binary"

// EqualText sets dst[i] to 1 if data[off[i]:off[i+1]] equals s and to 0 otherwise, or the reverse if negate is set.
// Identifiers share their length and prefix, so their last bytes are tested first.
func EqualText(dst []int64, off []uint32, data, s []byte, negate bool) {
	var last [8]byte
	n := copy(last[8-min(len(s), 8):], s[max(len(s)-8, 0):])
	want, mask := binary.BigEndian.Uint64(last[:]), uint64(1)<<(8*n)-1

	flip := b2i(negate)
	Fill(dst, flip)
	for i := range dst {
		if end := off[i+1]; end < 8 || binary.BigEndian.Uint64(data[end-8:end])&mask == want {
			dst[i] = b2i(string(data[off[i]:end]) == string(s)) ^ flip
		}
	}
}
