package expr

import (
	"bytes"
	"math/big"
	"math/rand/v2"
	"testing"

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

func TestResidues(t *testing.T) {
	r := rand.New(rand.NewPCG(12, 29))
	for range 50_000 {
		den := max(int64(1)<<(1+r.IntN(safeBits))-1-r.Int64N(2)*r.Int64N(1<<r.IntN(safeBits)), 1)
		rest := r.Int64N(den/2+1) >> (r.IntN(2) * r.IntN(safeBits)) * (1 - 2*r.Int64N(2))
		var want term
		want.num.SetInt64(rest)
		want.den.SetInt64(den)
		if want.roundBig(residueDigits, kernel.HalfAwayFromZero); residueOf(rest, den) != want.num.Int64() {
			t.Fatalf("the residue of %d/%d is %d, want %v", rest, den, residueOf(rest, den), &want.num)
		}
	}
}
