package narrow

import (
	"math"
	"slices"
	"testing"
)

func TestRoundTrip(t *testing.T) {
	for _, c := range []struct {
		values []int64
		width  int
	}{
		{nil, 0},
		{[]int64{-7, -7}, 0},
		{[]int64{1000, 1255}, 1},
		{[]int64{1256, 1000}, 2},
		{[]int64{-1, 1<<16 - 1}, 4},
		{[]int64{5, 5 + 86_400*second}, 4},
		{[]int64{5, 6 + 86_400*second}, 8},
		{[]int64{math.MinInt64, math.MaxInt64}, 8},
	} {
		encoded, got := Append(nil, c.values), make([]int64, len(c.values))
		if rest := Read(encoded, got); len(rest) > 0 || !slices.Equal(got, c.values) || Width(encoded) != c.width {
			t.Errorf("%d came back as %d, with a width of %d", c.values, got, Width(encoded))
		}
		if !Holds(encoded, len(got)) || Holds(encoded[:len(encoded)-1], len(got)) {
			t.Errorf("%d: Holds does not tell the whole from a part", c.values)
		}
	}
}
