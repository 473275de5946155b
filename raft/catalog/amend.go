package catalog

import (
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// checkAmends requires an amendment to target a live delivery in the same slot and to be appended. Replacing the target
// would drop the rows it had accepted.
func (s *state) checkAmends(c *CommitDelivery, d *Delivery) error {
	if d.Amends.IsZero() {
		return nil
	}

	k, e, old, ok := s.find(d.Amends)
	switch {
	case !ok || k.table != d.Table || e.compaction:
		return errs.New(errs.NotFound, "unknown-delivery", "there is no delivery %s in this table to correct", d.Amends)
	case e.removed != 0:
		return errs.New(errs.Conflict, "not-in-force", "delivery %s is not live and cannot be corrected", d.Amends).
			WithHint("correct the slot's live delivery instead")
	case c.Replace:
		return errs.New(errs.Invalid, "amend-appends", "a correction is appended to its slot and cannot replace it").
			WithHint("use mode=append")
	case old.Slot() != d.Slot():
		return errs.New(errs.Conflict, "other-slot", "delivery %s has source %q and period %q, not %q and %q",
			d.Amends, old.Source, old.Period, d.Source, d.Period).
			WithHint("use the source and period of the delivery being corrected")
	}
	return nil
}

// Amendments returns the live deliveries that supply corrected rejects of a delivery, oldest first. It includes
// amendments made before a statement rewrote the delivery.
func (s *Snapshot) Amendments(id schema.ID) (all []*Delivery) {
	for d, ok := s.Delivery(id); ok; {
		all = append(s.resolver().amendedBy(d.ID), all...)
		if d.Changed.IsZero() || len(d.Replaced) == 0 {
			break
		}
		d, ok = s.Delivery(d.Replaced[0])
	}
	return all
}

// Amended returns how many of d's rejects are covered by live amendments. The result is capped at d.Rejected: an
// unbalanced quote merges several lines into one reject, so a correction can have more records than were rejected.
func (s *Snapshot) Amended(d *Delivery) (records int64) {
	if d.Rejected == 0 {
		return 0
	}
	for _, a := range s.Amendments(d.ID) {
		records += a.Lines()
	}
	return min(records, d.Rejected)
}
