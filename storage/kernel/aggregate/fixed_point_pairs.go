package aggregate

import (
	"math/bits"

	"github.com/assaydb/assay/storage/kernel/aggregate/accum"
)

// fixedPointPairs is fixedPointSums for pairs of doubles, their squares and their products.
type fixedPointPairs struct {
	x, y    fixedPointSums
	records []pairRecord
}

// pairRecord is one batch's contribution to a group.
type pairRecord struct {
	x, y       [2]uint64
	xx, yy, xy [3]uint64
	n          int64
}

func (w *fixedPointPairs) tryStart(xs, ys []float64, groups int) bool {
	if !w.x.tryStart(xs, groups) || !w.y.tryStart(ys, groups) {
		return false
	}
	w.records = accum.Resize(w.records, groups)
	clear(w.records)
	return true
}

func (w *fixedPointPairs) add(r *pairRecord, x, y float64) {
	mx, sx, gx := w.x.decompose(x)
	my, sy, gy := w.y.decompose(y)
	add2(&r.x, mx, sx, gx)
	add2(&r.y, my, sy, gy)
	add3(&r.xx, mx, mx, 2*sx, 0)
	add3(&r.yy, my, my, 2*sy, 0)
	add3(&r.xy, mx, my, sx+sy, gx^gy)
	r.n++
}

// add2 adds m shifted, negated when sign is all ones.
func add2(to *[2]uint64, m, shift, sign uint64) {
	var c uint64
	to[0], c = bits.Add64(to[0], m<<(shift&63)^sign, sign&1)
	to[1] += (m>>1>>(63-shift&63) ^ sign) + c
}

// add3 adds a*b shifted, negated when sign is all ones.
func add3(to *[3]uint64, a, b, shift, sign uint64) {
	hi, lo := bits.Mul64(a, b)
	shift &= 63
	var c uint64
	to[0], c = bits.Add64(to[0], lo<<shift^sign, sign&1)
	to[1], c = bits.Add64(to[1], (hi<<shift|lo>>1>>(63-shift))^sign, c)
	to[2] += (hi>>1>>(63-shift) ^ sign) + c
}

// termSum returns the sum of a term and the position of its lowest bit, counted from 2^-1074.
func (w *fixedPointPairs) termSum(r *pairRecord, t term) (sum []uint64, bit int) {
	bx, by := int(w.x.base), int(w.y.base)
	switch t {
	case term{1, 0}:
		return r.x[:], bx - 1
	case term{0, 1}:
		return r.y[:], by - 1
	case term{2, 0}:
		return r.xx[:], 2*bx - 1076
	case term{0, 2}:
		return r.yy[:], 2*by - 1076
	}
	return r.xy[:], bx + by - 1076
}
