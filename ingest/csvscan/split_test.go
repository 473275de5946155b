package csvscan

import (
	"math/bits"
	"math/rand/v2"
	"slices"
	"testing"
)

func TestSplitFieldsMatchesScalar(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	for range 5000 {
		words, n := make([]uint64, 1+r.IntN(4)), 0
		for i := range words {
			words[i] = []uint64{0, 1<<64 - 1, r.Uint64(), r.Uint64() & r.Uint64() & r.Uint64()}[r.IntN(4)]
			n += bits.OnesCount64(words[i])
		}

		got, want := make([]Field, n+2*splitSlack), make([]Field, n+2*splitSlack)
		splitFields(got, words, 640, 600)
		splitScalar(want, words, 640, 600)
		if clear(got[n : n+splitSlack]); !slices.Equal(got, want) {
			t.Fatalf("%x: %v, want %v", words, got, want)
		}
	}
}
