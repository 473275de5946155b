package kernel

import (
	"math/bits"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/schema"
)

// KeySet is a runtime join filter over ClassInt64 values. A narrow range is stored exactly, as a bitmap. Other values
// go into a blocked Bloom filter with about 1% false positives. A KeySet is immutable.
type KeySet struct {
	min, max int64
	exact    []uint64 // one bit per value, starting at min; nil if bloom is used
	bloom    []uint64 // each value sets four bits of one word
}

// bitsPerKey bounds the size of the bitmap, so that it stays in cache.
const bitsPerKey = 64

// NewKeySet returns the set of the non-NULL values. A nil valid means that none is NULL.
func NewKeySet(values []int64, valid []byte) *KeySet {
	s := &KeySet{min: 1}
	n := 0
	for i, x := range values {
		if valid != nil && valid[i] == 0 {
			continue
		}
		if n == 0 {
			s.min, s.max = x, x
		}
		s.min, s.max = min(s.min, x), max(s.max, x)
		n++
	}

	if n == 0 {
		return s
	}
	if span := uint64(s.max) - uint64(s.min); span < uint64(n)*bitsPerKey+1<<16 {
		s.exact = make([]uint64, span/64+1)
	} else {
		s.bloom = make([]uint64, 1<<bits.Len(uint(n/4)))
	}

	for i, x := range values {
		if valid != nil && valid[i] == 0 {
			continue
		}
		if s.exact != nil {
			at := uint64(x) - uint64(s.min)
			s.exact[at/64] |= 1 << (at % 64)
			continue
		}
		at, mask := s.bloomBits(x)
		s.bloom[at] |= mask
	}
	return s
}

// bloomBits returns the word and the bits of x in the Bloom filter.
func (s *KeySet) bloomBits(x int64) (at, mask uint64) {
	h := HashUint64(uint64(x))
	return h >> 32 & uint64(len(s.bloom)-1), 1<<(h&63) | 1<<(h>>6&63) | 1<<(h>>12&63) | 1<<(h>>18&63)
}

// Empty reports whether no value is in the set.
func (s *KeySet) Empty() bool { return s.exact == nil && s.bloom == nil }

// Has reports whether a value may be in the set.
func (s *KeySet) Has(x int64) bool {
	if x < s.min || x > s.max {
		return false
	}
	if s.exact != nil {
		at := uint64(x) - uint64(s.min)
		return s.exact[at/64]>>(at%64)&1 != 0
	}
	at, mask := s.bloomBits(x)
	return s.bloom[at]&mask == mask
}

// maxScanWords is the longest part of the bitmap that HasAny scans. For wider ranges it returns true.
const maxScanWords = 1 << 12

// HasAny reports whether any value from lo to hi may be in the set.
func (s *KeySet) HasAny(lo, hi int64) bool {
	lo, hi = max(lo, s.min), min(hi, s.max)
	if lo > hi {
		return false
	}
	if s.exact == nil {
		return true
	}

	from, to := uint64(lo)-uint64(s.min), uint64(hi)-uint64(s.min)
	if to/64-from/64 > maxScanWords {
		return true
	}

	first, last := ^uint64(0)<<(from%64), ^uint64(0)>>(63-to%64)
	if from/64 == to/64 {
		return s.exact[from/64]&first&last != 0
	}
	if s.exact[from/64]&first != 0 || s.exact[to/64]&last != 0 {
		return true
	}

	for _, w := range s.exact[from/64+1 : to/64] {
		if w != 0 {
			return true
		}
	}
	return false
}

// Select appends the listed rows (nil means all) whose value is not NULL and may be in the set. v is Flat, Const or
// Runs.
func (s *KeySet) Select(dst []int32, v *batch.Vector, rows []int32) []int32 {
	if v.Enc != batch.Flat || v.Valid != nil || v.Type.Class() != schema.ClassInt64 {
		return s.selectGeneric(dst, v, rows)
	}

	values := v.I[:v.Len]
	if rows == nil {
		dst, out := grow(dst, len(values))
		k := 0
		for i, x := range values {
			out[k] = int32(i)
			k += s.bit(x)
		}
		return dst[:len(dst)+k]
	}

	dst, out := grow(dst, len(rows))
	k := 0
	for _, r := range rows {
		out[k] = r
		k += s.bit(values[r])
	}
	return dst[:len(dst)+k]
}

// bit is Has as a number.
func (s *KeySet) bit(x int64) int {
	at := uint64(x) - uint64(s.min)
	if w := at / 64; w < uint64(len(s.exact)) {
		return int(s.exact[w] >> (at % 64) & 1)
	}
	if s.exact == nil && s.Has(x) {
		return 1
	}
	return 0
}

func (s *KeySet) selectGeneric(dst []int32, v *batch.Vector, rows []int32) []int32 {
	n := v.Len
	if rows != nil {
		n = len(rows)
	}

	for i := range n {
		r := i
		if rows != nil {
			r = int(rows[i])
		}
		if !v.IsNull(r) && s.Has(v.Int64(r)) {
			dst = append(dst, int32(r))
		}
	}
	return dst
}
