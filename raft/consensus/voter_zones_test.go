package consensus_test

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/consensus"
)

// The first five nodes have the votes, and three of them turn out to be in zone a. Each zone then fails in turn, for
// long enough to lose its votes.
func TestAnyZoneCanFail(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, func(_ string, c *consensus.Config) { c.VoterTimeout = 3 * time.Second })
		zones := map[string][]string{}
		for i, zone := range "abcaabbcc" {
			id := fmt.Sprintf("n%d", i+1)
			w.start(id)
			zones[string(zone)] = append(zones[string(zone)], id)
		}
		w.votes("n1", "n2", "n3", "n4", "n5")

		for _, failing := range []string{"a", "b", "c"} {
			for zone, ids := range zones {
				for _, id := range ids {
					w.change(id, func(m *catalog.Member) { m.Zone = zone })
				}
			}
			time.Sleep(15 * time.Second)

			for _, id := range zones[failing] {
				w.kill(id)
			}
			w.voters(5)
			w.agree()
			for _, id := range zones[failing] {
				w.start(id)
			}
			w.agree()
		}
	})
}
