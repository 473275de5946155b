package kernel

import (
	"bytes"
	"encoding/binary"
	"math"
	"math/bits"
	"slices"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/schema"
	"github.com/zeebo/xxh3"
)

// KeySet is a runtime join filter over integers or texts. A narrow range of integers is stored exactly, as a bitmap.
// Other integers, and the hashes of texts, go into a blocked Bloom filter with about 1% false positives. A KeySet is
// immutable.
type KeySet struct {
	min, max int64
	exact    []uint64 // one bit per value, starting at min, and a last word of zeros; nil if bloom is used
	bloom    []uint64 // each value sets four bits of one word

	texts            *batch.Vector // nil for integers
	minText, maxText []byte
}

// The bitmap may have bitsPerKey for each key, or sparseBitsPerKey as long as it fits the L2 cache.
const (
	bitsPerKey       = 64
	sparseBitsPerKey = 1 << 12
	cachedBits       = 1 << 23
)

// NewKeySet returns the set of the non-NULL values. A nil valid means that none is NULL.
func NewKeySet(values []int64, valid []byte) *KeySet {
	if valid != nil {
		all := values
		values = make([]int64, 0, len(all))
		for i, x := range all {
			if valid[i] != 0 {
				values = append(values, x)
			}
		}
	}
	if len(values) == 0 {
		return &KeySet{min: 1}
	}

	s, n := &KeySet{}, uint64(len(values))
	s.min, s.max = Bounds(values)
	if span := uint64(s.max) - uint64(s.min); span < max(n*bitsPerKey, min(n*sparseBitsPerKey, cachedBits), 1<<16) {
		s.exact = make([]uint64, span/64+2)
		for _, x := range values {
			at := uint64(x) - uint64(s.min)
			s.exact[at/64] |= 1 << (at % 64)
		}
		return s
	}

	s.bloom = make([]uint64, 1<<bits.Len64(n/4))
	for _, x := range values {
		at, mask := bloomBits(x, len(s.bloom))
		s.bloom[at] |= mask
	}
	return s
}

// NewTextKeySet returns the set of the non-NULL texts of a flat vector, which must not change afterwards.
func NewTextKeySet(v *batch.Vector) *KeySet {
	rows := SelectValid(nil, v.Valid, nil, v.Len)
	hashes := make([]int64, len(rows))
	hashTexts(hashes, v.Off, v.Data, rows)

	s := NewKeySet(hashes, nil)
	s.texts = v
	for i, r := range rows {
		text := v.Data[v.Off[r]:v.Off[r+1]]
		if i == 0 || bytes.Compare(text, s.minText) < 0 {
			s.minText = text
		}
		if i == 0 || bytes.Compare(text, s.maxText) > 0 {
			s.maxText = text
		}
	}
	return s
}

// Numbers returns the numbers of those texts in the set that have a format.
func (s *KeySet) Numbers(format *batch.Digits) *KeySet {
	var numbers []int64
	for _, r := range SelectValid(nil, s.texts.Valid, nil, s.texts.Len) {
		if x, ok := format.Parse(s.texts.Bytes(int(r))); ok {
			numbers = append(numbers, int64(x))
		}
	}
	return NewKeySet(numbers, nil)
}

// hashTexts hashes the listed rows. Identifiers are mostly of 8 to 16 bytes, which two words cover.
func hashTexts(dst []int64, off []uint32, data []byte, rows []int32) {
	for i, r := range rows {
		text := data[off[r]:off[r+1]]
		if n := len(text); n >= 8 && n <= 16 {
			dst[i] = int64(Combine(binary.LittleEndian.Uint64(text), binary.LittleEndian.Uint64(text[n-8:])))
		} else {
			dst[i] = int64(xxh3.Hash(text))
		}
	}
}

// HasText reports whether a text may be in a set of texts.
func (s *KeySet) HasText(text []byte) bool {
	var hash [1]int64
	var found [1]byte
	if !s.Empty() {
		hashTexts(hash[:], []uint32{0, uint32(len(text))}, text, []int32{0})
		s.test(found[:], hash[:])
	}
	return found[0] != 0
}

// bloomMasks holds words of four bits, since looking one up is cheaper than four shifts.
var bloomMasks = func() (masks [1024]uint64) {
	for i := range masks {
		for h := HashUint64(uint64(i)); bits.OnesCount64(masks[i]) < 4; h = HashUint64(h) {
			masks[i] |= 1 << (h >> 58)
		}
	}
	return masks
}()

// bloomBits returns the word and the bits of x in a Bloom filter of that many words.
func bloomBits(x int64, words int) (at, mask uint64) {
	hi, lo := bits.Mul64(uint64(x)^mix1, mix2)
	h := (hi ^ lo) * nullHash
	return h >> 22 & uint64(words-1), bloomMasks[h>>54]
}

// Empty reports whether no value is in the set.
func (s *KeySet) Empty() bool { return s.exact == nil && s.bloom == nil }

// Exact reports whether Select returns no false positives.
func (s *KeySet) Exact() bool { return s.bloom == nil && s.texts == nil }

// HasBetween reports whether any value from lo to hi may be in the set.
func (s *KeySet) HasBetween(lo, hi schema.Value) bool {
	if s.texts == nil {
		return s.hasBetween(lo.I, hi.I)
	}
	return !s.Empty() && lo.S <= string(s.maxText) && hi.S >= string(s.minText)
}

// maxScanWords is the longest part of the bitmap that hasBetween scans. For wider ranges it returns true.
const maxScanWords = 1 << 12

func (s *KeySet) hasBetween(lo, hi int64) bool {
	lo, hi = max(lo, s.min), min(hi, s.max)
	if lo > hi {
		return false
	}
	from, to := uint64(lo)-uint64(s.min), uint64(hi)-uint64(s.min)
	if s.exact == nil || to/64-from/64 > maxScanWords {
		return true
	}

	first, last := uint64(math.MaxUint64)<<(from%64), uint64(math.MaxUint64)>>(63-to%64)
	if from/64 == to/64 {
		return s.exact[from/64]&first&last != 0
	}
	return s.exact[from/64]&first != 0 || s.exact[to/64]&last != 0 ||
		slices.ContainsFunc(s.exact[from/64+1:to/64], func(w uint64) bool { return w != 0 })
}

// keyTile is the number of rows whose keys are tested at a time.
const keyTile = 512

// Select appends the listed rows (nil means all) whose value is not NULL and may be in the set. v holds the kind of
// values that the set does; for a set of Numbers, it is batch.Numbered.
func (s *KeySet) Select(dst []int32, v *batch.Vector, rows []int32) []int32 {
	if s.Empty() {
		return dst
	}
	if v.Enc != batch.Numbered || s.texts != nil {
		v = v.Flatten()
	}
	dense := rows == nil
	if dense {
		rows = FirstRows(v.Len)
	}

	var buf [keyTile]int64
	var found [keyTile]byte
	for tile := range slices.Chunk(rows, keyTile) {
		keys := buf[:len(tile)]
		switch {
		case s.texts != nil:
			hashTexts(keys, v.Off, v.Data, tile)
		case v.Enc == batch.Numbered:
			for i, r := range tile {
				keys[i] = int64(v.N[r])
			}
		case dense:
			keys = v.I[tile[0]:][:len(tile)]
		default:
			batch.Take(keys, v.I, tile)
		}

		s.test(found[:len(keys)], keys)
		for i := 0; v.Valid != nil && i < len(tile); i++ {
			found[i] &= v.Valid[tile[i]]
		}
		dst = Compact(dst, tile, found[:])
	}
	return dst
}

// test sets found[i] to 1 if keys[i] may be in the set, and to 0 otherwise.
func (s *KeySet) test(found []byte, keys []int64) {
	found = found[:len(keys)]
	if bloom := s.bloom; len(bloom) > 0 {
		for i, x := range keys {
			at, mask := bloomBits(x, len(bloom))
			found[i] = byte(b2i(mask&^bloom[at] == 0))
		}
		return
	}

	exact, lo, span := s.exact, uint64(s.min), uint64(s.max)-uint64(s.min)
	if haveSIMD && len(keys) >= simdRows {
		testBits(&found[0], &keys[0], len(keys), &exact[0], lo, span)
		return
	}
	for i, x := range keys {
		at := min(uint64(x)-lo, span+1) // a bit that is never set
		found[i] = byte(exact[at/64] >> (at % 64) & 1)
	}
}
