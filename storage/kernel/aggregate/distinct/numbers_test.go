package distinct_test

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/kernel/aggregate"
	"github.com/assaydb/assay/storage/kernel/aggregate/accum"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/testtier"
)

// modeledState is a state and its expected contents.
type modeledState struct {
	spec aggregate.Spec
	st   accum.State
	want []map[string]bool
}

func (k *modeledState) grow(n int) {
	if n <= len(k.want) {
		return
	}
	k.st.Grow(n)
	for len(k.want) < n {
		k.want = append(k.want, map[string]bool{})
	}
}

// idRows draws a column of identifiers, some of them in other forms, and of integers near and beyond 32 bits.
func idRows(rng *rand.Rand, t schema.Type, rows int) *batch.Vector {
	b := batch.NewBuilder(t, rows)
	kind, spread := rng.IntN(12), rng.Uint32N(1<<(4+rng.UintN(20)))+1
	for i := range rows {
		n := rng.Uint32N(spread)
		switch {
		case kind%2 == 0 && rng.IntN(5) == 0:
			b.Null()
		case t.Class() == schema.ClassInt64 && (kind == 3 || kind == 5 && i%7 == 0):
			b.Int64(int64(n) - 1<<40*int64(rng.IntN(2)))
		case t.Class() == schema.ClassInt64:
			b.Int64(int64(n))
		case kind == 3:
			b.Text(fmt.Sprintf("Q%08d", n))
		case kind == 5 && i%7 == 0:
			b.Text([]string{"", "unknown", "P00000001", "P0000000001", "patient " + fmt.Sprint(n)}[rng.IntN(5)])
		default:
			b.Text(fmt.Sprintf("P%09d", n))
		}
	}

	v := b.Finish()
	if kind == 7 && !v.IsNull(0) {
		return batch.NewConst(v.Value(0), rows)
	}
	if n := batch.Numbers(v); n != nil && rng.IntN(4) > 0 {
		return n
	}
	return v
}

// update adds rows, in one of the forms that Rows has.
func (k *modeledState) update(t *testing.T, rng *rand.Rand, v *batch.Vector) {
	r := &accum.Rows{Len: v.Len}
	if rng.IntN(3) == 0 {
		r.Sel = []int32{}
		for i := range v.Len {
			if rng.IntN(3) > 0 {
				r.Sel = append(r.Sel, int32(i))
			}
		}
		r.Len = len(r.Sel)
	}

	gids := make([]int32, r.Len)
	form := rng.IntN(3)
	for i := range gids {
		switch {
		case form == 0:
			gids[i] = int32(rng.IntN(len(k.want)))
		case form == 1 && i > 0 && rng.IntN(50) > 0:
			gids[i] = gids[i-1]
		case form == 1:
			gids[i] = int32(rng.IntN(len(k.want)))
		}

		if form == 1 && i > 0 && gids[i] != gids[i-1] {
			r.Runs = append(r.Runs, accum.Run{End: int32(i), Group: gids[i-1]})
		}

		row := i
		if r.Sel != nil {
			row = int(r.Sel[i])
		}
		if !v.IsNull(row) {
			k.want[gids[i]][v.Value(row).String()] = true
		}
	}

	switch {
	case form == 0:
		r.Groups = gids
	case form == 1 && r.Len > 0:
		r.Runs = append(r.Runs, accum.Run{End: int32(r.Len), Group: gids[r.Len-1]})
	}

	if err := k.st.Update(r, []*batch.Vector{v}); err != nil {
		t.Fatal(err)
	}
}

// mergeFrom merges another state: whole, by partition, over the wire, or part by part over the wire.
func (k *modeledState) mergeFrom(t *testing.T, rng *rand.Rand, o *modeledState) {
	k.grow(len(o.want))
	for g, set := range o.want {
		for s := range set {
			k.want[g][s] = true
		}
	}

	groups := accum.GroupIDs(len(o.want))
	check := func(err error) {
		if err != nil {
			t.Fatal(err)
		}
	}
	switch way := rng.IntN(5); way {
	case 0, 1:
		check(k.st.Absorb(o.st, groups, groups))
	case 2:
		idle, err := aggregate.New(k.spec)
		check(err)
		check(idle.Absorb(o.st, nil, nil))
		cut := rng.IntN(len(groups) + 1)
		check(k.st.Absorb(o.st, groups[cut:], groups[cut:]))
		check(k.st.Absorb(o.st, groups[:cut], groups[:cut]))
	default:
		parts := 1 + 3*(way-3)
		for p := range parts {
			out := []*batch.Builder{batch.NewBuilder(schema.TypeBinary, len(groups))}
			o.st.(accum.Splitter).AppendPart(out, groups, p, parts)
			check(k.st.Merge(&accum.Rows{Len: len(groups), Groups: groups}, []*batch.Vector{out[0].Finish()}))
		}
	}
}

func (k *modeledState) check(t *testing.T) {
	t.Helper()
	if s, ok := k.st.(accum.Finalizer); ok && len(k.want)%2 == 0 {
		n := s.PendingParts()
		for p := range n {
			s.FinalizePart(n - 1 - p)
		}
		s.EndFinalize()
	}

	out := batch.NewBuilder(schema.TypeInt64, len(k.want))
	if err := k.st.Result(out, accum.GroupIDs(len(k.want))); err != nil {
		t.Fatal(err)
	}

	got := out.Finish()
	for g := range k.want {
		if got.I[g] != int64(len(k.want[g])) {
			t.Fatalf("group %d of %d: %d distinct values, want %d", g, len(k.want), got.I[g], len(k.want[g]))
		}
	}

	if k.st.Bytes() < 0 {
		t.Fatalf("%d bytes held", k.st.Bytes())
	}
}

// TestCountDistinctOfNumbers adds and merges at random, numbers beside texts of other forms, and compares with maps.
func TestCountDistinctOfNumbers(t *testing.T) {
	seeds := uint64(150)
	if testing.Short() {
		seeds = uint64(testtier.Size(t, 8, 30))
	}

	for seed := range seeds {
		rng := rand.New(rand.NewPCG(seed, 9))
		typ := schema.TypeVarchar
		if seed%3 == 0 {
			typ = schema.TypeInt64
		}

		spec, err := aggregate.Resolve("count", []schema.Type{typ}, true, nil, nil)
		if err != nil {
			t.Fatal(err)
		}

		make1 := func() *modeledState {
			k := &modeledState{spec: spec, st: newState(t, spec, 0)}
			k.grow(1 + rng.IntN(3)*rng.IntN(20))
			return k
		}
		states := []*modeledState{make1(), make1(), make1()}
		for range 30 {
			k := rng.IntN(len(states))
			switch op := rng.IntN(10); {
			case op < 7:
				states[k].update(t, rng, idRows(rng, typ, 1+rng.IntN(3000)))
			case op == 7:
				states[k].grow(len(states[k].want) + rng.IntN(4))
			case op == 8:
				states[k].check(t)
			default:
				o := (k + 1) % len(states)
				states[k].mergeFrom(t, rng, states[o])
				states[o] = make1()
			}
		}

		whole := make1()
		for _, k := range states {
			whole.mergeFrom(t, rng, k)
		}
		whole.check(t)
	}
}

// TestCountDistinctOfManyGroupsOfNumbers adds groups between batches.
func TestCountDistinctOfManyGroupsOfNumbers(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 9))
	spec, err := aggregate.Resolve("count", []schema.Type{schema.TypeInt64}, true, nil, nil)
	if err != nil {
		t.Fatal(err)
	}
	k := &modeledState{spec: spec, st: newState(t, spec, 0)}
	for n := 1000; n < 100_000; n += 30_000 {
		k.grow(n)
		k.update(t, rng, idRows(rng, schema.TypeInt64, 8000))
	}
	k.check(t)
}

// Bitmaps take memory for the range of a group's numbers, wherever it starts and whichever way it grows.
func TestHighNumbersStaySmall(t *testing.T) {
	const groups, perGroup = 20, 200_000
	spec, err := aggregate.Resolve("count", []schema.Type{schema.TypeInt64}, true, nil, nil)
	succeed(t, err)
	st := newState(t, spec, groups)
	for g := range int32(groups) {
		v := &batch.Vector{Type: schema.TypeInt64, Len: 1000, I: make([]int64, 1000)}
		for done := 0; done < perGroup; done += v.Len {
			for i := range v.I {
				v.I[i] = 4_000_000_000 + int64(done+i)*int64(1-g%2*2)
			}
			rows := &accum.Rows{Len: v.Len, Runs: []accum.Run{{End: int32(v.Len), Group: g}}}
			succeed(t, st.Update(rows, []*batch.Vector{v}))
		}
	}

	if got := st.Bytes(); got > groups*100_000 {
		t.Errorf("%d bytes for %d groups of 25 KB", got, groups)
	}
	out := batch.NewBuilder(spec.Result, groups)
	succeed(t, st.Result(out, accum.GroupIDs(groups)))
	for g, n := range out.Finish().I {
		if n != perGroup {
			t.Errorf("group %d has %d numbers", g, n)
		}
	}
}
