package expr_test

import (
	"math"
	"testing"

	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// statisticOf returns NaN for NULL and for an error.
func statisticOf(t *testing.T, name string, args ...float64) float64 {
	t.Helper()
	var operands []expr.Expr
	for _, x := range args {
		operands = append(operands, &expr.Literal{Value: schema.FloatValue(x)})
	}
	call, err := expr.NewCall(name, operands...)
	if err != nil {
		t.Fatal(err)
	}
	if l, ok := expr.Fold(call, &expr.Env{}).(*expr.Literal); ok && !l.Value.Null {
		return l.Value.F
	}
	return math.NaN()
}

func checkStatistic(t *testing.T, want, tolerance float64, name string, args ...float64) {
	t.Helper()
	if got := statisticOf(t, name, args...); !(math.Abs(got-want) <= tolerance) {
		t.Errorf("%s%v = %v, want %v", name, args, got, want)
	}
}

// The critical values are from the NIST/SEMATECH e-Handbook of Statistical Methods, 1.3.6.7. The intervals are from
// table I of Newcombe, "Two-sided confidence intervals for the single proportion", Statistics in Medicine 17 (1998).
func TestDistributionsAgainstTables(t *testing.T) {
	for _, row := range [][4]float64{
		{1, 0.95, 3.841, 6.314},
		{2, 0.975, 7.378, 4.303},
		{10, 0.99, 23.209, 2.764},
		{30, 0.95, 43.773, 1.697},
		{100, 0.999, 149.449, 3.174},
		{10, 0.025, 3.247, -2.228},
	} {
		df, p, chi, student := row[0], row[1], row[2], row[3]
		checkStatistic(t, chi, 5e-4, "inverse_chi_squared_cdf", df, p)
		checkStatistic(t, p, 5e-5, "chi_squared_cdf", df, chi)
		checkStatistic(t, student, 5e-4, "inverse_t_cdf", p, df)
		checkStatistic(t, p, 1e-4, "t_cdf", student, df)
	}

	for _, row := range [][6]float64{
		{81, 263, 0.2553, 0.3662, 0.2527, 0.3676},
		{15, 148, 0.0624, 0.1605, 0.0578, 0.1617},
		{1, 29, 0.0061, 0.1718, 0.0009, 0.1776},
	} {
		k, n := row[0], row[1]
		checkStatistic(t, row[2], 5e-5, "wilson_interval_lower", k, n, 1.96)
		checkStatistic(t, row[3], 5e-5, "wilson_interval_upper", k, n, 1.96)
		checkStatistic(t, row[4], 5e-5, "inverse_beta_cdf", k, n-k+1, 0.025)
		checkStatistic(t, row[5], 5e-5, "inverse_beta_cdf", k+1, n-k, 0.975)
	}
	checkStatistic(t, 0, 0, "wilson_interval_lower", 0, 20, 1.96)
	checkStatistic(t, 0.1611, 5e-5, "wilson_interval_upper", 0, 20, 1.96)
}

// Some members of each family have a closed form, which also tests the far tails.
func TestDistributionsAgainstFormulas(t *testing.T) {
	for _, p := range []float64{1e-100, 1e-12, 1e-4, 0.025, 0.3, 0.4999, 0.975} {
		check := func(x float64, cdf string, args func(float64) []float64) {
			t.Helper()
			checkStatistic(t, p, 1e-6*p, cdf, args(x)...)
			checkStatistic(t, x, 1e-6*math.Abs(x), "inverse_"+cdf, args(p)...)
		}
		check(-2*math.Log1p(-p), "chi_squared_cdf", func(x float64) []float64 { return []float64{2, x} })
		check(-1/math.Tan(math.Pi*p), "t_cdf", func(x float64) []float64 { return []float64{x, 1} })
		check((2*p-1)/math.Sqrt(2*p*(1-p)), "t_cdf", func(x float64) []float64 { return []float64{x, 2} })
		for _, n := range []float64{0.5, 7, 1e4, 1e7} {
			check(math.Pow(p, 1/n), "beta_cdf", func(x float64) []float64 { return []float64{n, 1, x} })
			check(-math.Expm1(math.Log1p(-p)/n), "beta_cdf", func(x float64) []float64 { return []float64{1, n, x} })
		}
	}
	for _, df := range []float64{1e7, 1e8, 1e9, 1e15} {
		checkStatistic(t, 1.959964, 2e-6, "inverse_t_cdf", 0.975, df)
	}
	checkStatistic(t, 0.5, 1e-6, "beta_cdf", 1e6, 1e6, 0.5)
	checkStatistic(t, 1e6-2.0/3, 1e-4, "inverse_chi_squared_cdf", 1e6, 0.5)
}

// gonum panics outside a function's domain, and returns probabilities above 1 for very large parameters.
func TestDistributionsOfExtremes(t *testing.T) {
	extremes := []float64{math.Inf(-1), -1, 0, 5e-324, 1e-9, 0.5, 1, 3, 1e6, 1e9, 1e300, math.Inf(1), math.NaN()}
	check := func(name string, args ...float64) {
		if p := statisticOf(t, name, args...); p < 0 || p > 1 {
			t.Errorf("%s%v = %v", name, args, p)
		}
	}
	for _, a := range extremes {
		for _, b := range extremes {
			check("t_cdf", a, b)
			check("chi_squared_cdf", a, b)
			if x := statisticOf(t, "inverse_t_cdf", a, b); x*(a-0.5) < 0 {
				t.Errorf("inverse_t_cdf(%v, %v) = %v", a, b, x)
			}
			if x := statisticOf(t, "inverse_chi_squared_cdf", a, b); x < 0 {
				t.Errorf("inverse_chi_squared_cdf(%v, %v) = %v", a, b, x)
			}
			for _, c := range extremes {
				for _, name := range []string{"beta_cdf", "inverse_beta_cdf", "wilson_interval_lower"} {
					check(name, a, b, c)
				}
			}
		}
	}
}
