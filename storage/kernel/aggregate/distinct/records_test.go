package distinct_test

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/decimal"
	"github.com/assaydb/assay/storage/kernel/aggregate"
	"github.com/assaydb/assay/storage/kernel/aggregate/accum"
	"github.com/assaydb/assay/storage/schema"
)

// anyValue draws one of span values of a type: texts are short, UUIDs, longer, and longer than a chunk.
func anyValue(typ schema.Type, k int) schema.Value {
	x := uint64(k) * 0x9e3779b97f4a7c15
	switch typ.Class() {
	case schema.ClassInt64:
		return schema.Value{Type: typ, I: int64(x)}
	case schema.ClassFloat64:
		return schema.FloatValue(float64(k) / 7)
	case schema.ClassInt128:
		return schema.Value{Type: typ, W: decimal.Int128{Hi: int64(k), Lo: x}}
	}

	switch text := fmt.Sprint("S", k); k % 50 {
	case 0:
		return schema.TextValue(text + strings.Repeat("much too long", 800))
	case 1, 2, 3, 4, 5, 6, 7, 8, 9:
		return schema.TextValue(text + strings.Repeat("-", k%60))
	case 10, 11, 12, 13, 14, 15:
		return schema.TextValue(string(batch.AppendUUID(nil, x, uint64(k))))
	default:
		return schema.TextValue(text)
	}
}

// TestCountDistinctWords compares with the number of values drawn: states of one group that are
// merged, split by value, sent, and joined by a second group.
func TestCountDistinctWords(t *testing.T) {
	for _, typ := range []schema.Type{
		schema.TypeInt64, schema.TypeDouble, schema.DecimalType(38, 2), schema.TypeVarchar,
	} {
		spec, err := aggregate.Resolve("count", []schema.Type{typ}, true, nil, nil)
		if err != nil {
			t.Fatal(err)
		}
		t.Run(typ.String(), func(t *testing.T) { countWords(t, spec, typ) })
	}
}

func countWords(t *testing.T, spec aggregate.Spec, typ schema.Type) {
	rng, seen := rand.New(rand.NewPCG(5, 5)), map[int]bool{}
	half := func(rows, span int) accum.State {
		st := newState(t, spec, 1)
		for ; rows > 0; rows -= 1000 {
			b := batch.NewBuilder(typ, 1000)
			for range 1000 {
				k := 1 + rng.IntN(span)
				seen[k] = true
				b.Value(anyValue(typ, k))
			}
			if err := st.Update(&accum.Rows{Len: 1000}, []*batch.Vector{b.Finish()}); err != nil {
				t.Fatal(err)
			}
		}
		return st
	}
	st := half(12_000, 30_000)
	for _, rows := range []int{12_000, 1000} {
		if err := st.Absorb(half(rows, 30_000), []int32{0}, []int32{0}); err != nil {
			t.Fatal(err)
		}
	}

	if n := result(t, st, 0); n != len(seen) {
		t.Fatalf("%d distinct values, want %d", n, len(seen))
	}

	parts, sum := 32, 0
	for p := range parts {
		out := []*batch.Builder{batch.NewBuilder(schema.TypeBinary, 1)}
		st.(accum.Splitter).AppendPart(out, []int32{0}, p, parts)
		sum += result(t, merged(t, spec, out), 0)
	}

	if sum != len(seen) {
		t.Errorf("%d distinct values in %d parts, want %d", sum, parts, len(seen))
	}

	out := []*batch.Builder{batch.NewBuilder(schema.TypeBinary, 1)}
	st.AppendState(out, []int32{0})
	if n := result(t, merged(t, spec, out), 0); n != len(seen) {
		t.Errorf("%d distinct values were sent, want %d", n, len(seen))
	}

	st.Grow(2)
	two := batch.NewBuilder(typ, 2)
	two.Value(anyValue(typ, 1))
	two.Value(anyValue(typ, 2))
	if err := st.Update(&accum.Rows{Len: 2, Groups: []int32{1, 1}}, []*batch.Vector{two.Finish()}); err != nil {
		t.Fatal(err)
	}
	if a, b := result(t, st, 0), result(t, st, 1); a != len(seen) || b != 2 {
		t.Errorf("%d and %d distinct values in two groups, want %d and 2", a, b, len(seen))
	}
}

func merged(t *testing.T, spec aggregate.Spec, out []*batch.Builder) accum.State {
	t.Helper()
	st := newState(t, spec, 1)
	if err := st.Merge(&accum.Rows{Len: 1}, []*batch.Vector{out[0].Finish()}); err != nil {
		t.Fatal(err)
	}
	return st
}

func result(t *testing.T, st accum.State, group int32) int {
	t.Helper()
	out := batch.NewBuilder(schema.TypeInt64, 1)
	if err := st.Result(out, []int32{group}); err != nil {
		t.Fatal(err)
	}
	return int(out.Finish().I[0])
}
