package node

import (
	"context"
	"slices"
	"sync/atomic"

	"github.com/assaydb/assay/node/repair"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/loss"
	"github.com/assaydb/assay/storage"
	"github.com/assaydb/assay/storage/errs"
)

// lossTracker finds the files that are assigned to this node but exist neither here, on a peer nor in the mirror.
type lossTracker struct {
	self     string
	store    *storage.Store
	replicas *repair.Repair  // nil on a standalone node
	fetcher  storage.Fetcher // the source of files that are not on this node; nil if there is none
	listed   bool            // the listing of the mirror finds missing cold segments
	scanned  atomic.Pointer[[]storage.Replica]
}

func (n *Node) newLossTracker() *lossTracker {
	t := &lossTracker{self: n.settings.NodeID, store: n.store, replicas: n.replicas, listed: n.mirror != nil}
	if n.replicas != nil {
		t.fetcher = n.replicas
	} else if n.mirrored != nil {
		t.fetcher = n.mirrored
	}
	return t
}

// scan checks every file of a catalog and returns the lost ones.
func (t *lossTracker) scan(ctx context.Context, view *catalog.Snapshot) (lost []storage.Replica) {
	for f := range loss.Files(view) {
		assigned := t.replicas == nil || slices.Contains(t.replicas.Holders(f.PlacementKey()), t.self)
		if !assigned || t.listed && f.Entry != nil && view.IsCold(f.Delivery, f.Segment) ||
			t.store.HasReplica(f.Replica) {
			continue
		}
		if t.fetcher != nil {
			if err := loss.Probe(ctx, t.fetcher, f); err == nil {
				continue
			} else if !errs.Is(err, errs.NotFound) {
				break // nothing can be declared lost while a source is unreachable
			}
		}
		lost = append(lost, f.Replica)
	}

	// Only the catalog's record of a cold segment is cleared when the mirror has it again.
	local := slices.DeleteFunc(slices.Clone(lost), func(f storage.Replica) bool {
		return !f.Segment.IsZero() && view.IsCold(f.Delivery, f.Segment)
	})
	t.scanned.Store(&local)
	return lost
}

// deliveries lists the deliveries known to have lost files. Beyond those in the catalog, a cluster member learns of
// them as it repairs, and a standalone node from its last scan.
func (t *lossTracker) deliveries(view *catalog.Snapshot) []loss.Delivery {
	var files []storage.Replica
	if t.replicas != nil {
		files = t.replicas.Lost()
	} else if last := t.scanned.Load(); last != nil {
		files = slices.DeleteFunc(slices.Clone(*last), t.store.HasReplica)
	}
	return loss.Merge(loss.Describe(view, files), loss.DescribeSegments(view, loss.Recorded(view)), loss.Emptied(view))
}
