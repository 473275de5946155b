package node

import (
	"context"
	"encoding/json"

	"github.com/assaydb/assay/node/study"
	"github.com/assaydb/assay/planner"
)

func (n *Node) driveStudy(ctx context.Context, input json.RawMessage) (any, error) {
	n.statementJobs.Add(1) // its pieces must not yield to its own statement
	defer n.statementJobs.Add(-1)
	return study.Studies{Access: n.NewAccessStore(), Run: planner.Runner(n.engine.Query).InUTC()}.Drive(ctx, input)
}
