package scatter_test

import (
	"context"
	"errors"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/assaydb/assay/planner/fragment"
	"github.com/assaydb/assay/planner/operator"
	"github.com/assaydb/assay/planner/scatter"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// selfJoins returns plans that join a stage with itself: once over gathered groups, once over shuffled rows.
func (t *table) selfJoins(tb testing.TB) map[string]*fragment.Plan {
	tests := t.plans(tb)["keys"]
	groups := tests.Stages[0].Root
	rows := t.plans(tb)["rows"].Stages[1].Root
	read := func(stage int, n fragment.Node) fragment.Node {
		return &fragment.Receive{Stage: stage, Output: n.Fields()}
	}
	join := func(probe, build fragment.Node, column int) fragment.Node {
		f := probe.Fields()[column]
		key := []expr.Expr{&expr.Column{Index: column, Name: f.Name, Typ: f.Type}}
		return &fragment.HashJoin{Probe: probe, Build: build, ProbeKeys: key, BuildKeys: key}
	}
	once := join(read(3, groups), read(4, groups), 0)
	spread := join(read(3, rows), read(4, rows), 1)
	cut := fragment.Distribution{Kind: fragment.Hash, Keys: []int{0}}
	return map[string]*fragment.Plan{
		"groups": {
			Stages: []fragment.Fragment{
				{Root: once},
				tests.Stages[1],
				{Stage: 2, Root: groups},
				{Stage: 3, Root: groups},
				{Stage: 4, Root: groups},
			},
			Fields: once.Fields(), Shared: map[int]int{3: 2, 4: 2},
		},
		"rows": {
			Stages: []fragment.Fragment{
				{Root: read(1, spread)},
				{Stage: 1, Root: spread},
				{Stage: 2, Root: rows, Output: cut},
				{Stage: 3, Root: rows, Output: cut},
				{Stage: 4, Root: rows, Output: fragment.Distribution{Kind: fragment.Broadcast}},
			},
			Fields: spread.Fields(), Shared: map[int]int{3: 2, 4: 2},
		},
	}
}

// A common subplan is computed once, wherever it runs, and both readers see the same rows.
func TestSharedOnce(t *testing.T) {
	src := newTable()
	env := operator.Env{Storage: src, Parallelism: 2}
	apart := env
	apart.Debug.NoFusion = true
	three := scatter.NewLoopback(env, func(s *schema.Segment) int { return int(s.ID[0]) % 3 }, "n1", "n2", "n3")
	configs := map[string]scatter.Config{
		"fused": {Local: scatter.NewLocal("n1", env, nil)},
		"local": {Local: scatter.NewLocal("n1", apart, nil)},
		"three": {Local: three.Local(), Cluster: three},
	}
	want := map[string]int{"groups": 31, "rows": 0}
	for _, b := range src.rows { // each value joins all rows that have it
		for i := range b.Len {
			for _, other := range src.rows {
				for k := range other.Len {
					if b.Cols[1].Int64(i) == other.Cols[1].Int64(k) {
						want["rows"]++
					}
				}
			}
		}
	}

	for name, p := range src.selfJoins(t) {
		var first []string
		for config, c := range configs {
			got, stats := rows(t, scatter.New(c), p)
			if first == nil {
				first = got
			}
			if len(got) != want[name] || !slices.Equal(got, first) {
				t.Errorf("%s, %s: %d rows, want %d, the same everywhere", name, config, len(got), want[name])
			}
			if n := stats.Total().SegmentsTotal; n != int64(len(src.segments)) {
				t.Errorf("%s, %s: %d segments were read, want each once", name, config, n)
			}

			if messages := names(stats); !slices.Contains(messages, "Shared 1") ||
				!slices.Contains(messages, "Reads shared 1") {
				t.Errorf("%s, %s: the counters name %q", name, config, messages)
			}
		}
	}
}

func names(s *operator.Stats) []string {
	out := []string{s.Name}
	for _, in := range s.Inputs {
		out = append(out, names(in)...)
	}
	return out
}

// A common subplan spills when memory is short and releases all its memory afterwards.
func TestSharedSpills(t *testing.T) {
	src := newTable()
	memory := operator.NewGrant(0)
	env := operator.Env{Storage: src, Memory: memory, TempDir: t.TempDir()}
	want, _ := rows(t, scatter.New(scatter.Config{Local: scatter.NewLocal("n1", env, nil)}), src.selfJoins(t)["rows"])
	p := src.selfJoins(t)["rows"]
	for i := range p.Stages {
		p.Stages[i].MemoryLimit = 64 << 10
	}

	got, _ := rows(t, scatter.New(scatter.Config{Local: scatter.NewLocal("n1", env, nil)}), p)
	if !slices.Equal(got, want) {
		t.Errorf("%d rows with little memory, want %d", len(got), len(want))
	}

	left, err := os.ReadDir(env.TempDir)
	if err != nil || len(left) > 0 || memory.Used() != 0 {
		t.Errorf("%d files and %d bytes are left, %v", len(left), memory.Used(), err)
	}
}

// An error reaches every reader, and a closed or canceled reader leaves nothing running.
func TestSharedFailsAndStops(t *testing.T) {
	src := newTable()
	for _, debug := range []operator.Debug{{}, {NoFusion: true}} {
		s := scatter.New(scatter.Config{Local: scatter.NewLocal("n1", operator.Env{Storage: src, Debug: debug}, nil)})
		ctx, cancel := context.WithCancel(t.Context())
		st, err := s.Run(ctx, src.selfJoins(t)["rows"])
		if err != nil {
			t.Fatal(err)
		}

		cancel()
		if _, err := st.Next(ctx); errs.KindOf(err) != errs.Canceled {
			t.Errorf("cancelled: %v", err)
		}
		if err := st.Close(); err != nil {
			t.Error(err)
		}

		gone := newTable()
		delete(gone.rows, gone.segments[4].ID)
		s = scatter.New(scatter.Config{Local: scatter.NewLocal("n1", operator.Env{Storage: gone, Debug: debug}, nil)})
		st, err = s.Run(t.Context(), src.selfJoins(t)["groups"])
		if err == nil {
			_, err = st.Next(t.Context())
			err = errors.Join(err, st.Close())
		}
		if err == nil || !strings.Contains(err.Error(), "is nowhere") {
			t.Errorf("a segment that is gone: %v", err)
		}
	}
}

// A stage that would wait for itself is rejected.
func TestCyclicSubplansAreRejected(t *testing.T) {
	src := newTable()
	s := scatter.New(scatter.Config{Local: scatter.NewLocal("n1", operator.Env{Storage: src}, nil)})
	for _, shared := range []map[int]int{{3: 2, 4: 3}, {3: 0, 4: 2}, {3: 9, 4: 2}, {3: 2, 4: 2, 1: 2}} {
		p := src.selfJoins(t)["groups"]
		p.Shared = shared
		if _, err := s.Run(t.Context(), p); errs.KindOf(err) != errs.Invalid {
			t.Errorf("%v: %v", shared, err)
		}
	}
}
