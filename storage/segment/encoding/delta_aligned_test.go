package encoding

import (
	"slices"
	"testing"

	"github.com/parquet-go/parquet-go/encoding/delta"
	"pgregory.net/rapid"
)

func TestAlignedDeltasDecode(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		n := rapid.IntRange(0, 3*alignedBlock).Draw(t, "n")
		values := rapid.SliceOfN(rapid.Int64(), n, n).Draw(t, "values")
		if rapid.Bool().Draw(t, "ascending") {
			slices.Sort(values)
		}
		body := NewEncoder().EncodeAlignedDeltas(values)

		ours := make([]int64, n)
		if rest, err := DecodeDelta(ours, body); err != nil || len(rest) > 0 || !slices.Equal(ours, values) {
			t.Fatalf("decoded %v, and %d bytes remain: %v", ours, len(rest), err)
		}
		theirs, err := new(delta.BinaryPackedEncoding).DecodeInt64(nil, body)
		if err != nil || !slices.Equal(theirs, values) {
			t.Fatalf("parquet-go decoded %v: %v", theirs, err)
		}
	})
}
