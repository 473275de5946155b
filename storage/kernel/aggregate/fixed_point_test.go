package aggregate_test

import (
	"bytes"
	"fmt"
	"math"
	"math/rand/v2"
	"testing"

	"pgregory.net/rapid"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/kernel/aggregate"
	"github.com/assaydb/assay/storage/kernel/aggregate/accum"
	"github.com/assaydb/assay/storage/schema"
)

// TestDoublesByBatch compares whole batches with single rows, which never take the fixed-point path.
func TestDoublesByBatch(t *testing.T) {
	for _, name := range []string{"sum", "avg", "stddev_samp"} {
		spec, err := aggregate.Resolve(name, []schema.Type{schema.TypeDouble}, false, nil, nil)
		if err != nil {
			t.Fatal(err)
		}
		t.Run(name, func(t *testing.T) {
			rapid.Check(t, func(t *rapid.T) { doublesByBatch(t, spec) })
		})
	}
}

func doublesByBatch(t *rapid.T, spec aggregate.Spec) {
	rng := rand.New(rand.NewPCG(rapid.Uint64().Draw(t, "seed"), 1))
	size, spread := rapid.SampledFrom([]float64{0, -600, -400, 100, 370, 500, -1060}).Draw(t, "size"),
		rapid.SampledFrom([]float64{1, 20, 30, 70}).Draw(t, "spread")
	groups, n := rapid.IntRange(1, 9).Draw(t, "groups"), rapid.SampledFrom([]int{1, 70, 5000}).Draw(t, "rows")
	whole, single := newState(t, spec, groups), newState(t, spec, groups)
	for range 2 {
		b, gids := batch.NewBuilder(schema.TypeDouble, n), make([]int32, n)
		for i := range n {
			x := math.Ldexp(rng.Float64()-0.5, int(size+rng.Float64()*spread))
			if i%50 == 7 {
				x = 0
			}
			b.Float64(x)
			gids[i] = int32(rng.IntN(groups))
		}

		v := b.Finish()
		r := &accum.Rows{Len: n, Groups: gids}
		if rapid.Bool().Draw(t, "runs") {
			r = &accum.Rows{
				Len: n, Runs: []accum.Run{{End: int32(n / 2), Group: 0}, {End: int32(n), Group: int32(groups - 1)}},
			}
		}
		if err := whole.Update(r, []*batch.Vector{v}); err != nil {
			t.Fatal(err)
		}

		run := 0
		for i := range n {
			one := &accum.Rows{Len: 1, Sel: []int32{int32(i)}, Groups: []int32{r.Group(i, &run)}}
			if err := single.Update(one, []*batch.Vector{v}); err != nil {
				t.Fatal(err)
			}
		}
	}

	if a, b := stateBytes(t, spec, whole, groups), stateBytes(t, spec, single, groups); !bytes.Equal(a, b) {
		t.Fatalf("by batch %x\nby row %x", a, b)
	}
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
