package aggregate_test

import (
	"bytes"
	"errors"
	"fmt"
	"math"
	"math/big"
	"math/rand/v2"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/decimal"
	"github.com/assaydb/assay/storage/kernel/aggregate"
	"github.com/assaydb/assay/storage/kernel/aggregate/accum"
	"github.com/assaydb/assay/storage/schema"
)

// TestDoublesByBatch compares fixed-point sums, merged from two states, with weighted rows, which only
// superaccumulators take.
func TestDoublesByBatch(t *testing.T) {
	for name, args := range map[string]int{"sum": 1, "avg": 1, "stddev_samp": 1, "corr": 2} {
		spec, err := aggregate.Resolve(name, slices.Repeat([]schema.Type{schema.TypeDouble}, args), false, nil, nil)
		if err != nil {
			t.Fatal(err)
		}
		t.Run(name, func(t *testing.T) {
			rapid.Check(t, func(t *rapid.T) { doublesByBatch(t, spec) })
		})
	}
}

// drawDoubles draws a column of some magnitude. Positive values near 2^32 fill a fixed-point sum.
func drawDoubles(t *rapid.T, rng *rand.Rand, n int) *batch.Vector {
	size := rapid.SampledFrom([]float64{0, 31, -600, -400, 100, 370, 500, 950, -1060}).Draw(t, "size")
	spread := rapid.SampledFrom([]float64{1, 20, 30, 70}).Draw(t, "spread")
	offset, nulls := rapid.SampledFrom([]float64{-0.5, 1, -2}).Draw(t, "offset"), rapid.Bool().Draw(t, "nulls")
	b := batch.NewBuilder(schema.TypeDouble, n)
	for range n {
		switch k := rng.IntN(50); {
		case k == 0:
			b.Float64(0)
		case k == 1 && nulls:
			b.Null()
		default:
			b.Float64(math.Ldexp(rng.Float64()+offset, int(size+rng.Float64()*spread)))
		}
	}
	return b.Finish()
}

func doublesByBatch(t *rapid.T, spec aggregate.Spec) {
	rng := rand.New(rand.NewPCG(rapid.Uint64().Draw(t, "seed"), 1))
	groups, n := rapid.IntRange(1, 9).Draw(t, "groups"), rapid.SampledFrom([]int{1, 70, 3000}).Draw(t, "rows")
	halves, want := []accum.State{newState(t, spec, groups), newState(t, spec, groups)}, newState(t, spec, groups)
	for k := range 3 {
		var args []*batch.Vector
		for range spec.Args {
			args = append(args, drawDoubles(t, rng, n))
		}
		r := &accum.Rows{Len: n, Runs: []accum.Run{{End: int32(n / 2)}, {End: int32(n), Group: int32(groups - 1)}}}
		if rapid.Bool().Draw(t, "scattered") {
			r.Runs = nil
			for range n {
				r.Groups = append(r.Groups, int32(rng.IntN(groups)))
			}
		}
		ones := slices.Repeat([]int64{1}, n)
		err := errors.Join(halves[k%2].Update(r, args), want.(accum.Weighted).UpdateWeighted(r, args, ones))
		if err != nil {
			t.Fatal(err)
		}
	}
	if err := halves[0].Absorb(halves[1], all(groups), all(groups)); err != nil {
		t.Fatal(err)
	}

	if a, b := stateBytes(t, spec, halves[0], groups), stateBytes(t, spec, want, groups); !bytes.Equal(a, b) {
		t.Fatalf("fixed point %x\nsuperaccumulators %x", a, b)
	}
}

func TestRoundFixed(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		shift := rapid.UintRange(0, 63)
		w := decimal.Int128{Hi: rapid.Int64().Draw(t, "hi"), Lo: rapid.Uint64().Draw(t, "lo") << shift.Draw(t, "shift")}
		exp := rapid.SampledFrom([]int{-1074, -1030, -52, 0, 900, 970}).Draw(t, "exp")
		exact := new(big.Float).SetInt(w.Big())
		if want, _ := exact.SetMantExp(exact, exp).Float64(); aggregate.RoundFixed(w.Hi, w.Lo, exp) != want {
			t.Fatalf("got %g, want %g", aggregate.RoundFixed(w.Hi, w.Lo, exp), want)
		}
	})
}

func stateBytes(t *rapid.T, spec aggregate.Spec, st accum.State, groups int) []byte {
	types, err := aggregate.StateTypes(spec)
	if err != nil {
		t.Fatal(err)
	}

	var out []*batch.Builder
	for _, typ := range types {
		out = append(out, batch.NewBuilder(typ, groups))
	}

	st.AppendState(out, all(groups))
	var b []byte
	for _, col := range out {
		v := col.Finish()
		for g := range groups {
			b = fmt.Append(b, v.Value(g).String(), "|")
		}
	}
	return b
}

func BenchmarkDoubles(b *testing.B) {
	for _, name := range []string{"avg", "stddev_samp"} {
		spec, err := aggregate.Resolve(name, []schema.Type{schema.TypeDouble}, false, nil, nil)
		if err != nil {
			b.Fatal(err)
		}

		v, gids := batch.NewBuilder(schema.TypeDouble, batch.MaxRows), make([]int32, batch.MaxRows)
		for i := range gids {
			v.Float64(20 + float64(i%1000)/100)
			gids[i] = int32(i * 7919 % 40)
		}

		args := []*batch.Vector{v.Finish()}
		b.Run(name, func(b *testing.B) {
			st, err := aggregate.New(spec)
			if err != nil {
				b.Fatal(err)
			}
			st.Grow(40)
			b.SetBytes(8 * batch.MaxRows)
			for b.Loop() {
				if err := st.Update(&accum.Rows{Len: batch.MaxRows, Groups: gids}, args); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}
