package upkeep

import (
	"errors"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/schema"
)

// walk deletes uncommitted deliveries, purged deliveries, the purged segments of live deliveries, and the rows of
// rejected ones.
func (u *Upkeep) walk(now *catalog.Snapshot) (removed int, err error) {
	orphans, err := u.cfg.Files.Orphans(func(id schema.ID) bool { return isReferenced(now, id) },
		u.cfg.EarliestNow().Add(-OrphanAge))
	if err != nil {
		return 0, err
	}

	rejected := map[schema.ID]bool{}
	for _, o := range orphans {
		if h, ok := now.Held(o.Delivery); ok { // rejected: its record stays, and so does its receipt
			rejected[o.Delivery] = true
			if err := u.cfg.Files.RemoveParts(o.Table, o.Delivery, nil, filesBesideReceipt(h)); err != nil {
				return removed, err
			}
			continue
		}
		if err := u.cfg.Files.RemoveDelivery(o.Table, o.Delivery); err != nil {
			return removed, err
		}
		u.log.Info("removed an orphaned delivery",
			"delivery", o.Delivery.String(), "sealed", o.Sealed)
		removed++
	}

	left, err := u.cfg.Files.Leftovers(func(id schema.ID) (map[schema.ID]bool, bool) {
		if d, ok := now.Delivery(id); !ok || d.Purged {
			return nil, rejected[id]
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

func filesBesideReceipt(h *catalog.Held) (names []string) {
	for _, f := range h.Delivery.Files {
		if f.Name != catalog.ReceiptFile {
			names = append(names, f.Name)
		}
	}
	return names
}
