package main

import (
	"testing"

	"github.com/assaydb/assay/raft/catalog"
)

// TestClusterSurvivesItsLeader is the cluster of `make test`: three processes found it, and lose the leader under load.
func TestClusterSurvivesItsLeader(t *testing.T) {
	t.Parallel()
	f := newEmptyFleet(t, "file://"+t.TempDir())
	f.members = f.members[:3]
	f.spawn(f.members...)
	f.wantLevel(catalog.MaxLevel)

	c, leader := newTraffic(f), f.leader()
	leader.p.kill()
	before := c.seen.acknowledged()
	pollUntil(t, "loads go on", func() bool { return c.seen.acknowledged() >= before+10 })
	f.spawn(leader)
	f.checkConsistency(c)
}
