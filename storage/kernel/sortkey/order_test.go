package sortkey_test

import (
	"cmp"
	"slices"
	"strings"
	"testing"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/kernel/sortkey"
	"github.com/assaydb/assay/storage/schema"
	"pgregory.net/rapid"
)

func TestOrderIsAStableSort(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		keys := rapid.SliceOf(rapid.Uint64()).Draw(t, "keys")
		want := make([]int32, len(keys))
		for i := range want {
			want[i] = int32(i)
		}
		slices.SortStableFunc(want, func(a, b int32) int { return cmp.Compare(keys[a], keys[b]) })
		if got := sortkey.Order(keys); !slices.Equal(got, want) {
			t.Fatalf("got %v, want %v", got, want)
		}
	})
}

// The texts agree in up to 24 bytes, and some differ only in trailing zero bytes.
func TestOrderTexts(t *testing.T) {
	piece := rapid.SampledFrom([]string{"MRN-0004", "MRN-0005", "\x00", "a", "ü"})
	rapid.Check(t, func(t *rapid.T) {
		var texts, got []string
		column := batch.NewBuilder(schema.TypeVarchar, 0)
		for _, pieces := range rapid.SliceOfN(rapid.SliceOfN(piece, 0, 4), 1, 200).Draw(t, "texts") {
			texts = append(texts, strings.Join(pieces, ""))
			column.Text(texts[len(texts)-1])
		}
		for _, row := range sortkey.OrderTexts(column.Finish()) {
			got = append(got, texts[row])
		}
		if slices.Sort(texts); !slices.Equal(got, texts) {
			t.Fatalf("got %q", got)
		}
	})
}
