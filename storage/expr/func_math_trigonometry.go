package expr

import (
	"math"

	"github.com/assaydb/assay/storage/kernel"
)

// These replace functions of package math where those lose half of their digits, or overflow early.

// steepArc is where math.Asin and math.Acos begin to suffer from cancellation in 1 - x*x.
const steepArc = 0.7

// otherLeg returns the square root of 1 - x*x.
func otherLeg(x float64) float64 { return math.Sqrt((1 - x) * (1 + x)) }

func asin(x float64) float64 {
	if math.Abs(x) > steepArc {
		return math.Atan2(x, otherLeg(x))
	}
	return math.Asin(x)
}

func acos(x float64) float64 {
	if math.Abs(x) > steepArc {
		return math.Atan2(otherLeg(x), x)
	}
	return math.Acos(x)
}

// maxExponent is a little less than the largest x for which e^x is finite.
const maxExponent = 709

func cosh(x float64) float64 {
	if x = math.Abs(x); x > maxExponent {
		root := kernel.Exp(x / 2)
		return root / 2 * root
	}
	e := kernel.Exp(x)
	return (e + 1/e) / 2
}

func sinh(x float64) float64 {
	size := math.Abs(x)
	if size > maxExponent {
		return math.Copysign(cosh(x), x)
	}
	e := math.Expm1(size)
	return math.Copysign((e+e/(e+1))/2, x)
}
