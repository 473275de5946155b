package aggregate

import (
	"math"
	"math/bits"

	"github.com/assaydb/assay/storage/kernel/aggregate/accum"
)

// fixedPointSums is the fast path for a batch of doubles of similar magnitude. It sums them exactly by group, as
// fixed-point integers scaled by the smallest exponent, and updates the superaccumulators once per batch.
//
// For example, 1.5 and 6.0 have the same mantissa m and exponents 2 apart, so they sum to m + m<<2.
type fixedPointSums struct {
	base    uint64 // the smallest exponent
	records []batchSum
}

const (
	// maxExponentSpread bounds the exponent range of a batch. With 53 bits of mantissa and 14 for the row count, a sum
	// then fits two words and a sum of squares three.
	maxExponentSpread = 24
	// minExponent and maxExponent bound the biased exponents whose squares are exact.
	minExponent, maxExponent = 600, 1400
	// minRowsPerGroup is the density at which the fast path pays off.
	minRowsPerGroup = 8
)

// tryStart prepares for a batch and reports whether the fast path applies.
func (w *fixedPointSums) tryStart(vals []float64, groups int) bool {
	if len(vals) < minRowsPerGroup*groups || len(vals) > 1<<14 {
		return false
	}

	lo := uint64(math.MaxUint64)
	hi := uint64(0)
	tiny := uint64(0)
	for _, x := range vals {
		b := math.Float64bits(x) << 1
		e := b >> 53
		lo, hi = min(lo, e-1), max(hi, e) // zeros do not count
		tiny |= b & (min(e, 1) - 1)
	}

	if hi == 0 {
		lo = minExponent
	}
	if w.base = lo + 1; tiny != 0 || w.base < minExponent || hi > maxExponent || hi > w.base+maxExponentSpread {
		return false
	}

	w.records = accum.Resize(w.records, groups)
	clear(w.records)
	return true
}

// decompose returns the mantissa, shift and sign mask of x.
func (w *fixedPointSums) decompose(x float64) (m, shift, sign uint64) {
	b := math.Float64bits(x)
	e := b >> 52 & 0x7ff
	return b&(1<<52-1) | min(e, 1)<<52, (e - w.base) & 63, uint64(int64(b) >> 63)
}

// batchSum is one batch's contribution to a group: the sum (two words), the sum of squares (three) and the row count.
type batchSum [8]uint64

func (w *fixedPointSums) add(r *batchSum, x float64) {
	m, shift, sign := w.decompose(x)
	var c uint64
	r[0], c = bits.Add64(r[0], m<<shift^sign, sign&1)
	r[1] += (m>>1>>(63-shift) ^ sign) + c
	r[5]++
}

func (w *fixedPointSums) addBoth(r *batchSum, x float64) {
	m, shift, sign := w.decompose(x)
	var c uint64
	r[0], c = bits.Add64(r[0], m<<shift^sign, sign&1)
	r[1] += (m>>1>>(63-shift) ^ sign) + c
	hi, lo := bits.Mul64(m, m)
	shift = 2 * shift & 63
	r[2], c = bits.Add64(r[2], lo<<shift, 0)
	r[3], c = bits.Add64(r[3], hi<<shift|lo>>1>>(63-shift), c)
	r[4] += hi>>1>>(63-shift) + c
	r[5]++
}

// accumulate adds the values to sums, their squares to squares unless that is nil, and their count to n.
func (w *fixedPointSums) accumulate(sums, squares *exactSums, f accum.Dense[float64], n []int64) {
	wayFloatWords.HitIf(squares == nil)
	add := w.add
	if squares != nil {
		add = w.addBoth
		wayFloatSquares.Hit()
	}

	from := int32(0)
	for _, run := range f.Runs {
		r := &w.records[run.Group]
		for _, x := range f.Values[from:run.End] {
			add(r, x)
		}
		from = run.End
	}

	switch {
	case squares != nil:
		for i, g := range f.Groups {
			w.addBoth(&w.records[g], f.Values[i])
		}
	default:
		for i, g := range f.Groups {
			w.add(&w.records[g], f.Values[i])
		}
	}

	for g := range w.records {
		r := &w.records[g]
		if r[5] == 0 {
			continue
		}
		n[g] += int64(r[5])
		sums.addWords(int32(g), r[:2], int(w.base)-1)
		if squares != nil {
			squares.addWords(int32(g), r[2:5], 2*int(w.base)-1076)
		}
	}
}

// addWords adds a little-endian two's complement integer times 2^(bit-1074).
func (e *exactSums) addWords(g int32, w []uint64, bit int) {
	neg := int64(w[len(w)-1]) < 0
	flip := uint64(0)
	if neg {
		flip = math.MaxUint64
	}

	var d [8]int64
	c, shift := flip&1, uint(bit)&31
	for i, x := range w {
		x, c = bits.Add64(x^flip, 0, c)
		low, high := x&math.MaxUint32<<shift, x>>32<<shift
		d[2*i] += int64(low & math.MaxUint32)
		d[2*i+1] += int64(low>>32) + int64(high&math.MaxUint32)
		d[2*i+2] += int64(high >> 32)
	}

	lo, hi := 0, len(d)
	for lo < hi && d[lo] == 0 {
		lo++
	}

	for hi > lo && d[hi-1] == 0 {
		hi--
	}

	if lo == hi {
		return
	}

	e.reserve(2)
	to := e.digitRange(g, bit>>5+lo, bit>>5+hi)
	for i, v := range d[lo:hi] {
		if neg {
			v = -v
		}
		to[i] += v
	}
}
