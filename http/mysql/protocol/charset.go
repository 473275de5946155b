package protocol

import (
	"slices"
	"unicode/utf8"

	"golang.org/x/text/encoding/charmap"

	"github.com/assaydb/assay/storage/batch"
)

// Charset is an encoding of text on the wire.
type Charset bool

// MySQL's latin1 is Windows-1252, with its five unassigned bytes standing for the code points of the same number.
const (
	UTF8   Charset = false
	Latin1 Charset = true
)

func charsetOf(collation uint64) Charset {
	return Charset(slices.Contains([]uint64{5, 8, 15, 31, latin1Bin, 48, 49, 94}, collation))
}

func (c Charset) collation() uint64 {
	if c == Latin1 {
		return latin1Bin
	}
	return utf8mb4Bin
}

// Decode returns a client's text as UTF-8.
func (c Charset) Decode(text string) string {
	if c == UTF8 {
		return text
	}
	out := make([]byte, 0, len(text))
	for _, b := range []byte(text) {
		out = utf8.AppendRune(out, latin1Rune(b))
	}
	return string(out)
}

func (c Charset) encode(text string) string {
	if c == UTF8 {
		return text
	}
	out, _ := appendLatin1(nil, []byte(text))
	return string(out)
}

func latin1Rune(b byte) rune {
	if r := charmap.Windows1252.DecodeByte(b); r != utf8.RuneError {
		return r
	}
	return rune(b)
}

// appendLatin1 writes ? for a character that latin1 lacks, as MySQL does.
func appendLatin1(dst, text []byte) (_ []byte, lossy bool) {
	for _, r := range string(text) {
		if latin1Rune(byte(r)) == r {
			dst = append(dst, byte(r))
		} else if b, ok := charmap.Windows1252.EncodeRune(r); ok {
			dst = append(dst, b)
		} else {
			dst, lossy = append(dst, '?'), true
		}
	}
	return dst, lossy
}

func (w *RowWriter) latin1Encoder() encoder {
	var text []byte
	return func(dst []byte, v *batch.Vector, k int) []byte {
		var lossy bool
		text, lossy = appendLatin1(text[:0], v.Data[v.Off[k]:v.Off[k+1]])
		w.Lossy = w.Lossy || lossy
		return appendText(dst, text)
	}
}
