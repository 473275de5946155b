package node

import (
	"context"
	"fmt"

	"github.com/assaydb/assay/node/erase"
)

// Erasures returns what erases people from the cluster.
func (n *Node) Erasures() *erase.Eraser { return n.eraser }

func (n *Node) openEraser(ctx context.Context) error {
	cfg := erase.Config{
		Node:      n.settings.NodeID,
		Catalog:   n.catalog,
		Store:     n.store,
		Loader:    n.loader,
		Compactor: n.compactor,
		Refresh:   n.scheduler.Refresh,
		Logger:    n.log.With("part", "erase"),
		Failures:  &n.failures,

		Local: erase.Local{Engine: n.engine, Upkeep: n.upkeep, Jobs: n.jobs, Uploads: n.uploads, Inboxes: n.inboxes},
	}
	if n.mirror != nil {
		cfg.Mirror, cfg.Objects = n.mirror.Mirror, n.mirror.objects
		cfg.Backups = n.backups
	}
	if n.peers != nil {
		cfg.Node = n.peers.self
		cfg.Peers = &erase.Peers{Live: n.peers.live, Holders: n.replicas.Holders, Call: n.peers.port.Call}
	}
	n.eraser = erase.New(cfg)
	if n.peers != nil {
		n.peers.port.Handle("POST "+erase.SearchPath, n.eraser.ServeSearch)
	}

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
