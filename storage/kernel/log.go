package kernel

import "math"

// The logarithms and Exp share the tables of Pow. They are within 0.55 units in the last place, so that a whole
// logarithm such as LOG(10, 1000) is whole, and give the same bits on all processors. Those of package math do neither:
// on amd64, its Log is wrong for subnormal numbers, and its Exp overflows early.

var (
	log2OfE  = pair{hi: 1}.over(sumOf(ln2Hi, ln2Lo))
	log10OfE = pair{hi: 1}.over(logOf(10))
)

// Log returns the natural logarithm. Like Log2 and Log10, it is NaN unless x is positive.
func Log(x float64) float64 {
	if !hasFiniteLog(x) {
		return specialLog(x)
	}
	return logOf(x).hi
}

// Log2 returns the logarithm to base 2.
func Log2(x float64) float64 { return scaledLog(x, log2OfE) }

// Log10 returns the logarithm to base 10.
func Log10(x float64) float64 { return scaledLog(x, log10OfE) }

// LogBase returns the logarithm of x to a base other than 1.
func LogBase(base, x float64) float64 {
	if !hasFiniteLog(base) || !hasFiniteLog(x) {
		return Log(x) / Log(base)
	}
	return logOf(x).over(logOf(base)).hi
}

func scaledLog(x float64, factor pair) float64 {
	if !hasFiniteLog(x) {
		return specialLog(x)
	}
	return logOf(x).times(factor).hi
}

func hasFiniteLog(x float64) bool { return x > 0 && x <= math.MaxFloat64 }

func specialLog(x float64) float64 {
	if x > 0 {
		return x
	}
	return math.NaN()
}

// Exp returns e^x. A subnormal result is rounded twice, and so within one unit in the last place.
func Exp(x float64) float64 {
	if math.IsNaN(x) {
		return x
	}
	const beyondRange = 800
	return expOf(pair{hi: max(-beyondRange, min(x, beyondRange))})
}
