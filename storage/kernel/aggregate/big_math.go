package aggregate

import (
	"math"
	"math/big"
)

// bigMath is the exact arithmetic. It recycles its integers, since allocating them would cost more than computing
// with them when groups are many.
type bigMath struct {
	ints []*big.Int
	used int
}

// reset invalidates all results.
func (m *bigMath) reset() { m.used = 0 }

func (m *bigMath) int(x int64) *big.Int {
	if m.used == len(m.ints) {
		m.ints = append(m.ints, new(big.Int))
	}
	m.used++
	return m.ints[m.used-1].SetInt64(x)
}

func (m *bigMath) add(a, b *big.Int) *big.Int { return m.int(0).Add(a, b) }
func (m *bigMath) sub(a, b *big.Int) *big.Int { return m.int(0).Sub(a, b) }
func (m *bigMath) mul(a, b *big.Int) *big.Int { return m.int(0).Mul(a, b) }
func (*bigMath) sign(a *big.Int) int          { return a.Sign() }

func (m *bigMath) deviation(n int64, ab, a, b *big.Int) *big.Int {
	return m.sub(m.mul(m.int(n), ab), m.mul(a, b))
}

func (m *bigMath) quotient(num, den *big.Int, exp int) float64 {
	shift := 62 + den.BitLen() - num.BitLen() // for a quotient of 62 or 63 bits
	above, below := m.int(0).Lsh(num, uint(max(shift, 0))), m.int(0).Lsh(den, uint(max(-shift, 0)))
	q, rest := m.int(0).QuoRem(above.Abs(above), below, m.int(0))
	digits := q.Int64()
	if rest.Sign() != 0 {
		digits |= 1 // sticky bit, which breaks rounding ties
	}
	digits *= int64(num.Sign())

	if f := math.Ldexp(float64(digits), exp-shift); math.Abs(f) > 0x1p-1022 {
		return f
	}
	x := new(big.Float).SetInt64(digits) // a subnormal result has fewer bits, and Ldexp would round twice
	f, _ := x.SetMantExp(x, exp-shift).Float64()
	return f
}
