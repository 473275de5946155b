package aggregate

import (
	"math"
	"math/bits"
)

// floatWords sums the doubles of one batch by group, exactly, where all of them are of similar size: as integers of a few words,
// in units of the least exponent. They go to the accumulators once a batch.
type floatWords struct {
	base    uint64 // the least exponent
	records []record
}

const (
	// floatSpread is how far apart the exponents of a batch may lie: with 53 bits of a value and 14 for the rows, a sum has two words
	// and a sum of squares three.
	floatSpread = 24
	// floatLow and floatHigh are between which exponents squares lose nothing.
	floatLow, floatHigh = 600, 1400
	// floatRows is how many rows there must be for each group.
	floatRows = 8
)

// begin reports whether the values may be summed so.
func (w *floatWords) begin(vals []float64, groups int) bool {
	if len(vals) < floatRows*groups || len(vals) > 1<<14 {
		return false
	}
	lo, hi, tiny := uint64(math.MaxUint64), uint64(0), uint64(0)
	for _, x := range vals {
		b := math.Float64bits(x) << 1
		e := b >> 53
		lo, hi = min(lo, e-1), max(hi, e) // zeros do not count
		tiny |= b & (min(e, 1) - 1)
	}
	if hi == 0 {
		lo = floatLow
	}
	if w.base = lo + 1; tiny != 0 || w.base < floatLow || hi > floatHigh || hi > w.base+floatSpread {
		return false
	}
	w.records = room(w.records, groups)
	clear(w.records)
	return true
}

// apart gives mantissa, shift and sign of a value.
func (w *floatWords) apart(x float64) (m, shift, sign uint64) {
	b := math.Float64bits(x)
	e := b >> 52 & 0x7ff
	return b&(1<<52-1) | min(e, 1)<<52, (e - w.base) & 63, uint64(int64(b) >> 63)
}

// record is what a batch adds to a group: a sum of two words, one of squares of three, and the rows.
type record [8]uint64

func (w *floatWords) add(r *record, x float64) {
	m, shift, sign := w.apart(x)
	var c uint64
	r[0], c = bits.Add64(r[0], m<<shift^sign, sign&1)
	r[1] += (m>>1>>(63-shift) ^ sign) + c
	r[5]++
}

func (w *floatWords) addBoth(r *record, x float64) {
	m, shift, sign := w.apart(x)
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

// fold adds the values to the accumulators, and their number to n; squares nil: only the values.
func (w *floatWords) fold(sums, squares *exact, f folded[float64], n []int64) {
	wayFloatWords.HitIf(squares == nil)
	add := w.add
	if squares != nil {
		add = w.addBoth
		wayFloatSquares.Hit()
	}
	from := int32(0)
	for _, run := range f.runs {
		r := &w.records[run.Group]
		for _, x := range f.vals[from:run.End] {
			add(r, x)
		}
		from = run.End
	}
	switch {
	case squares != nil:
		for i, g := range f.groups {
			w.addBoth(&w.records[g], f.vals[i])
		}
	default:
		for i, g := range f.groups {
			w.add(&w.records[g], f.vals[i])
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

// addWords adds an integer of two's complement, least word first, times 2^(bit-1074).
func (e *exact) addWords(g int32, w []uint64, bit int) {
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
	to := e.place(g, bit>>5+lo, bit>>5+hi)
	for i, v := range d[lo:hi] {
		if neg {
			v = -v
		}
		to[i] += v
	}
}
