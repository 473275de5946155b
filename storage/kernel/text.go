package kernel

// EqualText sets dst[i] to 1 if data[off[i]:off[i+1]] equals s and to 0 otherwise, or the reverse if negate is set.
// Texts of a different length are rejected without reading their bytes.
func EqualText(dst []int64, off []uint32, data, s []byte, negate bool) {
	flip := b2i(negate)
	for i := range dst {
		dst[i] = b2i(string(data[off[i]:off[i+1]]) == string(s)) ^ flip
	}
}
