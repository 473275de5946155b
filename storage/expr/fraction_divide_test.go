package expr

import (
	"bytes"
	"math/big"
	"math/rand/v2"
	"testing"

	"github.com/assaydb/assay/storage/decimal"
	"github.com/assaydb/assay/storage/kernel"
)

func TestEncodedRatios(t *testing.T) {
	r := rand.New(rand.NewPCG(19, 29))
	draw := func() int64 { return 1 + r.Int64N(1<<r.IntN(50)) }
	for range 50_000 {
		common := 1 + r.Int64N(1<<r.IntN(13))
		x := ratio{(draw() - 1) * common * (1 - 2*r.Int64N(2)), draw() * common}
		if r.IntN(2) == 0 { // next to a whole number
			x.num = x.num/x.den*x.den + r.Int64N(3) - 1
		}

		want := big.NewRat(x.num, x.den)
		floor, rest := new(big.Int).DivMod(want.Num(), want.Denom(), new(big.Int))
		places := rest.Quo(rest.Lsh(rest, 64), want.Denom()).Uint64()
		words := appendWords(nil, uint64(floor.Int64()>>63)^1<<63, uint64(floor.Int64()), places,
			uint64(want.Num().Int64()), want.Denom().Uint64())
		if got := appendRatio(nil, x); !bytes.Equal(got, words) {
			t.Fatalf("%v is encoded as %x, want %x", x, got, words)
		}
	}
}

// Estimates are most likely wrong next to a whole quotient, so half of the numerators are next to a multiple.
func TestLongDivisionOfLargeRatios(t *testing.T) {
	r := rand.New(rand.NewPCG(12, 29))
	draw := func() int64 { return int64(1)<<(1+r.IntN(safeBits)) - 1 - r.Int64N(2)*r.Int64N(1<<r.IntN(safeBits)) }
	for range 100_000 {
		x, digits := ratio{draw(), max(draw(), 1)}, r.IntN(45)
		if r.IntN(2) == 0 {
			x.num = min(x.num/x.den*x.den+r.Int64N(3)-1, 1<<safeBits-1)
		}

		mode := []kernel.Rounding{kernel.HalfAwayFromZero, kernel.TowardZero, kernel.Floor, kernel.Ceiling}[r.IntN(4)]
		var want term
		want.num.Mul(big.NewInt(x.num), decimal.Pow10(digits/2).Big())
		want.den.SetInt64(x.den)
		want.roundBig(digits-digits/2, mode)
		q, rest, fits := x.rounded(digits, mode)
		if fits != (want.num.BitLen() < 128) || fits && q.Big().Cmp(&want.num) != 0 || rest != want.spare.Int64() {
			t.Fatalf("%v to %d digits is %v and %d (%v), want %v and %v", x, digits, q, rest, fits, &want.num, &want.spare)
		}

		if mode == kernel.HalfAwayFromZero {
			want.num.SetInt64(rest)
			if want.roundBig(residueDigits, mode); residueOf(rest, x.den) != want.num.Int64() {
				t.Fatalf("the residue of %d/%d is %d, want %v", rest, x.den, residueOf(rest, x.den), &want.num)
			}
		}
	}
}
