package expr

import (
	"math"
	"math/big"
	"math/rand/v2"
	"testing"

	"github.com/assaydb/assay/storage/decimal"
)

func scaledRat(x ratio, exponent int) *big.Rat {
	power := new(big.Rat).SetInt(decimal.Pow10(max(exponent, -exponent)).Big())
	if exponent < 0 {
		power.Inv(power)
	}
	return power.Mul(power, big.NewRat(x.num, x.den))
}

// drawMagnitude favours numbers next to a power of two, where ties and carries of rounding are.
func drawMagnitude(r *rand.Rand) int64 {
	size := r.IntN(safeBits)
	return 1<<size + r.Int64N(1<<r.IntN(size+1))
}

func TestNearestDouble(t *testing.T) {
	r, computed := rand.New(rand.NewPCG(12, 29)), 0
	for range 100_000 {
		x, exponent := ratio{(drawMagnitude(r) - 1) * (1 - 2*r.Int64N(2)), drawMagnitude(r)}, r.IntN(41)-20
		got, ok := x.nearestDouble(exponent)
		if want, _ := scaledRat(x, exponent).Float64(); ok && math.Float64bits(got) != math.Float64bits(want) {
			t.Fatalf("%v times 1e%d is %v, want %v", x, exponent, got, want)
		}
		computed += boolInt(ok)
	}
	if computed < 60_000 {
		t.Errorf("only %d ratios were converted", computed)
	}
}

// The numerator of x is made to bring it as close to y as it can get, and then moved a little.
func TestRoughComparisonIsRightOrMarked(t *testing.T) {
	r, decided := rand.New(rand.NewPCG(13, 29)), 0
	var in tile
	for range 50_000 {
		x, y, scale := ratio{den: drawMagnitude(r)}, ratio{drawMagnitude(r) - 1, drawMagnitude(r)}, r.IntN(45)-22
		near := scaledRat(y, scale)
		num := new(big.Int).Quo(new(big.Int).Mul(near.Num(), big.NewInt(x.den)), near.Denom())
		if num.BitLen() >= safeBits {
			continue
		}
		x.num = num.Int64() + r.Int64N(3) - 1 + r.Int64N(2)*r.Int64N(1<<r.IntN(16))

		in.reset(1)
		columns := func(x ratio) ratios { return ratios{constantInts(x.num), constantInts(x.den)} }
		got, want := in.compareRoughly(columns(x), columns(y), scale, 0).values[0], big.NewRat(x.num, x.den).Cmp(near)
		if in.failed[0] == 0 && int(got) != want {
			t.Fatalf("%v at scale %d compares with %v as %d, want %d", x, scale, y, got, want)
		}
		decided += int(1 - in.failed[0])
	}
	if decided < 10_000 {
		t.Errorf("only %d comparisons were decided", decided)
	}
}
