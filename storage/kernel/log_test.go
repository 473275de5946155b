package kernel_test

import (
	"math"
	"math/big"
	"math/rand/v2"
	"testing"

	"github.com/assaydb/assay/storage/kernel"
)

func bigOf(x float64) *big.Float { return new(big.Float).SetPrec(300).SetFloat64(x) }

// bigExp returns e^x by the series for x/2^20, squared 20 times.
func bigExp(x *big.Float) *big.Float {
	small, sum, term := bigOf(0).SetMantExp(x, -20), bigOf(1), bigOf(1)
	for n := 1.0; n < 25; n++ {
		sum.Add(sum, term.Quo(term.Mul(term, small), bigOf(n)))
	}
	for range 20 {
		sum.Mul(sum, sum)
	}
	return sum
}

// bigLog refines a guess by Newton's method.
func bigLog(x float64) *big.Float {
	fraction, doublings := math.Frexp(x)
	y := bigOf(math.Log(fraction) + float64(doublings)*math.Ln2)
	for range 3 {
		y.Add(y, bigOf(0).Sub(bigOf(0).Quo(bigOf(x), bigExp(y)), bigOf(1)))
	}
	return y
}

func drawPositive(r *rand.Rand) float64 {
	return []float64{
		r.Float64() * 200, 1 + math.Ldexp(r.NormFloat64(), -4-r.IntN(40)), math.Ldexp(1+r.Float64(), r.IntN(2097)-1074),
	}[r.IntN(3)]
}

func TestLogAndExpAreNearlyCorrectlyRounded(t *testing.T) {
	near := func(name string, x, got float64, want *big.Float) {
		_, exp := math.Frexp(got)
		off := bigOf(0).Sub(bigOf(got), want)
		if units, _ := off.SetMantExp(off, 53-exp).Float64(); math.Abs(units) > 0.55 {
			t.Fatalf("%s(%v) is %v, off by %v units in the last place", name, x, got, units)
		}
	}

	r, ln2, ln7, ln10 := rand.New(rand.NewPCG(8, 128)), bigLog(2), bigLog(7), bigLog(10)
	for range 4000 {
		x := drawPositive(r)
		log := bigLog(x)
		near("Log", x, kernel.Log(x), log)
		near("Log2", x, kernel.Log2(x), bigOf(0).Quo(log, ln2))
		near("Log10", x, kernel.Log10(x), bigOf(0).Quo(log, ln10))
		near("LogBase 7", x, kernel.LogBase(7, x), bigOf(0).Quo(log, ln7))

		x = []float64{r.NormFloat64(), r.Float64()*1416 - 708, 709 + r.Float64()*0.78}[r.IntN(3)]
		near("Exp", x, kernel.Exp(x), bigExp(bigOf(x)))
	}
}

func TestLogsOfPowersAreWhole(t *testing.T) {
	for n := -307; n <= 308; n++ {
		if got := kernel.Log10(math.Pow10(n)); got != float64(n) {
			t.Errorf("Log10(1e%d) is %v", n, got)
		}
	}
	for n := -1074; n < 1024; n++ {
		if got := kernel.Log2(math.Ldexp(1, n)); got != float64(n) {
			t.Errorf("Log2(2^%d) is %v", n, got)
		}
	}
	for base := 2.0; base < 300; base++ {
		for n, x := 0.0, 1.0; x < 1<<53; n, x = n+1, x*base {
			if got := kernel.LogBase(base, x); got != n {
				t.Errorf("LogBase(%v, %v) is %v", base, x, got)
			}
		}
	}
}

func TestExpAtTheEndsOfItsRange(t *testing.T) {
	inf := math.Inf(1)
	for x, want := range map[float64]float64{0: 1, -745: 0x1p-1074, -746: 0, -inf: 0, 709.79: inf, 1e300: inf} {
		if got := kernel.Exp(x); got != want {
			t.Errorf("Exp(%v) is %v, want %v", x, got, want)
		}
	}
}

func TestColumnsOfPowersHaveTheScalarBits(t *testing.T) {
	special := []float64{0, 1, -1, -3, 2, math.Inf(1), math.Inf(-1), math.NaN(), math.MaxFloat64, 0x1p-1022, 0x1p-1074}
	r := rand.New(rand.NewPCG(9, 128))
	for range 1000 {
		x := make([]float64, r.IntN(700))
		for i := range x {
			x[i] = []float64{drawPositive(r), drawPositive(r), r.Float64()*1600 - 800, special[i%len(special)]}[r.IntN(4)]
		}
		y := []float64{r.NormFloat64(), r.NormFloat64() * 200, special[r.IntN(len(special))]}[r.IntN(3)]

		same := func(name string, column func(dst, x []float64), scalar func(float64) float64) {
			dst := make([]float64, len(x))
			column(dst, x)
			for i, got := range dst {
				if want := scalar(x[i]); math.Float64bits(got) != math.Float64bits(want) {
					t.Fatalf("%s of %v (exponent %v) is %v, want %v", name, x[i], y, got, want)
				}
			}
		}
		same("Logs", kernel.Logs, kernel.Log)
		same("Logs2", kernel.Logs2, kernel.Log2)
		same("Logs10", kernel.Logs10, kernel.Log10)
		same("Exps", kernel.Exps, kernel.Exp)
		same("Pows", func(dst, x []float64) { kernel.Pows(dst, x, y) }, func(x float64) float64 { return kernel.Pow(x, y) })
	}
}
