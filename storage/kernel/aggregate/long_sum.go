package aggregate

import (
	"encoding/binary"
	"math"
	"math/big"

	"github.com/assaydb/assay/storage/kernel/aggregate/accum"
)

// longSum is one exact sum of doubles, on its way between states, bytes and results. Terms are added to an empty one;
// normalize then prepares it for the other methods.
type longSum struct {
	d         digitsFull
	lo, hi    int // all other digits are zero
	negative  bool
	nonFinite byte
}

// The flags of a sum. Only the encoded form has flagNegative.
const (
	flagPosInf = 1 << iota
	flagNegInf
	flagNaN
	flagNegative
)

func (s *longSum) addDigit(i int, v int64) {
	if v == 0 {
		return
	}
	if s.hi == 0 {
		s.lo = i
	}
	s.d[i] += v
	s.lo, s.hi = min(s.lo, i), max(s.hi, i+1)
}

// addShifted adds x times 2^(bit-1074).
func (s *longSum) addShifted(x int64, bit int) {
	shift, at := uint(bit)&31, bit>>5
	low, high := x&math.MaxUint32<<shift, x>>32<<shift
	s.addDigit(at, low&math.MaxUint32)
	s.addDigit(at+1, low>>32+high&math.MaxUint32)
	s.addDigit(at+2, high>>32)
}

// normalize turns the digits into a magnitude: each is below 2^32, and those at both ends are not zero.
func (s *longSum) normalize() {
	top := min(s.hi, fullDigits-1)
	propagate := func() {
		for i := s.lo; i < top; i++ {
			s.d[i+1] += s.d[i] >> 32
			s.d[i] &= math.MaxUint32
		}
	}
	propagate()
	if s.negative = s.d[top] < 0; s.negative {
		for i := s.lo; i <= top; i++ {
			s.d[i] = -s.d[i]
		}
		propagate()
	}

	s.hi = top + 1
	for s.hi > s.lo && s.d[s.hi-1] == 0 {
		s.hi--
	}
	for s.lo < s.hi && s.d[s.lo] == 0 {
		s.lo++
	}
	if s.lo == s.hi {
		s.lo, s.hi = 0, 0
	}
}

// bitsFrom returns 64 bits of the magnitude, from that of 2^(bit-1074) upward.
func (s *longSum) bitsFrom(bit int) int64 {
	shift, at := uint(bit)&31, bit>>5
	return int64((uint64(s.d[at])|uint64(s.d[at+1])<<32)>>shift | uint64(s.d[at+2])<<(64-shift))
}

// float rounds the sum to the nearest double, once.
func (s *longSum) float() float64 {
	switch s.nonFinite {
	case 0:
	case flagPosInf:
		return math.Inf(1)
	case flagNegInf:
		return math.Inf(-1)
	default:
		return math.NaN()
	}

	// Three digits hold at least 65 bits, so all lower ones can share a sticky bit.
	low := max(s.hi-3, 0)
	word := uint64(s.d[low]) | uint64(s.d[low+1])<<32
	if s.lo < low {
		word |= 1
	}
	x := RoundFixed(s.d[low+2], word, 32*low-1074)
	if s.negative {
		return -x
	}
	return x
}

// scaleSums returns sums of monomials as integers. One of degree d is in units of 2^(d*exp).
func (m *bigMath) scaleSums(sums []longSum, degrees []int) (ints []*big.Int, exp int) {
	ints = make([]*big.Int, 0, len(sums))
	lowest := func(i int) int { return 32*sums[i].lo - 1074 }
	for i := range sums {
		if sums[i].hi > 0 {
			exp = min(exp, lowest(i)/degrees[i]-1)
		}
	}

	for i := range sums {
		s, x := &sums[i], m.int(0)
		if ints = append(ints, x); s.hi == 0 {
			continue
		}
		buf := make([]byte, 0, 4*fullDigits)
		for k := s.hi - 1; k >= s.lo; k-- {
			buf = binary.BigEndian.AppendUint32(buf, uint32(s.d[k]))
		}
		if x.Lsh(x.SetBytes(buf), uint(lowest(i)-degrees[i]*exp)); s.negative {
			x.Neg(x)
		}
	}
	return ints, exp
}

// encode appends version, a byte of flags, the index of the lowest nonzero digit, the number of digits, and
// the digits of the magnitude, 32 bits each, little-endian. Zero digits at either end are left out, so equal sums have
// equal bytes.
func (s *longSum) encode(dst []byte) []byte {
	flags := s.nonFinite
	if s.negative {
		flags |= flagNegative
	}
	dst = append(dst, accum.StateVersion, flags, byte(s.lo), byte(s.hi-s.lo))
	for _, v := range s.d[s.lo:s.hi] {
		dst = binary.LittleEndian.AppendUint32(dst, uint32(v))
	}
	return dst
}

// decode sets an empty sum and returns the bytes after it.
func (s *longSum) decode(b []byte) ([]byte, error) {
	if len(b) < 4 || b[0] != accum.StateVersion || b[1] > 15 {
		return nil, accum.CorruptState("double sum")
	}
	flags, lo, n := b[1], int(b[2]), int(b[3])
	if b = b[4:]; lo+n > fullDigits-2 || len(b) < 4*n {
		return nil, accum.CorruptState("double sum")
	}

	for i := range n {
		s.addDigit(lo+i, int64(binary.LittleEndian.Uint32(b[4*i:])))
	}
	s.negative, s.nonFinite = flags&flagNegative != 0, flags&^flagNegative
	return b[4*n:], nil
}
