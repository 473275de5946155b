package pipeline_test

import (
	"testing"

	"github.com/assaydb/assay/planner/fragment"
	"github.com/assaydb/assay/planner/operator"
	"github.com/assaydb/assay/storage/errs"
)

// What cannot be spilled is refused as busy if other queries are in its way, and as too large only if it is.
func TestMemoryHeldByOthers(t *testing.T) {
	node := operator.NewGrant(64 << 20)
	refusal := func(need int64) errs.Kind {
		query := &fragment.Fragment{MemoryLimit: 32 << 20}
		rt, err := operator.NewRuntime(t.Context(), operator.Env{Memory: node}, query, nil)
		if err != nil {
			t.Fatal(err)
		}
		defer rt.Shutdown(nil)
		if rt.Require(&operator.Counters{}, need, 0) {
			t.Fatalf("%d bytes were granted", need)
		}
		return errs.KindOf(rt.MemoryExceeded("a partition of a window", need, "partition it"))
	}

	node.Child(0).Force(50 << 20)
	if kind := refusal(20 << 20); kind != errs.Busy {
		t.Errorf("beside others: kind %d", kind)
	}
	if kind := refusal(40 << 20); kind != errs.Limit {
		t.Errorf("beyond its own limit: kind %d", kind)
	}
}

// Each operator takes all that it can get, and keeps it while the next one starts.
func TestOperatorsStayWithinTheLimit(t *testing.T) {
	const limit = 64 << 20
	query := operator.NewGrant(1 << 30).Child(limit)
	env := operator.Env{Memory: query, TempDir: t.TempDir()}
	rt, err := operator.NewRuntime(t.Context(), env, &fragment.Fragment{}, nil)
	if err != nil {
		t.Fatal(err)
	}
	defer rt.Shutdown(nil)

	for _, want := range []int{48, 12, 3} {
		op, got := &operator.Counters{}, 0
		for rt.Reserve(op, 1<<20) {
			got++
		}
		if got != want || query.Peak() > limit {
			t.Errorf("got %d MiB, want %d; the peak is %d", got, want, query.Peak())
		}
	}
	if !rt.Require(&operator.Counters{}, limit, 0) {
		t.Error("data that cannot spill was refused because of the others")
	}
}
