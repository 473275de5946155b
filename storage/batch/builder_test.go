package batch_test

import (
	"math/rand/v2"
	"testing"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/schema"
)

func TestBuilderAppendsEveryEncoding(t *testing.T) {
	rng := rand.New(rand.NewPCG(3, 5))
	types := []schema.Type{schema.TypeInt64, schema.DecimalType(30, 2), schema.TypeDouble, schema.TypeVarchar}
	for round := range 400 {
		typ := types[round%len(types)]
		b, shared := batch.NewBuilder(typ, 0), dictionaryOf(rng, typ)
		var want []schema.Value
		for range rng.IntN(6) {
			v := pieceOf(rng, typ, []batch.Encoding{batch.Flat, batch.Dict, batch.Const}[rng.IntN(3)], shared)
			v = v.Slice(min(v.Len, rng.IntN(3)), v.Len)
			rows := []int32{}
			for i := range v.Len {
				if round%3 == 0 || rng.IntN(8) > 0 {
					rows, want = append(rows, int32(i)), append(want, v.Value(i))
				}
			}
			if round%3 == 0 {
				rows = nil
			}
			b.Append(v, rows)
		}

		got := b.Finish()
		if got.Len != len(want) || got.Valid != nil && len(got.Valid) != got.Len {
			t.Fatalf("%s: %d rows with %d validities, want %d", typ, got.Len, len(got.Valid), len(want))
		}
		for i, x := range want {
			if got.Value(i) != x {
				t.Fatalf("%s, row %d: %v, want %v", typ, i, got.Value(i), x)
			}
		}
	}
}
