package kernel_test

import (
	"math/rand/v2"
	"testing"

	"github.com/assaydb/assay/storage/kernel"
)

// The dividends lie beside multiples of the divisor and of its half, where a rounded division would err first.
func TestDivRem(t *testing.T) {
	r := rand.New(rand.NewPCG(3, 4))
	const limit = 1<<kernel.DivRemBits - 1
	for range 20_000 {
		factor, nearest, n := []int64{1, 1, 10, 1e6}[r.IntN(4)], r.IntN(2) == 0, r.IntN(40)
		a, b, q, rest := make([]int64, n), make([]int64, n), make([]int64, n), make([]int64, n)
		for i := range a {
			b[i] = max(1, limit>>r.IntN(kernel.DivRemBits)-r.Int64N(3)*r.Int64N(1<<r.IntN(50)))
			x := limit>>(r.IntN(3)*r.IntN(25))/b[i]*b[i] - r.Int64N(3)*b[i]/2 + r.Int64N(3) - 1
			a[i] = max(min(x, limit), -limit) / factor * (r.Int64N(2)*2 - 1)
		}
		kernel.DivRem(q, rest, a, factor, b, nearest)

		for i := range a {
			x := a[i] * factor
			want, left := x/b[i], x%b[i]
			if nearest && 2*max(left, -left) >= b[i] {
				want += x>>63 | 1
			}
			if q[i] != want || rest[i] != x-want*b[i] {
				t.Fatalf("%d / %d (nearest: %t) is %d, not %d rest %d", x, b[i], nearest, want, q[i], rest[i])
			}
		}
	}
}
