package consensus

import (
	"errors"
	"sync/atomic"

	"github.com/hashicorp/raft"

	"github.com/assaydb/assay/storage/loop"
)

// Raft shortens its log by the number of entries, twice a minute. With the audit log every query adds some, which can
// fill a disk in between. So the log is also cut by its size.
const (
	sizeCheckBytes = 64 << 10 // of commands between two looks at the size
	entriesKept    = 128      // behind the snapshot, so that followers that are nearly current do not need it
)

// logLimiter cuts the log whenever it exceeds Config.MaxLogBytes.
type logLimiter struct {
	unchecked atomic.Int64
	grown     chan struct{}
}

func (c *logLimiter) observe(entries []*raft.Log) {
	for _, e := range entries {
		c.unchecked.Add(int64(len(e.Data)))
	}
	if c.unchecked.Load() < sizeCheckBytes {
		return
	}
	c.unchecked.Store(0)
	select {
	case c.grown <- struct{}{}:
	default:
	}
}

// limitLog runs until the Log is closed.
func (l *Log) limitLog(logs raft.LogStore) {
	for failing := false; ; {
		select {
		case <-l.done:
			return
		case <-l.limiter.grown:
		}
		// A snapshot should not cost much more than the entries that it replaces.
		if l.disk.UsedBytes() <= max(l.conf.MaxLogBytes(), min(l.SnapshotBytes()/4, 4<<20)) {
			l.conf.Failures.Report(l.ctx, loop.CatalogLog, nil)
			continue
		}

		err := l.cutLog(logs)
		l.conf.Failures.Report(l.ctx, loop.CatalogLog, loop.Transient(err))
		if err != nil && !failing && l.Err() == nil {
			l.conf.Logger.Warn("the catalog's log cannot be shortened", "error", err)
		}
		failing = err != nil
	}
}

func (l *Log) cutLog(logs raft.LogStore) error {
	if err := wait(l.ctx, l.raft.Snapshot()); err != nil && !errors.Is(err, raft.ErrNothingNewToSnapshot) {
		return err
	}

	first, err := logs.FirstIndex()
	if covered := l.snaps.newest(); err == nil && first > 0 && covered > first+entriesKept {
		err = logs.DeleteRange(first, covered-entriesKept)
	}
	return err
}

// SnapshotBytes returns the size of the newest snapshot, or 0.
func (l *Log) SnapshotBytes() int64 { return l.snaps.bytes.Load() }
