package node

import (
	"context"
	"log/slog"
	"time"

	"github.com/assaydb/assay/node/backup"
	"github.com/assaydb/assay/node/config"
	"github.com/assaydb/assay/planner/operator"
	"github.com/assaydb/assay/planner/scatter"
	"github.com/assaydb/assay/raft/pieces"
)

// StopBackground ends the node's own scheduler and upkeep, for a test that decides when things happen.
func (n *Node) StopBackground() {
	n.stop()
	n.wg.Wait()
}

// Backups returns the node's backups.
func (n *Node) Backups() *backup.Backups { return n.backups }

// Pieces returns the node's runner of jobs.
func (n *Node) Pieces() *pieces.Runner { return n.pieces }

// SetLastSeen changes when this node last saw a member alive.
func (n *Node) SetLastSeen(member string, at time.Time) { n.seen.Store(member, at) }

// SegmentRows makes segments small.
func SegmentRows(rows int64) func(*Node) { return func(n *Node) { n.segmentRows = rows } }

func OpenAdjusted(settings *config.Settings, adjust ...func(*Node)) (*Node, error) {
	n := &Node{settings: settings, log: slog.New(slog.DiscardHandler)}
	for _, f := range adjust {
		f(n)
	}
	return n.open(context.Background())
}

// ScatterConfig decides where queries run.
func ScatterConfig(f func(operator.Env) scatter.Config) func(*Node) {
	return func(n *Node) { n.scatterConfig = f }
}

// UpdateIndexes returns once this node's covering indexes are complete.
func (n *Node) UpdateIndexes(ctx context.Context) error { return n.indexer.Update(ctx) }
