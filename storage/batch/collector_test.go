package batch_test

import (
	"math"
	"math/rand/v2"
	"testing"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/schema"
)

// TestCollector collects rows of vectors of every encoding and compares them one by one.
func TestCollector(t *testing.T) {
	rng := rand.New(rand.NewPCG(8, 9))
	types := []schema.Type{schema.TypeInt64, schema.DecimalType(30, 2), schema.TypeDouble, schema.TypeVarchar}
	for round := range 400 {
		typ := types[round%len(types)]
		shapes := [][]batch.Encoding{
			{batch.Flat},
			{batch.Dict},
			{batch.Const},
			{batch.Flat, batch.Dict, batch.Const},
			{batch.Dict, batch.Const},
		}[round/4%5]
		a, b := batch.NewCollector(typ), batch.NewCollector(typ)
		var want, later []schema.Value
		shared := dictionaryOf(rng, typ)
		for range rng.IntN(6) {
			v := pieceOf(rng, typ, shapes[rng.IntN(len(shapes))], shared)
			var rows []int32
			if rng.IntN(2) == 0 {
				rows = []int32{}
				for i := range v.Len {
					if rng.IntN(3) == 0 {
						rows = append(rows, int32(i))
					}
				}
			}

			to, list := a, &want
			if rng.IntN(3) == 0 {
				to, list = b, &later
			}

			to.Add(v, rows)
			for i := range v.Len {
				if rows == nil {
					*list = append(*list, v.Value(i))
				}
			}

			for _, r := range rows {
				*list = append(*list, v.Value(int(r)))
			}
		}

		a.MoveFrom(b)
		want = append(want, later...)
		var got *batch.Vector
		if round%3 == 0 {
			if got = a.FinishFlat(); got.Enc != batch.Flat {
				t.Fatalf("encoding %d", got.Enc)
			}
		} else {
			got = a.Finish()
		}

		if got.Len != len(want) || got.Type != typ {
			t.Fatalf("%s: %d rows, want %d", got.Type, got.Len, len(want))
		}

		for i, x := range want {
			if got.Value(i) != x {
				t.Fatalf("%s, row %d: %v, want %v", typ, i, got.Value(i), x)
			}
		}

		if got.Enc == batch.Dict {
			seen := map[schema.Value]bool{}
			for i := range got.Dict.Values.Len {
				x := got.Dict.Values.Value(i)
				if seen[x] {
					t.Fatalf("%v is twice in the dictionary", x)
				}
				seen[x] = true
			}
		}
	}
}

func valueOf(rng *rand.Rand, typ schema.Type) schema.Value {
	n := rng.Int64N(20)
	switch typ.Class() {
	case schema.ClassFloat64:
		return schema.FloatValue(float64(n) / 4)
	case schema.ClassBytes:
		return schema.TextValue("abcdefghijklmnopqrst"[:n])
	case schema.ClassInt128:
		return schema.WideValue(typ, schema.IntValue(schema.TypeInt64, n).Wide())
	}
	return schema.IntValue(typ, n)
}

func dictionaryOf(rng *rand.Rand, typ schema.Type) *batch.Dictionary {
	b, seen := batch.NewBuilder(typ, 0), map[schema.Value]bool{}
	for range 8 {
		if x := valueOf(rng, typ); !seen[x] {
			seen[x] = true
			b.Value(x)
		}
	}
	return &batch.Dictionary{Values: b.Finish()}
}

func pieceOf(rng *rand.Rand, typ schema.Type, enc batch.Encoding, shared *batch.Dictionary) *batch.Vector {
	n := rng.IntN(30)
	if enc == batch.Const {
		if rng.IntN(2) == 0 {
			return batch.NewConst(schema.NullValue(typ), n)
		}
		return batch.NewConst(valueOf(rng, typ), n)
	}

	b, valid := batch.NewBuilder(typ, n), make([]byte, n)
	codes := make([]int32, n)
	if rng.IntN(2) == 0 {
		shared = dictionaryOf(rng, typ)
	}

	nulls := rng.IntN(2) == 0
	for i := range n {
		codes[i], valid[i] = int32(rng.IntN(shared.Values.Len)), 1
		if nulls && rng.IntN(4) == 0 {
			valid[i] = 0
			b.Null()
			continue
		}
		b.Value(valueOf(rng, typ))
	}

	if enc == batch.Flat {
		return b.Finish()
	}

	v := &batch.Vector{Type: typ, Enc: batch.Dict, Len: n, Codes: codes, Dict: shared}
	if nulls {
		v.Valid = valid
	}
	return v
}

// Merged dictionaries must keep both zeros, although they compare as equal.
func TestCollectorKeepsTheSignOfZero(t *testing.T) {
	const rows = 100
	c := batch.NewCollector(schema.TypeDouble)
	for _, zero := range []float64{0, math.Copysign(0, -1)} {
		c.Add(batch.NewConst(schema.Value{Type: schema.TypeDouble, F: zero}, rows), nil)
	}
	got := c.Finish()
	if got.Enc != batch.Dict || math.Signbit(got.Float64(0)) || !math.Signbit(got.Float64(rows)) {
		t.Errorf("encoding %d, values %v and %v", got.Enc, got.Float64(0), got.Float64(rows))
	}
}
