package decimal_test

import (
	"math/rand/v2"
	"testing"

	"github.com/assaydb/assay/storage/decimal"
)

// Rescale divides by multiplying. Half of the values are next to a tie or a multiple.
func TestRescaleAgreesWithDivision(t *testing.T) {
	r := rand.New(rand.NewPCG(16, 29))
	for i := range 200_000 {
		drop := 1 + r.IntN(20)
		x, _ := decimal.FromBig(drawPositive(r))
		if i%2 == 0 {
			half, _, _ := decimal.Pow10(drop).QuoRem(decimal.FromInt64(2))
			_, rest, _ := x.QuoRem(half)
			x, _ = x.Sub(rest)
			x, _ = x.AddInt64(r.Int64N(3) - 1)
		}
		if r.IntN(2) == 0 {
			x, _ = x.Neg()
		}
		if i < 200 {
			x = []decimal.Int128{decimal.Min, decimal.Max}[i%2]
		}

		want, _ := x.DivRound(decimal.Pow10(drop))
		if got, ok := x.Rescale(drop, 0); !ok || got != want {
			t.Fatalf("%v without %d digits is %v, want %v", x, drop, got, want)
		}
	}
}
