package aggregate

import (
	"encoding/binary"
	"math"
	"math/big"
	"math/bits"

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

// exactSums holds one superaccumulator per group.
type exactSums struct {
	window    []int64 // windowDigits per group
	base      []int8  // lowest digit of the window, plus one; 0 when the group is empty
	full      map[int32]*digitsFull
	nonFinite map[int32]byte // infinities and NaNs seen
	adds      int64
}

// The flags in exactSums.nonFinite.
const (
	flagPosInf = 1 << iota
	flagNegInf
	flagNaN
)

func (e *exactSums) grow(n int) {
	e.window = accum.Grow(e.window, n*windowDigits)
	e.base = accum.Grow(e.base, n)
}

func (e *exactSums) bytes() int64 {
	return int64(8*cap(e.window)+cap(e.base)) + int64(len(e.full))*(8*fullDigits+16) + int64(len(e.nonFinite)*8)
}

// add adds x to group g.
func (e *exactSums) add(g int32, x float64) {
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
func (e *exactSums) digitsAt(g int32, digit int) []int64 {
	at := digit + 1 - int(e.base[g])
	if e.base[g] != 0 && uint(at) <= windowDigits-3 {
		return e.window[int(g)*windowDigits+at:][:3:3]
	}
	return e.widen(g, digit)
}

func (e *exactSums) widen(g int32, digit int) []int64 {
	if e.base[g] == 0 {
		e.base[g] = int8(max(digit-1, 0)) + 1
		at := digit + 1 - int(e.base[g])
		return e.window[int(g)*windowDigits+at:][:3:3]
	}
	return e.fullWidth(g)[digit:][:3:3]
}

// fullWidth returns the full accumulator of a group, creating it if necessary. The window remains in use too.
func (e *exactSums) fullWidth(g int32) *digitsFull {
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

func (e *exactSums) addNonFinite(g int32, x float64) {
	bit := byte(flagNaN)
	if x > 0 {
		bit = flagPosInf
	} else if x < 0 {
		bit = flagNegInf
	}
	e.setFlags(g, bit)
}

func (e *exactSums) setFlags(g int32, nonFinite byte) {
	if nonFinite == 0 {
		return
	}
	if e.nonFinite == nil {
		e.nonFinite = map[int32]byte{}
	}
	e.nonFinite[g] |= nonFinite
}

// reserve prepares for n additions, propagating carries if a digit could otherwise overflow.
func (e *exactSums) reserve(n int) {
	if e.adds += int64(n); e.adds < maxAdds {
		return
	}

	e.adds = int64(n)
	for g := range e.base {
		if e.base[g] == 0 {
			continue
		}
		d := e.normalized(int32(g))
		clear(e.window[g*windowDigits:][:windowDigits])
		if d != (digitsFull{}) {
			*e.fullWidth(int32(g)) = d
		}
	}
}

// normalized returns a group's sum with carries propagated. All digits are below 2^32; only the last is signed.
func (e *exactSums) normalized(g int32) digitsFull {
	var d digitsFull
	if w := e.full[g]; w != nil {
		d = *w
	}
	if e.base[g] != 0 {
		for i, v := range e.window[int(g)*windowDigits:][:windowDigits] {
			if v != 0 {
				d[int(e.base[g])-1+i] += v
			}
		}
	}

	for i := range fullDigits - 1 {
		d[i+1] += d[i] >> 32
		d[i] &= math.MaxUint32
	}
	return d
}

// merge adds the group og of another accumulator.
func (e *exactSums) merge(g int32, o *exactSums, og int32) {
	e.setFlags(g, o.nonFinite[og])
	d := o.normalized(og)
	neg := d.absolute()
	e.addDigits(g, &d, neg)
}

// addDigits adds or subtracts a magnitude, within the group's window where it fits.
func (e *exactSums) addDigits(g int32, d *digitsFull, neg bool) {
	lo, hi := d.span()
	if lo == hi {
		return
	}
	e.reserve(1)
	to := e.digitRange(g, lo, hi)
	for i, v := range d[lo:hi] {
		if neg {
			v = -v
		}
		to[i] += v
	}
}

// digitRange returns digits lo to hi of group g.
func (e *exactSums) digitRange(g int32, lo, hi int) []int64 {
	if e.base[g] == 0 && hi-lo <= windowDigits-1 {
		e.base[g] = int8(max(lo-1, 0)) + 1
	}
	at := lo + 1 - int(e.base[g])
	if e.base[g] != 0 && at >= 0 && at+hi-lo <= windowDigits {
		return e.window[int(g)*windowDigits+at:]
	}
	return e.fullWidth(g)[lo:hi]
}

// span returns the range of digits that are not zero.
func (d *digitsFull) span() (lo, hi int) {
	lo, hi = 0, fullDigits
	for lo < hi && d[lo] == 0 {
		lo++
	}
	for hi > lo && d[hi-1] == 0 {
		hi--
	}
	return lo, hi
}

// absolute makes d a magnitude and reports whether it was negative.
func (d *digitsFull) absolute() bool {
	neg := d[fullDigits-1] < 0
	if neg {
		d.negate()
	}
	return neg
}

// float rounds the sum to the nearest double, once.
func (e *exactSums) float(g int32) float64 {
	switch nonFinite := e.nonFinite[g]; {
	case nonFinite&flagNaN != 0 || nonFinite == flagPosInf|flagNegInf:
		return math.NaN()
	case nonFinite == flagPosInf:
		return math.Inf(1)
	case nonFinite == flagNegInf:
		return math.Inf(-1)
	}
	d := e.normalized(g)
	return d.round()
}

func (d *digitsFull) round() float64 {
	neg := d.absolute()
	top := fullDigits - 1
	for top >= 0 && d[top] == 0 {
		top--
	}

	if top < 0 {
		return 0
	}

	f := d.magnitude(top)
	if neg {
		return -f
	}
	return f
}

// magnitude rounds a positive number whose highest digit is top: 64 leading bits with a sticky bit decide, since the
// conversion of a uint64 rounds to nearest even.
func (d *digitsFull) magnitude(top int) float64 {
	digit := func(i int) uint64 {
		if i < 0 {
			return 0
		}
		return uint64(d[i])
	}
	high := bits.Len64(digit(top)) // 1 to 32
	lead := digit(top)<<(64-uint(high)) | digit(top-1)<<(32-uint(high)) | digit(top-2)>>uint(high)
	rest := digit(top-2) & (1<<uint(high) - 1)
	for i := top - 3; i >= 0 && rest == 0; i-- {
		rest = digit(i)
	}

	bit := top*32 + high - 1 // position of the leading bit above 2^-1074
	if bit < 53 {
		return math.Float64frombits(lead >> uint(63-bit))
	}
	if rest != 0 {
		lead |= 1
	}
	return math.Ldexp(float64(lead), bit-63-1074)
}

func (d *digitsFull) negate() {
	carry := int64(0)
	for i := range fullDigits {
		v := -d[i] + carry
		if i < fullDigits-1 {
			carry = v >> 32
			v &= math.MaxUint32
		}
		d[i] = v
	}
}

// big returns the sum in units of 2^-1074.
func (e *exactSums) big(g int32) *big.Int {
	d := e.normalized(g)
	out, digit := new(big.Int), new(big.Int)
	for i := fullDigits - 1; i >= 0; i-- {
		out.Lsh(out, 32).Add(out, digit.SetInt64(d[i]))
	}
	return out
}

// flagNegative is the sign bit in the encoded form.
const flagNegative = 8

// encode appends version, a byte of flags, the index of the lowest nonzero digit, the number of digits, and
// the digits of the magnitude, 32 bits each, little-endian. Zero digits at either end are left out, so equal sums have
// equal bytes.
func (e *exactSums) encode(dst []byte, g int32) []byte {
	d := e.normalized(g)
	nonFinite := e.nonFinite[g]
	if d.absolute() {
		nonFinite |= flagNegative
	}

	lo, hi := d.span()
	if lo == hi {
		lo, hi = 0, 0
	}

	dst = append(dst, accum.StateVersion, nonFinite, byte(lo), byte(hi-lo))
	for _, v := range d[lo:hi] {
		dst = binary.LittleEndian.AppendUint32(dst, uint32(v))
	}
	return dst
}

// decode adds an encoded sum and returns the bytes after it.
func (e *exactSums) decode(g int32, b []byte) ([]byte, error) {
	if len(b) < 4 || b[0] != accum.StateVersion || b[1] > 15 {
		return nil, accum.CorruptState("double sum")
	}

	nonFinite, lo, n := b[1], int(b[2]), int(b[3])
	b = b[4:]
	if lo+n > fullDigits-2 || len(b) < 4*n {
		return nil, accum.CorruptState("double sum")
	}

	var d digitsFull
	for i := range n {
		d[lo+i] = int64(binary.LittleEndian.Uint32(b[4*i:]))
	}

	e.setFlags(g, nonFinite&^flagNegative)
	e.addDigits(g, &d, nonFinite&flagNegative != 0)
	return b[4*n:], nil
}

// maxWeightAdds bounds the additions of one addWeighted, except for values near overflow.
const maxWeightAdds = 64

// addWeighted adds x*n exactly, as one shifted copy of x per bit of n.
func (e *exactSums) addWeighted(g int32, x float64, n uint64) {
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

func (e *exactSums) addProduct(g int32, a, b float64, w uint64) {
	p := a * b
	e.addWeighted(g, p, w)
	if !math.IsInf(p, 0) {
		e.addWeighted(g, math.FMA(a, b, -p), w)
	}
}
