package kernel_test

import (
	"math/rand/v2"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/assaydb/assay/storage/kernel"
)

// drawCodes returns a table, and codes of it that come in runs of some length.
func drawCodes(r *rand.Rand, entries int) (table, codes []int32) {
	for range entries {
		table = append(table, int32(r.Uint32()))
	}
	for n, run := r.IntN(200), 1+r.IntN(20); len(codes) < n; {
		codes = append(codes, slices.Repeat([]int32{r.Int32N(int32(entries))}, 1+r.IntN(run))...)
	}
	return table, codes
}

func TestTranslateInPlace(t *testing.T) {
	check(t, func(t *rapid.T, r *rand.Rand) {
		table, codes := drawCodes(r, 1+r.IntN(40))
		got := slices.Clone(codes)
		kernel.Translate(got, table, got)
		for i, code := range codes {
			if got[i] != table[code] {
				t.Fatalf("row %d: code %d of %d became %d, not %d", i, code, len(table), got[i], table[code])
			}
		}
	})
}

func TestPackKeepsOtherBitsAndSkipsNulls(t *testing.T) {
	check(t, func(t *rapid.T, r *rand.Rand) {
		table, codes := drawCodes(r, len(kernel.SmallTable{}))
		shift, nulls := uint(r.IntN(65)), r.IntN(2) == 0
		var got, want []uint64
		var valid []byte
		for _, code := range codes {
			before, entry := r.Uint64()&r.Uint64(), uint64(uint32(table[code]))
			if nulls {
				valid = append(valid, byte(r.IntN(2)))
				entry *= uint64(valid[len(valid)-1])
			}
			got, want = append(got, before), append(want, before|entry<<shift)
		}
		if (*kernel.SmallTable)(table).Pack(got, codes, valid, shift); !slices.Equal(got, want) {
			t.Fatalf("shift %d: %x, not %x", shift, got, want)
		}
	})
}

func TestAppendChanges(t *testing.T) {
	check(t, func(t *rapid.T, r *rand.Rand) {
		_, codes := drawCodes(r, 3)
		codes = append(codes, 0)
		lo, want := 1+r.IntN(len(codes)), []int32{-1}
		for i := lo; i < len(codes); i++ {
			if codes[i] != codes[i-1] {
				want = append(want, int32(i))
			}
		}
		if got := kernel.AppendChanges([]int32{-1}, codes, lo); !slices.Equal(got, want) {
			t.Fatalf("%v from %d: %v, not %v", codes, lo, got, want)
		}
	})
}
