package node

import (
	"context"
	"time"

	"github.com/assaydb/assay/node/covering"
	"github.com/assaydb/assay/node/rollups"
)

func (n *Node) openIndexer(context.Context) error {
	n.indexer = covering.New(covering.Config{
		IsOff: n.settings.Rollups == string(rollups.Off), Snapshot: n.catalog.Snapshot, Store: n.store,
		Logger: n.log.With("part", "index"), Failures: &n.failures,
		MemoryBytes: n.settings.CompactMemory, TempDir: n.path(spillDir),
		RunsSince: func(t time.Time) bool { return n.engine.RunsSince(t) },
	})
	return nil
}
