package kernel_test

import (
	"math"
	"math/rand/v2"
	"testing"

	"github.com/assaydb/assay/storage/kernel"
	"github.com/assaydb/assay/storage/schema"
)

// doubles draws small values that tie often, and special ones at a rate of one in rarity.
func doubles(r *rand.Rand, n, rarity int) []float64 {
	special := []float64{
		math.Copysign(0, -1), math.NaN(), -math.NaN(), math.Inf(1), math.Inf(-1), math.MaxFloat64, 5e-324, -5e-324,
	}
	out := make([]float64, n)
	for i := range out {
		if out[i] = float64(r.IntN(9)-4) / 3; r.IntN(rarity) == 0 {
			out[i] = special[r.IntN(len(special))]
		}
	}
	return out
}

func TestDoubleKernelsAgainstScalars(t *testing.T) {
	r := rand.New(rand.NewPCG(4, 64))
	for range 3000 {
		n, rarity := r.IntN(23), 1+r.IntN(20)
		a, b, c := doubles(r, n, rarity), doubles(r, n, rarity), doubles(r, 1, 2)[0]
		pairs, constant, keys := make([]int64, n), make([]int64, n), make([]int64, n)
		op := ops[r.IntN(len(ops))]
		kernel.CompareFloat(op, pairs, a, b)
		kernel.CompareFloatConst(op, constant, a, c)
		kernel.FloatKeys(keys, a)

		operator, combined, finite := "+-*"[r.IntN(3)], make([]float64, n), true
		reported := kernel.CombineFloats(operator, combined, a, b)
		for i, x := range a {
			outcomes := op.Outcomes()
			if pairs[i] != outcomes[1+schema.CompareFloat(x, b[i])] || constant[i] != outcomes[1+schema.CompareFloat(x, c)] {
				t.Fatalf("%v op %d: %d with %v, %d with %v", x, op, pairs[i], b[i], constant[i], c)
			}
			if keys[i] != kernel.FloatKey(x) {
				t.Fatalf("the key of %v is %x", x, keys[i])
			}

			want := map[byte]float64{'+': x + b[i], '-': x - b[i], '*': float64(x*b[i]) + 0}[operator]
			if got := combined[i]; math.Float64bits(got) != math.Float64bits(want) && (!math.IsNaN(got) || !math.IsNaN(want)) {
				t.Fatalf("%v %c %v is %v", x, operator, b[i], got)
			}
			finite = finite && !math.IsNaN(want) && !math.IsInf(want, 0)
		}
		if reported != finite {
			t.Fatalf("%v %c %v: finite is %v", a, operator, b, reported)
		}
	}
}
