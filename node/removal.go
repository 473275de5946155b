package node

import (
	"context"
	"encoding/json"
	"net/http"
	"slices"

	"github.com/assaydb/assay/node/admin"
	"github.com/assaydb/assay/node/peer"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/loop"
)

// removedPath tells the caller whether it was removed. It cannot learn that from the log, which it no longer receives.
const removedPath = "/cluster/removed"

// serveRemoved answers true only on the leader, since a follower may not know of a new member yet.
func (p *peers) serveRemoved(w http.ResponseWriter, r *http.Request) error {
	c := p.catalog.Load()
	return json.NewEncoder(w).Encode(c != nil && c.IsLeader() && !c.IsMember(peer.From(r)))
}

// watchRemoval runs detectRemoval until ctx is done.
func (p *peers) watchRemoval(ctx context.Context) {
	for ; ctx.Err() == nil; loop.Sleep(ctx, retryInterval) {
		p.detectRemoval(ctx)
	}
}

// detectRemoval reports whether this node was removed. It asks the others only while it has no leader.
func (p *peers) detectRemoval(ctx context.Context) bool {
	confirms := func(node string) bool {
		var removed bool
		err := p.ask(ctx, node, http.MethodGet, removedPath, &removed)
		return err == nil && removed
	}

	if leader, _ := p.catalog.Load().Leader(); leader != "" {
		p.removed.Store(false)
	} else if !p.removed.Load() && slices.ContainsFunc(p.discovered(), confirms) {
		p.removed.Store(true)
		p.log.Error("this node was removed from the cluster", "do", removalAdvice)
	}
	return p.removed.Load()
}

const removalAdvice = "stop it and use the other nodes; to add it again, start it with an empty data directory"

// checkRemoved fails if this node knows that it was removed. The error is Unavailable so that clients try another node.
func (p *peers) checkRemoved() error {
	if p == nil || !p.removed.Load() {
		return nil
	}
	return errs.New(errs.Unavailable, "node-removed", "node %s was removed from the cluster", p.self).
		WithHint(removalAdvice)
}

// removalProblem is checkRemoved for the cluster status.
func (p *peers) removalProblem() *admin.Problem {
	if !p.removed.Load() {
		return nil
	}
	what := "node " + p.self + " was removed from the cluster"
	return &admin.Problem{State: "down", Node: p.self, What: what, Do: removalAdvice}
}
