package kernel_test

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/kernel"
	"github.com/assaydb/assay/storage/schema"
)

// holds tests one value, which takes the scalar path.
func holds(s *kernel.KeySet, x int64) bool {
	return len(s.Select(nil, batch.NewConst(schema.IntValue(schema.TypeInt64, x), 1), nil)) == 1
}

func holdsBetween(s *kernel.KeySet, lo, hi int64) bool {
	return s.HasBetween(schema.IntValue(schema.TypeInt64, lo), schema.IntValue(schema.TypeInt64, hi))
}

// TestKeySet checks that dense and sparse sets have no false negatives.
func TestKeySet(t *testing.T) {
	rng := rand.New(rand.NewPCG(3, 4))
	draws := map[string]func() int64{
		"close":     func() int64 { return rng.Int64N(5000) - 2500 },
		"few":       func() int64 { return rng.Int64N(3) * 40 },
		"far":       func() int64 { return int64(rng.Uint64()) },
		"extremes":  func() int64 { return []int64{math.MinInt64, math.MaxInt64, 0}[rng.IntN(3)] },
		"one value": func() int64 { return 7 },
	}
	for name, value := range draws {
		values, valid, has := make([]int64, 700), make([]byte, 700), map[int64]bool{}
		for i := range values {
			if values[i] = value(); rng.IntN(5) > 0 {
				valid[i], has[values[i]] = 1, true
			}
		}

		set := kernel.NewKeySet(values, valid)
		probe, rows := make([]int64, 4000), []int32{}
		for i := range probe {
			if probe[i] = value(); rng.IntN(3) == 0 {
				probe[i] += rng.Int64N(9) - 4
			}
			if i%3 == 0 {
				rows = append(rows, int32(i))
			}
		}

		v := &batch.Vector{Type: schema.TypeInt64, Len: len(probe), I: probe}
		for _, of := range [][]int32{nil, rows} {
			got, wrong := set.Select(nil, v, of), 0
			for i, x := range probe {
				asked := of == nil || i%3 == 0
				_, found := slices.BinarySearch(got, int32(i))
				if has[x] && asked != found || found && !asked || found != (asked && holds(set, x)) {
					t.Fatalf("%s: row %d with %d: selected %v, in the set %v", name, i, x, found, has[x])
				}
				if found && !has[x] && set.Exact() {
					t.Fatalf("%s: an exact set selects %d", name, x)
				}
				if found && !has[x] {
					wrong++
				}
			}

			if wrong > len(probe)/20 {
				t.Errorf("%s: %d of %d rows pass wrongly", name, wrong, len(probe))
			}
		}

		for range 2000 {
			lo, hi := value(), value()
			present := false
			for x := range has {
				present = present || lo <= x && x <= hi
			}
			if present && !holdsBetween(set, lo, hi) {
				t.Fatalf("%s: missed a value from %d to %d", name, lo, hi)
			}
		}
	}

	if none := kernel.NewKeySet([]int64{1, 2}, []byte{0, 0}); !none.Empty() || holds(none, 1) ||
		holdsBetween(none, math.MinInt64, math.MaxInt64) {
		t.Error("a set of NULLs holds something")
	}
}

// TestKeySetSkipsRanges: a range without a value between two that are far apart is known to be empty.
func TestKeySetSkipsRanges(t *testing.T) {
	set := kernel.NewKeySet([]int64{10, 60_000}, nil)
	for _, c := range []struct {
		lo, hi int64
		want   bool
	}{
		{11, 59_999, false},
		{10, 10, true},
		{0, 9, false},
		{60_001, 70_000, false},
		{59_999, 60_000, true},
		{-5, 70_000, true},
	} {
		if got := holdsBetween(set, c.lo, c.hi); got != c.want {
			t.Errorf("from %d to %d: %v", c.lo, c.hi, got)
		}
	}
}

// A set of texts finds them in every encoding, and as the numbers of identifiers.
func TestTextKeySet(t *testing.T) {
	for _, format := range []string{"%d", "P%09d", "MRN-%04d-1", "anna.%d@clinic.example"} {
		keys, probe := batch.NewBuilder(schema.TypeVarchar, 0), batch.NewBuilder(schema.TypeVarchar, 0)
		keys.Null()
		probe.Null()
		var want []int32
		for n := 1000; n < 5000; n++ {
			if n%9 == 0 {
				keys.Text(fmt.Sprintf(format, n))
				want = append(want, int32(probe.Len()))
			}
			probe.Text(fmt.Sprintf(format, n))
		}

		set, v := kernel.NewTextKeySet(keys.Finish()), probe.Finish()
		got := set.Select(nil, v, nil)
		if len(got) > len(want)+v.Len/20 || slices.Contains(got, 0) ||
			slices.ContainsFunc(want, func(r int32) bool { return !slices.Contains(got, r) }) {
			t.Errorf("%s: %d rows pass for %d keys", format, len(got), len(want))
		}
		if n := batch.Numbers(v); n != nil &&
			(!slices.Equal(set.Select(nil, n, nil), got) || !slices.Equal(set.Numbers(n.Digits).Select(nil, n, nil), want)) {
			t.Errorf("%s: other rows pass as numbers", format)
		}

		text := func(n int) schema.Value { return schema.TextValue(fmt.Sprintf(format, n)) }
		if set.HasBetween(text(1000), text(1007)) || !set.HasBetween(text(1000), text(1008)) ||
			!set.HasBetween(text(4995), text(4999)) || set.HasBetween(text(4996), text(4999)) {
			t.Errorf("%s: wrong bounds", format)
		}
	}
}
