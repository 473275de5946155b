package grouping

import (
	"math/rand/v2"
	"testing"
)

// After a twentieth of the rows, the prediction is within a factor of two for even keys, and for keys of which half are
// one value, whose first rows make them look far fewer than they are.
func TestGrowthPredictsTheGroups(t *testing.T) {
	const rows, batchRows = 1 << 20, 8192
	const plenty = 8 * logGroups // no policy tells more groups apart
	for _, keys := range []int{8_000, 60_000, 300_000, 1 << 40} {
		for _, heavyPercent := range []int{0, 50} {
			r, seen := rand.New(rand.NewPCG(uint64(keys), 1)), map[int]bool{}
			var g growth
			for n := 1; n <= rows; n++ {
				if r.IntN(100) >= heavyPercent {
					seen[r.IntN(keys)] = true
				}
				if n%batchRows == 0 && n <= rows/20 {
					g.add(batchRows, len(seen))
				}
			}
			got, want := min(g.groupsAfter(rows), plenty), min(float64(len(seen)), plenty)
			if got < want/2 || got > 2*want {
				t.Errorf("%d keys, %d %% heavy: predicted %.0f groups of %.0f", keys, heavyPercent, got, want)
			}
		}
	}
}
