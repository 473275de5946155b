package expr

import (
	"math"

	"github.com/assaydb/assay/storage/kernel"
)

// A logarithm, or a root whose exponent is rounded, can miss an integer result by an ulp. FLOOR would turn that into an
// error of 1.

func log10(x float64) float64 {
	y := math.Log10(x)
	if n := math.Round(y); math.Abs(n) <= 308 && math.Pow10(int(n)) == x {
		return n
	}
	return y
}

func power(x, y float64) float64 {
	if y == 2 {
		return x * x
	}
	z := kernel.Pow(x, y)
	n := math.RoundToEven(z)
	if n == z || math.Abs(z-n) > 1e-14*n {
		return z
	}
	for _, root := range []float64{2, 3, 4, 5, 10} { // y is p/root, and n^root is exactly x^p
		p, whole := math.Round(y*root), math.Pow(n, root)
		if p/root == y && x == math.Trunc(x) && whole < 1<<53 && whole == math.Pow(x, p) {
			return n
		}
	}
	return z
}
