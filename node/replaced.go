package node

import (
	"context"

	"github.com/assaydb/assay/node/admin"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/errs"
)

// Once a restored cluster has taken the mirror over, whatever this one still accepted would be missing there.

// checkReplaced fails if this node knows that its cluster has been replaced.
func (n *Node) checkReplaced() error {
	if m := n.startedMirror.Load(); m != nil && m.IsReplaced() {
		return errs.New(errs.Unavailable, "cluster-replaced", "%s", replacedProblem).WithHint(replacedAdvice)
	}
	return nil
}

const (
	replacedProblem = "another cluster with this catalog has taken the mirror over, so this one takes no changes"
	replacedAdvice  = "stop this cluster and use the other; if its backups include one that was set aside, " +
		"that is the last mirrored state of this one"
)

// admitCommand is the catalog's BeforePropose. Records that take nothing away still pass, because queries and the
// status need the audit log and sign-ins.
func (n *Node) admitCommand(ctx context.Context, c catalog.Command, before *catalog.Snapshot) error {
	m := n.startedMirror.Load()
	if _, records := c.(*catalog.WriteRecords); m == nil || records && !before.MayWithdraw(c) {
		return nil
	}
	m.RefreshWriter(ctx)
	return n.checkReplaced()
}

// obsoleteProblem tells the cluster status that this node must no longer be used, or returns nil.
func (n *Node) obsoleteProblem() *admin.Problem {
	if n.checkReplaced() != nil {
		return &admin.Problem{State: "down", What: replacedProblem, Do: replacedAdvice}
	}
	if n.peers == nil {
		return nil
	}
	return n.peers.removalProblem()
}
