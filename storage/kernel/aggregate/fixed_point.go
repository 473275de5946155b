package aggregate

import (
	"math"
	"math/bits"

	"github.com/assaydb/assay/storage/kernel/aggregate/accum"
)

// doubleSums holds an exact sum of doubles, or of their products, per group.
//
// Nearly all values of a column lie within a factor of 2^64. Those are cut into integer digits at places that all
// groups share (digits.go), and each digit is summed by itself, without carries. The rest goes to superaccumulators,
// or to sizeBands if it is much. A sum is the total of all, so the places never affect a result.
type doubleSums struct {
	places   places
	cells    []digitSums // per group
	terms    int         // since the places were chosen
	outliers int         // among those terms
	misses   int         // moves of the places in a row that left many outliers
	pinned   bool        // the places never move
	noBands  bool        // Spec.NoSizeBands
	bands    *sizeBands  // takes all further terms, once set
	rest     superaccumulators
}

func newDoubleSums(s *Spec, products bool) doubleSums {
	if products {
		return doubleSums{places: places{digits: productDigits}, noBands: s.NoSizeBands}
	}
	return doubleSums{places: places{digits: valueDigits}, noBands: s.NoSizeBands}
}

func (s *doubleSums) grow(n int)   { s.cells = accum.Grow(s.cells, n) }
func (s *doubleSums) bytes() int64 { return int64(32*cap(s.cells)) + s.rest.bytes() + s.bands.bytes() }

// hasOnlyDigits reports whether a group's cell holds all of its sum.
func (s *doubleSums) hasOnlyDigits(g int32) bool { return s.bands == nil && !s.rest.holds(g) }

// count returns the number of values in a sum of plain values. It shares their cache line.
func (s *doubleSums) count(g int32) *int64 { return &s.cells[g][valueDigits] }

// add adds the values of f, or their products with factors if that is not nil.
func (s *doubleSums) add(f accum.Dense[float64], factors []float64) {
	wayFloatWords.Hit()
	wayFloatProducts.HitIf(factors != nil)
	if f.Groups != nil {
		s.addTerms(terms{f.Values, factors}, f.Groups, 0)
		return
	}

	from := 0
	for _, run := range f.Runs {
		s.addTerms(terms{f.Values, factors}.slice(from, int(run.End)), nil, run.Group)
		from = int(run.End)
	}
}

// addTerms adds term i to groups[i], or all to g if groups is nil. It alternates between whole blocks, for which there
// may be vector instructions, and single terms.
func (s *doubleSums) addTerms(t terms, groups []int32, g int32) {
	if s.bands != nil {
		s.addByBand(t, groups, g)
		return
	}

	s.terms += len(t.xs)
	for i, n := 0, len(t.xs); i < n; {
		switch part := t.slice(i, min(n, i+maxUncheckedTerms)); {
		case !s.places.chosen() || len(part.xs) < minBlockTerms:
		case groups == nil:
			i += s.places.addRun(&s.cells[g], part)
			s.evictIfFull(g)
		default:
			done, full := s.places.addScattered(s.cells, groups[i:], part)
			for k := 0; full && k < done; k++ {
				s.evictIfFull(groups[i+k])
			}
			i += done
		}

		for end := min(n, i+blockTerms); i < end; i++ {
			if groups != nil {
				g = groups[i]
			}
			s.addTerm(g, t, i)
		}
	}
}

func (s *doubleSums) addTerm(g int32, t terms, i int) {
	x, roundoff := t.at(i)
	if t.ys == nil {
		*s.count(g)++
	}
	if s.places.chosen() && s.places.add(&s.cells[g], x, roundoff) {
		s.evictIfFull(g)
		return
	}

	s.noteOutlier(x)
	s.rest.reserve(2)
	if s.rest.add(g, x); !math.IsInf(x, 0) {
		s.rest.add(g, roundoff)
	}
}

// noteOutlier records that the digits could not take x. Once outliers have cost as much as moving every group does,
// the places move to this one. If moving does not help, no places suit all values.
func (s *doubleSums) noteOutlier(x float64) {
	if s.outliers++; s.pinned || s.bands != nil || (x == 0 || s.places.chosen()) && s.outliers < len(s.cells)+64 {
		return
	}
	if x == 0 { // so far there were only zeros, which any places take
		x = 1
	}

	next := placesFor(x, s.places.digits)
	if s.places.chosen() && next != s.places {
		wayFloatWordsLeft.Hit()
		if s.misses++; s.terms > 32*s.outliers {
			s.misses = 0
		} else if s.misses == maxMisses && !s.noBands {
			s.bands = &sizeBands{}
		}
		for g := range s.cells {
			s.evict(int32(g))
		}
	}
	s.places, s.terms, s.outliers = next, 0, 0
}

func (s *doubleSums) evictIfFull(g int32) {
	if s.cells[g].full() {
		s.evict(g)
	}
}

// evict moves a group's digits to its superaccumulator.
func (s *doubleSums) evict(g int32) {
	var sum longSum
	s.places.load(&sum, &s.cells[g])
	sum.normalize()
	s.rest.addSum(g, &sum)
	clear(s.cells[g][:s.places.digits])
}

// absorb adds group og of o, which it only reads.
func (s *doubleSums) absorb(g int32, o *doubleSums, og int32) {
	if !s.places.chosen() {
		s.places = o.places
	}
	to, from := &s.cells[g], &o.cells[og]
	if s.places.unit == o.places.unit && o.hasOnlyDigits(og) {
		*to = digitSums{to[0] + from[0], to[1] + from[1], to[2] + from[2], to[3] + from[3]}
		s.evictIfFull(g)
		return
	}

	var sum longSum
	o.load(&sum, og)
	s.addSum(g, &sum)
	if s.places.digits == valueDigits {
		*s.count(g) += *o.count(og)
	}
}

// addSum adds a normalized sum, as digits if it can: a superaccumulator slows all that follows for the group.
func (s *doubleSums) addSum(g int32, sum *longSum) {
	if !s.places.chosen() && sum.hi > 0 && sum.nonFinite == 0 {
		s.places = placesFor(sum.float(), s.places.digits)
	}
	if s.places.addSum(&s.cells[g], sum) {
		s.evictIfFull(g)
	} else {
		s.rest.addSum(g, sum)
	}
}

// load sets an empty sum to that of a group.
func (s *doubleSums) load(sum *longSum, g int32) {
	s.addTo(sum, g)
	sum.normalize()
}

func (s *doubleSums) addTo(sum *longSum, g int32) {
	s.places.load(sum, &s.cells[g])
	s.rest.addTo(sum, g)
	for band := range s.bands.all() {
		if int(g) < len(band.cells) {
			band.addTo(sum, g)
		}
	}
}

// float rounds a sum of plain values to the nearest double. overflow means that they were finite and the sum is not.
func (s *doubleSums) float(g int32) (x float64, overflow bool) {
	if s.hasOnlyDigits(g) {
		x = s.places.round(&s.cells[g])
		return x, math.IsInf(x, 0)
	}
	var sum longSum
	s.load(&sum, g)
	x = sum.float()
	return x, math.IsInf(x, 0) && sum.nonFinite == 0
}

// mayOverflow reports false if no sum of plain values can be too large for a double: 2^63 values below 2^900 are not.
func (s *doubleSums) mayOverflow() bool {
	may := s.places.unit > 700 || s.rest.reaches(900)
	for band := range s.bands.all() {
		may = may || band.mayOverflow()
	}
	return may
}

// RoundFixed returns the double nearest to a 128-bit integer times 2^exp, for exp >= -1074.
func RoundFixed(hi int64, lo uint64, exp int) float64 {
	sign := uint64(hi >> 63)
	lo, borrow := bits.Sub64(lo^sign, sign, 0)
	top := uint64(hi) ^ sign - sign - borrow

	// The leading 64 bits and a sticky bit decide, since converting a uint64 rounds to nearest even.
	drop := uint(bits.Len64(top))
	lead := top<<(64-drop) | lo>>drop | min(lo<<(64-drop), 1)
	return math.Float64frombits(math.Float64bits(scaleDouble(float64(lead), exp+int(drop))) | sign<<63)
}

// scaleDouble is math.Ldexp, and quicker for the usual exponents.
func scaleDouble(x float64, exp int) float64 {
	if exp < -1022 || exp > 1023 {
		return math.Ldexp(x, exp)
	}
	return x * math.Float64frombits(uint64(exp+1023)<<52)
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
		s.addSum(g, &sum)
	}
	return b, err
}

// countValues adds the number of each group's values to n.
func countValues[T any](n []int64, f accum.Dense[T]) {
	if f.Groups != nil {
		for _, g := range f.Groups[:len(f.Values)] {
			n[g]++
		}
		return
	}

	from := int32(0)
	for _, run := range f.Runs {
		n[run.Group] += int64(run.End - from)
		from = run.End
	}
}
