package compression

// CompressLiterals appends a standard zstd frame that has Huffman codes and no matches. That suits random strings of
// few different characters, such as patient numbers. zstd's fastest level finds too few matches in them, and then
// stores the block as it is. src must not be empty.
func (p *RecordCompressor) CompressLiterals(dst, src []byte) []byte {
	noSequences := []byte{0}
	dst = appendFrameHeader(dst, len(src))
	for len(src) > 0 {
		block := src[:min(len(src), zstdBlock)]
		src = src[len(block):]
		start, last := len(dst), len(src) == 0

		var coded bool
		dst, coded = p.appendHuffmanBlock(dst, block, noSequences, last)
		if !coded || len(dst)-start >= len(block) { // decoders refuse a block that is larger than the window
			dst = append(appendBlockHeader(dst[:start], blockRaw, len(block), last), block...)
		}
	}
	return dst
}
