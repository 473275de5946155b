package sorting

import (
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/assaydb/assay/planner/fragment"
	"github.com/assaydb/assay/planner/operator"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/decimal"
	"github.com/assaydb/assay/storage/schema"
)

// drawColumn draws values that tie often, at the edges of words and types.
func drawColumn(t *rapid.T, rng *rand.Rand, n int) *batch.Vector {
	typ := rapid.SampledFrom([]schema.Type{
		{Kind: schema.Boolean},
		{Kind: schema.Uint64},
		schema.TypeInt64, schema.TypeDouble, schema.TypeVarchar,
		schema.DecimalType(38, 0),
	}).Draw(t, "type")
	spread, nulls := rapid.SampledFrom([]int64{2, 50, 1 << 40}).Draw(t, "spread"), rapid.IntRange(0, 3).Draw(t, "nulls")
	bases := []int64{0, -1 << 59, 1 << 59, math.MinInt64, math.MaxInt64}[:rapid.IntRange(1, 5).Draw(t, "bases")]
	number := func() int64 { return bases[rng.IntN(len(bases))] + rng.Int64N(spread) - spread/2 }
	special := []float64{math.NaN(), math.Inf(1), math.Inf(-1), math.Copysign(0, -1)}

	b := batch.NewBuilder(typ, n)
	for range n {
		switch x := number(); {
		case rng.IntN(4) < nulls:
			b.Null()
		case typ.Kind == schema.Boolean:
			b.Int64(x & 1)
		case typ.Kind == schema.Double && rng.IntN(20) == 0:
			b.Float64(special[rng.IntN(len(special))])
		case typ.Kind == schema.Double:
			b.Float64(float64(x) / 7)
		case typ.Kind == schema.Decimal:
			b.Int128(decimal.Int128{Hi: rng.Int64N(4) - 2, Lo: uint64(x)})
		case typ.Kind == schema.Varchar:
			text := strings.Repeat("a", len(bases)*rng.IntN(8))
			for range x & 3 {
				text += []string{"\x00", "a", "\xff", "\x08"}[rng.IntN(4)]
			}
			b.Text(text)
		default:
			b.Int64(x)
		}
	}
	return b.Finish()
}

// TestOrder checks the radix sort and the abbreviated keys against the comparison of rows.
func TestOrder(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		rng := rand.New(rand.NewPCG(rapid.Uint64().Draw(t, "seed"), 1))
		b := &batch.Batch{Len: rapid.SampledFrom([]int{0, 2, 21, 300, 5000}).Draw(t, "rows")}
		var order rowOrder
		for c := range rapid.IntRange(1, 4).Draw(t, "columns") {
			b.Cols = append(b.Cols, drawColumn(t, rng, b.Len))
			order = append(order, fragment.SortKey{Column: c, Desc: rapid.Bool().Draw(t, "desc")})
		}

		rows := order.permutation(b)
		if !slices.Equal(slices.Sorted(slices.Values(rows)), operator.AllRows(b.Len)) {
			t.Fatal("not a permutation")
		}
		if !slices.IsSortedFunc(rows, func(i, j int32) int { return order.compare(b, int(i), b, int(j)) }) {
			t.Fatal("the rows are not sorted")
		}
		if keys := (abbreviator{order: order}); !slices.IsSorted(keys.abbreviate(b, rows)) {
			t.Fatal("the abbreviated keys are not sorted")
		}
	})
}

func TestOrderWithHelpers(t *testing.T) {
	rt, err := operator.NewRuntime(t.Context(), operator.Env{}, &fragment.Fragment{}, nil)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = rt.Shutdown(nil) })

	rapid.Check(t, func(t *rapid.T) {
		rng := rand.New(rand.NewPCG(rapid.Uint64().Draw(t, "seed"), 2))
		b := &batch.Batch{Len: rapid.SampledFrom([]int{minHelpedRows, 3 * minHelpedRows}).Draw(t, "rows")}
		s := radixSorter{helpers: helpers{rt, 3}}
		for c := range rapid.IntRange(1, 3).Draw(t, "columns") {
			b.Cols = append(b.Cols, drawColumn(t, rng, b.Len))
			s.order = append(s.order, fragment.SortKey{Column: c, Desc: rapid.Bool().Draw(t, "desc")})
		}

		entries := make([]entry, b.Len)
		for i := range entries {
			entries[i].row = int32(i)
		}
		s.cols = b.Cols
		s.sortFrom(entries, 0)
		rows := rowsOf(entries)
		if !slices.IsSortedFunc(rows, func(i, j int32) int { return s.order.compare(b, int(i), b, int(j)) }) {
			t.Fatal("the rows are not sorted")
		}
		if slices.Sort(rows); s.err != nil || !slices.Equal(rows, operator.AllRows(b.Len)) {
			t.Fatal("not a permutation; error:", s.err)
		}
	})
}
