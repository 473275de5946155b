package node

import (
	"context"
	"slices"

	"github.com/assaydb/assay/node/peer"
	"github.com/assaydb/assay/node/remote"
	"github.com/assaydb/assay/node/repair"
	"github.com/assaydb/assay/planner/operator"
	"github.com/assaydb/assay/planner/scatter"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/schema"
)

// newScatter spreads queries over the members that seem alive; those of a node that is alone stay here.
func (n *Node) newScatter(env operator.Env) *scatter.Scatter {
	log := n.log.With("part", "scatter")
	if n.peers == nil {
		return scatter.New(scatter.Config{Local: scatter.NewLocal(n.settings.NodeID, env, nil), Logger: log})
	}
	client := remote.NewClient(n.peers.port)
	local := scatter.NewLocal(n.peers.self, env, client)
	remote.NewServer(remote.ServerConfig{Local: local, From: peer.From, Logger: log}).Register(n.peers.port.Handle)
	return scatter.New(scatter.Config{Local: local, Logger: log, Prefetch: func(s []schema.Segment) { n.copies.Bring(s) }, Cluster: &remote.Members{
		Local: local, Client: client, Live: n.peers.live, At: func(nodes []string) remote.Holders { return n.copies.View(nodes) },
	}})
}

var _ remote.Holders = (*repair.View)(nil)

// watch ends the calls to nodes that the gossip loses: one that hangs while its kernel still answers would keep them waiting.
func (p *peers) watch(ctx context.Context) {
	alive := map[string]bool{}
	for ctx.Err() == nil {
		changed, now := p.gossip.Changed(), map[string]bool{}
		for _, s := range p.gossip.Members() {
			now[s.ID] = true
		}
		for id := range alive {
			if !now[id] {
				p.port.Drop(id)
			}
		}
		alive = now
		select {
		case <-changed:
		case <-ctx.Done():
		}
	}
}

// live are the other members that seem alive.
func (p *peers) live() []string {
	return slices.DeleteFunc(p.others(), func(id string) bool { return !p.gossip.Alive(id) })
}

// holding are the members that keep segments, do not drain and seem alive, this one among them if it is such.
func (p *peers) holding() (ids []string) {
	for _, m := range p.view().Members() {
		if m.Role != catalog.RoleQuery && m.State == catalog.MemberActive && p.alive(m.ID) {
			ids = append(ids, m.ID)
		}
	}
	return ids
}
