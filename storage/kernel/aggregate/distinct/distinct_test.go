package distinct_test

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/kernel/aggregate"
	"github.com/assaydb/assay/storage/kernel/aggregate/accum"
	"github.com/assaydb/assay/storage/schema"
)

// texts draws rows of short, long and empty texts and their groups.
func texts(rng *rand.Rand, rows, groups int) (*batch.Vector, []int32, []string) {
	b := batch.NewBuilder(schema.TypeVarchar, rows)
	gids, vals := make([]int32, rows), make([]string, rows)
	for i := range rows {
		k := rng.IntN(5000)
		vals[i] = fmt.Sprint(k) + strings.Repeat("x", k%40)
		if k == 0 {
			vals[i] = ""
		}
		gids[i] = int32(rng.IntN(groups))
		b.Text(vals[i])
	}
	return b.Finish(), gids, vals
}

// TestCountDistinctOfManyTexts compares with a map: batches that make every table grow, and states merged group by
// group, as partitions are, in one step and in two.
func TestCountDistinctOfManyTexts(t *testing.T) {
	spec, err := aggregate.Resolve("count", []schema.Type{schema.TypeVarchar}, true, nil, nil)
	if err != nil {
		t.Fatal(err)
	}

	for _, groups := range []int{1, 2, 9} {
		rng := rand.New(rand.NewPCG(uint64(groups), 1))
		want := make([]map[string]bool, groups)
		for g := range want {
			want[g] = map[string]bool{}
		}

		whole := newState(t, spec, groups)
		for range 2 {
			half := newState(t, spec, groups)
			for range 5 {
				v, gids, vals := texts(rng, 3000, groups)
				for i, g := range gids {
					want[g][vals[i]] = true
				}
				r := &accum.Rows{Len: v.Len, Groups: gids}
				if err := half.Update(r, []*batch.Vector{v}); err != nil {
					t.Fatal(err)
				}
			}

			for g := range int32(groups) {
				if err := whole.Absorb(half, []int32{g}, []int32{g}); err != nil {
					t.Fatal(err)
				}
			}
		}

		out := batch.NewBuilder(schema.TypeInt64, groups)
		if err := whole.Result(out, accum.GroupIDs(groups)); err != nil {
			t.Fatal(err)
		}

		got := out.Finish()
		for g := range want {
			if got.I[g] != int64(len(want[g])) {
				t.Errorf("%d groups, group %d: %d distinct texts, want %d", groups, g, got.I[g], len(want[g]))
			}
		}
	}
}

// TestCountDistinctLargeSets compares with maps once sets split into buckets: texts, long texts, numbers and
// dictionaries; one group and several; absorbed whole, group by group, and over the wire.
func TestCountDistinctLargeSets(t *testing.T) {
	types := []schema.Type{schema.TypeVarchar, schema.TypeInt64, schema.TypeDouble}
	if testing.Short() {
		types = types[:1]
	}
	for _, typ := range types {
		for _, groups := range []int{1, 5} {
			for _, way := range []string{"whole", "by group", "one after another"} {
				t.Run(fmt.Sprintf("%s %d %s", typ, groups, way),
					func(t *testing.T) { countLargeSets(t, typ, groups, way) })
			}
		}
	}
}

func countLargeSets(t *testing.T, typ schema.Type, groups int, way string) {
	spec, err := aggregate.Resolve("count", []schema.Type{typ}, true, nil, nil)
	if err != nil {
		t.Fatal(err)
	}

	rng := rand.New(rand.NewPCG(7, uint64(groups)))
	want := make([]map[string]bool, groups)
	for g := range want {
		want[g] = map[string]bool{}
	}

	whole := newState(t, spec, groups)
	for half := range 3 {
		st := newState(t, spec, groups)
		if way == "one after another" {
			st = whole
		}
		for range 12 {
			v, gids := drawLargeBatch(rng, typ, groups, []int{60_000, 60_000, 100}[half], want)
			if err := st.Update(&accum.Rows{Len: v.Len, Groups: gids}, []*batch.Vector{v}); err != nil {
				t.Fatal(err)
			}
		}
		absorbWays(t, whole, st, groups, way)
	}

	out := batch.NewBuilder(schema.TypeInt64, groups)
	all := make([]int32, groups)
	for g := range all {
		all[g] = int32(g)
	}

	if err := whole.Result(out, all); err != nil {
		t.Fatal(err)
	}

	for g, n := range out.Finish().I {
		if n != int64(len(want[g])) {
			t.Errorf("group %d: %d distinct values, want %d", g, n, len(want[g]))
		}
	}
}

func absorbWays(t *testing.T, whole, st accum.State, groups int, way string) {
	t.Helper()
	var from, to []int32
	for g := range int32(groups) {
		from, to = append(from, g), append(to, g)
		if way != "by group" {
			continue
		}
		if err := whole.Absorb(st, from[g:], to[g:]); err != nil {
			t.Fatal(err)
		}
	}

	if way != "whole" {
		return
	}
	if err := whole.Absorb(st, from, to); err != nil {
		t.Fatal(err)
	}
}

// drawLargeBatch draws flat or dictionary values with NULLs, and records them.
func drawLargeBatch(
	rng *rand.Rand, typ schema.Type, groups, span int, want []map[string]bool,
) (*batch.Vector, []int32) {
	b := batch.NewBuilder(typ, batch.MaxRows)
	gids := make([]int32, batch.MaxRows)
	for i := range gids {
		gids[i] = int32(rng.IntN(groups))
		k := rng.IntN(span)
		v := schema.IntValue(schema.TypeInt64, int64(k)*1_000_003-77)
		switch typ {
		case schema.TypeVarchar:
			v = schema.TextValue(fmt.Sprint(k) + strings.Repeat("long ", k%97/90*4))
		case schema.TypeDouble:
			v = schema.FloatValue(float64(k) / 3)
		}

		if k%50 == 0 {
			b.Null()
			continue
		}
		want[gids[i]][v.String()] = true
		b.Value(v)
	}

	v := b.Finish()
	if typ == schema.TypeVarchar && rng.IntN(3) == 0 {
		vals := make([]schema.Value, v.Len)
		for i := range vals {
			vals[i] = v.Value(i)
		}
		v = dictionary(typ, vals, v)
	}
	return v, gids
}
