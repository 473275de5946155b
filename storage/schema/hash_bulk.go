package schema

// HashInt64s stores the hashes of the first len(dst) ClassInt64 values.
func HashInt64s(dst []ColumnHash, values []int64) {
	for i, x := range values[:len(dst)] {
		dst[i] = hashWord(uint64(x), seedInt64)
	}
}

// HashTexts stores the hashes of the first len(dst) ClassBytes values: value i is data[off[i]:off[i+1]].
func HashTexts(dst []ColumnHash, off []uint32, data []byte) {
	from := off[0]
	for i, to := range off[1:][:len(dst)] {
		dst[i], from = HashBytes(data[from:to]), to
	}
}

// AddAll adds each of the hashes.
func (h *ColumnHash) AddAll(hashes []ColumnHash) {
	sum := *h
	for _, x := range hashes {
		sum.Add(x)
	}
	*h = sum
}
