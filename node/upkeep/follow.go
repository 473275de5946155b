package upkeep

import (
	"context"
	"time"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// follow deletes files as the catalog forgets them. The log says that something was purged, not what; that comes from the view before, in
// which the same command is rehearsed.
func (u *Upkeep) follow(ctx context.Context) {
	for ctx.Err() == nil {
		before := u.cfg.Catalog.Snapshot()
		err := u.cfg.Catalog.Applied(ctx, before.Index(), func(index uint64, command []byte) error {
			if c, err := catalog.Decode(command); err == nil {
				if p, ok := c.(*catalog.PurgeExpired); ok {
					u.purged(before, p)
				}
			}
			if now := u.cfg.Catalog.Snapshot(); now.Index() == index {
				before = now // what is newer may have purged already what the next command tells
			}
			return nil
		})
		if ctx.Err() != nil {
			return
		}
		if errs.Is(err, errs.Gone) { // a snapshot took the place of many commands
			u.walkSoon()
			continue
		}
		u.log.Warn("upkeep cannot follow the catalog and will try again", "error", err)
		select {
		case <-time.After(retryAfter):
		case <-ctx.Done():
		}
	}
}

// purged deletes what a purge has forgotten. The view before may be older than the command's: only what the catalog really does without
// goes, and what is left out the next walk finds.
func (u *Upkeep) purged(before *catalog.Snapshot, c *catalog.PurgeExpired) {
	res, err := before.DryRun(c)
	now := u.cfg.Catalog.Snapshot()
	for _, p := range res.Purged {
		if err == nil && forgotten(now, p) {
			err = u.remove(p)
		}
	}
	if err != nil {
		u.log.Warn("files past retention will be removed later", "error", err)
	}
	if err != nil || res.More || len(res.Purged) == 0 {
		u.walkSoon()
	}
}

func (u *Upkeep) walkSoon() {
	select {
	case u.missed <- struct{}{}:
	default:
	}
}

// forgotten reports whether the catalog does without what a purge named.
func forgotten(now *catalog.Snapshot, p catalog.Purged) bool {
	if p.Segments == nil {
		return !wanted(now, p.Delivery)
	}
	known := segmentsOf(now, p.Delivery)
	for _, id := range p.Segments {
		if known[id] {
			return false
		}
	}
	return true
}

// wanted reports whether the catalog wants a delivery's folder: of one past retention it keeps the record alone.
func wanted(now *catalog.Snapshot, id schema.ID) bool {
	if d, ok := now.Delivery(id); ok {
		return !d.Purged
	}
	return now.References(id)
}

func segmentsOf(now *catalog.Snapshot, delivery schema.ID) map[schema.ID]bool {
	known := map[schema.ID]bool{}
	for s := range now.SegmentsOf(delivery) {
		known[s.ID] = true
	}
	return known
}
