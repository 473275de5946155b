package distinct_test

import (
	"testing"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/kernel/aggregate"
	"github.com/assaydb/assay/storage/kernel/aggregate/accum"
	"github.com/assaydb/assay/storage/schema"
)

// numbered is a state of the numbers from first on, spread over groups.
func numbered(t *testing.T, s aggregate.Spec, first, rows, groups int) accum.State {
	t.Helper()
	st := newState(t, s, groups)
	for at := 0; at < rows; at += batch.MaxRows {
		n := min(batch.MaxRows, rows-at)
		b, gids := batch.NewBuilder(schema.TypeInt64, n), make([]int32, n)
		for i := range n {
			b.Int64(int64(first + at + i))
			gids[i] = int32((at + i) % groups)
		}
		if err := st.Update(&accum.Rows{Len: n, Groups: gids}, []*batch.Vector{b.Finish()}); err != nil {
			t.Fatal(err)
		}
	}
	return st
}

// TestCountDistinctSplitWhileMerging merges small states whose union is large, so that the set splits mid-merge. Later
// values must still count, also along a chain of states that are never read.
func TestCountDistinctSplitWhileMerging(t *testing.T) {
	spec, err := aggregate.Resolve("count", []schema.Type{schema.TypeInt64}, true, nil, nil)
	if err != nil {
		t.Fatal(err)
	}

	const rows, groups = 20_000, 4
	part := func(i int) accum.State { return numbered(t, spec, i*rows, rows, groups) }
	absorb := func(into accum.State, others ...accum.State) accum.State {
		for _, o := range others {
			if err := into.Absorb(o, accum.GroupIDs(groups), accum.GroupIDs(groups)); err != nil {
				t.Fatal(err)
			}
		}
		return into
	}
	overTheWire := newState(t, spec, groups)
	for i := range 4 {
		out := []*batch.Builder{batch.NewBuilder(schema.TypeBinary, groups)}
		part(i).AppendState(out, accum.GroupIDs(groups))
		if err := overTheWire.Merge(&accum.Rows{Len: groups, Groups: accum.GroupIDs(groups)},
			[]*batch.Vector{out[0].Finish()}); err != nil {
			t.Fatal(err)
		}
	}

	for name, st := range map[string]accum.State{
		"two":               absorb(part(0), part(1)),
		"one after another": absorb(part(0), part(1), part(2), part(3)),
		"in pairs":          absorb(absorb(part(0), part(1)), absorb(part(2), part(3))),
		"over the wire":     overTheWire,
	} {
		want := int64(4 * rows / groups)
		if name == "two" {
			want /= 2
		}

		out := batch.NewBuilder(schema.TypeInt64, groups)
		if err := st.Result(out, accum.GroupIDs(groups)); err != nil {
			t.Fatal(err)
		}

		for g, n := range out.Finish().I {
			if n != want {
				t.Errorf("%s: group %d has %d distinct values, want %d", name, g, n, want)
			}
		}
	}
}
