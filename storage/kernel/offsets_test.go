package kernel_test

import (
	"math/rand/v2"
	"testing"

	"pgregory.net/rapid"

	"github.com/assaydb/assay/storage/kernel"
)

func TestOffsetsKeepEveryValueOrRefuse(t *testing.T) {
	check(t, func(t *rapid.T, r *rand.Rand) {
		first, step := edges(r), []int64{1, 1000, 1_000_000}[r.IntN(3)]
		values := make([]int64, 2+r.IntN(200))
		var valid []byte
		for i := range values {
			values[i] = first + step*int64(min(i, 1))*[]int64{-1 << 31, 1<<31 - 1, int64(int32(r.Uint32()))}[r.IntN(3)]
		}
		if r.IntN(2) == 0 {
			valid = make([]byte, len(values))
			for i := range valid {
				if valid[i] = 1; i > 0 && r.IntN(3) == 0 {
					valid[i], values[i] = 0, edges(r)
				}
			}
		}
		spoiled := r.IntN(2) == 0
		if spoiled {
			values[r.IntN(len(values))] += []int64{1, -1, 64, 15625, step << 32, edges(r)}[r.IntN(6)]
		}

		o, ok := kernel.NarrowInts(values, valid)
		if !ok {
			if !spoiled {
				t.Fatalf("refused %v", values)
			}
			return
		}
		got := make([]int64, len(values))
		o.Widen(got)
		for i, want := range values {
			if (valid == nil || valid[i] == 1) && got[i] != want {
				t.Fatalf("row %d: %d became %d", i, want, got[i])
			}
		}
	})
}
