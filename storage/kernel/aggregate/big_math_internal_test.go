package aggregate

import (
	"math/big"
	"math/rand/v2"
	"testing"
)

// The operands have few set bits, so that many quotients are ties or close to one. Some are subnormal or infinite.
func TestQuotientRoundsOnce(t *testing.T) {
	r := rand.New(rand.NewPCG(4, 9))
	sparse := func() *big.Int {
		x := new(big.Int)
		for range 1 + r.IntN(4) {
			x.SetBit(x, r.IntN(130), 1)
		}
		return x
	}

	var m bigMath
	for range 50_000 {
		m.reset()
		num, den, exp := sparse(), sparse(), []int{0, -1060, 960}[r.IntN(3)]
		if r.IntN(2) == 0 {
			num.Neg(num)
		}
		above, below := new(big.Int).Lsh(num, uint(max(exp, 0))), new(big.Int).Lsh(den, uint(max(-exp, 0)))
		if want, _ := new(big.Rat).SetFrac(above, below).Float64(); m.quotient(num, den, exp) != want {
			t.Fatalf("%v / %v * 2^%d is %v, not %v", num, den, exp, want, m.quotient(num, den, exp))
		}
	}
}
