package intern

import (
	"encoding/binary"

	"github.com/assaydb/assay/storage/batch"
)

// Span is the position of a text within a tuple. It generalizes Key to more words: a text that fits is stored inline,
// with its length plus one in the last byte. For a longer one, the first word is the hash and the last is longMark with
// an arena reference.
type Span struct{ At, Words int }

// A Span of UUIDSpan words stores a UUID as two words and UUIDMark, and other texts as usual.
const (
	UUIDSpan = 3
	UUIDMark = uint64(0xfe) << 56
)

// SpanWords is the maximum width of a Span, and MaxSpan the longest text that it stores inline.
const (
	SpanWords = 5
	MaxSpan   = 8*SpanWords - 1
)

func (s Span) last() int { return s.At + s.Words - 1 }

// PutSpan writes a text to the zeroed words of a Span. If it reports long, the caller must set the last word to an
// ExternalRef.
func PutSpan(words []uint64, b []byte) (long bool) {
	last := len(words) - 1
	if len(words) == UUIDSpan && len(b) == batch.UUIDLen {
		if hi, lo, ok := batch.ParseUUID(b); ok {
			words[0], words[1], words[2] = hi, lo, UUIDMark
			return false
		}
	}
	if len(b) <= MaxInline || len(b) > 8*last+7 {
		k := KeyOf(b)
		words[0] = k[0]
		if k.Long() {
			words[last] = longMark
			return true
		}
		words[1] |= k[1] << 8 >> 8
		words[last] |= k[1] >> 56 << 56
		return false
	}

	whole := len(b) / 8
	for i := range whole {
		words[i] = binary.LittleEndian.Uint64(b[8*i:])
	}

	if rest := uint(len(b) % 8); rest > 0 {
		words[whole] = binary.LittleEndian.Uint64(b[len(b)-8:]) >> (64 - 8*rest)
	}
	words[last] |= uint64(len(b)+1) << 56
	return false
}
