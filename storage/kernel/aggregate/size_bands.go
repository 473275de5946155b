package aggregate

import (
	"iter"
	"math"

	"github.com/assaydb/assay/storage/kernel/aggregate/accum"
)

const (
	bandBits  = 6 // a band holds the terms of 2^6 exponents, which any places have room for
	bandCount = 2048 >> bandBits
	maxMisses = 3 // of doubleSums, before it turns to bands
)

// sizeBands sums terms of very different sizes, such as the cubes of viral loads. Each batch is ordered by the terms'
// exponents, and each range of exponents has sums with places of their own.
type sizeBands struct {
	sums [bandCount]*doubleSums // nil until used

	bandOf []uint8 // this and the rest are scratch
	xs, ys []float64
	groups []int32
}

// all yields the bands in use. b may be nil.
func (b *sizeBands) all() iter.Seq[*doubleSums] {
	return func(yield func(*doubleSums) bool) {
		for k := 0; b != nil && k < bandCount; k++ {
			if b.sums[k] != nil && !yield(b.sums[k]) {
				return
			}
		}
	}
}

func (b *sizeBands) bytes() (n int64) {
	if b == nil {
		return 0
	}
	for band := range b.all() {
		n += band.bytes()
	}
	return n + int64(cap(b.bandOf)+8*(cap(b.xs)+cap(b.ys))+4*cap(b.groups))
}

// addByBand is addTerms for sums that have bands. Values are still counted in s.
func (s *doubleSums) addByBand(t terms, groups []int32, g int32) {
	wayFloatBands.Hit()
	if t.ys == nil && groups == nil {
		*s.count(g) += int64(len(t.xs))
	}
	for i := 0; t.ys == nil && groups != nil && i < len(t.xs); i++ {
		*s.count(groups[i])++
	}

	b, from := s.bands, 0
	t, ends := b.order(t, groups)
	for k, end := range &ends {
		if end == from {
			continue
		}
		if b.sums[k] == nil {
			b.sums[k] = &doubleSums{places: placesBelow((k+1)<<bandBits-1022, s.places.digits), pinned: true}
		}
		if b.sums[k].grow(len(s.cells)); groups != nil {
			groups = b.groups[from:end]
		}
		b.sums[k].addTerms(t.slice(from, end), groups, g)
		from = end
	}
}

// order sorts terms by band, and their groups into b.groups. It returns where each band ends.
func (b *sizeBands) order(t terms, groups []int32) (sorted terms, ends [bandCount]int) {
	n := len(t.xs)
	b.bandOf, b.xs, b.groups = accum.Resize(b.bandOf, n), accum.Resize(b.xs, n), accum.Resize(b.groups, n)
	for i, x := range t.xs {
		if t.ys != nil {
			x *= t.ys[i]
		}
		b.bandOf[i] = uint8(math.Float64bits(x)>>(52+bandBits)) % bandCount
		ends[b.bandOf[i]%bandCount]++
	}

	at := 0
	for k, count := range ends {
		ends[k], at = at, at+count
	}
	if sorted.xs = b.xs; t.ys != nil {
		b.ys = accum.Resize(b.ys, n)
		sorted.ys = b.ys
	}
	for i, band := range b.bandOf {
		to := ends[band%bandCount]
		ends[band%bandCount]++
		if sorted.xs[to] = t.xs[i]; t.ys != nil {
			sorted.ys[to] = t.ys[i]
		}
		if groups != nil {
			b.groups[to] = groups[i]
		}
	}
	return sorted, ends
}
