package aggregate

import (
	"math"
	"math/big"
)

// pairStatistic computes a function of pairs from its sums, which are in the order of termsOf and scaled by
// scaleSums. False means NULL.
func (m *bigMath) pairStatistic(name string, count int64, sums []*big.Int, exp int) (float64, bool) {
	n := m.int(count)
	switch name {
	case "regr_avgx", "regr_avgy":
		return m.quotient(sums[0], n, exp), true
	case "regr_sxx", "regr_syy":
		return m.quotient(m.deviation(n, sums[1], sums[0], sums[0]), n, 2*exp), true
	}

	x, y := sums[0], sums[1]
	xy := m.deviation(n, sums[2], x, y)
	switch name {
	case "regr_sxy":
		return m.quotient(xy, n, 2*exp), true
	case "covar_pop":
		return m.quotient(xy, m.mul(n, n), 2*exp), true
	case "covar_samp":
		if count == 1 {
			return 0, false
		}
		return m.quotient(xy, m.mul(n, m.int(count-1)), 2*exp), true
	}

	xx := m.deviation(n, sums[3], x, x)
	switch {
	case xx.Sign() <= 0: // negative if squares overflowed or underflowed
		return 0, false
	case name == "regr_slope":
		return m.quotient(xy, xx, 0), true
	case name == "regr_intercept":
		num := m.mul(y, sums[3])
		return m.quotient(num.Sub(num, m.mul(x, sums[2])), xx, exp), true
	}

	yy := m.deviation(n, sums[4], y, y)
	switch {
	case yy.Sign() <= 0 && name == "corr":
		return 0, false
	case yy.Sign() <= 0:
		return 1, true // a line goes through all points
	}

	r2 := min(m.quotient(m.mul(xy, xy), m.mul(xx, yy), 0), 1)
	if name == "corr" {
		return math.Copysign(math.Sqrt(r2), float64(xy.Sign())), true
	}
	return r2, true
}

// shapeStatistic returns the sample skewness from three power sums, or the sample excess kurtosis from four.
func (m *bigMath) shapeStatistic(count int64, s []*big.Int) (float64, bool) {
	n, size := m.int(count), float64(count)
	m2 := m.deviation(n, s[1], s[0], s[0]) // n times the sum of squared deviations
	if count <= int64(len(s)-1) || m2.Sign() <= 0 {
		return 0, false
	}

	square := m.mul(s[0], s[0])
	if len(s) == 3 {
		m3 := m.mul(m.mul(n, n), s[2]) // n^2 s3 - 3 n s1 s2 + 2 s1^3
		m3.Sub(m3, m.mul(m.mul(m.int(3*count), s[0]), s[1]))
		m3.Add(m3, m.mul(m.int(2), m.mul(square, s[0])))
		g := math.Copysign(math.Sqrt(m.quotient(m.mul(m3, m3), m.mul(m.mul(m2, m2), m2), 0)), float64(m3.Sign()))
		return g * math.Sqrt(size*(size-1)) / (size - 2), true
	}

	m4 := m.mul(m.mul(m.mul(n, n), n), s[3]) // n^3 s4 - 4 n^2 s1 s3 + 6 n s1^2 s2 - 3 s1^4
	m4.Sub(m4, m.mul(m.mul(m.mul(n, n), m.int(4)), m.mul(s[0], s[2])))
	m4.Add(m4, m.mul(m.mul(n, m.int(6)), m.mul(square, s[1])))
	m4.Sub(m4, m.mul(m.int(3), m.mul(square, square)))
	g := m.quotient(m4, m.mul(m2, m2), 0) - 3
	return (size - 1) / ((size - 2) * (size - 3)) * ((size+1)*g + 6), true
}
