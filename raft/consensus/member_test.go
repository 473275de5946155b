package consensus_test

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/consensus"
	"github.com/assaydb/assay/storage/errs"
)

// seconds bounds one call in simulated time.
func seconds(n int) context.Context {
	ctx, cancel := context.WithTimeout(context.Background(), time.Duration(n)*time.Second)
	context.AfterFunc(ctx, cancel)
	return ctx
}

// change alters a member in the catalog.
func (w *world) change(id string, alter func(*catalog.Member)) {
	w.t.Helper()
	l := w.log(w.up()[0])
	m, ok := l.Snapshot().Member(id)
	if !ok {
		w.t.Fatalf("%s is no member", id)
	}
	alter(&m)
	if _, err := l.Propose(seconds(10), &catalog.PutMember{Member: m}); err != nil {
		w.t.Fatal(err)
	}
}

// votes waits until exactly these nodes vote.
func (w *world) votes(ids ...string) {
	w.t.Helper()
	w.until(fmt.Sprintf("the voters are not %v", ids), func() bool {
		var got []string
		if w.leader() == "" {
			return false
		}
		for _, s := range w.log(w.leader()).Servers() {
			if s.Voter {
				got = append(got, s.ID)
			}
		}
		slices.Sort(got)
		return slices.Equal(got, ids)
	})
}

func TestVotesFollowTheMembers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, func(_ string, c *consensus.Config) { c.VoterTimeout = 5 * time.Second })
		w.start("n0")
		w.start("n1")
		w.put("n1", "m1")
		w.votes("n0")
		w.start("n2")
		w.votes("n0", "n1", "n2")
		w.start("n3")
		w.put("n3", "m2")
		w.kill("n1")
		w.votes("n0", "n2", "n3") // a lost voter is replaced
		w.start("n1")
		drained := w.leader()
		w.change(drained, func(m *catalog.Member) { m.State = catalog.MemberDraining })
		w.until("the draining node still leads", func() bool { return w.leader() != "" && w.leader() != drained })
		w.votes(slices.DeleteFunc([]string{"n0", "n1", "n2", "n3"}, func(id string) bool { return id == drained })...)

		if err := w.log("n1").Remove(seconds(20), w.leader(), false); errs.As(err) == nil ||
			errs.As(err).Code != "not-drained" {
			t.Fatalf("removing a node that holds segments: %v", err)
		}
		w.change(drained, func(m *catalog.Member) { m.State = catalog.MemberDrained })
		if err := w.log("n1").Remove(seconds(20), drained, false); err != nil {
			t.Fatal(err)
		}
		gone := w.leader()
		if err := w.log(gone).Remove(seconds(20), gone, true); err != nil {
			t.Fatal(err)
		}
		w.until("two members have more than one vote", func() bool {
			id := w.leader()
			// with m1 and m2
			return id != "" && id != gone && len(w.log(id).Servers()) == 2 && len(w.log(id).Snapshot().Members()) == 4
		})
		w.kill(drained)
		w.kill(gone)
		w.put(w.up()[0], "m3")
		w.agree()
	})
}

// A follower's command returns once the follower has applied it, which can be before the leader has. The test runs in
// real time, because simulated time stands still while a goroutine waits for a mutex.
func TestRemovalSeesWhatAFollowerHasApplied(t *testing.T) {
	w := newWorld(t, nil)
	for _, id := range []string{"n0", "n1", "n2"} {
		w.start(id)
	}
	w.voters(3)
	leader := w.leader()
	others := slices.DeleteFunc(w.up(), func(id string) bool { return id == leader })
	follower, target := w.log(others[0]), others[1]
	setState := func(state string) {
		member, _ := follower.Snapshot().Member(target)
		member.State = state
		if _, err := follower.Propose(seconds(60), &catalog.PutMember{Member: member}); err != nil {
			t.Error(err)
		}
	}
	w.agree()

	// The leader applies the first change, but not the second.
	resume := consensus.StallApplying(w.log(leader))
	setState(catalog.MemberDrained)
	setState(catalog.MemberActive)
	time.AfterFunc(100*time.Millisecond, resume)
	if err := follower.Remove(seconds(60), target, false); errs.As(err) == nil || errs.As(err).Code != "not-drained" {
		t.Errorf("removing a node that is active again: %v", err)
	}
}

// A standalone directory can start a cluster, but cannot be opened standalone afterwards.
func TestOneNodeBecomesThree(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, nil)
		conf := consensus.Config{Dir: filepath.Join(w.dir, "n0"), NodeID: "n0"}
		l := open(t, conf)
		propose(t, l, 20, 25)
		closeLog(t, l)
		for i := range 3 {
			w.start(fmt.Sprintf("n%d", i))
		}

		w.voters(3)
		if _, ok := w.log("n2").Snapshot().Member("n24"); !ok {
			t.Error("what the node had alone did not reach the others")
		}

		w.agree()
		w.kill("n0")
		if _, err := consensus.Open(conf); errs.As(err) == nil || errs.As(err).Code != "not-alone" {
			t.Errorf("a node of a cluster was opened alone: %v", err)
		}
	})
}

// If all nodes restart at new addresses, they find each other through gossip.
func TestAllNodesMove(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var w *world
		w = newWorld(t, func(_ string, c *consensus.Config) { c.Find = func(id string) string { return w.find(id) } })
		for i := range 3 {
			w.start(fmt.Sprintf("n%d", i))
		}

		w.voters(3)
		w.put("n0", "m1")
		all := w.up()
		for _, id := range all {
			w.kill(id)
		}

		addresses := map[string]string{}
		for _, id := range all {
			addresses[id] = w.open(id)
			for _, other := range all {
				if !w.log(id).IsMember(other) {
					t.Errorf("%s has forgotten %s", id, other)
				}
			}
		}

		for id, address := range addresses {
			w.join(id, address)
			if m, _ := w.log(id).Snapshot().Member(id); m.Address != address {
				w.until(id+" is at its old address", func() bool {
					m, _ := w.log(id).Snapshot().Member(id)
					return m.Address == address
				})
			}
		}

		w.voters(3)
		w.put("n1", "m2")
		w.agree()
	})
}

func TestTransfer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, nil)
		for i := range 3 {
			w.start(fmt.Sprintf("n%d", i))
		}

		w.voters(3)
		for _, to := range w.up() {
			if err := w.log("n1").Transfer(seconds(10), to); err != nil {
				t.Fatal(err)
			}
			w.until(to+" does not lead", func() bool { return w.leader() == to })
			w.put("n0", "m-"+to)
		}

		if err := w.log("n1").Transfer(seconds(10), "n9"); !errs.Is(err, errs.Conflict) {
			t.Fatal(err)
		}
	})
}

// A directory of another node or cluster is refused.
func TestForeignDirectoriesAreRefused(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, nil)
		for i := range 3 {
			w.start(fmt.Sprintf("n%d", i))
		}
		w.voters(3)
		w.put("n0", "m1")

		w.kill("n2")
		if err := os.CopyFS(filepath.Join(w.dir, "n3"), os.DirFS(filepath.Join(w.dir, "n2"))); err != nil {
			t.Fatal(err)
		}
		if _, err := consensus.Open(consensus.Config{Dir: filepath.Join(w.dir, "n3"), NodeID: "n3"}); errs.As(
			err) == nil || errs.As(err).Code != "wrong-node-id" {
			t.Fatalf("a copied directory under another name: %v", err)
		}

		if err := os.RemoveAll(filepath.Join(w.dir, "n2")); err != nil { // its disk is new
			t.Fatal(err)
		}
		w.start("n2")
		w.voters(3)
		w.put("n2", "m2")
		w.agree()

		var backup bytes.Buffer
		if err := w.log("n0").Backup(&backup); err != nil {
			t.Fatal(err)
		}
		if err := restoreBackup(filepath.Join(w.dir, "n4"), &backup, nil); err != nil {
			t.Fatal(err)
		}
		p := &port{w: w, id: "n4", address: "n4:1", closed: make(chan struct{})}
		l, err := consensus.Open(consensus.Config{
			Dir: filepath.Join(w.dir, "n4"), NodeID: "n4", Network: p, Join: true,
			SupportedLevel: sameRelease,
			Forward: func(context.Context, string, string, []byte) ([]byte, error) {
				return nil, errs.New(errs.Unavailable, "x", "x")
			},
		})
		if err != nil {
			t.Fatal(err)
		}
		defer l.Close()
		err = l.Join(seconds(10), catalog.Member{ID: "n4", Address: "n4:1"},
			func(ctx context.Context, kind string, body []byte) ([]byte, error) {
				return w.forward(ctx, "n4", "n0", kind, body)
			})
		if errs.As(err) == nil || errs.As(err).Code != "other-cluster" {
			t.Fatalf("a restored catalog joins another cluster: %v", err)
		}
	})
}

// A second node cannot take the ID of one that is up.
func TestDuplicateNodeID(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, nil)
		w.start("n0")
		w.start("n1")
		p := &port{w: w, id: "n1", address: "elsewhere:1", closed: make(chan struct{})}
		l, err := consensus.Open(consensus.Config{
			Dir: filepath.Join(w.dir, "second"), NodeID: "n1", Network: p, Join: true,
			SupportedLevel: sameRelease,
			Forward: func(context.Context, string, string, []byte) ([]byte, error) {
				return nil, errs.New(errs.Unavailable, "x", "x")
			},
		})
		if err != nil {
			t.Fatal(err)
		}
		defer l.Close()

		err = l.Join(seconds(10), catalog.Member{ID: "n1", Address: "elsewhere:1"},
			func(ctx context.Context, kind string, body []byte) ([]byte, error) {
				return w.forward(ctx, "n1", "n0", kind, body)
			})
		if errs.As(err) == nil || errs.As(err).Code != "node-id-taken" {
			t.Fatal(err)
		}
	})
}

// A node that lags too far installs the leader's snapshot atomically, and rejects one corrupted in transit.
func TestInstalledSnapshot(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, func(_ string, c *consensus.Config) { c.TrailingLogs = 1 })
		for i := range 3 {
			w.start(fmt.Sprintf("n%d", i))
		}

		w.voters(3)
		away := "n1"
		if w.leader() == away {
			away = "n2"
		}

		before := w.log(away).Snapshot().Index()
		w.isolate(away)
		for i := range 50 {
			w.put(w.leader(), fmt.Sprintf("m%d", i))
		}

		if err := w.log(w.leader()).Compact(seconds(10)); err != nil {
			t.Fatal(err)
		}

		w.put(w.leader(), "last")
		w.spoilt.Store(1) // the first snapshot that passes
		states := map[uint64]bool{}
		watched := make(chan struct{})
		go func() {
			defer close(watched)
			for s := w.log(away).Snapshot(); ; s = w.log(away).Snapshot() {
				if states[s.Index()] = true; s.Index() > before+50 {
					return
				}
				time.Sleep(time.Millisecond)
			}
		}()

		w.heal()
		<-watched
		if w.spoilt.Load() != 0 {
			t.Fatal("no snapshot passed")
		}

		for index := range states {
			if index > before+1 && index < before+50 { // the first command was in flight when the node was cut off
				t.Errorf("index %d was seen, between the old state and the snapshot", index)
			}
		}

		if err := w.log(away).Applied(seconds(1), before, func(uint64, []byte) error { return nil }); !errs.Is(err,
			errs.Gone) {
			t.Errorf("commands that came as a snapshot: %v", err)
		}
		if damaged, err := os.ReadDir(filepath.Join(w.dir, away, "damaged")); err != nil || len(damaged) != 1 {
			t.Errorf("the damaged snapshot was not set aside: %v, %v", damaged, err)
		}
		if _, settled := w.log(away).FullyApplied(); !settled {
			t.Error("the node claims to wait for commands")
		}

		w.agree()
		w.kill(away)
		w.start(away)
		w.agree()
	})
}

// spoil corrupts one snapshot in transit.
func (w *world) spoil(b []byte) []byte {
	if at := strings.Index(string(b), "ASSAYCAT"); at >= 0 && w.spoilt.CompareAndSwap(1, 0) {
		b = bytes.Clone(b)
		b[at+40] ^= 1
	}
	return b
}

// Nodes with different states at the same index are reported.
func TestDivergenceIsDetected(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, nil)
		w.start("n0")
		w.start("n1")
		w.put("n0", "m1")
		w.agree()
		consensus.Corrupt(w.log("n1"))
		w.until("the difference is not found", func() bool {
			return slices.Equal(w.log("n0").Status().Diverged, []string{"n1"})
		})
		w.until("the other node does not hear of it", func() bool {
			return slices.Equal(w.log("n1").Status().Diverged, []string{"n1"})
		})
	})
}
