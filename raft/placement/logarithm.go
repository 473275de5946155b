package placement

import "math"

// minusLog returns -ln(u) for 0 < u < 1, accurate to about ten digits and bit-identical on every CPU, which math.Log is
// not. The explicit conversions prevent fused multiply-add.
func minusLog(u float64) float64 {
	raw := math.Float64bits(u)
	exp := float64(int(raw>>52) - 1022)
	frac := math.Float64frombits(raw&(1<<52-1) | 1022<<52) // in [1/2, 1); u is frac * 2^exp
	if frac < math.Sqrt2/2 {
		frac *= 2
		exp--
	}

	s := (frac - 1) / (frac + 1) // ln(frac) = 2 atanh(s), |s| < 0.172
	z := float64(s * s)
	sum := float64(1.0/13*z) + 1.0/11
	sum = float64(sum*z) + 1.0/9
	sum = float64(sum*z) + 1.0/7
	sum = float64(sum*z) + 1.0/5
	sum = float64(sum*z) + 1.0/3
	sum = float64(sum*z) + 1
	return -float64(exp*math.Ln2) - float64(2*s*sum)
}
