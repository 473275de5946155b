package node

import (
	"context"
	"time"

	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/loop"
)

// interceptCommand is the catalog's Intercept. What is proposed before the loader exists concerns no rows.
func (n *Node) interceptCommand(ctx context.Context, c catalog.Command, next catalog.Proposer) (catalog.Result, error) {
	if loader := n.interceptor.Load(); loader != nil && n.catalog.Snapshot().KeyedTable(c) != nil {
		return loader.Committer().Propose(ctx, c)
	}
	return next(ctx, c)
}

// compareStaleKeys finishes what a restore has left to do for tables with keys.
func (n *Node) compareStaleKeys(ctx context.Context) {
	ctx = access.WithPrincipal(ctx, access.Unrestricted("restore"))
	for pause := time.Duration(0); loop.Sleep(ctx, pause); {
		if pause = time.Second; !n.catalog.IsLeader() {
			continue
		}
		err := n.loader.Committer().CompareStaleKeys(ctx)
		if n.failures.Report(ctx, loop.Keys, err); err != nil {
			pause = time.Minute
		}
	}
}
