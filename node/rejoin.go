package node

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/assaydb/assay/node/rejoin"
	"github.com/assaydb/assay/raft/consensus"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/loop"
)

// rejoinCluster recovers a member whose catalog is unreadable. The node moves the catalog aside and joins like a new
// member, keeping its segments.
func (n *Node) rejoinCluster(ctx context.Context, conf consensus.Config, cause error) error {
	facts := rejoin.Facts{Node: n.peers.self, Folder: conf.Dir, Peers: n.peers.everSeen()}
	if len(facts.Peers) > 0 {
		facts.Leader = n.peers.findLeader(ctx)
	}

	step, err := rejoin.Decide(facts, cause)
	switch step {
	case rejoin.Rebuild:
		return errNoPeers // never had peers: recover like a standalone node
	case rejoin.Join:
		moved, err := rejoin.Quarantine(conf.Dir, time.Now())
		if err != nil {
			return err
		}
		n.log.Warn("the damaged catalog is set aside, and this node rejoins the cluster",
			"kept", moved, "leader", facts.Leader)
		conf.Join, n.peers.newMember = true, true
		n.catalog, err = consensus.Open(conf)
		return err
	}

	if len(facts.Peers) == 0 {
		return errNoPeers
	}
	return err
}

// errNoPeers means that a damaged catalog can only be recovered from the mirror.
var errNoPeers = errors.New("no other node is known")

// everSeen returns the other nodes this one has ever seen, falling back to the join addresses.
func (p *peers) everSeen() (ids []string) {
	text, _ := os.ReadFile(filepath.Join(p.settings.Data, gossipFile)) // only a hint; may be missing
	for line := range strings.Lines(string(text)) {
		if f := strings.Fields(line); len(f) > 0 && f[0] != p.self {
			ids = append(ids, f[0])
		}
	}

	for _, s := range p.gossip.Members() {
		if s.ID != p.self && !slices.Contains(ids, s.ID) {
			ids = append(ids, s.ID)
		}
	}

	if len(ids) == 0 {
		ids = append(ids, p.settings.Join...)
	}
	return ids
}

// findLeader polls the live nodes for the leader, long enough for an election to finish. It returns "" on failure.
func (p *peers) findLeader(ctx context.Context) string {
	for deadline := time.Now().Add(readyTimeout); time.Now().Before(deadline) &&
		ctx.Err() == nil; loop.Sleep(ctx, retryInterval) {
		for _, s := range p.gossip.Members() {
			if s.ID == p.self {
				continue
			}
			// Denied comes from a recovered cluster, which does not know this node but can admit it.
			if _, err := p.forward(ctx, s.ID, "barrier", nil); err == nil || errs.Is(err, errs.Denied) {
				return s.ID
			}
		}
	}
	return ""
}
