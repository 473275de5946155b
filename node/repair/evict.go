package repair

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/assaydb/assay/storage"
	"github.com/assaydb/assay/storage/loop"
)

// A pass looks only at this node's surplus, and its pause grows with its duration, so reports of 99 peers add no work.
const (
	minEvictInterval  = time.Second
	idleEvictInterval = 30 * time.Second // files can become idle without any event
	minIdleTime       = time.Minute      // files used more recently would only be fetched again
)

// evictLoop drops surplus replicas that exceed the cache and that their holders have confirmed.
func (r *Repair) evictLoop(ctx context.Context) {
	for ctx.Err() == nil {
		reported, began := r.peers.changed(), time.Now()
		more, err := r.evict(ctx)
		took := time.Since(began)
		if err != nil && ctx.Err() == nil {
			r.log.Debug("cannot evict surplus replicas yet", "error", err)
		}

		idle := time.NewTimer(idleEvictInterval)
		select {
		case <-reported:
		case <-more:
		case <-idle.C:
		case <-ctx.Done():
		}
		idle.Stop()
		loop.Sleep(ctx, max(minEvictInterval, 20*took)) // bounds the time spent scanning a large cache
	}
}

// evict runs one eviction pass.
func (r *Repair) evict(ctx context.Context) (more <-chan struct{}, err error) {
	limit := r.cacheLimit()
	files, generation, more := r.replicas.listSurplus(limit)
	files = r.evictionCandidates(files, limit)
	place := r.rules.Load()
	if place.generation != generation {
		return more, nil // the rule is changing
	}

	files = slices.DeleteFunc(files, func(c storage.Replica) bool { return !r.peers.fullyReplicated(place, &c) })
	var dropErr error // a peer that does not confirm is no failure of this node
	for len(files) > 0 && ctx.Err() == nil {
		chunk := files[:min(len(files), confirmBatch)]
		files = files[len(chunk):]
		confirmed, failed := r.countConfirmed(ctx, place.current(), chunk)
		if failed != nil {
			err = failed
		}

		for i := range chunk {
			if confirmed[i] >= place.current().Wanted() {
				if failed := r.drop(ctx, &chunk[i], generation); failed != nil {
					dropErr = failed
				}
			}
		}
	}
	r.cfg.Failures.ReportItem(ctx, loop.Cleanup, "surplus replicas", loop.Transient(dropErr))
	return more, cmp.Or(dropErr, err)
}

// cacheLimit is negative if even empty files are to go.
func (r *Repair) cacheLimit() int64 {
	if r.cfg.Cache == nil {
		return -1
	}
	return r.cfg.Cache(r.replicas.total(surplus).bytes)
}

// evictionCandidates returns the idle files that exceed the cache size, least recently used first.
func (r *Repair) evictionCandidates(files []storage.Replica, limit int64) []storage.Replica {
	over := -max(limit, 0)
	for i := range files {
		over += files[i].Bytes
	}

	if over <= 0 && limit >= 0 {
		return nil
	}

	type aged struct {
		storage.Replica
		idle time.Duration
	}
	var old []aged
	for _, c := range files {
		if idle := r.replicas.inventory.IdleTime(c.Key()); idle > minIdleTime {
			old = append(old, aged{c, idle})
		}
	}

	slices.SortFunc(old, func(a, b aged) int { return cmp.Compare(b.idle, a.idle) })
	out := files[:0]
	for _, c := range old {
		if over <= 0 && limit >= 0 {
			break
		}
		out = append(out, c.Replica)
		over -= c.Bytes
	}
	return out
}

// drop deletes a file that enough peers have confirmed.
func (r *Repair) drop(ctx context.Context, c *storage.Replica, generation uint64) error {
	if !r.replicas.beginDrop(c, generation) {
		return nil
	}
	defer r.replicas.endDrop(c)
	if err := r.cfg.Store.DropReplica(ctx, *c); err != nil {
		return err
	}
	r.stats.dropped.Add(1)
	r.stats.droppedBytes.Add(c.Bytes)
	return nil
}
