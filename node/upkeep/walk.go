package upkeep

import (
	"errors"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/schema"
)

// walk deletes uncommitted deliveries, purged deliveries, and the purged segments of live deliveries.
func (u *Upkeep) walk(now *catalog.Snapshot) (removed int, err error) {
	orphans, err := u.cfg.Files.Orphans(func(id schema.ID) bool { return isReferenced(now, id) },
		u.cfg.EarliestNow().Add(-OrphanAge))
	if err != nil {
		return 0, err
	}

	for _, o := range orphans {
		if err := u.cfg.Files.RemoveDelivery(o.Table, o.Delivery); err != nil {
			return removed, err
		}
		u.log.Info("removed an orphaned delivery",
			"delivery", o.Delivery.String(), "sealed", o.Sealed)
		removed++
	}

	left, err := u.cfg.Files.Leftovers(func(id schema.ID) (map[schema.ID]bool, bool) {
		if d, ok := now.Delivery(id); !ok || d.Purged {
			return nil, false
		}
		return segmentsOf(now, id), true
	})
	for _, seg := range left {
		err = errors.Join(err, u.cfg.Files.RemoveSegment(&seg))
	}

	if len(left) > 0 {
		u.log.Info("removed segments past retention", "segments", len(left))
	}
	return removed, err
}
