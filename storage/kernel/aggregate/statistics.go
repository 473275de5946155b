package aggregate

import "math"

// arithmetic turns exact sums into statistics. roughMath is tried first, and bigMath where that is unsure.
type arithmetic[T any] interface {
	int(x int64) T
	add(a, b T) T
	sub(a, b T) T
	mul(a, b T) T
	sign(a T) int
	// deviation is n times the sum of the products of deviations from the mean: n*ab - a*b.
	deviation(n int64, ab, a, b T) T
	// quotient returns num/den*2^exp, rounded once; den is positive.
	quotient(num, den T, exp int) float64
}

// varianceOf returns the variance of n values from their sum and their sum of squares. A value is x*2^exp/unit.
func varianceOf[T any](m arithmetic[T], n int64, sample bool, sum, squares, unit T, exp int) float64 {
	num := m.deviation(n, squares, sum, sum)
	if m.sign(num) <= 0 {
		return 0
	}
	others := n
	if sample {
		others--
	}
	return m.quotient(num, m.mul(m.mul(m.int(n), unit), m.mul(m.int(others), unit)), 2*exp)
}

// statistic computes a function of products from its sums, which are in the order of termsOf. One of degree d is in
// units of 2^(d*exp). False means NULL.
func statistic[T any](m arithmetic[T], name string, n int64, sums []T, exp int) (float64, bool) {
	switch name {
	case "skewness", "kurtosis":
		return shapeStatistic(m, n, sums)
	case "regr_avgx", "regr_avgy":
		return m.quotient(sums[0], m.int(n), exp), true
	case "regr_sxx", "regr_syy":
		return m.quotient(m.deviation(n, sums[1], sums[0], sums[0]), m.int(n), 2*exp), true
	}
	return pairStatistic(m, name, n, sums, exp)
}

func pairStatistic[T any](m arithmetic[T], name string, n int64, sums []T, exp int) (float64, bool) {
	x, y := sums[0], sums[1]
	xy := m.deviation(n, sums[2], x, y)
	switch name {
	case "regr_sxy":
		return m.quotient(xy, m.int(n), 2*exp), true
	case "covar_pop":
		return m.quotient(xy, m.mul(m.int(n), m.int(n)), 2*exp), true
	case "covar_samp":
		if n == 1 {
			return 0, false
		}
		return m.quotient(xy, m.mul(m.int(n), m.int(n-1)), 2*exp), true
	}

	xx := m.deviation(n, sums[3], x, x)
	switch {
	case m.sign(xx) <= 0: // negative if squares overflowed or underflowed
		return 0, false
	case name == "regr_slope":
		return m.quotient(xy, xx, 0), true
	case name == "regr_intercept":
		return m.quotient(m.sub(m.mul(y, sums[3]), m.mul(x, sums[2])), xx, exp), true
	}

	yy := m.deviation(n, sums[4], y, y)
	if m.sign(yy) <= 0 {
		return 1, name != "corr" // a line goes through all points
	}

	r2 := min(m.quotient(m.mul(xy, xy), m.mul(xx, yy), 0), 1)
	if name == "corr" {
		return math.Copysign(math.Sqrt(r2), float64(m.sign(xy))), true
	}
	return r2, true
}

// shapeStatistic returns the sample skewness from three power sums, or the sample excess kurtosis from four.
func shapeStatistic[T any](m arithmetic[T], count int64, s []T) (float64, bool) {
	n, size := m.int(count), float64(count)
	m2 := m.deviation(count, s[1], s[0], s[0])
	if count <= int64(len(s)-1) || m.sign(m2) <= 0 {
		return 0, false
	}

	square := m.mul(s[0], s[0])
	if len(s) == 3 {
		m3 := m.mul(m.mul(n, n), s[2]) // n^2 s3 - 3 n s1 s2 + 2 s1^3
		m3 = m.sub(m3, m.mul(m.mul(m.int(3*count), s[0]), s[1]))
		m3 = m.add(m3, m.mul(m.int(2), m.mul(square, s[0])))
		g := math.Copysign(math.Sqrt(m.quotient(m.mul(m3, m3), m.mul(m.mul(m2, m2), m2), 0)), float64(m.sign(m3)))
		return g * math.Sqrt(size*(size-1)) / (size - 2), true
	}

	m4 := m.mul(m.mul(m.mul(n, n), n), s[3]) // n^3 s4 - 4 n^2 s1 s3 + 6 n s1^2 s2 - 3 s1^4
	m4 = m.sub(m4, m.mul(m.mul(m.mul(n, n), m.int(4)), m.mul(s[0], s[2])))
	m4 = m.add(m4, m.mul(m.mul(n, m.int(6)), m.mul(square, s[1])))
	m4 = m.sub(m4, m.mul(m.int(3), m.mul(square, square)))
	g := m.quotient(m4, m.mul(m2, m2), 0) - 3
	return (size - 1) / ((size - 2) * (size - 3)) * ((size+1)*g + 6), true
}
