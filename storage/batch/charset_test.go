package batch_test

import (
	"bytes"
	"testing"

	"github.com/assaydb/assay/storage/batch"
)

func TestIsASCIISeesEveryByte(t *testing.T) {
	for n := range 80 {
		text := bytes.Repeat([]byte{0x7f}, n)
		if !batch.IsASCII(text) {
			t.Errorf("%d bytes of ASCII are rejected", n)
		}
		for i := range text {
			if text[i] = 0x80; batch.IsASCII(text) {
				t.Errorf("byte %d of %d is overlooked", i, n)
			}
			text[i] = 0x7f
		}
	}
}
