package sorting

import (
	"math/rand/v2"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/assaydb/assay/planner/fragment"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/scan"
)

// Dropping rows by a bound or by a sample must leave the same first rows, and the same ties.
func TestCandidatesIncludeTheFirstRows(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		rng := rand.New(rand.NewPCG(rapid.Uint64().Draw(t, "seed"), 1))
		const half = minChunkRows + 100
		b := &batch.Batch{Len: 2 * half}
		var order rowOrder
		var fields []batch.Field
		for c := range rapid.SampledFrom([]int{1, 2, 3, maxBoundKeys + 1}).Draw(t, "keys") {
			b.Cols = append(b.Cols, drawColumn(t, rng, b.Len))
			fields = append(fields, batch.Field{Type: b.Cols[c].Type})
			order = append(order, fragment.SortKey{Column: c, Desc: rapid.Bool().Draw(t, "desc")})
		}
		limit, ties := rapid.Int64Range(1, 200).Draw(t, "limit"), rapid.IntRange(0, len(order)).Draw(t, "ties")

		first := func(prefilter bool) *batch.Batch {
			policy, kept := &topN{order: order, limit: limit, ties: ties, prefilter: prefilter}, []int32{}
			policy.bound = &topBound{keys: order.boundKeys(fields), limit: int(limit), ties: ties}
			policy.bound.scans = []*scan.TopN{{Keys: policy.bound.keys}}
			for lo := int32(0); int(lo) < b.Len; lo += half {
				in := &batch.Batch{Cols: b.Cols, Len: b.Len}
				for row := lo; row < lo+half; row++ {
					in.Sel = append(in.Sel, row)
				}
				rows := slices.Concat(kept, policy.candidates(in))
				collected := gatherRows(b, rows)
				kept = policy.trim(collected, order.permutation(collected))
				batch.Take(kept, rows, kept)
			}
			return gatherRows(b, kept)
		}

		got, want := first(true), first(false)
		for row := range max(got.Len, want.Len) {
			if got.Len != want.Len || order.compare(got, row, want, row) != 0 {
				t.Fatalf("row %d differs; %d rows, want %d", row, got.Len, want.Len)
			}
		}
	})
}
