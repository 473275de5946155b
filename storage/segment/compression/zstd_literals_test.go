package compression

import (
	"bytes"
	"math/rand/v2"
	"testing"
)

func TestLiteralFramesAreStandardZstd(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	var compressor RecordCompressor
	for _, alphabet := range []int{1, 2, 10, 250, 256} {
		for _, size := range []int{1, 11, 12, 40, 1000, zstdBlock, zstdBlock + 1, 3*zstdBlock - 7} {
			text := make([]byte, size)
			for i := range text {
				text[i] = byte(random.IntN(alphabet))
			}

			frame := compressor.CompressLiterals(nil, text)
			if got, err := Zstd.Decompress(nil, frame, size); err != nil || !bytes.Equal(got, text) {
				t.Errorf("%d bytes of %d values do not read back: %v", size, alphabet, err)
			}
			if alphabet == 10 && size >= 1000 && len(frame) > size/2 {
				t.Errorf("%d digits take %d bytes", size, len(frame))
			}
		}
	}
}
