package node

import (
	"context"

	"github.com/assaydb/assay/node/upkeep"
)

// startUpkeep looks after what time leaves behind until Close.
func (n *Node) startUpkeep() {
	ctx, stop := context.WithCancel(context.Background())
	n.stop = stop
	n.work.Go(func() { n.uploads.Run(ctx) })
	n.work.Go(func() { n.newHeap().run(ctx) })
	n.work.Go(func() { n.upkeep.Run(ctx) })
	if n.peers != nil {
		n.work.Go(func() { n.copies.Run(ctx) })
		n.work.Go(func() { n.keepMember(ctx) })
		n.work.Go(func() { n.peers.watch(ctx) })
	}
	if n.backups != nil {
		n.work.Go(func() { n.backups.Run(ctx) })
	}
	if n.settings.Compact == "on" {
		// In a cluster each partition has a node that compacts it.
		n.work.Go(func() { n.compact.Run(ctx, func() bool { return n.peers != nil || n.catalog.IsLeader() }) })
	}
}

func (n *Node) openUpkeep(context.Context) error {
	n.upkeep = upkeep.New(upkeep.Config{Catalog: n.catalog, Files: n.store, Leads: n.catalog.IsLeader, Passed: n.catalog.SafeNow, Logger: n.log.With("part", "upkeep")})
	return nil
}
