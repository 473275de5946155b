package quantile

import (
	"bytes"
	"encoding/hex"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/decimal"
	"github.com/assaydb/assay/storage/kernel/aggregate/accum"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/testtier"
)

func selectCounted(t *groupCounts, uncounted []int64, k int) (at, after int64) {
	return radixSelect(uncounted, t.values, t.counts, k, new(histogram))
}

// TestValueCounts compares counted values, among others, with all of them sorted.
func TestValueCounts(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		rng := rand.New(rand.NewPCG(rapid.Uint64().Draw(t, "seed"), 1))
		span := rapid.SampledFrom([]int64{1, 30, 5000, 1 << 40, -1}).Draw(t, "span")
		value := func() int64 {
			if span < 0 {
				return int64(rng.Uint64())
			}
			return rng.Int64N(span) - span/3
		}
		var c valueCounts
		var all, uncounted []int64
		for range rapid.IntRange(1, 6).Draw(t, "batches") {
			values, weights := make([]int64, rng.IntN(2000)), make([]int64, 2000)
			for i := range values {
				values[i], weights[i] = value(), 1+rng.Int64N(4)
			}
			if rapid.Bool().Draw(t, "ascending") {
				slices.Sort(values)
			}
			for i, x := range values {
				all = append(all, slices.Repeat([]int64{x}, int(weights[i]))...)
			}
			c.addAll(1, values, weights)
		}

		for range rapid.SampledFrom([]int{0, 5, 3000}).Draw(t, "more") {
			uncounted = append(uncounted, value())
		}

		if len(all) == 0 {
			return
		}
		if c.group(1).rows != len(all) || c.group(0) != nil {
			t.Fatalf("%d rows, want %d", c.group(1).rows, len(all))
		}

		var decoded valueCounts
		if rest := decoded.decode(1, append(c.group(1).appendTo(nil), 7)); !bytes.Equal(rest, []byte{7}) ||
			!slices.Equal(decoded.group(1).values, c.group(1).values) {
			t.Fatal("what was written is not what is read")
		}

		all = append(all, uncounted...)
		slices.Sort(all)
		for range 20 {
			k := rng.IntN(len(all))
			at, after := selectCounted(decoded.group(1), slices.Clone(uncounted), k)
			if at != all[k] || after != all[min(k+1, len(all)-1)] {
				t.Fatalf("%d of %d: got %d and %d, want %d and %d",
					k, len(all), at, after, all[k], all[min(k+1, len(all)-1)])
			}
		}
	})
}

// TestValueCountsGolden fixes the bytes that nodes exchange.
func TestValueCountsGolden(t *testing.T) {
	var c valueCounts
	c.addAll(0, []int64{500, -2, 300, 500}, []int64{1, 300, 2, 4})
	if got := hex.EncodeToString(c.group(0).appendTo(nil)); got != "03feffffffffffffffff01ac02ae0202c80105" {
		t.Errorf("got %s", got)
	}
	for _, bad := range []string{"", "05", "0101", "010100", "02010101", "0101ffffffffffffffff7f"} {
		b, _ := hex.DecodeString(bad)
		if c.decode(0, b) != nil {
			t.Errorf("%s is taken", bad)
		}
	}
}

// BenchmarkValueCounts adds dictionaries of like values, as row groups have them, and selects the median.
func BenchmarkValueCounts(b *testing.B) {
	rng := rand.New(rand.NewPCG(1, 1))
	var parts [][]int64
	weights := make([]int64, 10_000)
	for i := range weights {
		weights[i] = 1 + rng.Int64N(50)
	}

	for range 50 {
		values := make([]int64, 0, 10_000)
		for range cap(values) {
			values = append(values, rng.Int64N(13_000)*100)
		}
		slices.Sort(values)
		parts = append(parts, slices.Compact(values))
	}

	for b.Loop() {
		var c valueCounts
		for _, p := range parts {
			c.addAll(0, p, weights)
		}
		selectCounted(c.group(0), nil, c.group(0).rows/2)
	}
}

// TestShrink checks that shrinking between batches saves memory and does not change results.
func TestShrink(t *testing.T) {
	for name, span := range testtier.OneNameIn(t, 4, map[string]int64{
		"few values": 300, "many": 50_000, "hardly any twice": 1 << 31, "in 64 bits": 1 << 60,
	}) {
		for _, groups := range []int{1, 5, 20_000} {
			rng := rand.New(rand.NewPCG(uint64(span), uint64(groups)))
			median := Config{
				Arg: schema.TypeInt64, Result: schema.DecimalType(23, 4), Num: decimal.FromInt64(1),
				Den: decimal.FromInt64(2),
			}
			var states [2]accum.State
			for i := range states {
				states[i] = New(median)
				states[i].Grow(groups)
			}

			for k := range 150 {
				v := &batch.Vector{Type: schema.TypeInt64, Len: 8000}
				r := accum.Rows{Len: v.Len}
				for range v.Len {
					v.I = append(v.I, rng.Int64N(span)-span/2)
					if groups > 1 {
						r.Groups = append(r.Groups, rng.Int32N(int32(groups)))
					}
				}

				for i, st := range states {
					if err := st.Update(&r, []*batch.Vector{v}); err != nil {
						t.Fatal(err)
					}
					if i == 1 && k%40 == 39 {
						st.(accum.Shrinker).Shrink()
					}
				}
			}

			if plain, small := states[0].Bytes(), states[1].Bytes(); span == 300 && groups <= 5 && small*4 > plain {
				t.Errorf("%s, %d groups: %d bytes after %d", name, groups, small, plain)
			}
			if got, want := resultText(t, states[1], groups), resultText(t, states[0], groups); got != want {
				t.Errorf("%s, %d groups: the results differ", name, groups)
			}
		}
	}
}

func resultText(t *testing.T, st accum.State, groups int) string {
	list := make([]int32, groups)
	for g := range list {
		list[g] = int32(g)
	}

	out := batch.NewBuilder(schema.DecimalType(38, 4), groups)
	if err := st.Result(out, list); err != nil {
		t.Fatal(err)
	}

	v := out.Finish()
	var text strings.Builder
	for g := range list {
		text.WriteString(v.Value(g).String() + " ")
	}
	return text.String()
}

// BenchmarkShrink counts a million values, 13,000 of them distinct.
func BenchmarkShrink(b *testing.B) {
	rng := rand.New(rand.NewPCG(1, 1))
	for b.Loop() {
		b.StopTimer()
		q := newNumberState(interpolator{})
		q.Grow(1)
		for range 16 {
			vals := make([]int64, maxChunkValues)
			for i := range vals {
				vals[i] = rng.Int64N(13_000) * 100
			}
			q.addInts(vals, nil, []accum.Run{{End: maxChunkValues}})
		}
		b.StartTimer()
		q.Shrink()
	}
}

// FuzzValueCounts decodes arbitrary bytes. Any counts that it accepts must have a median.
func FuzzValueCounts(f *testing.F) {
	var c valueCounts
	c.addAll(0, []int64{500, -2, 300}, []int64{1, 300, 2})
	f.Add(c.group(0).appendTo(nil))
	f.Add([]byte{1, 0, 1, 9})
	f.Fuzz(func(t *testing.T, b []byte) {
		var c valueCounts
		if c.decode(0, b) == nil || c.group(0) == nil {
			return
		}
		if c.bytes() > int64(64*len(b)+1<<10) {
			t.Fatalf("%d bytes of counts from %d", c.bytes(), len(b))
		}
		low, high := c.group(0).values[0], c.group(0).values[len(c.group(0).values)-1]
		if at, after := selectCounted(c.group(0), nil, c.group(0).rows/2); at < low || after > high || after < at {
			t.Fatalf("%d and %d, of values from %d to %d", at, after, low, high)
		}
	})
}
