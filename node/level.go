package node

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"time"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/errs"
)

// A node states the format level that it supports as its latest command version: in a header of its consensus requests,
// and when asked. Release dd5cbab does neither.
const (
	commandVersionHeader = "Assay-Command-Version"
	commandVersionPath   = "/share/command-version"
)

// checkSenderLevel refuses a node that does not support the cluster's level. A new node fails at its join request, and
// a returning one at the barrier that precedes serving.
func checkSenderLevel(snap *catalog.Snapshot, node, header string) error {
	version, _ := strconv.Atoi(header)
	supported := catalog.SupportedLevel(version)
	if supported.Covers(catalog.MaxLevel) || supported.Covers(snap.Level()) {
		return nil
	}
	return errs.New(errs.Conflict, "release-too-old",
		"upgrade node %s: its version supports format level %d and is too old for this cluster, which is at level %d",
		node, supported, snap.Level()).WithHint("install the version that the other nodes run")
}

// supportedLevel asks a member for the highest level that it supports.
func (p *peers) supportedLevel(ctx context.Context, node string) (catalog.Level, error) {
	var version int
	err := p.ask(ctx, node, http.MethodGet, commandVersionPath, &version)
	if err != nil && !errs.Is(err, errs.NotFound) {
		return 0, err
	}
	return catalog.SupportedLevel(version), nil
}

// packsStatistics reports whether no member can be of release 0.6, which would take such a file for damaged.
func (n *Node) packsStatistics() bool {
	return n.catalog != nil && n.catalog.Snapshot().ExcludesLastRelease()
}

// silentMemberWait is how long a member that does not answer may be an older one that is restarting or paused.
const silentMemberWait = time.Minute

// isMixed reports whether a member runs an earlier release. One that is down for long does not count.
func (n *Node) isMixed(ctx context.Context) bool {
	snap := n.catalog.Snapshot()
	if snap.Level().Covers(catalog.MaxLevel) {
		return false
	}
	return slices.ContainsFunc(snap.Members(), func(m catalog.Member) bool {
		if m.ID == n.peers.self || n.downFor(m.ID) > silentMemberWait {
			return false
		}
		level, err := n.peers.supportedLevel(ctx, m.ID)
		return err != nil || !level.Covers(catalog.MaxLevel)
	})
}

func serveCommandVersion(w http.ResponseWriter, _ *http.Request) error {
	_, err := fmt.Fprintln(w, catalog.MaxLevel.CommandVersion())
	return err
}

// refuseOldPeers fails if a member of the cluster that this node has found runs a release before the last. It works
// without a quorum, and before this node is a member itself. p may be nil.
func (p *peers) refuseOldPeers(ctx context.Context) error {
	if p == nil {
		return nil
	}
	for _, node := range p.discovered() {
		state, err := p.askBootstrap(ctx, node, false)
		if err == nil && state.Formed && !state.Level.Covers(catalog.MinLevel) {
			return errOldMember(node)
		}
	}
	return nil
}

func errOldMember(node string) error {
	return errs.New(errs.Conflict, "member-too-old",
		"node %s runs a version before 0.6, beside which this version cannot run; the data is unchanged", node).
		WithHint("stop all nodes, and then start them all with this version; or upgrade each node to 0.6 first")
}

// foundersLevel returns the highest level that all the nodes support which are waiting for this one to create a
// cluster. They are no members yet, and answer only the questions of the election.
func (p *peers) foundersLevel(ctx context.Context) catalog.Level {
	for _, node := range p.discovered() {
		if state, err := p.askBootstrap(ctx, node, false); err != nil || !state.Level.Covers(catalog.MaxLevel) {
			return catalog.MinLevel // too low a level can be raised later
		}
	}
	return catalog.MaxLevel
}

// setFirstLevel gives a cluster that this node has just created its level, before any other node is admitted.
func (n *Node) setFirstLevel(ctx context.Context) error {
	switch {
	case n.peers != nil && n.peers.elected:
		return n.catalog.RaiseLevel(ctx, n.peers.foundersLevel(ctx))
	case n.soleFounder:
		return n.catalog.RaiseLevel(ctx, catalog.MaxLevel)
	}
	return nil
}
