package expr

import (
	"math"

	"github.com/assaydb/assay/storage/kernel"
)

func power(x, y float64) float64 {
	if y == 2 {
		return x * x
	}
	z := kernel.Pow(x, y)
	if nearlyWhole(z) {
		return correctRoot(z, x, y)
	}
	return z
}

// powers is power for a column.
func powers(dst, x []float64, y float64) {
	if y == 2 {
		mapDoubles(dst, x, func(x float64) float64 { return x * x })
		return
	}
	kernel.Pows(dst, x, y)
	for i, z := range dst {
		if nearlyWhole(z) {
			dst[i] = correctRoot(z, x[i], y)
		}
	}
}

func nearlyWhole(z float64) bool {
	n := math.RoundToEven(z)
	return math.Abs(z-n) <= 1e-14*n && n != z
}

// correctRoot mends z, a root whose exponent y is rounded. That can miss an integer result by an ulp, which FLOOR would
// turn into an error of 1.
func correctRoot(z, x, y float64) float64 {
	n := math.RoundToEven(z)
	for _, root := range []float64{2, 3, 4, 5, 10} { // y is p/root, and n^root is exactly x^p
		p, whole := math.Round(y*root), math.Pow(n, root)
		if p/root == y && x == math.Trunc(x) && whole < 1<<53 && whole == math.Pow(x, p) {
			return n
		}
	}
	return z
}
