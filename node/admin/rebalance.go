package admin

import (
	"context"
	"time"

	"github.com/assaydb/assay/node/repair"
	"github.com/assaydb/assay/storage/errcode"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/loop"
)

// RebalanceResult is the result of Rebalance.
type RebalanceResult struct {
	Moved repair.Amount `json:"moved"`
}

// Rebalance waits until every segment is on its assigned nodes. Segments move automatically when a node joins, leaves
// or changes weight, so Rebalance only reports progress. It fails if a node is unreachable or stuck.
func (a *Admin) Rebalance(ctx context.Context, report func(done, total int64)) (*RebalanceResult, error) {
	var peak repair.Amount
	for quiet := 0; ; {
		var left repair.Amount
		for _, n := range a.members(ctx, a.cfg.Catalog.Snapshot()) {
			switch {
			case n.Report == nil:
				return nil, errs.New(errs.Unavailable, errcode.NodeUnreachable, "node %s does not answer: %s",
					n.ID, n.Problem).WithHint("start it again, or remove it")
			case n.Files.Error != "":
				return nil, errs.New(errs.Unavailable, "copies-stuck",
					"node %s cannot fetch its replicas: %s", n.ID, n.Files.Error)
			}
			left = addAmounts(left, n.Files.Missing)
		}

		if left.Files > peak.Files {
			peak = left
		}

		report(peak.Files-left.Files, peak.Files)
		// A node reports nothing missing until it has checked its files, so require two clean polls in a row.
		if quiet++; left.Files > 0 {
			quiet = 0
		}
		if quiet == 2 {
			return &RebalanceResult{peak}, nil
		}
		if !loop.Sleep(ctx, balancePoll) {
			return nil, ctx.Err()
		}
	}
}

const balancePoll = time.Second
