package intern_test

import (
	"bytes"
	"testing"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/kernel/intern"
)

// roundTrip packs a text into a Key and into a Span of every width, and reads it back.
func roundTrip(t *testing.T, text []byte) {
	key, bulk := intern.KeyOf(text), make([]intern.Key, 1)
	intern.KeysOf(bulk, &batch.Vector{Len: 1, Off: []uint32{0, uint32(len(text))}, Data: text}, nil)
	if bulk[0] != key || key == (intern.Key{}) || key.Long() != (len(text) > intern.MaxInline) {
		t.Fatalf("%q has the key %x alone and %x in a column", text, key, bulk[0])
	}
	if !key.Long() && !bytes.Equal(key.AppendText(nil), text) {
		t.Fatalf("%q became %q", text, key.AppendText(nil))
	}

	for words := 2; words <= intern.SpanWords; words++ {
		span, row, arena := intern.Span{At: 1, Words: words}, make([]uint64, 1+words), &intern.Arena{}
		if intern.PutSpan(row[1:], text) {
			row[words] = intern.ExternalRef(arena.Add(text))
		}
		table := intern.NewTuples(len(row), 0, []intern.Span{span})
		table.Intern([]uint32{0}, row, len(row), arena)
		if got := table.Text(0, span, new([8 * intern.SpanWords]byte)); !bytes.Equal(got, text) {
			t.Fatalf("%q became %q in %d words", text, got, words)
		}
	}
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
