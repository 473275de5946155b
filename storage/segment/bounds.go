package segment

import (
	"bytes"
	"encoding/binary"
	"math"
	"unicode/utf8"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/segment/encoding"
)

// maxBoundBytes is the length to which string bounds are truncated.
const maxBoundBytes = 64

// extremes holds the payload indexes of the smallest and largest value, or -1 if there are no values. NaN is excluded
// and recorded separately.
type extremes struct {
	lo, hi int
	nan    bool
}

// comparePayload orders two payloads of one flat vector.
func comparePayload(v *batch.Vector, a, b int) int {
	switch v.Type.Class() {
	case schema.ClassInt128:
		return v.W[a].Cmp(v.W[b])
	case schema.ClassFloat64:
		return schema.CompareFloat(v.F[a], v.F[b])
	case schema.ClassBytes:
		return bytes.Compare(encoding.PayloadBytes(v, a), encoding.PayloadBytes(v, b))
	}

	x, y := v.I[a], v.I[b]
	if v.Type.Kind == schema.Uint64 {
		x, y = x^-1<<63, y^-1<<63 // flip the sign bits to compare as unsigned
	}

	switch {
	case x < y:
		return -1
	case x > y:
		return 1
	}
	return 0
}

func (e *extremes) update(v *batch.Vector, k int) {
	if k == e.lo || k == e.hi {
		return
	}
	if v.F != nil && v.F[k] != v.F[k] {
		e.nan = true
		return
	}
	if e.lo < 0 {
		e.lo, e.hi = k, k
		return
	}

	if comparePayload(v, k, e.lo) < 0 {
		e.lo = k
	} else if comparePayload(v, k, e.hi) > 0 {
		e.hi = k
	}
}

// codeStats counts the codes of a chunk and finds the extremes of its pages.
type codeStats struct {
	entries         *batch.Vector
	counts, earlier []uint64 // per entry: rows so far, and before the current page
	keys            []int64  // per entry: a smaller key means a smaller value
	present         []int32
}

func (s *codeStats) reset(entries *batch.Vector) {
	n := entries.Len
	s.entries, s.keys = entries, encoding.Resize(s.keys, n)
	s.counts, s.earlier = encoding.Resize(s.counts, n), encoding.Resize(s.earlier, n)
	clear(s.counts)
	switch class := entries.Type.Class(); {
	case class == schema.ClassBytes:
		for k := range s.keys {
			s.keys[k] = int64(textPrefix(entries, k) ^ 1<<63)
		}
	case class == schema.ClassInt64 && entries.Type.Kind != schema.Uint64:
		copy(s.keys, entries.I)
	default:
		clear(s.keys)
	}
}

// addPage counts the codes of a page and returns the extremes of their entries.
func (s *codeStats) addPage(codes []int32) extremes {
	copy(s.earlier, s.counts)
	countCodes(s.counts, codes)
	present, earlier, n := encoding.Resize(s.present, len(s.counts)), s.earlier, 0
	for k, count := range s.counts {
		present[n] = int32(k)
		n += int((earlier[k] - count) >> 63)
	}
	s.present = present

	e, least, most := extremes{lo: -1, hi: -1}, int64(math.MaxInt64), int64(math.MinInt64)
	if n > 0 { // first, so that a sorted dictionary does not bring a new maximum with every entry
		last := present[n-1]
		least, most = s.keys[last], s.keys[last]
		e.update(s.entries, int(last))
	}
	for _, k := range present[:n] {
		if key := s.keys[k]; key <= least || key >= most {
			least, most = min(least, key), max(most, key)
			e.update(s.entries, int(k))
		}
	}
	return e
}

// extremesOfRange returns the extremes of payloads [from, to).
func extremesOfRange(v *batch.Vector, from, to int) extremes {
	if v.Type.Class() == schema.ClassInt64 && v.Type.Kind != schema.Uint64 && from < to {
		return extremesOfInts(v.I, from, to)
	}
	if v.Type.Class() == schema.ClassFloat64 {
		return extremesOfFloats(v.F, from, to)
	}
	if v.Type.Class() == schema.ClassBytes && from < to {
		return extremesOfTexts(v, from, to)
	}

	e := extremes{lo: -1, hi: -1}
	for k := from; k < to; k++ {
		e.update(v, k)
	}
	return e
}

// extremesOfTexts compares the first eight bytes as an integer, which almost always decides the order.
func extremesOfTexts(v *batch.Vector, from, to int) extremes {
	lo, hi := from, from
	least, most := textPrefix(v, from), textPrefix(v, from)
	for k := from + 1; k < to; k++ {
		head := textPrefix(v, k)
		if head <= least && (head < least || comparePayload(v, k, lo) < 0) {
			lo, least = k, head
		}
		if head >= most && (head > most || comparePayload(v, k, hi) > 0) {
			hi, most = k, head
		}
	}
	return extremes{lo: lo, hi: hi}
}

// textPrefix returns the first eight bytes of a string, zero-padded, as a big-endian integer.
func textPrefix(v *batch.Vector, k int) uint64 {
	at, end := v.Off[k], v.Off[k+1]
	if int(at)+8 > len(v.Data) {
		var head [8]byte
		copy(head[:], v.Data[at:end])
		return binary.BigEndian.Uint64(head[:])
	}
	head := binary.BigEndian.Uint64(v.Data[at:])
	if n := end - at; n < 8 {
		head &^= 1<<(64-8*n) - 1
	}
	return head
}

func extremesOfInts(x []int64, from, to int) extremes {
	lo, hi, least, most := 0, 0, x[from], x[from]
	for k, value := range x[from:to] {
		if value < least {
			lo, least = k, value
		} else if value > most {
			hi, most = k, value
		}
	}
	return extremes{lo: from + lo, hi: from + hi}
}

func extremesOfFloats(x []float64, from, to int) extremes {
	e := extremes{lo: -1, hi: -1}
	for k := from; k < to; k++ {
		switch {
		case x[k] != x[k]:
			e.nan = true
		case e.lo < 0:
			e.lo, e.hi = k, k
		case x[k] < x[e.lo]:
			e.lo = k
		case x[k] > x[e.hi]:
			e.hi = k
		}
	}
	return e
}

// bounds returns the extreme values, with strings truncated to maxBoundBytes. Both are NULL if there are no values.
func (e extremes) bounds(v *batch.Vector) (lo, hi schema.Value, exact bool) {
	if e.lo < 0 {
		return schema.NullValue(v.Type), schema.NullValue(v.Type), !e.nan
	}

	lo, hi = v.Value(e.lo), v.Value(e.hi)
	exact = !e.nan
	if v.Type.Class() != schema.ClassBytes {
		return lo, hi, exact
	}
	if len(lo.S) > maxBoundBytes {
		lo.S, exact = truncateLower(lo.S), false
	}
	if len(hi.S) > maxBoundBytes {
		hi.S, exact = truncateUpper(hi.S), false
	}
	return lo, hi, exact
}

// truncateLower shortens a lower bound to a prefix, at a character boundary if possible.
func truncateLower(s string) string {
	n := maxBoundBytes
	for n > maxBoundBytes-utf8.UTFMax && !utf8.RuneStart(s[n]) {
		n--
	}
	return s[:n]
}

// truncateUpper shortens an upper bound to a prefix and increments its last character: "abc..." becomes "abd". It
// returns s unchanged if no character can be incremented.
func truncateUpper(s string) string {
	p := []rune(truncateLower(s))
	if !utf8.ValidString(s) {
		return s
	}
	for i := len(p) - 1; i >= 0; i-- {
		if r := nextRune(p[i]); r > 0 {
			p[i] = r
			return string(p[:i+1])
		}
	}
	return s
}

// nextRune returns the character after r, 0 when r is the last; surrogates are not characters.
func nextRune(r rune) rune {
	switch r {
	case utf8.MaxRune:
		return 0
	case 0xD7FF:
		return 0xE000
	}
	return r + 1
}
