package aggregate

import (
	"math"
	"math/bits"
	"slices"

	"github.com/assaydb/assay/storage/kernel/aggregate/accum"
)

// Every double is an integer times 2^-1074. A superaccumulator stores the exact sum as 32-bit digits in int64s, so that
// 2^31 additions fit before carries must be propagated. Most groups see doubles of similar size, so a group starts with
// a window of a few digits and gets the full width only when a value falls outside it.
//
// For example, 1.0 is 2^52 shifted left by 1022 = 31*32 + 30 bits. It is added to digits 31 to 33, and opens the window
// 30 to 35.
const (
	fullDigits   = 70
	windowDigits = 6
	maxAdds      = 1 << 30 // per state, between carry propagations
)

type digitsFull [fullDigits]int64

// superaccumulators holds one superaccumulator per group. It grows when a group is first used.
type superaccumulators struct {
	window    []int64 // windowDigits per group
	base      []int8  // lowest digit of the window, plus one; 0 when the group is empty
	full      map[int32]*digitsFull
	nonFinite map[int32]byte // infinities and NaNs seen
	adds      int64
}

func (e *superaccumulators) ensure(g int32) {
	if int(g) >= len(e.base) {
		e.window = accum.Grow(e.window, (int(g)+1)*windowDigits)
		e.base = accum.Grow(e.base, int(g)+1)
	}
}

// holds reports whether anything was added to group g.
func (e *superaccumulators) holds(g int32) bool {
	return int(g) < len(e.base) && (e.base[g] != 0 || e.full[g] != nil) || e.nonFinite != nil && e.nonFinite[g] != 0
}

// reaches reports false if no group has a digit at 2^exp or above.
func (e *superaccumulators) reaches(exp int) bool {
	digit := (exp + 1074) >> 5
	for _, d := range e.full {
		if slices.ContainsFunc(d[digit:], func(v int64) bool { return v != 0 }) {
			return true
		}
	}
	return slices.ContainsFunc(e.base, func(base int8) bool { return int(base)+windowDigits > digit })
}

func (e *superaccumulators) bytes() int64 {
	return int64(8*cap(e.window)+cap(e.base)) + int64(len(e.full))*(8*fullDigits+16) + int64(len(e.nonFinite)*8)
}

// add adds x to group g.
func (e *superaccumulators) add(g int32, x float64) {
	b := math.Float64bits(x)
	exp := int(b>>52) & 0x7ff
	m := b & (1<<52 - 1)
	switch exp {
	case 0:
		if m == 0 {
			return
		}
		exp = 1
	case 0x7ff:
		e.addNonFinite(g, x)
		return
	default:
		m |= 1 << 52
	}

	digit, shift := (exp-1)>>5, uint(exp-1)&31
	sign := int64(b) >> 63
	d := e.digitsAt(g, digit)
	d[0] += (int64(m<<shift&math.MaxUint32) ^ sign) - sign
	d[1] += (int64(m>>(32-shift)&math.MaxUint32) ^ sign) - sign
	d[2] += (int64(m>>(64-shift)) ^ sign) - sign
}

// digitsAt returns three digits of group g, starting at digit.
func (e *superaccumulators) digitsAt(g int32, digit int) []int64 {
	e.ensure(g)
	at := digit + 1 - int(e.base[g])
	if e.base[g] != 0 && uint(at) <= windowDigits-3 {
		return e.window[int(g)*windowDigits+at:][:3:3]
	}
	return e.widen(g, digit)
}

func (e *superaccumulators) widen(g int32, digit int) []int64 {
	if e.base[g] == 0 {
		e.base[g] = int8(max(digit-1, 0)) + 1
		at := digit + 1 - int(e.base[g])
		return e.window[int(g)*windowDigits+at:][:3:3]
	}
	return e.fullWidth(g)[digit:][:3:3]
}

// fullWidth returns the full accumulator of a group, creating it if necessary. The window remains in use too.
func (e *superaccumulators) fullWidth(g int32) *digitsFull {
	d := e.full[g]
	if d == nil {
		if e.full == nil {
			e.full = map[int32]*digitsFull{}
		}
		d = new(digitsFull)
		e.full[g] = d
	}
	return d
}

func (e *superaccumulators) addNonFinite(g int32, x float64) {
	bit := byte(flagNaN)
	if x > 0 {
		bit = flagPosInf
	} else if x < 0 {
		bit = flagNegInf
	}
	e.setFlags(g, bit)
}

func (e *superaccumulators) setFlags(g int32, nonFinite byte) {
	if nonFinite == 0 {
		return
	}
	if e.nonFinite == nil {
		e.nonFinite = map[int32]byte{}
	}
	e.nonFinite[g] |= nonFinite
}

// reserve prepares for n additions, propagating carries if a digit could otherwise overflow.
func (e *superaccumulators) reserve(n int) {
	if e.adds += int64(n); e.adds < maxAdds {
		return
	}

	e.adds = 0
	defer func() { e.adds = int64(n) + 1 }()
	for g := range int32(len(e.base)) {
		var sum longSum
		e.addTo(&sum, g)
		sum.normalize()
		clear(e.window[int(g)*windowDigits:][:windowDigits])
		delete(e.full, g)
		e.addSum(g, &sum)
	}
}

// addTo adds a group to sum.
func (e *superaccumulators) addTo(sum *longSum, g int32) {
	if !e.holds(g) {
		return
	}
	if sum.nonFinite |= e.nonFinite[g]; int(g) >= len(e.base) {
		return
	}
	for i, v := range e.window[int(g)*windowDigits:][:windowDigits] {
		sum.addDigit(int(e.base[g])-1+i, v)
	}
	if d := e.full[g]; d != nil {
		for i, v := range d {
			sum.addDigit(i, v)
		}
	}
}

// addSum adds a normalized sum, within the group's window where it fits.
func (e *superaccumulators) addSum(g int32, sum *longSum) {
	e.setFlags(g, sum.nonFinite)
	if sum.lo == sum.hi {
		return
	}
	e.reserve(1)
	to := e.digitRange(g, sum.lo, sum.hi)
	for i, v := range sum.d[sum.lo:sum.hi] {
		if sum.negative {
			v = -v
		}
		to[i] += v
	}
}

// digitRange returns digits lo to hi of group g.
func (e *superaccumulators) digitRange(g int32, lo, hi int) []int64 {
	e.ensure(g)
	if e.base[g] == 0 && hi-lo <= windowDigits-1 {
		e.base[g] = int8(max(lo-1, 0)) + 1
	}
	at := lo + 1 - int(e.base[g])
	if e.base[g] != 0 && at >= 0 && at+hi-lo <= windowDigits {
		return e.window[int(g)*windowDigits+at:]
	}
	return e.fullWidth(g)[lo:hi]
}

// maxWeightAdds bounds the additions of one addWeighted, except for values near overflow.
const maxWeightAdds = 64

// addWeighted adds x*n exactly, as one shifted copy of x per bit of n.
func (e *superaccumulators) addWeighted(g int32, x float64, n uint64) {
	for n != 0 {
		k := bits.TrailingZeros64(n)
		n &= n - 1
		y := x * float64(uint64(1)<<k)
		if !math.IsInf(y, 0) || math.IsInf(x, 0) {
			e.add(g, y)
			continue
		}
		for range 1 << k { // the product overflows a double, but the sum may not
			e.reserve(1)
			e.add(g, x)
		}
	}
}

func (e *superaccumulators) addProduct(g int32, a, b float64, w uint64) {
	p := float64(a * b)
	e.addWeighted(g, p, w)
	if !math.IsInf(p, 0) {
		e.addWeighted(g, math.FMA(a, b, -p), w)
	}
}
