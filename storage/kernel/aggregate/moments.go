package aggregate

import (
	"math"
	"math/big"
	"math/bits"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/decimal"
	"github.com/assaydb/assay/storage/kernel/aggregate/accum"
)

// intMoments are the moments of 64-bit integers: a 128-bit sum and a 192-bit sum of squares.
type intMoments struct {
	in           accum.Loader[int64]
	unsigned     bool
	bound        dictBound
	sum, squares wideInts
}

func (m *intMoments) grow(n int)   { m.sum.grow(n); m.squares.grow(n) }
func (m *intMoments) bytes() int64 { return m.sum.bytes() + m.squares.bytes() + m.in.Bytes() }

func (m *intMoments) update(r *accum.Rows, v *batch.Vector, n []int64) {
	if m.updateEncoded(r, v, n) {
		wayMomentCodes.Hit()
		return
	}

	f := m.in.Load(r, v)
	if f.Groups != nil {
		m.scatter(f.Values, f.Groups, n)
		return
	}

	from := int32(0)
	for _, run := range f.Runs {
		if int(from) < len(f.Values) {
			m.addRun(f.Values[from:run.End], run.Group)
			n[run.Group] += int64(run.End - from)
		}
		from = run.End
	}
}

// updateEncoded is the fast path for group runs over a dictionary, if the batch's sum of squares fits 64 bits.
func (m *intMoments) updateEncoded(r *accum.Rows, v *batch.Vector, n []int64) bool {
	if r.Groups != nil || m.unsigned {
		return false
	}

	codes, ok := m.in.Codes(r, v)
	if !ok {
		return false
	}
	if top := m.bound.maxMagnitude(v.Dict); top > math.MaxUint32/2 || !sumFits(top*top, r.Len) {
		return false
	}

	from := int32(0)
	for _, run := range m.in.RunsOf(r) {
		sum, squares := sumSquares(v.Dict.Values.I, codes[from:run.End])
		m.sum.addWords(run.Group, []uint64{uint64(sum), uint64(sum >> 63)})
		m.squares.addWords(run.Group, []uint64{uint64(squares), 0, 0})
		n[run.Group] += int64(run.End - from)
		from = run.End
	}
	return true
}

// scatter adds value by value, each to its own group.
func (m *intMoments) scatter(vals []int64, groups []int32, n []int64) {
	signed := int64(-1)
	if m.unsigned {
		signed = 0
	}
	sums, squares := m.sum.w, m.squares.w
	groups = groups[:len(vals)]
	for i, x := range vals {
		g := int(groups[i])
		sign := x >> 63 & signed
		addMoments((*[2]uint64)(sums[2*g:]), (*[3]uint64)(squares[3*g:]), uint64(x), uint64(sign))
		n[g]++
	}
}

// addMoments adds x and its square; sign is all ones when x is negative.
func addMoments(sum *[2]uint64, square *[3]uint64, x, sign uint64) {
	var c uint64
	sum[0], c = bits.Add64(sum[0], x, 0)
	sum[1] += sign + c
	magnitude := (x ^ sign) - sign
	hi, lo := bits.Mul64(magnitude, magnitude)
	square[0], c = bits.Add64(square[0], lo, 0)
	square[1], c = bits.Add64(square[1], hi, c)
	square[2] += c
}

// addRun adds values of one group, in registers.
func (m *intMoments) addRun(vals []int64, g int32) {
	signed := int64(-1)
	if m.unsigned {
		signed = 0
	}
	var sum [2]uint64
	var square [3]uint64
	for _, x := range vals {
		addMoments(&sum, &square, uint64(x), uint64(x>>63&signed))
	}
	m.sum.addWords(g, sum[:])
	m.squares.addWords(g, square[:])
}

func (m *intMoments) absorb(g int32, other moments, og int32) {
	o := other.(*intMoments)
	m.sum.addWords(g, o.sum.at(og))
	m.squares.addWords(g, o.squares.at(og))
}

func (m *intMoments) encode(dst []byte, g int32) []byte {
	return m.squares.encode(m.sum.encode(dst, g), g)
}

func (m *intMoments) decode(g int32, b []byte) error { return decodeBoth(&m.sum, &m.squares, g, b) }

func decodeBoth(sum, squares *wideInts, g int32, b []byte) error {
	n := 2 + 8*sum.width
	if len(b) < n {
		return accum.CorruptState("variance")
	}
	if err := sum.decode(g, b[:n]); err != nil {
		return err
	}
	return squares.decode(g, b[n:])
}

func (m *intMoments) estimates(_ *roughMath, g int32) (sum, squares estimate) {
	return estimateWords(m.sum.at(g)), estimateWords(m.squares.at(g))
}

func (m *intMoments) big(_ *bigMath, g int32) (sum, squares *big.Int, exp int, nonFinite bool) {
	return m.sum.big(g), m.squares.big(g), 0, false
}

// wideMoments are the moments of 128-bit integers, in 192 and 320 bits.
type wideMoments struct {
	in           accum.Loader[decimal.Int128]
	sum, squares wideInts
}

func (m *wideMoments) grow(n int)   { m.sum.grow(n); m.squares.grow(n) }
func (m *wideMoments) bytes() int64 { return m.sum.bytes() + m.squares.bytes() + m.in.Bytes()*2 }

func (m *wideMoments) update(r *accum.Rows, v *batch.Vector, n []int64) {
	f := m.in.Load(r, v)
	countValues(n, f)
	for i, g := range f.Groups {
		m.sum.add128(g, f.Values[i])
		m.squares.addSquare128(g, f.Values[i])
	}
	from := int32(0)
	for _, run := range f.Runs {
		m.addRun(run.Group, f.Values[from:run.End])
		from = run.End
	}
}

// addRun sums the values that fit 64 bits in registers. A converted result has a wide type, but seldom a wide value.
func (m *wideMoments) addRun(g int32, values []decimal.Int128) {
	var sumLow, sumHigh, low, middle, high, carry uint64
	for _, x := range values {
		narrow, fits := x.Int64()
		if !fits {
			m.sum.add128(g, x)
			m.squares.addSquare128(g, x)
			continue
		}
		sumLow, carry = bits.Add64(sumLow, x.Lo, 0)
		sumHigh += uint64(x.Hi) + carry

		magnitude := uint64(max(narrow, -narrow))
		squareHigh, squareLow := bits.Mul64(magnitude, magnitude)
		low, carry = bits.Add64(low, squareLow, 0)
		middle, carry = bits.Add64(middle, squareHigh, carry)
		high += carry
	}
	m.sum.add128(g, decimal.Int128{Hi: int64(sumHigh), Lo: sumLow})
	m.squares.addWords(g, []uint64{low, middle, high, 0, 0})
}

func (m *wideMoments) absorb(g int32, other moments, og int32) {
	o := other.(*wideMoments)
	m.sum.addWords(g, o.sum.at(og))
	m.squares.addWords(g, o.squares.at(og))
}

func (m *wideMoments) encode(dst []byte, g int32) []byte {
	return m.squares.encode(m.sum.encode(dst, g), g)
}

func (m *wideMoments) decode(g int32, b []byte) error { return decodeBoth(&m.sum, &m.squares, g, b) }

func (m *wideMoments) estimates(_ *roughMath, g int32) (sum, squares estimate) {
	return estimateWords(m.sum.at(g)), estimateWords(m.squares.at(g))
}

func (m *wideMoments) big(_ *bigMath, g int32) (sum, squares *big.Int, exp int, nonFinite bool) {
	return m.sum.big(g), m.squares.big(g), 0, false
}

// floatMoments are the moments of doubles. Squares are exact within the range of doubles. Those below 2^-1022 lose
// their rounding error, but do so in any row order.
type floatMoments struct {
	in           accum.Loader[float64]
	sum, squares doubleSums
}

func (m *floatMoments) grow(n int)   { m.sum.grow(n); m.squares.grow(n) }
func (m *floatMoments) bytes() int64 { return m.sum.bytes() + m.squares.bytes() + m.in.Bytes() }

func (m *floatMoments) update(r *accum.Rows, v *batch.Vector, n []int64) {
	f := m.in.Load(r, v)
	countValues(n, f)
	m.sum.add(f, nil)
	m.squares.add(f, f.Values)
}

func (m *floatMoments) absorb(g int32, other moments, og int32) {
	o := other.(*floatMoments)
	m.sum.absorb(g, &o.sum, og)
	m.squares.absorb(g, &o.squares, og)
}

func (m *floatMoments) encode(dst []byte, g int32) []byte {
	return m.squares.encode(m.sum.encode(dst, g), g)
}

func (m *floatMoments) decode(g int32, b []byte) error {
	b, err := m.sum.decode(g, b)
	if err == nil {
		_, err = m.squares.decode(g, b)
	}
	return err
}

func (m *floatMoments) estimates(r *roughMath, g int32) (sum, squares estimate) {
	return r.ofSum(&m.sum, g, 1), r.ofSum(&m.squares, g, 2)
}

func (m *floatMoments) big(b *bigMath, g int32) (sum, squares *big.Int, exp int, nonFinite bool) {
	var sums [2]longSum
	m.sum.load(&sums[0], g)
	m.squares.load(&sums[1], g)
	ints, exp := b.scaleSums(sums[:], []int{1, 2})
	return ints[0], ints[1], exp, sums[0].nonFinite|sums[1].nonFinite != 0
}

// moments are the exact sum and sum of squares per group.
type moments interface {
	grow(n int)
	bytes() int64
	// update adds rows, and their count to n.
	update(r *accum.Rows, v *batch.Vector, n []int64)
	absorb(g int32, other moments, og int32)
	encode(dst []byte, g int32) []byte
	decode(g int32, b []byte) error
	estimates(r *roughMath, g int32) (sum, squares estimate)
	// big returns both moments as integers in units of 2^exp and its square, and whether a NaN or infinity was seen.
	big(b *bigMath, g int32) (sum, squares *big.Int, exp int, nonFinite bool)
}
