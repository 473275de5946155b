package kernel_test

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/assaydb/assay/storage/kernel"
	"pgregory.net/rapid"
)

// TestFinder compares with a row-by-row search. A small alphabet causes many hits, some across rows.
func TestFinder(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		rng := rand.New(rand.NewPCG(rapid.Uint64().Draw(t, "seed"), 1))
		letters := rapid.SampledFrom([]string{"a", "ab", "ab/", "abcdefg/ 0"}).Draw(t, "letters")
		text := func(most int) []byte {
			b := make([]byte, rng.IntN(most+1))
			for i := range b {
				b[i] = letters[rng.IntN(len(letters))]
			}
			return b
		}
		most, needle := rapid.SampledFrom([]int{0, 3, 40, 300}).Draw(t, "longest"), text(12)
		data, off := text(5), []uint32{}
		off = append(off, uint32(len(data)))
		var inside, before []int32
		for i := range int32(rapid.IntRange(0, 300).Draw(t, "texts")) {
			s := text(most)
			data = append(data, s...)
			off = append(off, uint32(len(data)))
			if bytes.Contains(s, needle) {
				inside = append(inside, i)
			}
			if bytes.HasPrefix(s, needle) {
				before = append(before, i)
			}
		}

		data = append(data, text(5)...)
		if got := kernel.SelectPrefix(nil, data, off, needle); !slices.Equal(got, before) {
			t.Fatalf("%q begins rows %v, not %v", needle, before, got)
		}
		if len(needle) == 0 {
			return
		}
		if got := kernel.NewFinder(needle).Select(nil, data, off); !slices.Equal(got, inside) {
			t.Fatalf("%q is in rows %v, not %v", needle, inside, got)
		}
	})
}

func BenchmarkFinding(b *testing.B) {
	var data []byte
	off := []uint32{0}
	for i := range 8192 {
		data = fmt.Appendf(data, "/lab/%s/p%d",
			[]string{"results", "orders", "trend", "report", "audit", "stock"}[i*7919%97%6], i)
		off = append(off, uint32(len(data)))
	}

	dst := make([]int32, 0, 8192)
	b.Run("contains", func(b *testing.B) {
		f := kernel.NewFinder([]byte("/trend/"))
		b.SetBytes(int64(len(data)))
		for b.Loop() {
			f.Select(dst, data, off)
		}
	})
	b.Run("prefix", func(b *testing.B) {
		b.SetBytes(int64(len(data)))
		for b.Loop() {
			kernel.SelectPrefix(dst, data, off, []byte("/lab/tr"))
		}
	})
}
