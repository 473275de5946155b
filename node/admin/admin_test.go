package admin_test

import (
	"context"
	"errors"
	"reflect"
	"strings"
	"testing"

	"github.com/assaydb/assay/node/admin"
	"github.com/assaydb/assay/node/repair"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/errs"
)

// TestCluster: every node reports the same status and marks unreachable members.
func TestCluster(t *testing.T) {
	w, nodes := newWorld(t, 3, func(id string, c *admin.Config) {
		if id == "n2" {
			c.Ready = func() error { return errors.New("the disk is gone") }
		}
	})
	w.ports["n3"].Close()
	for _, a := range nodes[:2] {
		c := a.Cluster(t.Context())
		var states []string
		for _, m := range c.Members {
			states = append(states, m.ID+" "+m.State)
		}
		if want := []string{"n1 ready", "n2 not ready", "n3 unreachable"}; !reflect.DeepEqual(states, want) {
			t.Errorf("members %q, want %q", states, want)
		}
		if c.State != "degraded" || c.Leader != "n1" || len(c.Problems) != 3 {
			t.Errorf("%+v", c)
		}
	}

	if _, err := nodes[0].Node(t.Context(), "n9"); !errs.Is(err, errs.NotFound) ||
		!strings.Contains(err.Error(), "n1, n2, n3") {
		t.Errorf("a node that is none: %v", err)
	}
	if v, err := nodes[0].Node(t.Context(), "n3"); err != nil || shown(t, v)["state"] != "unreachable" {
		t.Errorf("n3: %v, %v", v, err)
	}
}

func TestGaugesCountNodes(t *testing.T) {
	_, nodes := newWorld(t, 3, func(_ string, c *admin.Config) {
		c.Alive = func(node string) bool { return node != "n3" }
	})
	if g := nodes[0].Gauges(); g["nodes all up"] != 2 || g["nodes all down"] != 1 || g["leader"] != 1 {
		t.Errorf("%v", g)
	}
}

func TestAloneIsHealthy(t *testing.T) {
	w := &world{catalog: catalog.New(), leader: "n1"}
	a := admin.New(admin.Config{Node: "n1", Catalog: w, Ready: func() error { return nil }})
	if c := a.Cluster(t.Context()); c.Health != "healthy: one node, ready" || len(c.Members) != 1 ||
		len(c.Problems) != 0 {
		t.Errorf("%+v", c)
	}
	if _, err := a.Transfer(t.Context(), ""); !errs.Is(err, errs.Conflict) {
		t.Errorf("transfer: %v", err)
	}
	if err := a.Remove(t.Context(), "n1", true); !errs.Is(err, errs.Conflict) {
		t.Errorf("remove: %v", err)
	}
}

func TestDrain(t *testing.T) {
	w, nodes := newWorld(t, 2, nil)
	w.left = []repair.Amount{{Files: 3, Bytes: 30}, {Files: 1, Bytes: 10}}
	var seen [][2]int64
	out, err := nodes[0].Drain(t.Context(), "n2", func(done, total int64) {
		seen = append(seen, [2]int64{done, total})
		if m, _ := w.Snapshot().Member("n2"); m.State != catalog.MemberDraining {
			t.Errorf("while it drains n2 is %q", m.State)
		}
	})
	if err != nil || shown(t, out)["state"] != "drained" ||
		!reflect.DeepEqual(seen, [][2]int64{{0, 3}, {2, 3}, {3, 3}}) {
		t.Errorf("%v, %v, progress %v", out, err, seen)
	}

	if err := nodes[1].Drainable("n1"); !errs.Is(err, errs.Conflict) {
		t.Errorf("the last one to keep segments can go: %v", err)
	}
	if err := nodes[1].Undrain(t.Context(), "n2"); err != nil {
		t.Error(err)
	}
	if m, _ := w.Snapshot().Member("n2"); m.State != catalog.MemberActive {
		t.Errorf("n2 is %q", m.State)
	}
}

// TestUndrainEndsTheDrain: a waiting Drain reports the cancellation.
func TestUndrainEndsTheDrain(t *testing.T) {
	w, nodes := newWorld(t, 2, nil)
	w.left = []repair.Amount{{Files: 3}, {Files: 3}, {Files: 3}}
	_, err := nodes[0].Drain(t.Context(), "n2", func(int64, int64) {
		if err := nodes[1].Undrain(t.Context(), "n2"); err != nil {
			t.Error(err)
		}
	})
	if !errs.Is(err, errs.Canceled) {
		t.Errorf("%v", err)
	}
}

func TestRemove(t *testing.T) {
	some := repair.Amount{Files: 2, Bytes: 20}
	for name, c := range map[string]struct {
		plan   repair.Plan
		silent []string
		node   string
		force  bool
		code   string // of the refusal; "" when the node goes
	}{
		"drained":           {node: "n3"},
		"the leader":        {node: "n1"},
		"has the last copy": {node: "n3", plan: repair.Plan{SoleCopies: some}, code: "last-copy"},
		"the mirror has it": {node: "n3", plan: repair.Plan{SoleCopies: some}, force: true},
		"nobody has it": {
			node: "n3", plan: repair.Plan{SoleCopies: some, Lost: some}, force: true, code: "last-copy",
		},
		"another is down":      {node: "n3", silent: []string{"n2"}, force: true, code: "breaks-quorum"},
		"the one that is down": {node: "n3", silent: []string{"n3"}},
		"no member":            {node: "n7", code: "unknown-node"},
	} {
		t.Run(name, func(t *testing.T) {
			w, nodes := newWorld(t, 3, nil)
			w.plan = c.plan
			for _, id := range c.silent {
				w.ports[id].Close()
			}

			err := nodes[0].Remove(t.Context(), c.node, c.force)
			code := ""
			if e := errs.As(err); e != nil {
				code = e.Code
			}
			if code != c.code || (err == nil) != (c.code == "") {
				t.Fatalf("%v, want %q", err, c.code)
			}

			_, there := w.Snapshot().Member(c.node)
			if gone := !there && len(w.Voters()) == 2; gone != (c.code == "") && c.node != "n7" {
				t.Errorf("gone: %t", gone)
			}
			if w.Status().LeaderID == c.node {
				t.Errorf("%s still leads", c.node)
			}
		})
	}
}

func TestDecommission(t *testing.T) {
	w, nodes := newWorld(t, 3, nil)
	w.plan = repair.Plan{Copies: repair.Amount{Files: 4, Bytes: 40}, Fits: true, Replicas: 2, Wanted: 2}
	plan, err := nodes[0].Plan(t.Context(), "n2")
	if err != nil || shown(t, plan)["possible"] != true || len(w.Voters()) != 3 {
		t.Errorf("plan %v, %v", plan, err)
	}
	out, err := nodes[0].Decommission(t.Context(), "n2", func(int64, int64) {})
	if err != nil || shown(t, out)["state"] != "removed" || len(w.Voters()) != 2 {
		t.Errorf("%v, %v", out, err)
	}
}

// TestEverywhere: results add up, failures are named, progress is that of all.
func TestEverywhere(t *testing.T) {
	type found struct {
		Files   int              `json:"files"`
		Damaged []map[string]int `json:"damaged"`
	}
	_, nodes := newWorld(t, 3, func(id string, c *admin.Config) {
		c.Work = map[string]admin.Work{"verify": func(_ context.Context, report func(done, total int64)) (any, error) {
			report(5, 10)
			if id == "n3" {
				return nil, errs.New(errs.DiskFull, "disk-full", "no room")
			}
			return found{10, []map[string]int{{"file": 1}}}, nil
		}}
	})
	peak := int64(0)
	out, err := nodes[1].RunOnAll(t.Context(), "verify", func(_, total int64) { peak = max(peak, total) })
	if err != nil {
		t.Fatal(err)
	}

	got := shown(t, out)
	if got["files"] != 20.0 || len(got["damaged"].([]any)) != 2 ||
		got["damaged"].([]any)[0].(map[string]any)["node"] != "n1" {
		t.Errorf("%v", got)
	}
	if failed := got["failed"].([]any); len(failed) != 1 || failed[0].(map[string]any)["node"] != "n3" {
		t.Errorf("failed: %v", failed)
	}
	if peak < 20 {
		t.Errorf("progress of %d in all", peak)
	}

	if _, err := nodes[0].RunOnAll(t.Context(), "dance", func(int64, int64) {}); !errs.Is(err, errs.NotFound) {
		t.Errorf("unknown work: %v", err)
	}
}

func TestRebalance(t *testing.T) {
	_, nodes := newWorld(t, 2, nil)
	if _, err := nodes[0].Rebalance(t.Context(), func(int64, int64) {}); err != nil {
		t.Error(err)
	}
}

func TestReplicasAndLeader(t *testing.T) {
	w, nodes := newWorld(t, 3, nil)
	if err := nodes[2].SetReplicas(t.Context(), 3); err != nil || w.Snapshot().Replicas() != 3 {
		t.Errorf("%d replicas, %v", w.Snapshot().Replicas(), err)
	}
	if err := nodes[2].SetReplicas(t.Context(), 0); !errs.Is(err, errs.Invalid) {
		t.Errorf("no replicas: %v", err)
	}
	if got, err := nodes[2].Transfer(t.Context(), "n2"); err != nil || got != "n2" {
		t.Errorf("leader %s, %v", got, err)
	}

	if _, err := nodes[2].Transfer(t.Context(), "n8"); !errs.Is(err, errs.NotFound) {
		t.Errorf("to nobody: %v", err)
	}
}

// TestAlone: a node that is alone is there, and says why it can neither be drained nor removed.
func TestAlone(t *testing.T) {
	_, all := newWorld(t, 1, func(_ string, c *admin.Config) { c.Voting, c.Call, c.Copies = nil, nil, nil })
	a := all[0]
	_, planned := a.Plan(t.Context(), "n1")
	for what, err := range map[string]error{
		"plan": planned, "drain": a.Drainable("n1"), "remove": a.Remove(t.Context(), "n1", true),
		"undrain": a.Undrain(t.Context(), "n1"),
	} {
		if !errs.Is(err, errs.Conflict) {
			t.Errorf("%s: %v", what, err)
		}
	}

	if err := a.Drainable("n2"); !errs.Is(err, errs.NotFound) {
		t.Errorf("another node: %v", err)
	}
}
