package aggregate

import (
	"math"
	"math/bits"

	"github.com/assaydb/assay/storage/kernel/aggregate/accum"
)

// doubleSums holds an exact sum of doubles, or of their products, per group.
//
// Nearly all values of a column lie within a factor of 2^64. Those are summed as fixed-point integers, whose scale all
// groups share: 1.5 and 6.0 have the same mantissa m and exponents 2 apart, so they sum to m + m<<2. The rest goes to
// superaccumulators. A sum is the total of both, so the scale never affects a result.
type doubleSums struct {
	products bool
	base     uint64   // the smallest biased exponent in range; 0 until the first value
	words    []uint64 // per group, little-endian two's complement
	outliers int      // since base was chosen
	rest     superaccumulators
}

// The products of doubles with these biased exponents neither overflow nor lose their rounding error.
const minFactorExponent, maxFactorExponent = 600, 1400

// width returns the words per group. Nothing is added once the top one has reached 2^62 in magnitude.
func (s *doubleSums) width() int {
	if s.products {
		return 3
	}
	return 2
}

// unit returns the position of the lowest fixed-point bit, counted from 2^-1074.
func (s *doubleSums) unit() int {
	if s.products {
		return int(s.base) - 53
	}
	return int(s.base) - 1
}

func (s *doubleSums) grow(n int)          { s.words = accum.Grow(s.words, n*s.width()) }
func (s *doubleSums) bytes() int64        { return int64(8*cap(s.words)) + s.rest.bytes() }
func (s *doubleSums) at(g int32) []uint64 { return s.words[int(g)*s.width():][:s.width()] }

func nearOverflow(top uint64) bool { return int64(top+1<<62) < 0 }

// add adds values[i] to groups[i].
func (s *doubleSums) add(values []float64, groups []int32) {
	wayFloatWords.Hit()
	for i := 0; i < len(values); i++ {
		if s.base != 0 {
			i += addFixed(s.words, s.base, values[i:], groups[i:])
		}
		if i < len(values) {
			s.addToRest(groups[i], values[i])
		}
	}
}

// addRun adds values of one group.
func (s *doubleSums) addRun(values []float64, g int32) {
	wayFloatWords.HitIf(g == 0)
	for sum := (*[2]uint64)(s.at(g)); len(values) > 0; {
		n := 0
		if s.base != 0 && !nearOverflow(sum[1]) {
			n = addFixedRun(sum, s.base, values[:min(len(values), maxRunValues)])
		}
		if n == 0 {
			s.addToRest(g, values[0])
			n++
		}
		values = values[n:]
	}
}

func (s *doubleSums) addToRest(g int32, x float64) {
	s.addOutlier(g, exponentOf(x))
	s.rest.reserve(1)
	s.rest.add(g, x)
}

// addProducts adds xs[i]*ys[i] to groups[i]. ordinary tells that all factors pass ordinaryFactors.
func (s *doubleSums) addProducts(xs, ys []float64, groups []int32, ordinary bool) {
	wayFloatProducts.HitIf(ordinary)
	for i := 0; i < len(xs); i++ {
		if ordinary && s.base != 0 {
			if i += addFixedProducts(s.words, s.base, xs[i:], ys[i:], groups[i:]); i == len(xs) {
				return
			}
		}
		if ordinary {
			s.addOutlier(groups[i], exponentOf(xs[i]*ys[i]))
		}
		s.rest.reserve(2)
		s.rest.addProduct(groups[i], xs[i], ys[i], 1)
	}
}

func exponentOf(x float64) uint64 { return math.Float64bits(x) >> 52 & 0x7ff }

// addOutlier records that the fixed-point sum of g could not take a value. Once outliers have cost as much as moving
// every group does, the range moves to this one.
func (s *doubleSums) addOutlier(g int32, exponent uint64) {
	if s.base != 0 && nearOverflow(s.at(g)[s.width()-1]) {
		s.evict(g)
	}
	groups := len(s.words) / s.width()
	if s.outliers++; exponent == 0 || s.base != 0 && s.outliers < groups+64 {
		return
	}

	// Coarse steps let workers agree. Values from 2^-8 to 2^24 choose the range from 2^-32 to 2^32.
	base := uint64(min(max(int(exponent+9)&^31-33, 1), 0x7fe-63))
	if s.base != 0 && base != s.base {
		wayFloatWordsLeft.Hit()
		for g := range groups {
			s.evict(int32(g))
		}
	}
	s.base, s.outliers = base, 0
}

// evict moves a group's fixed-point sum to its superaccumulator.
func (s *doubleSums) evict(g int32) {
	var sum longSum
	sum.addWords(s.at(g), s.unit())
	sum.normalize()
	s.rest.addSum(g, &sum)
	clear(s.at(g))
}

const mantissaMask = 1<<52 - 1

// nonZero returns all ones unless b is that of a zero. A branch would be mispredicted in columns with many zeros.
func nonZero(b uint64) uint64 { return uint64(int64(b<<1|-(b<<1)) >> 63) }

// addFixed adds values to sums of two words. It stops before one that is out of range or whose sum is full, and
// returns the number added.
func addFixed(words []uint64, base uint64, values []float64, groups []int32) int {
	groups = groups[:len(values)]
	for i, x := range values {
		b, sum := math.Float64bits(x), (*[2]uint64)(words[2*int(groups[i]):])
		keep, sign := nonZero(b), uint64(int64(b)>>63)
		shift := (b>>52&0x7ff - base) & keep
		if shift > 63 || nearOverflow(sum[1]) {
			return i
		}
		hi, lo := bits.Mul64((b&mantissaMask|1<<52)&keep, 1<<shift)
		lo, carry := bits.Add64(sum[0], lo^sign, sign&1)
		hi, _ = bits.Add64(sum[1], hi^sign, carry)
		sum[0], sum[1] = lo, hi
	}
	return len(values)
}

// maxRunValues is how many values fit a sum that is not near overflow: each adds less than 2^52 to its top word.
const maxRunValues = 1 << 9

// addFixedRun is addFixed for one sum, in registers.
func addFixedRun(sum *[2]uint64, base uint64, values []float64) (n int) {
	low, top := sum[0], sum[1]
	for ; n < len(values); n++ {
		b := math.Float64bits(values[n])
		keep, sign := nonZero(b), uint64(int64(b)>>63)
		shift := (b>>52&0x7ff - base) & keep
		if shift > 63 {
			break
		}
		hi, lo := bits.Mul64((b&mantissaMask|1<<52)&keep, 1<<shift)
		var carry uint64
		low, carry = bits.Add64(low, lo^sign, sign&1)
		top, _ = bits.Add64(top, hi^sign, carry)
	}
	sum[0], sum[1] = low, top
	return n
}

// addFixedProducts is addFixed for products, in three words.
func addFixedProducts(words []uint64, base uint64, xs, ys []float64, groups []int32) int {
	ys, groups, base = ys[:len(xs)], groups[:len(xs)], base+1023
	for i, x := range xs {
		a, b, sum := math.Float64bits(x), math.Float64bits(ys[i]), (*[3]uint64)(words[3*int(groups[i]):])
		keep, sign := nonZero(a)&nonZero(b), uint64(int64(a^b)>>63)
		shift := (a>>52&0x7ff + b>>52&0x7ff - base) & keep
		if shift > 63 || nearOverflow(sum[2]) {
			return i
		}
		hi, lo := bits.Mul64((a&mantissaMask|1<<52)&keep, b&mantissaMask|1<<52)
		mid, lo := bits.Mul64(lo, 1<<shift)
		top, hi := bits.Mul64(hi, 1<<shift)
		lo, carry := bits.Add64(sum[0], lo^sign, sign&1)
		mid, carry = bits.Add64(sum[1], (mid|hi)^sign, carry)
		top, _ = bits.Add64(sum[2], top^sign, carry)
		sum[0], sum[1], sum[2] = lo, mid, top
	}
	return len(xs)
}

// ordinaryFactors reports whether all values are zero or of a size whose products are exact in a superaccumulator.
func ordinaryFactors(values []float64) bool {
	var bad uint64
	for _, x := range values {
		e := exponentOf(x)
		bad |= ((e - minFactorExponent) | (maxFactorExponent - e)) & nonZero(math.Float64bits(x))
	}
	return int64(bad) >= 0
}

// absorb adds group og of o, which it only reads.
func (s *doubleSums) absorb(g int32, o *doubleSums, og int32) {
	if s.base == 0 {
		s.base = o.base
	}
	to, from, top := s.at(g), o.at(og), s.width()-1
	if s.base != o.base || o.rest.holds(og) || nearOverflow(to[top]) || nearOverflow(from[top]) {
		var sum longSum
		o.load(&sum, og)
		s.rest.addSum(g, &sum)
		return
	}

	var carry uint64
	for i, w := range from {
		to[i], carry = bits.Add64(to[i], w, carry)
	}
}

// load sets an empty sum to that of a group.
func (s *doubleSums) load(sum *longSum, g int32) {
	sum.addWords(s.at(g), s.unit())
	s.rest.addTo(sum, g)
	sum.normalize()
}

// float rounds a sum of plain values to the nearest double. overflow means that they were finite and the sum is not.
func (s *doubleSums) float(g int32) (x float64, overflow bool) {
	if !s.rest.holds(g) {
		w := s.at(g)
		x = RoundFixed(int64(w[1]), w[0], s.unit()-1074)
		return x, math.IsInf(x, 0)
	}
	var sum longSum
	s.load(&sum, g)
	x = sum.float()
	return x, math.IsInf(x, 0) && sum.nonFinite == 0
}

// RoundFixed returns the double nearest to a 128-bit integer times 2^exp, for exp >= -1074.
func RoundFixed(hi int64, lo uint64, exp int) float64 {
	sign := uint64(hi >> 63)
	lo, borrow := bits.Sub64(lo^sign, sign, 0)
	top := uint64(hi) ^ sign - sign - borrow

	// The leading 64 bits and a sticky bit decide, since converting a uint64 rounds to nearest even.
	drop := uint(bits.Len64(top))
	lead := top<<(64-drop) | lo>>drop | min(lo<<(64-drop), 1)
	return math.Float64frombits(math.Float64bits(math.Ldexp(float64(lead), exp+int(drop))) | sign<<63)
}

func (s *doubleSums) encode(dst []byte, g int32) []byte {
	var sum longSum
	s.load(&sum, g)
	return sum.encode(dst)
}

// decode adds an encoded sum and returns the bytes after it.
func (s *doubleSums) decode(g int32, b []byte) ([]byte, error) {
	var sum longSum
	b, err := sum.decode(b)
	if err == nil {
		s.rest.addSum(g, &sum)
	}
	return b, err
}

// rowGroups returns the group of every value, and adds their number to n. buf is scratch space.
func rowGroups(f accum.Dense[float64], n []int64, buf *[]int32) []int32 {
	if f.Groups != nil {
		for _, g := range f.Groups[:len(f.Values)] {
			n[g]++
		}
		return f.Groups
	}

	*buf = accum.Resize(*buf, len(f.Values))
	groups, from := *buf, int32(0)
	for _, run := range f.Runs {
		n[run.Group] += int64(run.End - from)
		for ; from < run.End; from++ {
			groups[from] = run.Group
		}
	}
	return groups
}
