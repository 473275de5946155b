package extsort

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"math/bits"
	"slices"

	"github.com/assaydb/assay/ingest/spread"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/kernel/sortkey"
	"github.com/assaydb/assay/storage/schema"
)

// radix is an LSD radix sort of a permutation. Keys are applied least significant first.
type radix struct {
	perm, spare []uint32
	digits      []uint16 // of one pass, in the order of perm
}

const digitBits = 11

// sortBy stably sorts by one unsigned key per row.
func (r *radix) sortBy(key []uint64) {
	// Files tend to be in the order of time, which is the last key of most tables and has the most digits.
	if slices.IsSortedFunc(r.perm, func(a, b uint32) int { return cmp.Compare(key[a], key[b]) }) {
		return
	}
	lo, hi := slices.Min(key), slices.Max(key)
	for shift := 0; shift < bits.Len64(hi-lo); shift += digitBits {
		r.pass(key, lo, uint(shift))
	}
}

// pass sorts by one digit. Each goroutine takes a range of perm, and within a digit the ranges keep their order.
func (r *radix) pass(key []uint64, lo uint64, shift uint) {
	const mask = 1<<digitBits - 1
	n, parts := len(key), spread.Parts(len(key))
	r.digits = slices.Grow(r.digits[:0], n)[:n]
	counts := make([][1 << digitBits]uint32, parts)
	rangeOf := func(part int) ([]uint32, []uint16, *[1 << digitBits]uint32) {
		from, to := n*part/parts, n*(part+1)/parts
		return r.perm[from:to], r.digits[from:to], &counts[part]
	}

	spread.Each(parts, n, func(part int) {
		perm, digits, count := rangeOf(part)
		for i, p := range perm {
			d := (key[p] - lo) >> shift & mask
			digits[i] = uint16(d)
			count[d]++
		}
	})
	sum := uint32(0)
	for d := range 1 << digitBits {
		for part := range counts {
			counts[part][d], sum = sum, sum+counts[part][d]
		}
	}
	spread.Each(parts, n, func(part int) {
		perm, digits, next := rangeOf(part)
		for i, d := range digits {
			r.spare[next[d]] = perm[i]
			next[d]++
		}
	})
	r.perm, r.spare = r.spare, r.perm
}

// sortByColumn stably sorts by a column, NULLs first.
func (r *radix) sortByColumn(v *batch.Vector) {
	key := make([]uint64, v.Len)
	switch {
	case v.Enc == batch.Dict:
		normalizeKeys(key, v, ranks(v.Dict))
	case v.Type.Class() == schema.ClassBytes:
		textRanks(key, v)
	case v.Type.Class() == schema.ClassInt128:
		for i, w := range v.W {
			key[i] = w.Lo
		}
		clearNulls(key, v)
		r.sortBy(key)
		for i, w := range v.W {
			key[i] = uint64(w.Hi) ^ 1<<63
		}
		clearNulls(key, v)
	default:
		normalizeKeys(key, v, nil)
	}

	r.sortBy(key)
	if v.Valid != nil {
		for i, ok := range v.Valid {
			key[i] = uint64(ok)
		}
		r.sortBy(key)
	}
}

// normalizeKeys computes order-preserving 64-bit keys; NULLs get 0. rank is used for dictionary vectors.
func normalizeKeys(key []uint64, v *batch.Vector, rank []uint64) {
	switch {
	case v.Enc == batch.Dict:
		for i, code := range v.Codes {
			key[i] = rank[code]
		}
	case v.Type.Class() == schema.ClassFloat64:
		for i, f := range v.F {
			key[i] = sortkey.Float64(f)
		}
	case v.Type.Kind == schema.Uint64:
		for i, x := range v.I {
			key[i] = uint64(x)
		}
	default:
		for i, x := range v.I {
			key[i] = uint64(x) ^ 1<<63
		}
	}
	clearNulls(key, v)
}

func clearNulls(key []uint64, v *batch.Vector) {
	for i, ok := range v.Valid {
		if ok == 0 {
			key[i] = 0
		}
	}
}

// textRanks ranks flat text. The first eight bytes, compared as one integer, nearly always decide.
func textRanks(key []uint64, v *batch.Vector) {
	type cell struct {
		head uint64
		row  uint32
	}
	text := func(row uint32) []byte { return v.Data[v.Off[row]:v.Off[row+1]] }
	cells := make([]cell, 0, len(key))
	for i := range v.Len {
		if v.Valid == nil || v.Valid[i] != 0 {
			cells = append(cells, cell{textPrefix(text(uint32(i))), uint32(i)})
		}
	}

	slices.SortFunc(cells, func(a, b cell) int {
		if a.head != b.head {
			return cmp.Compare(a.head, b.head)
		}
		return bytes.Compare(text(a.row), text(b.row))
	})
	rank := uint64(0)
	for i, x := range cells {
		if i > 0 && (x.head != cells[i-1].head || !bytes.Equal(text(x.row), text(cells[i-1].row))) {
			rank++
		}
		key[x.row] = rank
	}
}

// textPrefix returns the first eight bytes as an order-preserving integer.
func textPrefix(b []byte) uint64 {
	if len(b) >= 8 {
		return binary.BigEndian.Uint64(b)
	}
	var head [8]byte
	copy(head[:], b)
	return binary.BigEndian.Uint64(head[:])
}
