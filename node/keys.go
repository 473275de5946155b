package node

import (
	"context"
	"time"

	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/storage/loop"
)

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
