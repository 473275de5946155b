package consensus_test

import (
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"

	"github.com/assaydb/assay/raft/consensus"
	"github.com/assaydb/assay/storage/errs"
)

// A surviving follower starts a new cluster that includes the last acknowledged command, even if recovery is
// interrupted between its two renames.
func TestRecoverFromLostQuorum(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, nil)
		for i := range 3 {
			w.start(fmt.Sprintf("n%d", i))
		}
		w.voters(3)
		w.put("n0", "m1")
		w.agree()
		want := w.log("n2").Snapshot()
		for i := range 3 {
			w.kill(fmt.Sprintf("n%d", i))
		}

		dir := filepath.Join(w.dir, "n2")
		still, err := consensus.ReadOffline(dir, slog.New(slog.DiscardHandler))
		if err != nil {
			t.Fatal(err)
		}
		got := still.Machine.Snapshot()
		if still.Node != "n2" || got.Index() != want.Index() || got.StateHash() != want.StateHash() ||
			still.Newest.IsZero() {
			t.Errorf("a stopped node knows index %d, it had %d: %+v", got.Index(), want.Index(), still)
		}
		old := filepath.Join(w.dir, "old")
		if err := consensus.Supersede(dir, old, still.Machine); err != nil {
			t.Fatal(err)
		}
		if _, err := consensus.ReadOffline(dir, slog.New(slog.DiscardHandler)); !errs.Is(err, errs.Conflict) {
			t.Errorf("before the first start: %v", err)
		}
		if err := os.Rename(dir, dir+".next"); err != nil { // simulate the interruption
			t.Fatal(err)
		}
		if done, err := consensus.FinishSupersede(dir); !done || err != nil {
			t.Errorf("finish what was interrupted: %v, %v", done, err)
		}

		w.open("n2")
		l := w.log("n2")
		if err := l.Ready(seconds(10)); err != nil {
			t.Fatal(err)
		}
		if s := l.Snapshot(); s.Epoch() != want.Epoch()+1 || s.Index() != want.Index() {
			t.Errorf("the new cluster begins at epoch %d, index %d", s.Epoch(), s.Index())
		}
		w.put("n2", "m2")
		for i := range 2 { // joining nodes also get the recovered state
			if err := os.RemoveAll(filepath.Join(w.dir, fmt.Sprintf("n%d", i))); err != nil {
				t.Fatal(err)
			}
			w.start(fmt.Sprintf("n%d", i))
		}
		w.agree()
		if _, err := consensus.ReadOffline(old, slog.New(slog.DiscardHandler)); err != nil {
			t.Errorf("the old catalog is kept: %v", err)
		}
	})
}
