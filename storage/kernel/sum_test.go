package kernel_test

import (
	"math"
	"math/big"
	"math/rand/v2"
	"testing"

	"github.com/assaydb/assay/storage/kernel"
)

func TestSumIsExact(t *testing.T) {
	rng := rand.New(rand.NewPCG(3, 7))
	for round := range 2000 {
		values, want, shift := make([]int64, rng.IntN(300)), new(big.Int), rng.UintN(64)
		for i := range values {
			values[i] = [...]int64{int64(rng.Uint64()) >> shift, math.MaxInt64, math.MinInt64, -1}[rng.IntN(2)*round%4]
			want.Add(want, big.NewInt(values[i]))
		}
		if got := kernel.Sum(values).Big(); got.Cmp(want) != 0 {
			t.Fatalf("%v: %v, want %v", values, got, want)
		}
	}
}
