package intern_test

import (
	"bytes"
	"slices"
	"testing"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/kernel/intern"
)

// roundTrip packs a text into a Key and into Spans of several widths, and reads it back.
func roundTrip(t *testing.T, text []byte) {
	key, bulk := intern.KeyOf(text), make([]intern.Key, 1)
	intern.KeysOf(bulk, &batch.Vector{Len: 1, Off: []uint32{0, uint32(len(text))}, Data: text}, nil)
	if bulk[0] != key || key == (intern.Key{}) || key.Long() != (len(text) > intern.MaxInline) {
		t.Fatalf("%q has the key %x alone and %x in a column", text, key, bulk[0])
	}
	if !key.Long() && !bytes.Equal(key.AppendText(nil), text) {
		t.Fatalf("%q became %q", text, key.AppendText(nil))
	}

	spans := []intern.Span{{Words: 1, Digits: &batch.Digits{Width: 8}}, {Words: intern.MaxSpanWords}}
	for words := range 6 {
		spans = append(spans, intern.Span{Words: words + 1})
	}
	for _, span := range spans {
		row, padded := make([]uint64, span.Words), make([]uint64, span.Words)
		var arena intern.Arena
		put(span, row, text, 0, &arena)
		put(span, padded, text, 8*span.Words, &intern.Arena{})
		if got := textOf(span, row, &arena); got != string(text) || !slices.Equal(row, padded) {
			t.Fatalf("%q became %q; its words are %x and %x", text, got, row, padded)
		}
	}
}

// put stores a text that is followed by some other bytes in its vector.
func put(s intern.Span, row []uint64, text []byte, padding int, arena *intern.Arena) {
	data := slices.Concat(text, bytes.Repeat([]byte{0xff}, padding))
	if s.Put(row, len(row), &batch.Vector{Len: 1, Off: []uint32{0, uint32(len(text))}, Data: data}, []int32{0}) {
		s.Store(row, text, arena)
	}
}

func textOf(s intern.Span, row []uint64, arena *intern.Arena) string {
	return string(s.AppendTexts(nil, []uint32{0}, row, len(row), []int32{0}, arena))
}

// TestPackedTextsRoundTrip sets every bit, and the bytes that serve as marks, at every position of every length.
func TestPackedTextsRoundTrip(t *testing.T) {
	uuid := append(batch.AppendUUID(nil, 0xfedcba9876543210, 1<<64-1), "-more"...)
	for _, base := range [][]byte{make([]byte, len(uuid)), bytes.Repeat([]byte{0xff}, len(uuid)), uuid} {
		for n := range len(base) + 1 {
			roundTrip(t, base[:n])
			for at := range n {
				for _, c := range []byte{0, 1, 2, 4, 8, 16, 32, 64, 128, 'F', 'f', 0xfe, 0xff} {
					text := bytes.Clone(base[:n])
					text[at] = c
					roundTrip(t, text)
				}
			}
		}
	}
}

func FuzzPackedTexts(f *testing.F) {
	f.Add([]byte("fifteen bytes\x00\x00"))
	f.Fuzz(roundTrip)
}
