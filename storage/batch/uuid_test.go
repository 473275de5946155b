package batch_test

import (
	"encoding/hex"
	"fmt"
	"strings"
	"testing"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/decimal"
	"github.com/assaydb/assay/storage/schema"
	"pgregory.net/rapid"
)

// parseUUID is the scalar twin of ParseUUID.
func parseUUID(s string) (string, bool) {
	parts := strings.Split(s, "-")
	if len(parts) != 5 || len(parts[0]) != 8 || len(parts[1]) != 4 || len(parts[2]) != 4 || len(parts[3]) != 4 ||
		len(parts[4]) != 12 {
		return "", false
	}
	b, err := hex.DecodeString(strings.Join(parts, ""))
	return string(b), err == nil && strings.ToLower(s) == s
}

func TestUUID(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		text := batch.AppendUUID([]byte("x"), rapid.Uint64().Draw(t, "hi"), rapid.Uint64().Draw(t, "lo"))[1:]
		if rapid.Bool().Draw(t, "spoil") {
			text[rapid.IntRange(0, len(text)-1).Draw(t, "at")] = rapid.SampledFrom([]byte("0f-gGF/:`@\x00\xff\xb0")).
				Draw(t, "with")
		}

		want, valid := parseUUID(string(text))
		hi, lo, ok := batch.ParseUUID(text)
		if ok != valid {
			t.Fatalf("%q: a UUID %v, want %v", text, ok, valid)
		}
		if ok && fmt.Sprintf("%016x%016x", hi, lo) != hex.EncodeToString([]byte(want)) {
			t.Fatalf("%q is read as %x %x", text, hi, lo)
		}
		if ok && string(batch.AppendUUID(nil, hi, lo)) != string(text) {
			t.Fatalf("%q comes back as %q", text, batch.AppendUUID(nil, hi, lo))
		}
	})
	if _, _, ok := batch.ParseUUID(nil); ok {
		t.Error("nothing is a UUID")
	}
}

// A column is formatted by other code than a single value, which is its scalar twin.
func TestFormatIdentifierColumns(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		prefix := rapid.SampledFrom([]string{"", "P", "ORD/2025/"}).Draw(t, "prefix")
		d := &batch.Digits{Prefix: prefix, Width: rapid.IntRange(1, 16).Draw(t, "width")}
		rows := rapid.IntRange(0, 9).Draw(t, "rows")
		uuids := &batch.Vector{Type: schema.TypeVarchar, Enc: batch.UUIDs, Len: rows}
		numbers := &batch.Vector{Type: schema.TypeVarchar, Enc: batch.Numbered, Len: rows, Digits: d}
		for range rows {
			hi, lo := rapid.Int64().Draw(t, "hi"), rapid.Uint64().Draw(t, "lo")
			uuids.W = append(uuids.W, decimal.Int128{Hi: hi, Lo: lo})
			numbers.N = append(numbers.N, uint32(int64(uint32(lo))%decimal.Pow10Int64[d.Width]))
		}
		for _, v := range []*batch.Vector{uuids, numbers} {
			for i, flat := 0, v.Flatten(); i < rows; i++ {
				if got, want := string(flat.Bytes(i)), string(v.Bytes(i)); got != want {
					t.Fatalf("row %d is %q, not %q", i, got, want)
				}
			}
		}
	})
}

func BenchmarkParseUUID(b *testing.B) {
	text := batch.AppendUUID(nil, 0x0123456789abcdef, 0xfedcba9876543210)
	b.SetBytes(int64(len(text)))
	for b.Loop() {
		batch.ParseUUID(text)
	}
}

func BenchmarkAppendUUID(b *testing.B) {
	var text []byte
	b.SetBytes(batch.UUIDLen)
	for b.Loop() {
		text = batch.AppendUUID(text[:0], 0x0123456789abcdef, 0xfedcba9876543210)
	}
}
