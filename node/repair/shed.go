package repair

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/assaydb/assay/storage"
)

const (
	shedEvery = time.Second      // at most
	shedIdle  = 30 * time.Second // files in use may be freed without any news
	hotFor    = time.Minute      // what was used since stays: it would be fetched again
)

// shedAlways drops what belongs elsewhere and is there, but for what the cache may keep.
func (r *Repair) shedAlways(ctx context.Context) {
	for ctx.Err() == nil {
		told, began := r.others.news(), time.Now()
		more, err := r.shed(ctx)
		took := time.Since(began)
		if err != nil && ctx.Err() == nil {
			r.log.Debug("files that belong elsewhere stay for now", "error", err)
		}
		idle := time.NewTimer(shedIdle)
		select {
		case <-told:
		case <-more:
		case <-idle.C:
		case <-ctx.Done():
		}
		idle.Stop()
		pause(ctx, max(shedEvery, 20*took)) // looking through a large cache must not become a load of its own
	}
}

// shed makes one round.
func (r *Repair) shed(ctx context.Context) (more <-chan struct{}, err error) {
	files, number, more := r.book.spare(r.cfg.Cache)
	files = r.surplus(files)
	place := r.rules.Load()
	if place.number != number {
		return more, nil // the rule is changing
	}
	files = slices.DeleteFunc(files, func(c storage.Replica) bool { return !r.arrived(place, &c) })
	for len(files) > 0 && ctx.Err() == nil {
		some := files[:min(len(files), keepMost)]
		files = files[len(some):]
		kept, failed := r.keptElsewhere(ctx, place.now(), some)
		if failed != nil {
			err = failed
		}
		for i := range some {
			if kept[i] >= place.now().Wanted() {
				if failed := r.drop(ctx, &some[i], number); failed != nil {
					err = failed
				}
			}
		}
	}
	return more, err
}

// surplus is what the cache has no room for, the longest unused first.
func (r *Repair) surplus(files []storage.Replica) []storage.Replica {
	over := -max(r.cfg.Cache, 0)
	for i := range files {
		over += files[i].Bytes
	}
	if over <= 0 && r.cfg.Cache >= 0 {
		return nil
	}
	type aged struct {
		storage.Replica
		idle time.Duration
	}
	var old []aged
	for _, c := range files {
		if idle := r.book.inventory.IdleTime(c.Key()); idle > hotFor {
			old = append(old, aged{c, idle})
		}
	}
	slices.SortFunc(old, func(a, b aged) int { return cmp.Compare(b.idle, a.idle) })
	out := files[:0]
	for _, c := range old {
		if over <= 0 && r.cfg.Cache >= 0 {
			break
		}
		out = append(out, c.Replica)
		over -= c.Bytes
	}
	return out
}

// arrived reports whether, by what they told, enough others may have a file: it saves needless questions.
func (r *Repair) arrived(place *rules, c *storage.Replica) bool {
	key, id, n := c.Key(), c.PlacementKey(), 0
	var buf [16]string
	for _, node := range place.now().Holders(id, buf[:0]) {
		if r.others.has(place, node, key, id) {
			n++
		}
	}
	return n >= place.now().Wanted()
}

// drop deletes a file that enough others keep.
func (r *Repair) drop(ctx context.Context, c *storage.Replica, number uint64) error {
	if !r.book.drop(c, number) {
		return nil
	}
	defer r.book.dropped(c)
	if err := r.cfg.Store.DropReplica(ctx, *c); err != nil {
		return err
	}
	r.moved.dropped.Add(1)
	r.moved.droppedBytes.Add(c.Bytes)
	return nil
}
