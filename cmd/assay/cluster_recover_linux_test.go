package main

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// After two of three nodes are lost, the survivor forms a new cluster. The others rejoin, one with an empty disk and
// one with its old segments.
func TestClusterLostMajority(t *testing.T) {
	notShort(t)
	f := newFleet(t, 3, site{flags: []string{"--mirror", "none", "--replicas", "3"}})
	seen := newLedger()
	for i := range 6 {
		f.load(seen, f.members[i%3], fmt.Sprint("s", i))
	}
	f.healthy()
	left := f.members[2]
	command := []string{"raft", "recover", "--data", left.data}
	f.mustFail(command, "in use by another process")
	left.p.stop()
	f.mustFail(command, "still answer: n1 at ", "n2 at ")
	left.start()
	f.healthy()
	f.members[0].p.kill()
	f.members[0].wipe()
	f.members[1].p.kill()
	if h, err := left.health(); err != nil || !strings.Contains(h.Health, "assay raft recover") {
		t.Errorf("advice when the majority is lost: %+v, %v", h, err)
	}
	left.p.stop()
	if out := f.run(append(command, "--dry-run")...); !strings.Contains(out, "lost: nodes n1, n2") ||
		!strings.Contains(out, "nothing was changed") {
		t.Errorf("what would happen: %s", out)
	}
	t.Log(f.run(command...))

	f.mustFail(command, "has not run yet")
	left.start() // still under-replicated, so not yet healthy
	seen.check(t, left.url, true)
	f.load(seen, left, "recovered")

	if err := os.Rename(filepath.Join(f.members[1].data, "raft"), filepath.Join(f.dir, "old-catalog")); err != nil {
		t.Fatal(err)
	}
	f.members[0].start()
	f.members[1].start()
	f.healthy()
	for i, m := range f.members {
		f.load(seen, m, fmt.Sprint("s", i)) // replaces the earlier delivery
	}
	f.healthy()
	for _, m := range f.members {
		seen.check(t, m.url, true)
	}
	f.verified()
}

// load loads a small file through one node.
func (f *fleet) load(seen *ledger, m *member, source string, values ...string) {
	f.t.Helper()
	body, p := file(seen.next(), 300)
	op := &operation{slotKey{"kills", source}, slotValues(source, values...), body, showing(p)}
	if _, ok, err := seen.run(m.url, op); err != nil || !ok {
		f.fail("load on %s: %v", m.id, err)
	}
}

// mustFail runs a command that must fail with the given messages.
func (f *fleet) mustFail(command []string, words ...string) {
	f.t.Helper()
	out, err := f.try(command...)
	for _, w := range words {
		if err == nil || !strings.Contains(out, w) {
			f.t.Errorf("assay %v: %v: %s, want an error with %q", command, err, out, w)
		}
	}
}
