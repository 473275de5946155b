package aggregate

import "golang.org/x/sys/cpu"

var haveSIMD = cpu.X86.HasAVX2 && cpu.X86.HasFMA

// addScattered adds term i to cells[groups[i]] in whole blocks, up to the first block with a term that does not fit.
// It returns the number of terms added, and whether a sum may be full.
func (p *places) addScattered(cells []digitSums, groups []int32, t terms) (done int, full bool) {
	switch groups = groups[:len(t.xs)]; {
	case !haveSIMD || len(cells) == 0:
		return 0, false
	case t.ys == nil:
		return scatterValuesAVX2(&p.rounders, &t.xs[0], nil, len(t.xs), &cells[0], &groups[0], len(cells)-1)
	}
	return scatterProductsAVX2(&p.rounders, &t.xs[0], &t.ys[0], len(t.xs), &cells[0], &groups[0], len(cells)-1)
}

// addRun is addScattered for one group.
func (p *places) addRun(sums *digitSums, t terms) (done int) {
	switch {
	case !haveSIMD:
		return 0
	case t.ys == nil:
		return sumValuesAVX2(&p.rounders, &t.xs[0], nil, len(t.xs), sums)
	}
	return sumProductsAVX2(&p.rounders, &t.xs[0], &t.ys[0], len(t.xs), sums)
}

// The scatter kernels also stop before a group beyond last.

//go:noescape
func scatterValuesAVX2(rounders *[4]float64, xs, ys *float64, n int, cells *digitSums, groups *int32, last int,
) (done int, full bool)

//go:noescape
func scatterProductsAVX2(rounders *[4]float64, xs, ys *float64, n int, cells *digitSums, groups *int32, last int,
) (done int, full bool)

//go:noescape
func sumValuesAVX2(rounders *[4]float64, xs, ys *float64, n int, sums *digitSums) (done int)

//go:noescape
func sumProductsAVX2(rounders *[4]float64, xs, ys *float64, n int, sums *digitSums) (done int)
