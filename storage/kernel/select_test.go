package kernel_test

import (
	"cmp"
	"math"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/assaydb/assay/storage/decimal"
	"github.com/assaydb/assay/storage/kernel"
	"pgregory.net/rapid"
)

// These sizes leave none, some or all of the rows to the scalar loops after the SIMD blocks.
var blockSizes = []int{0, 1, 7, 8, 31, 32, 33, 39, 40, 64, 100, 255, 256, 1000}

func TestSelectConstAgreesWithComparing(t *testing.T) {
	check(t, func(t *rapid.T, r *rand.Rand) {
		a := ints(r, blockSizes[r.IntN(len(blockSizes))])
		u := make([]uint64, len(a))
		for i, x := range a {
			u[i] = uint64(x)
		}

		c := edges(r)
		before := []int32{7, 9}
		for _, op := range ops {
			want, wantU := slices.Clone(before), slices.Clone(before)
			for i, x := range a {
				if op.Holds(cmp.Compare(x, c)) {
					want = append(want, int32(i))
				}
				if op.Holds(cmp.Compare(uint64(x), uint64(c))) {
					wantU = append(wantU, int32(i))
				}
			}

			if got := kernel.SelectConst(op, slices.Clone(before), a, c, nil); !slices.Equal(got, want) {
				t.Fatalf("%v %d of %v: %v, not %v", op, c, a, got, want)
			}
			if got := kernel.SelectConst(op, slices.Clone(before), u, uint64(c), nil); !slices.Equal(got, wantU) {
				t.Fatalf("unsigned %v %d of %v: %v, not %v", op, uint64(c), u, got, wantU)
			}
		}
	})
}

func TestSelectCodeAgreesWithTheTable(t *testing.T) {
	check(t, func(t *rapid.T, r *rand.Rand) {
		n := blockSizes[r.IntN(len(blockSizes))]
		table := tableOf(r)
		codes, valid := make([]int32, n), make([]byte, n+r.IntN(3))
		for i := range codes {
			codes[i], valid[i] = int32(r.IntN(len(table))), byte(r.IntN(2))
		}

		var hit, both []int32
		for i, c := range codes {
			if table[c] == 1 {
				hit = append(hit, int32(i))
				if valid[i] == 1 {
					both = append(both, int32(i))
				}
			}
		}

		if got := kernel.SelectCode(nil, codes, table, nil, nil); !slices.Equal(got, hit) {
			t.Fatalf("codes %v by %v: %v, not %v", codes, table, got, hit)
		}
		if got := kernel.SelectCode(nil, codes, table, valid, nil); !slices.Equal(got, both) {
			t.Fatalf("codes %v by %v, valid %v: %v, not %v", codes, table, valid, got, both)
		}
	})
}

// tableOf draws tables of few and many entries: with a run of ones, with none, with all, and with ones anywhere.
func tableOf(r *rand.Rand) []byte {
	table := make([]byte, []int{1, 2, 31, 32, 33, 255, 256, 257, 1000}[r.IntN(9)])
	lo, hi := r.IntN(len(table)+1), r.IntN(len(table)+1)
	kind := r.IntN(4)
	for k := range table {
		if kind == 0 && lo <= k && k < hi || kind == 1 || kind == 2 && r.IntN(2) == 0 {
			table[k] = 1
		}
	}
	return table
}

func BenchmarkSelectCode(b *testing.B) {
	r := rand.New(rand.NewPCG(1, 2))
	codes, valid := make([]int32, rows), make([]byte, rows)
	for i := range codes {
		codes[i], valid[i] = int32(r.IntN(200)), byte(r.IntN(2))
	}

	some, run200, many := make([]byte, 200), make([]byte, 200), make([]byte, 5000)
	for k := range some {
		some[k] = byte(r.IntN(2))
	}

	for k := range many {
		many[k] = byte(r.IntN(2))
	}

	copy(run200[50:], slices.Repeat([]byte{1}, 100))
	sel := make([]int32, 0, rows+8)
	run(b, "200 entries", 4, func() { sel = kernel.SelectCode(sel[:0], codes, some, nil, nil) })
	run(b, "200 entries with NULLs", 5, func() { sel = kernel.SelectCode(sel[:0], codes, some, valid, nil) })
	run(b, "a run of entries", 4, func() { sel = kernel.SelectCode(sel[:0], codes, run200, nil, nil) })
	run(b, "5000 entries", 4, func() { sel = kernel.SelectCode(sel[:0], codes, many, nil, nil) })
	a := make([]int64, rows)
	for i := range a {
		a[i] = r.Int64N(math.MaxInt64)
	}
	run(b, "integers", 8, func() { sel = kernel.SelectConst(kernel.GT, sel[:0], a, math.MaxInt64/2, nil) })
}

func TestWidenCodes(t *testing.T) {
	check(t, func(t *rapid.T, r *rand.Rand) {
		width, codes := 1+r.IntN(2), make([]int32, 1+blockSizes[r.IntN(len(blockSizes))])
		for i := range codes {
			codes[i] = r.Int32N(1 << (8 * width))
		}
		got := make([]int32, len(codes))
		if kernel.WidenCodes(got, kernel.NarrowCodes(codes, width)); !slices.Equal(got, codes) {
			t.Fatalf("%v became %v", codes, got)
		}
	})
}

func TestCompareWide(t *testing.T) {
	check(t, func(t *rapid.T, r *rand.Rand) {
		draw := func() []decimal.Int128 { return []decimal.Int128{{Hi: edges(r), Lo: uint64(edges(r))}} }
		a, b, got := draw(), draw(), []int64{7}
		if r.IntN(2) == 0 {
			b[0].Hi = a[0].Hi
		}
		for _, op := range ops {
			if kernel.CompareWide(op, got, a, b); (got[0] == 1) != op.Holds(a[0].Cmp(b[0])) || got[0] > 1 {
				t.Fatalf("%v %v %v: %d", a, op, b, got[0])
			}
		}
	})
}

func TestCompact(t *testing.T) {
	check(t, func(t *rapid.T, r *rand.Rand) {
		n, nulls := blockSizes[r.IntN(len(blockSizes))], r.IntN(11)
		src, valid, want := make([]int32, n), make([]byte, n+r.IntN(3)), []int32{7}
		for i := range src {
			if src[i] = r.Int32(); r.IntN(10) >= nulls {
				valid[i], want = 1, append(want, src[i])
			}
		}
		if got := kernel.Compact([]int32{7}, src, valid); !slices.Equal(got, want) {
			t.Fatalf("%v by %v: %v", src, valid, got)
		}
	})
}
