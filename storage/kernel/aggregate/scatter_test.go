package aggregate_test

import (
	"math"
	"math/big"
	"math/rand/v2"
	"testing"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/decimal"
	"github.com/assaydb/assay/storage/kernel/aggregate"
	"github.com/assaydb/assay/storage/kernel/aggregate/accum"
	"github.com/assaydb/assay/storage/schema"
)

// The scatter kernels hand rows back to Go at the end of a batch, and wherever a sum leaves 64 bits.
func TestScatteredSumsAreExact(t *testing.T) {
	const groups = 5
	rng := rand.New(rand.NewPCG(6, 1))
	for round := range 300 {
		typ := []schema.Type{schema.TypeInt64, schema.TypeInt64, schema.DecimalType(30, 0)}[round%3]
		spec, err := aggregate.Resolve("sum", []schema.Type{typ}, false, nil, nil)
		if err != nil {
			t.Fatal(err)
		}
		st, err := aggregate.New(spec)
		if err != nil {
			t.Fatal(err)
		}
		st.Grow(groups)

		var want [groups]big.Int
		for range 40 {
			n := 1 + rng.IntN(90)
			v, rows := scatterInput(rng, typ, n, round%3 == 1), &accum.Rows{Len: n, Groups: make([]int32, n)}
			for i := range n {
				rows.Groups[i] = rng.Int32N(groups)
				want[rows.Groups[i]].Add(&want[rows.Groups[i]], v.Value(i).Wide().Big())
			}
			if err := st.Update(rows, []*batch.Vector{v}); err != nil {
				t.Fatal(err)
			}
		}

		out := batch.NewBuilder(spec.Result, groups)
		if err := st.Result(out, accum.GroupIDs(groups)); err != nil {
			t.Fatal(err)
		}
		for g, got := range out.Finish().W {
			if got.Big().Cmp(&want[g]) != 0 {
				t.Fatalf("round %d, group %d: %s, want %s", round, g, got, &want[g])
			}
		}
	}
}

// scatterInput returns values that make sums overflow 64 bits, as a dictionary only across batches.
func scatterInput(rng *rand.Rand, typ schema.Type, n int, coded bool) *batch.Vector {
	if coded {
		entries := &batch.Vector{Type: typ, Len: 3, I: []int64{math.MaxInt64 / 100, math.MaxInt64 / 101, -7}}
		v := &batch.Vector{Type: typ, Enc: batch.Dict, Len: n, Dict: &batch.Dictionary{Values: entries}}
		for range n {
			v.Codes = append(v.Codes, rng.Int32N(3))
		}
		return v
	}

	b := batch.NewBuilder(typ, n)
	for range n {
		if x := int64(rng.Uint64()) >> (8 * rng.UintN(3)); typ.Class() == schema.ClassInt64 {
			b.Int64(x)
		} else {
			b.Int128(decimal.MulInt64(x, 1<<rng.UintN(30)))
		}
	}
	return b.Finish()
}
