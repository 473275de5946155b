package kernel_test

import (
	"math/rand/v2"
	"slices"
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

// The values lie around multiples and half multiples of the divisor, on both sides of the limit of the vector units.
func TestDivConst(t *testing.T) {
	r := rand.New(rand.NewPCG(50, 51))
	for range 20_000 {
		d, width := 1+r.Int64N(1<<r.IntN(56)), []int{8, 49, 50, 51, 60}[r.IntN(5)]
		a := make([]int64, r.IntN(14))
		for i := range a {
			a[i] = (r.Int64N(1<<width)/d*d + d/2*r.Int64N(2) + r.Int64N(3) - 1) * (1 - 2*r.Int64N(2))
		}

		mode, got := kernel.Rounding(r.IntN(4)), slices.Clone(a)
		kernel.DivConst(got, got, d, mode)
		for i, x := range a {
			want, rest := x/d, x%d
			switch {
			case mode == kernel.Floor && rest < 0, mode == kernel.HalfAwayFromZero && -2*rest >= d:
				want--
			case mode == kernel.Ceiling && rest > 0, mode == kernel.HalfAwayFromZero && 2*rest >= d:
				want++
			}
			if got[i] != want {
				t.Fatalf("%d / %d in mode %d is %d, want %d", x, d, mode, got[i], want)
			}
		}
	}
}
