package node

import (
	"context"

	"github.com/assaydb/assay/node/compact"
)

func (n *Node) openCompactor(context.Context) error {
	cfg := compact.Config{
		Store:       n.store,
		Catalog:     n.catalog,
		TempDir:     n.path(spillDir),
		Logger:      n.log.With("part", "compact"),
		Failures:    &n.failures,
		Policy:      compact.Policy{TargetBytes: n.settings.CompactTarget},
		MemoryBytes: n.settings.CompactMemory,
		Every:       n.settings.CompactEvery,
		Busy:        func(drafts int) bool { return len(n.engine.Running()) > 0 || n.store.Drafts() > drafts },
	}
	if n.mirror != nil {
		cfg.Mirror = n.mirror
	}

	if n.replicas != nil {
		cfg.Copies = n.replicas
		cfg.Ownership = &compact.Ownership{
			Self:    n.peers.self,
			Live:    n.peers.storageMembers,
			Holders: n.replicas.Holders,
		}
	}
	n.compactor = compact.New(cfg)
	return nil
}

// Compact merges a table's small segments and returns when none is left to merge.
func (n *Node) Compact(ctx context.Context, table uint32, report func(done, total int64)) (*compact.Result, error) {
	return n.compactor.Table(ctx, table, report)
}

// Compacted returns the named compaction counter, accumulated since startup.
func (n *Node) Compacted(what string) float64 {
	st := n.compactor.Stats()
	switch what {
	case "jobs":
		return float64(st.Jobs)
	case "refused":
		return float64(st.Refused)
	case "failed":
		return float64(st.Failed)
	case "segments_in":
		return float64(st.SegmentsIn)
	case "segments_out":
		return float64(st.SegmentsOut)
	case "bytes_in":
		return float64(st.BytesIn)
	case "bytes_out":
		return float64(st.BytesOut)
	case "rows":
		return float64(st.Rows)
	case "seconds":
		return st.Busy.Seconds()
	}
	panic("BUG: unknown compaction counter " + what)
}
