package node

import (
	"context"
	"time"

	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/storage/loop"
)

// checkSimilarNumbers runs a rewrite.SimilarCheck while this node leads.
func (n *Node) checkSimilarNumbers(ctx context.Context) {
	ctx = access.WithPrincipal(ctx, access.Unrestricted("opt-outs"))
	check := n.loader.Rewriter().NewSimilarCheck()
	for pause := time.Duration(0); loop.Sleep(ctx, pause); {
		if pause = time.Second; !n.catalog.IsLeader() {
			check = n.loader.Rewriter().NewSimilarCheck() // another leader goes on
			continue
		}
		err := check.Step(ctx)
		if n.failures.Report(ctx, loop.OptOuts, err); err != nil {
			pause = time.Minute
		}
	}
}
