package expr

import (
	"math"
	"strings"

	"gonum.org/v1/gonum/mathext"

	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// Within these bounds, gonum's series and continued fractions converge to about six digits or better. Beyond them they
// stop early: the beta distribution with a = b = 10^8 would be off by 0.3 at its median.
const (
	maxShape       = 1e6 // for the degrees of freedom of chi-square, and for the smaller of a and b
	maxLargerShape = 1e9
)

// distributionFunctions have the names and argument orders of Trino, or of Presto where only that has the function.
func distributionFunctions() []*function {
	return []*function{
		statistic("beta_cdf", "a, b, x", "The probability that a beta variable is at most x.", checkBeta,
			func(v []float64) float64 { return betaBelow(v[0], v[1], v[2]) }),
		statistic("inverse_beta_cdf", "a, b, p",
			"The value below which a beta variable lies with probability p, as in an exact interval of a proportion.",
			checkBeta, func(v []float64) float64 { return betaQuantile(v[0], v[1], v[2]) }),
		statistic("chi_squared_cdf", "df, x",
			"The probability that a chi-square variable with df degrees of freedom is at most x.", checkChiSquared,
			func(v []float64) float64 { return chiSquaredBelow(v[0], v[1]) }),
		statistic("inverse_chi_squared_cdf", "df, p",
			"The value below which a chi-square variable lies with probability p.", checkChiSquared,
			func(v []float64) float64 { return chiSquaredQuantile(v[0], v[1]) }),
		statistic("t_cdf", "x, df",
			"The probability that Student's t is at most x. The degrees of freedom come last, as in Trino.", nil,
			func(v []float64) float64 { return studentBelow(v[0], v[1]) }),
		statistic("inverse_t_cdf", "p, df", "The value below which Student's t lies with probability p.", nil,
			func(v []float64) float64 { return studentQuantile(v[0], v[1]) }),
		statistic("wilson_interval_lower", "successes, trials, z",
			"The lower end of Wilson's score interval of a proportion; z = 1.96 gives 95 %.", nil,
			func(v []float64) float64 { return wilsonLower(v[0], v[1], v[2]) }),
		statistic("wilson_interval_upper", "successes, trials, z",
			"The upper end of Wilson's score interval of a proportion.", nil,
			func(v []float64) float64 { return 1 - wilsonLower(v[1]-v[0], v[1], v[2]) }),
	}
}

// statistic declares a function of up to three doubles. f returns NaN outside its domain, which becomes NULL. check
// refuses arguments for which f would be inaccurate, and may be nil.
func statistic(name, args, doc string, check func([]float64) error, f func([]float64) float64) *function {
	arity := strings.Count(args, ",") + 1
	return &function{
		Function: Function{name, "math", []string{upperSignature(name, args)}, doc, NullStrict, Immutable},
		min:      arity,
		max:      arity,
		bind:     signature(schema.TypeDouble, "d"),
		row: stateless(func(r *row) error {
			v := make([]float64, arity)
			for i := range v {
				if v[i] = r.f64(i); math.IsNaN(v[i]) {
					return nil
				}
			}
			if check != nil {
				if err := check(v); err != nil {
					return err
				}
			}
			return r.setFinite(f(v), 0)
		}),
	}
}

func checkBeta(v []float64) error {
	if min(v[0], v[1]) <= maxShape && max(v[0], v[1]) <= maxLargerShape {
		return nil
	}
	e := errs.New(errs.Meaning, "out-of-range",
		"the beta distribution needs one of a and b up to a million, and the other up to a billion")
	e.MySQL = 1690
	return e.WithHint("write WILSON_INTERVAL_LOWER(successes, trials, 1.96) and WILSON_INTERVAL_UPPER for so many rows")
}

func checkChiSquared(v []float64) error {
	if v[0] <= maxShape {
		return nil
	}
	e := errs.New(errs.Meaning, "out-of-range", "the chi-square distribution takes up to a million degrees of freedom")
	e.MySQL = 1690
	return e.WithHint("write NORMAL_CDF(df, SQRT(2 * df), x), and check that df is the first argument")
}

func betaBelow(a, b, x float64) float64 {
	if a <= 0 || b <= 0 || x < 0 || x > 1 {
		return math.NaN()
	}
	return mathext.RegIncBeta(a, b, x)
}

func betaQuantile(a, b, p float64) float64 {
	switch {
	case a <= 0 || b <= 0 || p < 0 || p > 1:
		return math.NaN()
	case p == 0 || p == 1:
		return p
	}
	return bisect(1, func(x float64) bool { return betaBelow(a, b, x) >= p })
}

func chiSquaredBelow(df, x float64) float64 {
	switch {
	case df/2 <= 0 || x < 0:
		return math.NaN()
	case x > 10*maxShape: // far above any mean; the continued fraction would overflow for the largest doubles
		return 1
	}
	return mathext.GammaIncReg(df/2, x/2)
}

func chiSquaredQuantile(df, p float64) float64 {
	switch {
	case df/2 <= 0 || p < 0 || p >= 1:
		return math.NaN()
	case p == 0:
		return 0
	}
	return bisect(math.MaxFloat64, func(x float64) bool { return chiSquaredBelow(df, x) >= p })
}

func studentBelow(x, df float64) float64 {
	// From here on, the normal distribution is more accurate than the beta function with its rounding errors.
	const normalFrom = 1e8
	switch {
	case df/2 <= 0:
		return math.NaN()
	case df > normalFrom:
		return normalBelow(x)
	case x > 0:
		return 1 - studentBelow(-x, df)
	case x*x < min(df, 1): // df / (df + x*x) would lose the digits of a small x
		return 0.5 - betaBelow(0.5, df/2, x*x/(df+x*x))/2
	}
	return betaBelow(df/2, 0.5, df/(df+x*x)) / 2
}

func studentQuantile(p, df float64) float64 {
	const largest = 1e150 // its square is still a double
	switch {
	case df/2 <= 0 || p <= 0 || p >= 1:
		return math.NaN()
	case p == 0.5:
		return 0
	case p > 0.5:
		return -studentQuantile(1-p, df)
	case studentBelow(-largest, df) > p:
		return math.Inf(-1)
	}
	return -bisect(largest, func(x float64) bool { return studentBelow(-x, df) <= p })
}

// bisect returns the least double from 0 to limit that passes a monotonic test. Doubles of one sign order as their bits
// do, so it takes at most 63 steps. gonum's own inverses are faster, but wrong in the tails: for p = 10^-12, that of
// chi-square with one degree of freedom returns 0.
func bisect(limit float64, passes func(float64) bool) float64 {
	lo, hi := uint64(0), math.Float64bits(limit)
	for lo < hi {
		if mid := lo + (hi-lo)/2; passes(math.Float64frombits(mid)) {
			hi = mid
		} else {
			lo = mid + 1
		}
	}
	return math.Float64frombits(lo)
}

// wilsonLower is the smaller root of Wilson's quadratic equation (1927), in the form that subtracts nothing. It is thus
// exactly 0 without successes.
func wilsonLower(successes, trials, z float64) float64 {
	switch {
	case trials <= 0 || successes < 0 || successes > trials || z < 0:
		return math.NaN()
	case successes == 0:
		return 0
	}
	p := successes / trials
	return p * successes / (successes + z*z/2 + z*math.Sqrt(successes*(1-p)+z*z/4))
}
