package node

import (
	"context"
	"encoding/json"
	"time"

	"github.com/assaydb/assay/node/study"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/loop"
)

func (n *Node) driveStudy(ctx context.Context, input json.RawMessage) (any, error) {
	n.statementJobs.Add(1) // its pieces must not yield to its own statement
	defer n.statementJobs.Add(-1)
	return study.Studies{Access: n.NewAccessStore(), Run: n.engine.Query}.Drive(ctx, input)
}

// reconcileStudies runs study.Studies.Reconcile on the leader whenever the studies or their rules have changed. During
// a rolling upgrade, a node of the earlier release may have changed them.
func (n *Node) reconcileStudies(ctx context.Context) {
	ctx = access.WithPrincipal(ctx, access.Unrestricted("upgrade"))
	studies := study.Studies{Access: n.NewAccessStore()}
	var reconciled uint64
	for pause := time.Duration(0); loop.Sleep(ctx, pause); {
		pause = time.Second
		snap := n.catalog.Snapshot()
		version := max(snap.Records(catalog.StudyKind).Version(), snap.Records(catalog.StudyRulesKind).Version())
		if version == reconciled || !n.catalog.IsLeader() {
			continue
		}

		err := studies.Reconcile(ctx)
		n.failures.Report(ctx, loop.Studies, err)
		if err == nil {
			reconciled = version
		}
	}
}
