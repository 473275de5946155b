package scatter

import (
	"context"
	"time"

	"github.com/assaydb/assay/planner/fragment"
	"github.com/assaydb/assay/storage/schema"
)

// task is one node's part of a stage, and the unit of retry and hedging.
type task struct {
	root       fragment.Node
	node       int // the node to try first
	bytes      int64
	segments   []schema.Segment // input of a scan task
	first, end int              // partition range of a shuffle task
	tried      []bool           // by node, in the current round
	rounds     int              // completed retry rounds

	// A task of a stage by source has these instead of a root.
	bundle int
	scans  map[*fragment.Scan]taskBuilder
}

// maxRetryRounds is how often all nodes are retried after each has failed a task.
const maxRetryRounds = 2

// nextRound backs off and makes all nodes eligible again, since the failures may have been transient. It returns false
// if no rounds remain or ctx is done.
func (t *task) nextRound(ctx context.Context) bool {
	if t.rounds == maxRetryRounds {
		return false
	}

	t.rounds++
	clear(t.tried)
	pause := time.NewTimer(time.Duration(t.rounds) * 100 * time.Millisecond)
	defer pause.Stop()

	select {
	case <-pause.C:
		return true
	case <-ctx.Done():
		return false
	}
}
