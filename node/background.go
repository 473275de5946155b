package node

import (
	"context"

	"github.com/assaydb/assay/node/upkeep"
	"github.com/assaydb/assay/storage/loop"
)

// startBackground starts the maintenance goroutines, which run until Close.
func (n *Node) startBackground() {
	ctx, stop := context.WithCancel(context.Background())
	n.stop = stop
	n.wg.Go(func() { n.pieces.Run(ctx) })
	n.wg.Go(func() { n.uploads.Run(ctx) })
	n.wg.Go(func() { n.newGCTuner().run(ctx) })
	n.wg.Go(func() { n.recordWorkload(ctx) })
	n.wg.Go(func() { n.watchDisk(ctx) })
	n.wg.Go(func() { n.watchSelf(ctx) })
	n.wg.Go(func() { n.runExaminer(ctx) })
	n.wg.Go(func() { n.tiering.Run(ctx) })
	n.wg.Go(func() { n.upkeep.Run(ctx) })
	n.wg.Go(func() { n.rollups.Load().Run(ctx) })
	n.wg.Go(func() { n.indexer.Run(ctx) })
	n.wg.Go(func() { n.scheduler.Run(ctx) })
	n.wg.Go(func() { n.eraser.Run(ctx) })
	n.wg.Go(func() { n.compareStaleKeys(ctx) })
	n.wg.Go(func() { n.checkSimilarNumbers(ctx) })
	n.wg.Go(func() { n.expireCatalogCopy(ctx) })
	n.wg.Go(func() { n.mailAwaiting(ctx) })
	n.wg.Go(func() { n.sendAccountMails(ctx) })
	if n.drill.Load() {
		n.wg.Go(func() { n.watchOrigin(ctx) })
	}
	if n.peers != nil {
		n.wg.Go(func() { n.replicas.Run(ctx) })
		n.peers.started.Store(true)
		n.wg.Go(func() { n.noteLiveMembers(ctx) })
		n.wg.Go(func() { n.peers.watchRemoval(ctx) })
		n.wg.Go(func() { n.peers.announce(ctx, &n.failures) })
		n.wg.Go(func() { n.peers.dropDeadPeers(ctx) })
	}

	if n.backups != nil {
		n.wg.Go(func() { n.backups.Run(ctx) })
	}
	if n.settings.Compact == "on" {
		// In a cluster every node compacts the partitions it owns.
		n.wg.Go(func() { n.compactor.Run(ctx, func() bool { return n.peers != nil || n.catalog.IsLeader() }) })
	}
}

func (n *Node) openUpkeep(context.Context) error {
	n.clock = upkeep.OpenClock(n.path(clockFile), n.catalog.SafeNow, n.catalog.Snapshot)
	n.upkeep = upkeep.New(upkeep.Config{
		Catalog:     n.catalog,
		Files:       n.store,
		IsLeader:    n.catalog.IsLeader,
		EarliestNow: n.clock.Now,
		Logger:      n.log.With("part", "upkeep"),
		Failures:    &n.failures,
	})
	return nil
}

// Failures returns where this node's background work reports.
func (n *Node) Failures() *loop.Failures { return &n.failures }
