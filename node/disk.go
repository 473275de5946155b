package node

import (
	"context"
	"io"
	"time"

	"github.com/assaydb/assay/node/mirror"
	"github.com/assaydb/assay/storage/diskspace"
	"github.com/assaydb/assay/storage/loop"
	"github.com/assaydb/assay/storage/object"
)

// watchDisk keeps the ballast and the cache in step with the free space.
func (n *Node) watchDisk(ctx context.Context) {
	for failing := false; ctx.Err() == nil; loop.Sleep(ctx, time.Second) {
		n.store.RangeCache().Trim()
		err := n.reserve.Balance(n.catalog.SnapshotBytes())
		n.failures.Report(ctx, loop.DiskReserve, err)
		if err != nil && !failing {
			n.log.Warn("no room is set aside for the catalog in case the disk fills up", "error", err)
		}
		failing = err != nil
	}
}

// cacheLimit returns how large a cache may be that now holds used bytes. It yields to loads as they fill the disk.
func (n *Node) cacheLimit(used int64) int64 {
	spare, known := n.reserve.Spare()
	if !known {
		return n.settings.CacheSize
	}
	if floor := n.settings.ColdBelowFree; floor > 0 { // or reading old segments would make the newest go cold
		spare = min(spare, n.freeBytes()-floor)
	}
	return max(0, min(n.settings.CacheSize, (spare+used)/2))
}

// replicaCacheLimit is what the ranges of cold segments leave for whole segments of other nodes.
func (n *Node) replicaCacheLimit(used int64) int64 {
	ranges := n.store.RangeCache().Bytes()
	return max(0, n.cacheLimit(used+ranges)-ranges)
}

// maxLogBytes returns the size at which the catalog's log is cut. On a full disk that is well within its headroom.
func (n *Node) maxLogBytes() int64 {
	const least, most = 2 << 20, 256 << 20
	u, known := diskspace.UsageOf(n.settings.Data)
	if spare, _ := n.reserve.Spare(); !known {
		return most
	} else if spare <= 0 {
		return least
	}
	return min(max(u.Total/16, least), most)
}

// protectReserve keeps a mirror on the data disk out of its reserve.
func (n *Node) protectReserve(objects object.Store) {
	dir, isLocal := objects.(*object.Local)
	if !isLocal || !diskspace.SameDisk(dir.Dir(), n.settings.Data) {
		return
	}
	dir.Admit = func(key string, body io.Reader) io.Reader {
		if mirror.IsEssential(key) {
			return body
		}
		return n.reserve.Reader(body)
	}
}
