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
