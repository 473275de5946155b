package aggregate

import "math"

// estimate is a number that lies within err of hi+lo. lo is at most half the last place of hi.
type estimate struct{ hi, lo, err float64 }

// roughMath computes with pairs of doubles (T. J. Dekker, "A floating-point technique for extending the available
// precision", 1971) and bounds their error. If both ends of a bound round to the same double, that is the exact result
// (A. Ziv, "Fast evaluation of elementary mathematical functions with correctly rounded last bit", 1991).
//
// Errors come only from the low parts, so small integers stay exact and their zeros are certain. An overflow yields
// NaN, which fails every test. Nothing underflows, since inputs have no bits below finestPlace.
type roughMath struct {
	unsure bool // some result since it was cleared may be wrong
}

const (
	// finestPlace, times its degree, is the lowest exponent of a bit in an input. Statistics reach degree 6.
	finestPlace = -140
	// slack bounds the relative error of up to four roundings.
	slack = 0x1p-50
)

// twoSum returns a+b and its rounding error.
func twoSum(a, b float64) (sum, rest float64) {
	sum = a + b
	part := sum - a
	return sum, a - (sum - part) + (b - part)
}

func (*roughMath) int(x int64) estimate { return estimate{}.plusInt(x, 1).settled() }

// plus adds a double. The result needs to be settled.
func (a estimate) plus(x float64) estimate {
	sum, rest := twoSum(a.hi, x)
	return estimate{sum, a.lo + rest, a.err + slack*math.Abs(a.lo+rest)}
}

// plusInt adds x times a power of two.
func (a estimate) plusInt(x int64, place float64) estimate {
	if uint64(x+1<<53) > 1<<54 {
		a, x = a.plus(float64(x&^math.MaxUint32)*place), x&math.MaxUint32
	}
	return a.plus(float64(x) * place)
}

func (a estimate) settled() estimate {
	if a.lo != 0 {
		a.hi, a.lo = twoSum(a.hi, a.lo)
	}
	return a
}

func (*roughMath) add(a, b estimate) estimate {
	sum, rest := twoSum(a.hi, b.hi)
	own := slack * (math.Abs(rest) + math.Abs(a.lo) + math.Abs(b.lo))
	return estimate{sum, rest + (a.lo + b.lo), own + a.err + b.err}.settled()
}

func (m *roughMath) sub(a, b estimate) estimate { return m.add(a, estimate{-b.hi, -b.lo, b.err}) }

func (*roughMath) mul(a, b estimate) estimate {
	product := float64(a.hi * b.hi) // the conversion forbids fusing it into a later addition
	rest, left, right := math.FMA(a.hi, b.hi, -product), a.hi*b.lo, a.lo*b.hi
	own := slack * (math.Abs(rest) + math.Abs(left) + math.Abs(right)) // includes a.lo*b.lo
	return estimate{product, rest + (left + right), own + a.err*(math.Abs(b.hi)+b.err) + b.err*math.Abs(a.hi)}.settled()
}

func (m *roughMath) deviation(n int64, ab, a, b estimate) estimate {
	if n == 1 { // ab is a*b, but their errors would not cancel
		return estimate{}
	}
	return m.sub(m.mul(m.int(n), ab), m.mul(a, b))
}

// Bounds are themselves rounded, so the tests below double them.

func (m *roughMath) sign(a estimate) int {
	switch {
	case a.hi > 2*a.err:
		return 1
	case a.hi < -2*a.err:
		return -1
	}
	m.unsure = m.unsure || a != estimate{}
	return 0
}

// quotient ignores exp: estimates carry their own.
func (m *roughMath) quotient(num, den estimate, _ int) float64 {
	if m.sign(num) == 0 {
		return 0
	}
	if num.lo == 0 && num.err == 0 && den.lo == 0 && den.err == 0 {
		return num.hi / den.hi
	}

	inverse := 1 / den.hi
	first := float64(num.hi * inverse)
	rest := m.sub(num, m.mul(estimate{hi: first}, den))
	second, doubt := rest.hi*inverse, den.err*inverse+slack
	err := 2*(rest.err*inverse+math.Abs(second)*doubt) + 0x1p-100*math.Abs(first) // the last covers underflow

	x := first + (second - err)
	sure := x == first+(second+err) && doubt < 0.25 && math.Abs(x) > 0x1p-900 && inverse > 0x1p-900
	m.unsure = m.unsure || !sure
	return x
}

// estimateWords estimates a two's complement integer, least significant word first.
func estimateWords(w []uint64) estimate {
	top := len(w) - 1
	for top > 0 && w[top] == uint64(int64(w[top-1])>>63) {
		top--
	}
	x := estimate{}.plusInt(int64(w[top]), scaleDouble(1, 64*top))
	for i := top - 1; i >= 0; i-- {
		x = x.plusInt(int64(w[i]>>32), scaleDouble(1, 64*i+32)).plusInt(int64(uint32(w[i])), scaleDouble(1, 64*i))
	}
	return x.settled()
}

// ofSum estimates a group's sum of terms of a degree.
func (m *roughMath) ofSum(s *doubleSums, g int32, degree int) (x estimate) {
	if !s.hasOnlyDigits(g) || s.places.unit < degree*finestPlace {
		var sum longSum
		s.load(&sum, g)
		m.unsure = m.unsure || sum.nonFinite != 0 || sum.hi > 0 && 32*sum.lo-1074 < degree*finestPlace
		for i := sum.lo; i < sum.hi; i++ {
			x = x.plus(scaleDouble(float64(sum.d[i]), 32*i-1074))
		}
		if sum.negative {
			x.hi, x.lo = -x.hi, -x.lo
		}
		return x.settled()
	}

	place := scaleDouble(1, s.places.unit)
	for _, digit := range s.cells[g][:s.places.digits] {
		x, place = x.plusInt(digit, place), place*(1<<digitBits)
	}
	return x.settled()
}
