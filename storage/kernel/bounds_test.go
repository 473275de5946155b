package kernel_test

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/assaydb/assay/storage/kernel"
)

func TestBounds(t *testing.T) {
	rng := rand.New(rand.NewPCG(3, 1))
	for range 2000 {
		wide := make([]int64, 1+rng.IntN(100))
		narrow, shift := make([]uint32, len(wide)), rng.UintN(64)
		for i := range wide {
			wide[i], narrow[i] = int64(rng.Uint64())>>shift, rng.Uint32()>>(shift/2)
		}
		if lo, hi := kernel.Bounds(wide); lo != slices.Min(wide) || hi != slices.Max(wide) {
			t.Fatalf("%v: from %d to %d", wide, lo, hi)
		}
		if lo, hi := kernel.Bounds(narrow); lo != int64(slices.Min(narrow)) || hi != int64(slices.Max(narrow)) {
			t.Fatalf("%v: from %d to %d", narrow, lo, hi)
		}
	}
	if lo, hi := kernel.Bounds([]int64{}); lo <= hi {
		t.Errorf("no values lie from %d to %d", lo, hi)
	}
}

// Sparse and dense selections take different paths.
func TestRowSetsAgreeWithMarks(t *testing.T) {
	rng := rand.New(rand.NewPCG(3, 2))
	for range 400 {
		n := 1 + rng.IntN([]int{40, 1500, 8192, 9000}[rng.IntN(4)])
		inAll, inPart := []float64{0.02, 0.5, 1}[rng.IntN(3)], []float64{0.01, 0.5, 0.99}[rng.IntN(3)]
		all, part, rest, valid := []int32{}, []int32{}, []int32{}, make([]byte, n)
		for row := range int32(n) {
			switch {
			case rng.Float64() >= inAll:
			case rng.Float64() < inPart:
				all, part, valid[row] = append(all, row), append(part, row), 1
			default:
				all, rest = append(all, row), append(rest, row)
			}
		}

		if got := kernel.Union(nil, part, rest); !slices.Equal(got, all) {
			t.Fatalf("the union of %d and %d rows has %d", len(part), len(rest), len(got))
		}
		if inAll == 1 {
			all = nil
		}
		if got := kernel.Subtract(nil, all, part, n); !slices.Equal(got, rest) {
			t.Fatalf("%d rows remain, want %d", len(got), len(rest))
		}
		if got := kernel.SelectNull(nil, valid, all); !slices.Equal(got, rest) {
			t.Fatalf("%d rows are NULL, want %d", len(got), len(rest))
		}
	}
}

func TestCheckCodes(t *testing.T) {
	for n := range 100 {
		codes := make([]int32, n)
		if err := kernel.CheckCodes(codes, min(n, 1)); err != nil {
			t.Fatal(err)
		}
		for i := range codes {
			for code, valid := range map[int32]bool{6: true, 7: false, -1: false} {
				if codes[i] = code; (kernel.CheckCodes(codes, 7) == nil) != valid {
					t.Fatalf("code %d in row %d of %d", code, i, n)
				}
			}
			codes[i] = 0
		}
	}
}
