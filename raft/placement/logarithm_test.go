package placement

import (
	"math"
	"testing"
)

func TestMinusLog(t *testing.T) {
	for _, u := range []float64{0x1p-53, 1e-9, 0.1, 0.5, math.Sqrt2 / 2, 0.7072, 0.9, 1 - 1e-9} {
		if got, want := minusLog(u), -math.Log(u); math.Abs(got-want) > 1e-9*want {
			t.Errorf("-ln(%v) is %v, want %v", u, got, want)
		}
	}
}
