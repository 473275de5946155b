package expr

import (
	"math"

	"github.com/assaydb/assay/storage/schema"
)

// normalFunctions take their arguments in Trino's order.
func normalFunctions() []*function {
	return []*function{
		unaryDouble("erf", "The error function.", math.Erf),
		unaryDouble("erfc", "1 minus the error function, exact also for large x.", math.Erfc),
		normalFunction("normal_cdf", "x", "The probability that a normal variable is at most x.",
			func(mean, sd, x float64) float64 { return normalBelow((x - mean) / sd) }),
		normalFunction("normal_pdf", "x", "The density of the normal distribution at x.",
			func(mean, sd, x float64) float64 { return normalDensity((x-mean)/sd) / sd }),
		normalFunction("inverse_normal_cdf", "p",
			"The value below which a normal variable lies with probability p; NULL unless p is between 0 and 1.",
			func(mean, sd, p float64) float64 { return mean + float64(sd*normalQuantile(p)) }),
	}
}

// normalFunction declares a function of the standard normal distribution, or of one with a mean and a deviation.
func normalFunction(name, arg, doc string, f func(mean, sd, x float64) float64) *function {
	signatures := []string{upperSignature(name, arg), upperSignature(name, "mean, sd, "+arg)}
	return &function{
		Function: Function{name, "math", signatures, doc, NullStrict, Immutable},
		min:      1,
		max:      3,
		bind: func(f *function, args []Expr) (Expr, error) {
			if len(args) == 2 {
				return nil, typeMismatch(args[1], "a standard deviation followed by a value")
			}
			return signature(schema.TypeDouble, "d")(f, args)
		},
		row: stateless(func(r *row) error {
			mean, sd, x := 0.0, 1.0, r.f64(len(r.in)-1)
			if len(r.in) == 3 {
				mean, sd = r.f64(0), r.f64(1)
			}
			if sd <= 0 {
				return nil
			}
			return r.setFinite(f(mean, sd, x), x)
		}),
	}
}

func normalBelow(z float64) float64 { return math.Erfc(-z/math.Sqrt2) / 2 }

func normalDensity(z float64) float64 { return math.Exp(-z*z/2) / (math.Sqrt2 * math.SqrtPi) }

// normalQuantile returns NaN outside (0, 1).
func normalQuantile(p float64) float64 {
	const tail, smallest = 0.01, 1e-300
	switch {
	case !(p >= smallest && p < 1):
		return math.NaN()
	case p > 0.5:
		return -normalQuantile(1 - p)
	case p > tail:
		return math.Sqrt2 * math.Erfinv(2*p-1)
	}

	// 2p - 1 would lose the digits of a small p. Newton's method converges on the logarithm, which is concave.
	z := -math.Sqrt(-2 * math.Log(p))
	for range 8 {
		below := normalBelow(z)
		z -= math.Log(below/p) * below / normalDensity(z)
	}
	return z
}
