package kernel

import "math"

// Pow returns x to the power of y, within 0.55 units in the last place, so that a result that is a double comes out
// exactly. math.Pow takes three times as long and loses a bit each time it squares.
//
// It is exp(y*log(x)) by tables (P. T. P. Tang, "Table-lookup algorithms for elementary functions and their error
// analysis", 1991), with the logarithm to 68 bits. Products are either fused or converted explicitly, so that no
// compiler changes the bits. Special values and results far out of range are left to math.Pow.
func Pow(x, y float64) float64 {
	size := math.Abs(x)
	if !hasFiniteLog(size) || x < 0 && y != math.Trunc(y) {
		return math.Pow(x, y)
	}

	log := logOf(size).times(pair{hi: y})
	if !(math.Abs(log.hi) < 800) {
		return math.Pow(x, y)
	}
	z := expOf(log)
	if x < 0 && y/2 != math.Trunc(y/2) {
		return -z
	}
	return z
}

// pair is the sum of two doubles, of which lo is far the smaller.
type pair struct{ hi, lo float64 }

// sumOf returns a+b exactly, if a is zero or the larger in magnitude.
func sumOf(a, b float64) pair {
	hi := a + b
	return pair{hi, a - hi + b}
}

const (
	powSteps = 128                // of the tables, per doubling
	stepBits = 52 - 7             // of a mantissa, below the step
	powStart = 0x3fe8000000000000 // the bits of 0.75, so that 1 is the middle step
	ln2Hi    = 0x1.62e42fefa38p-1 // short enough to be multiplied by any exponent
	ln2Lo    = math.Ln2 - ln2Hi
)

// logOf returns the logarithm of a positive, finite double: that of the nearest step, and a series for the rest.
func logOf(x float64) pair {
	var scaled int64
	if x < 0x1p-1022 {
		x, scaled = x*0x1p52, 52
	}
	at := int64(math.Float64bits(x)) - powStart + 1<<(stepBits-1)
	step, doublings := &powTable[at>>stepBits&(powSteps-1)], at>>52
	z, k := math.Float64frombits(math.Float64bits(x)-uint64(doublings)<<52), float64(doublings-scaled)

	ratio := float64(z * step.inverse)
	r, lost := ratio-1, math.FMA(z, step.inverse, -ratio)
	square := float64(r * r)
	first := sumOf(math.FMA(k, ln2Hi, step.log.hi), r)
	second := sumOf(first.hi, float64(square*-0.5))

	series := math.FMA(square, math.FMA(square, 1.0/9, math.FMA(r, -1.0/8, 1.0/7)), math.FMA(r, -1.0/6, 1.0/5))
	series = math.FMA(square, series, math.FMA(r, -1.0/4, 1.0/3))
	rest := math.FMA(k, ln2Lo, step.log.lo) + first.lo + second.lo
	rest += math.FMA(math.FMA(r, r, -square), -0.5, math.FMA(lost, square-r, lost))
	return sumOf(second.hi, math.FMA(float64(square*r), series, rest))
}

// expOf returns e^x for x from -1400 to 1400. It scales in two steps, either of which is a normal double.
func expOf(x pair) float64 {
	const rounder = 0x1.8p52
	steps := math.FMA(x.hi, powSteps/math.Ln2, rounder) - rounder
	r := math.FMA(steps, -ln2Hi/powSteps, x.hi) + math.FMA(steps, -ln2Lo/powSteps, x.lo)
	square := float64(r * r)
	series := math.FMA(square, math.FMA(square, 1.0/720, math.FMA(r, 1.0/120, 1.0/24)), math.FMA(r, 1.0/6, 0.5))

	n := int64(steps)
	root := powTable[n&(powSteps-1)].root
	z := root.hi + math.FMA(root.hi, math.FMA(square, series, r), root.lo)
	return z * twoToThe(n>>8) * twoToThe(n>>7-n>>8)
}

func twoToThe(n int64) float64 { return math.Float64frombits(uint64(n+1023) << 52) }
