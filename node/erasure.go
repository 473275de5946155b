package node

import (
	"context"
	"fmt"
	"time"

	"github.com/assaydb/assay/node/erase"
	"github.com/assaydb/assay/storage/loop"
)

// Erasures returns what erases people from the cluster.
func (n *Node) Erasures() *erase.Eraser { return n.eraser }

func (n *Node) openEraser(ctx context.Context) error {
	cfg := erase.Config{
		Node:      n.settings.NodeID,
		Catalog:   n.Catalog(),
		Store:     n.store,
		Writer:    n.loader.Writer(),
		Rewriter:  n.Rewriter(),
		Pieces:    n.pieces,
		Compactor: n.compactor,
		Refresh:   n.scheduler.Refresh,
		Logger:    n.log.With("part", "erase"),
		Failures:  &n.failures,

		Local: erase.Local{
			Engine: n.engine, Upkeep: n.upkeep, Jobs: n.jobs, Uploads: n.uploads, Inboxes: n.inboxes,
			Indexer: n.indexer,
		},
	}
	if n.mirror != nil {
		cfg.Mirror, cfg.Objects = n.mirror.Mirror, n.mirror.objects
		cfg.Backups = n.backups
	}
	if n.peers != nil {
		cfg.Node = n.peers.self
		cfg.DownFor = n.downFor
	}
	n.eraser = erase.New(cfg)
	n.eraser.OnErased(n.rollups.Load().ForgetLists)

	r := n.restored
	if r == nil || r.From == "" || r.Erased {
		return nil
	}
	if err := n.eraser.CatchUp(ctx); err != nil {
		return fmt.Errorf("repeat the erasures after the restore: %w", err)
	}
	r.Erased = true
	return r.write(n.settings.Data)
}

// hasSubject reports whether the named table says whom its rows are about.
func (n *Node) hasSubject(table string) bool {
	t, ok := n.catalog.Snapshot().Table(table)
	return ok && t.HasSubject()
}

// noteLiveMembers keeps what downFor needs. The times are those of the wall clock, which goes on while a machine
// sleeps.
func (n *Node) noteLiveMembers(ctx context.Context) {
	for ok := true; ok; ok = loop.Sleep(ctx, time.Second) {
		for _, m := range n.catalog.Snapshot().Members() {
			if _, known := n.seen.Load(m.ID); !known || n.peers.alive(m.ID) {
				n.seen.Store(m.ID, time.Now().Round(0))
			}
		}
	}
}

// downFor returns for how long this node has not seen a member alive.
func (n *Node) downFor(node string) time.Duration {
	seen, _ := n.seen.Load(node)
	if at, known := seen.(time.Time); known && !n.peers.alive(node) {
		return time.Since(at)
	}
	return 0
}
