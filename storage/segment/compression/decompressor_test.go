package compression

import (
	"bytes"
	"encoding/binary"
	"strings"
	"testing"

	"github.com/parquet-go/parquet-go/format"

	"github.com/klauspost/compress/gzip"
	rawlz4 "github.com/pierrec/lz4/v4"
)

func lz4Block(t *testing.T, src []byte) []byte {
	t.Helper()
	dst := make([]byte, rawlz4.CompressBlockBound(len(src)))
	n, err := rawlz4.CompressBlock(src, dst, nil)
	if err != nil || n == 0 {
		t.Fatal(n, err)
	}
	return dst[:n]
}

// TestHadoopLZ4 covers Hadoop's framing with one and two blocks, and the bare block that some writers use.
func TestHadoopLZ4(t *testing.T) {
	text := []byte(strings.Repeat("lab results ", 100))
	frame := func(blocks ...[]byte) (out []byte) {
		for _, p := range blocks {
			b := lz4Block(t, p)
			out = binary.BigEndian.AppendUint32(out, uint32(len(p)))
			out = append(binary.BigEndian.AppendUint32(out, uint32(len(b))), b...)
		}
		return out
	}
	var u Decompressor
	for name, src := range map[string][]byte{
		"one": frame(text), "two": frame(text[:500], text[500:]), "bare": lz4Block(t, text),
	} {
		dst := make([]byte, len(text))
		if err := u.Decompress(format.Lz4, dst, src); err != nil || !bytes.Equal(dst, text) {
			t.Errorf("%s: %v", name, err)
		}
	}

	if err := u.Decompress(format.Lz4, make([]byte, len(text)+1), frame(text)); err == nil {
		t.Error("a block of another size was accepted")
	}
}

// TestDecompressIsBounded checks that pages larger or smaller than declared are rejected.
func TestDecompressIsBounded(t *testing.T) {
	var bomb bytes.Buffer
	w := gzip.NewWriter(&bomb)
	if _, err := w.Write(make([]byte, 10<<20)); err != nil {
		t.Fatal(err)
	}
	if err := w.Close(); err != nil {
		t.Fatal(err)
	}

	var u Decompressor
	for _, size := range []int{1000, 11 << 20} {
		if err := u.Decompress(format.Gzip, make([]byte, size), bomb.Bytes()); err == nil {
			t.Errorf("10 MiB were accepted as %d bytes", size)
		}
	}
}
