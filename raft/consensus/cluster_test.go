package consensus_test

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/assaydb/assay/raft/catalog"
)

// mark is a command that leaves a trace: a member that never runs.
func mark(id string) *catalog.PutMember {
	return &catalog.PutMember{Member: catalog.Member{ID: id, Address: "nowhere:1", Role: catalog.RoleQuery}}
}

// put proposes a mark on a node and reads it there.
func (w *world) put(node, id string) {
	w.t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), 30*time.Second)
	defer cancel()
	if _, err := w.log(node).Propose(ctx, mark(id)); err != nil {
		w.t.Fatalf("propose on %s: %v", node, err)
	}
	if _, ok := w.log(node).Snapshot().Member(id); !ok {
		w.t.Fatalf("%s was acknowledged on %s and is not there", id, node)
	}
}

func TestThreeNodes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, nil)
		for i := range 3 {
			w.start(fmt.Sprintf("n%d", i))
		}

		w.voters(3)
		for i, id := range w.up() {
			w.put(id, fmt.Sprintf("m%d", i))
		}

		w.agree()
		w.replays("n0")
		w.replays("n2")
		old := w.leader()
		w.kill(old)
		for i, id := range w.up() {
			w.put(id, fmt.Sprintf("m%d", 10+i))
		}

		w.start(old)
		w.voters(3)
		w.put(old, "m20")
		w.agree()
	})
}

// replays checks that replaying a node's log reproduces its state.
func (w *world) replays(id string) {
	w.t.Helper()
	l, replica := w.log(id), catalog.New()
	want := l.Snapshot()
	err := l.Applied(seconds(10), 0, func(index uint64, cmd []byte) error {
		if res, err := replica.Apply(cmd); err != nil || res.Index != index {
			return fmt.Errorf("command %d gave index %d: %w", index, res.Index, err)
		}
		if index == want.Index() {
			return context.Canceled
		}
		return nil
	})
	if !errors.Is(err, context.Canceled) || replica.Snapshot().StateHash() != want.StateHash() {
		w.t.Fatalf("the log of %s does not lead to its state: %v", id, err)
	}
}
