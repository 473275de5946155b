package main

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/assaydb/assay/node/admin"
)

// node fetches the status of one node.
func (f *fleet) node(id string) (n admin.Node) {
	f.t.Helper()
	if err := json.Unmarshal([]byte(f.run("node", "show", id)), &n); err != nil {
		f.t.Fatal(err)
	}
	return n
}

// fileCount returns the number of files on a node.
func (f *fleet) fileCount(id string) int64 {
	f.t.Helper()
	n := f.node(id)
	if n.Report == nil || n.Held == nil {
		f.fail("node %s does not say what it holds: %+v", id, n)
	}
	return n.Held.Files
}

// TestClusterMembers changes membership under load: a query-only node, a decommissioned node and a wiped node.
func TestClusterMembers(t *testing.T) {
	notShort(t)
	f := newFleet(t, 4, site{flags: []string{"--mirror", "none", "--compact-every", "2s"}})
	query := f.grow("--role", "query")
	c := newTraffic(f)
	if n := f.node(query.id); n.Role != "query" || n.Voter {
		t.Errorf("the node that only queries: %+v", n)
	}
	if result, err := query.query(steadyQuery); err != nil || result != c.steady {
		t.Errorf("it returned %q, %v, want %q", result, err, c.steady)
	}

	gone := f.members[1]
	if out := f.run("node", "decommission", gone.id, "--dry-run"); !strings.Contains(out, "can be removed") {
		t.Errorf("a dry run: %s", out)
	}
	if n := f.node(gone.id); n.State != "ready" {
		t.Errorf("after a dry run the node is %q", n.State)
	}
	began := time.Now()
	f.run("node", "drain", gone.id, "--wait")
	t.Logf("drained after %v", time.Since(began).Round(10*time.Millisecond))
	gone.p.kill() // the node must no longer be needed
	gone.wipe()
	f.run("node", "remove", gone.id)
	f.members = slices.DeleteFunc(slices.Clone(f.members), func(m *member) bool { return m == gone })
	f.healthy()
	t.Log(c.report())

	f.run("node", "remove", query.id)
	query.p.stop()
	f.members = f.members[:3]
	f.healthy()

	m := f.members[2]
	before := f.fileCount(m.id)
	m.p.kill()
	m.wipe()
	began = time.Now()
	m.start()
	f.healthy()
	if after := f.fileCount(m.id); after < before/2 { // clients load all the time, compaction merges
		t.Errorf("a wiped node has %d files, it had %d", after, before)
	}
	t.Logf("a wiped node was whole after %v", time.Since(began).Round(10*time.Millisecond))
	f.checkConsistency(c)
}
