package node

import (
	"context"

	"github.com/assaydb/assay/node/admin"
	"github.com/assaydb/assay/node/repair"
	"github.com/assaydb/assay/storage"
)

// openCopies keeps files on the nodes where they belong. What this node lacks it has from the others, then from the object store.
func (n *Node) openCopies(context.Context) (err error) {
	if n.peers == nil {
		return nil
	}
	cfg := repair.Config{
		Node: n.peers.self, Store: n.store, Catalog: n.catalog, Call: n.peers.port, Gossip: n.peers.gossip,
		Logger: n.log.With("part", "repair"), Bandwidth: n.settings.CopyRate, Free: n.freeBytes,
	}
	if n.mirror != nil {
		cfg.Mirror, cfg.Mirrored = n.mirror.Mirror, func() uint64 { return n.mirror.Status().Index }
	}
	if n.inventory, err = n.store.Inventory(); err != nil {
		return err
	}
	if n.copies, err = repair.New(cfg); err != nil {
		return err
	}
	n.store.SetFetcher(n.copies)
	for pattern, h := range n.copies.Handlers() {
		n.peers.port.Handle(pattern, h)
	}
	return nil
}

// freeBytes is the room on the disk of the data, -1 where it cannot be told.
func (n *Node) freeBytes() int64 {
	if d := admin.DiskOf(n.settings.Data); d != nil {
		return d.Free
	}
	return -1
}

var _ storage.MultiFetcher = (*repair.Repair)(nil)
