package kernel_test

import (
	"math"
	"math/big"
	"math/rand/v2"
	"testing"

	"github.com/assaydb/assay/storage/kernel"
)

// bigPower returns x^(n/2^roots) to 300 bits, by square roots and multiplication.
func bigPower(x float64, n int64, roots int) *big.Float {
	base, z := new(big.Float).SetPrec(300).SetFloat64(x), new(big.Float).SetPrec(300).SetInt64(1)
	for range roots {
		base.Sqrt(base)
	}
	if n < 0 {
		base.Quo(z, base)
		n = -n
	}
	for ; n > 0; n >>= 1 {
		if n&1 == 1 {
			z.Mul(z, base)
		}
		if n > 1 {
			base.Mul(base, base)
		}
	}
	return z
}

func TestPowIsNearlyCorrectlyRounded(t *testing.T) {
	r := rand.New(rand.NewPCG(7, 128))
	for i := range 30_000 {
		x := []float64{
			r.Float64() * 200, 1 + math.Ldexp(r.NormFloat64(), -4-r.IntN(30)), math.Ldexp(r.Float64(), r.IntN(2000)-1000),
		}[i%3]
		roots := r.IntN(12)
		n := int64(math.Ldexp((r.Float64()*2-1)*[]float64{3, 700}[r.IntN(2)]/math.Log(x), roots))
		y := math.Ldexp(float64(n), -roots)

		got := kernel.Pow(x, y)
		_, exp := math.Frexp(got)
		off := new(big.Float).Sub(big.NewFloat(got), bigPower(x, n, roots))
		miss, _ := off.SetMantExp(off, 53-exp).Float64()
		if units := math.Abs(miss); units > 0.55 {
			t.Fatalf("%v^%v is %v, off by %v units in the last place", x, y, got, units)
		}
	}
}

func TestPowOfExactAndSpecialValues(t *testing.T) {
	for base := 2.0; base < 300; base++ {
		for n, want := 1.0, base; want < 1<<53; n, want = n+1, want*base {
			if got := kernel.Pow(-base, n); got != want*(1-2*math.Mod(n, 2)) {
				t.Fatalf("%v^%v is %v", -base, n, got)
			}
			if got := kernel.Pow(want, 1/n); (n == 2 || n == 4 || n == 8) && got != base {
				t.Fatalf("%v^(1/%v) is %v", want, n, got)
			}
		}
	}

	special := []float64{0, math.Copysign(0, -1), 1, -1, math.Inf(1), math.Inf(-1), math.NaN(), 0x1p1023, 0x1p-1074}
	for _, x := range special {
		for _, y := range append(special, 2, -3) {
			got, want := kernel.Pow(x, y), math.Pow(x, y)
			if math.Float64bits(got) != math.Float64bits(want) && (!math.IsNaN(got) || !math.IsNaN(want)) {
				t.Errorf("%v^%v is %v, want %v", x, y, got, want)
			}
		}
	}
}

func BenchmarkPow(b *testing.B) {
	for name, pow := range map[string]func(x, y float64) float64{"kernel": kernel.Pow, "math": math.Pow} {
		b.Run(name, func(b *testing.B) {
			for x := 0.3; b.Loop(); x += 0.001 {
				pow(x, -1.209)
			}
		})
	}
}
