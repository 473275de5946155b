package aggregate

import (
	"math"
	"math/big"
)

func mulBig(a, b *big.Int) *big.Int { return new(big.Int).Mul(a, b) }

// deviation is n times the sum of the products of deviations from the mean: n*ab - a*b.
func deviation(n, ab, a, b *big.Int) *big.Int {
	d := mulBig(n, ab)
	return d.Sub(d, mulBig(a, b))
}

// pairStatistic computes a function of pairs from its sums, which are in the order of termsOf and scaled by
// scaleSums. False means NULL.
func pairStatistic(name string, count int64, sums []*big.Int, exp int) (float64, bool) {
	n := big.NewInt(count)
	switch name {
	case "regr_avgx", "regr_avgy":
		return quotient(sums[0], n, exp), true
	case "regr_sxx", "regr_syy":
		return quotient(deviation(n, sums[1], sums[0], sums[0]), n, 2*exp), true
	}

	x, y := sums[0], sums[1]
	xy := deviation(n, sums[2], x, y)
	switch name {
	case "regr_sxy":
		return quotient(xy, n, 2*exp), true
	case "covar_pop":
		return quotient(xy, mulBig(n, n), 2*exp), true
	case "covar_samp":
		if count == 1 {
			return 0, false
		}
		return quotient(xy, mulBig(n, big.NewInt(count-1)), 2*exp), true
	}

	xx := deviation(n, sums[3], x, x)
	switch {
	case xx.Sign() <= 0: // negative if squares overflowed or underflowed
		return 0, false
	case name == "regr_slope":
		return quotient(xy, xx, 0), true
	case name == "regr_intercept":
		num := mulBig(y, sums[3])
		return quotient(num.Sub(num, mulBig(x, sums[2])), xx, exp), true
	}

	yy := deviation(n, sums[4], y, y)
	switch {
	case yy.Sign() <= 0 && name == "corr":
		return 0, false
	case yy.Sign() <= 0:
		return 1, true // a line goes through all points
	}

	r2 := min(quotient(mulBig(xy, xy), mulBig(xx, yy), 0), 1)
	if name == "corr" {
		return math.Copysign(math.Sqrt(r2), float64(xy.Sign())), true
	}
	return r2, true
}

// shapeStatistic returns the sample skewness from three power sums, or the sample excess kurtosis from four.
func shapeStatistic(count int64, s []*big.Int) (float64, bool) {
	n, size := big.NewInt(count), float64(count)
	m2 := deviation(n, s[1], s[0], s[0]) // n times the sum of squared deviations
	if count <= int64(len(s)-1) || m2.Sign() <= 0 {
		return 0, false
	}

	square := mulBig(s[0], s[0])
	if len(s) == 3 {
		m3 := mulBig(mulBig(n, n), s[2]) // n^2 s3 - 3 n s1 s2 + 2 s1^3
		m3.Sub(m3, mulBig(mulBig(big.NewInt(3*count), s[0]), s[1]))
		m3.Add(m3, mulBig(big.NewInt(2), mulBig(square, s[0])))
		g := math.Copysign(math.Sqrt(quotient(mulBig(m3, m3), mulBig(mulBig(m2, m2), m2), 0)), float64(m3.Sign()))
		return g * math.Sqrt(size*(size-1)) / (size - 2), true
	}

	m4 := mulBig(mulBig(mulBig(n, n), n), s[3]) // n^3 s4 - 4 n^2 s1 s3 + 6 n s1^2 s2 - 3 s1^4
	m4.Sub(m4, mulBig(mulBig(mulBig(n, n), big.NewInt(4)), mulBig(s[0], s[2])))
	m4.Add(m4, mulBig(mulBig(n, big.NewInt(6)), mulBig(square, s[1])))
	m4.Sub(m4, mulBig(big.NewInt(3), mulBig(square, square)))
	g := quotient(m4, mulBig(m2, m2), 0) - 3
	return (size - 1) / ((size - 2) * (size - 3)) * ((size+1)*g + 6), true
}
