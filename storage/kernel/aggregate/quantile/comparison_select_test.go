package quantile

import (
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"
)

func TestComparisonSelectAgreesWithSorting(t *testing.T) {
	r := rand.New(rand.NewPCG(2, 3))
	for range 2000 {
		vals, distinct := make([]string, 1+r.IntN(600)), 1<<r.IntN(12)
		for i := range vals {
			vals[i] = strconv.Itoa(r.IntN(distinct))
		}
		sorted, last := slices.Sorted(slices.Values(vals)), len(vals)-1
		k := []int{0, last, r.IntN(len(vals)), r.IntN(len(vals))}[r.IntN(4)]
		if lo, hi := comparisonSelect(vals, k, strings.Compare); lo != sorted[k] || hi != sorted[min(k+1, last)] {
			t.Fatalf("rank %d of %q gives %s and %s", k, sorted, lo, hi)
		}
		if slices.Sort(vals); !slices.Equal(vals, sorted) {
			t.Fatal("values were lost")
		}
	}
}
