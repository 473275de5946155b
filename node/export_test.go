package node

import (
	"context"
	"log/slog"

	"github.com/assaydb/assay/node/backup"
	"github.com/assaydb/assay/node/config"
)

// StopBackground ends the node's own scheduler and upkeep, for a test that decides when things happen.
func (n *Node) StopBackground() {
	n.stop()
	n.wg.Wait()
}

// Backups returns the node's backups.
func (n *Node) Backups() *backup.Backups { return n.backups }

// SegmentRows makes segments small.
func SegmentRows(rows int64) func(*Node) { return func(n *Node) { n.segmentRows = rows } }

func OpenAdjusted(settings *config.Settings, adjust ...func(*Node)) (*Node, error) {
	n := &Node{settings: settings, log: slog.New(slog.DiscardHandler)}
	for _, f := range adjust {
		f(n)
	}
	return n.open(context.Background())
}
