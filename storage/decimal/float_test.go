package decimal_test

import (
	"math"
	"math/big"
	"math/rand/v2"
	"testing"

	"github.com/assaydb/assay/storage/decimal"
)

// drawPositive returns a number of up to 127 bits. Many are next to a power of two, where rounding carries.
func drawPositive(r *rand.Rand) *big.Int {
	size := uint(r.IntN(127))
	x := decimal.Int128{Hi: r.Int64(), Lo: r.Uint64()}.Big()
	x.Rsh(x, 127-size+uint(r.IntN(2)*r.IntN(127)))
	if power := new(big.Int).Lsh(big.NewInt(1), size); r.IntN(2) == 0 {
		return x.Add(x, power)
	}
	return x.Sub(new(big.Int).Lsh(big.NewInt(2), size), x.Add(x, big.NewInt(1)))
}

// nearTie moves x so that x*unit is as close to halfway between two doubles as it can get, or one step further.
func nearTie(r *rand.Rand, x *big.Int, unit *big.Rat) *big.Int {
	f, _ := new(big.Rat).Mul(new(big.Rat).SetInt(x), unit).Float64()
	tie := new(big.Rat).SetFloat64(f)
	tie.Add(tie, new(big.Rat).SetFloat64((math.Nextafter(f, math.Inf(1))-f)/2)).Quo(tie, unit)
	near := new(big.Int).Quo(tie.Num(), tie.Denom())
	return near.Add(near, big.NewInt(r.Int64N(3)-1))
}

func TestNearestDoubles(t *testing.T) {
	r, certain := rand.New(rand.NewPCG(12, 29)), 0
	const cases = 40_000
	for i := range cases {
		y, scale := big.NewInt(1), r.IntN(decimal.MaxDigits+1)
		unit := new(big.Rat).SetFrac(y, decimal.Pow10(scale).Big())
		if i%2 == 0 {
			if y = drawPositive(r); r.IntN(2) == 0 {
				scale, unit = -scale, unit.Inv(unit)
			}
			unit.Quo(unit, new(big.Rat).SetInt(y))
		}
		x := drawPositive(r)
		if r.IntN(2) == 0 {
			x = nearTie(r, x, unit)
		}
		num, fits := decimal.FromBig(x.Mul(x, big.NewInt(1-2*r.Int64N(2))))
		if !fits {
			continue
		}

		den, _ := decimal.FromBig(y)
		got, ok := num.QuoFloat64(den, scale)
		if i%2 == 1 {
			got, ok = num.ScaledFloat64(scale), true
		} else if ok {
			certain++
		}
		want, _ := unit.Mul(unit, new(big.Rat).SetInt(x)).Float64()
		if ok && math.Float64bits(got) != math.Float64bits(want) {
			t.Fatalf("%v/%v at scale %d is %v, want %v", x, y, scale, got, want)
		}
	}
	if certain < cases*3/8 {
		t.Errorf("only %d of %d quotients were converted", certain, cases/2)
	}
}
