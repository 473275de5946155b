package supersede

import (
	"cmp"
	"slices"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/schema"
)

// areOthers reports whether two hashes both name a patient, and not the same.
func areOthers(a, b int64) bool { return a != 0 && b != 0 && a != b }

// named returns the patient of a row, or else that of an earlier line.
func (v *version) named() int64 { return cmp.Or(v.patient, v.earlierPatient) }

// hasPatient reports whether a version says whose result the key is.
func (v *version) hasPatient() bool {
	return v.named() != 0 && !isOutOfPlay(v.shelf) && !isRuled(v.shelf) && !isRuled(v.ruled)
}

// isUndeleted reports whether the change ends the deletion that had suppressed a row.
func (v *version) isUndeleted() bool {
	return v.role == staying && v.shelf == schema.Suppressed && !isRuled(v.ruled)
}

// isReused reports whether a change gives a key to another patient in a way that no steward has approved yet.
func (c *Comparison) isReused(versions []version) bool {
	if c.req.Cause != Exchange && find(versions, func(v *version) bool { return v.disputed }) != nil {
		return true
	}
	if c.req.Cause == NewKey || c.req.Cause == NewRules {
		top := find(versions, (*version).hasPatient)
		return top != nil && slices.ContainsFunc(versions, func(v version) bool {
			return v.shelf == schema.Current && v.hasPatient() && areOthers(v.named(), top.named())
		})
	}

	// A revert may undo the correction of a patient, but a file that makes one needs approval, even in its own period.
	owner := find(versions, func(v *version) bool {
		return v.hasPatient() && (v.role == staying || v.role == leaving && c.req.Cause == Load)
	})
	for i := range versions {
		v := &versions[i]
		was := counterpart(versions, i)
		isNew := v.role == arriving && (was == nil || was.shelf.IsTombstone()) && v.hasPatient()
		if !isNew && !v.isUndeleted() || owner == nil || !areOthers(v.named(), owner.named()) {
			continue
		}
		approved := func(o *version) bool {
			restates := v.rank < owner.rank || o.role == leaving && c.req.Cause == Exchange
			wasKnown := o.role != arriving && !o.shelf.IsTombstone() && !o.isUndeleted()
			return wasKnown && o.patient == v.named() && restates
		}
		if find(versions, approved) == nil {
			return true
		}
	}
	return false
}

// An erasure leaves no tombstone. If the versions of a result name different patients, those of the earlier patient
// remain as orphans: superseded, but by nothing. They are stubs (see erased_keys.go), or whole rows from release 0.4.

func (c *Comparison) findErased() {
	for _, d := range c.req.Staying {
		if d.ErasedAt == 0 && d.Excluded == 0 || len(c.footprints.of(d).Reassigned) == 0 {
			continue
		}
		wasSentAgain := d.Excluded > 0 && len(c.req.Snapshot.FirstVersion(d).Replaced) > 0
		if wasSentAgain || d.ErasedAt != 0 && c.footprints.isReassigned(d) {
			c.erased = append(c.erased, d)
		}
	}
	slices.SortFunc(c.erased, Order)
}

// erasedAbove returns the delivery from which v's successor may have been erased, or nil.
func (c *Comparison) erasedAbove(v *version) *catalog.Delivery {
	if v.shelf != schema.Superseded || len(c.erased) == 0 || !c.footprints.isReassigned(v.delivery) {
		return nil
	}
	if i := slices.IndexFunc(c.erased, func(d *catalog.Delivery) bool { return Order(d, v.delivery) > 0 }); i >= 0 {
		return c.erased[i]
	}
	return nil
}

// suppressOrphans treats them as deleted, before a new version makes them look as if it had superseded them.
func (c *Comparison) suppressOrphans(versions []version) {
	top := &versions[0]
	if top.shelf != schema.Superseded {
		top = find(versions, func(v *version) bool { return v.role != arriving })
	}
	if top == nil || top.shelf != schema.Superseded || c.lost != nil {
		return
	}

	// The erased delivery may be gone by now. Then only a row that was live all along is known to be an orphan.
	erased := c.erasedAbove(top)
	wasLive := top.role != arriving && c.footprints.isReassigned(top.delivery)
	if erased == nil && !wasLive || !c.seesSuccessorsOf(top) {
		return
	}
	bound := cmp.Or(erased, top.delivery)
	suppress(versions[slices.IndexFunc(versions, func(v version) bool { return Order(v.delivery, bound) <= 0 }):])
}

// seesSuccessorsOf reports whether every delivery that may have superseded v was within reach.
func (c *Comparison) seesSuccessorsOf(v *version) bool {
	own := spans{c.footprints.of(v.delivery).own}
	return !slices.ContainsFunc(c.req.Staying, func(d *catalog.Delivery) bool {
		return !slices.Contains(c.Periods, d.Period) && c.footprints.of(d).Spans.meets(own)
	})
}

// mayPassErased reports whether a version returns in place of another patient's, although a third one between the two
// may have been erased. Nothing stored can tell, so a steward must.
func (c *Comparison) mayPassErased(versions []version) bool {
	returns := find(versions, func(v *version) bool { return v.counts && v.role == staying })
	if returns == nil || versions[0].role != leaving || versions[0].patient == returns.patient {
		return false
	}
	erased := c.erasedAbove(returns)
	return erased != nil && Order(erased, versions[0].delivery) < 0
}

// mayUndoRemoval reports whether a result returns as it was before an UPDATE whose own row is gone. That row may have
// been given to another patient, who was then erased, or another key, under which it was deleted.
func mayUndoRemoval(versions []version) bool {
	for i, v := range versions {
		mayBeRemoved := v.shelf == schema.Updated && (v.delivery.ErasedAt != 0 || v.delivery.Deleted > 0)
		if mayBeRemoved && v.role == leaving && counterpart(versions, i) == nil {
			returns := func(o *version) bool { return o.counts && o.shelf != schema.Current }
			return find(versions, returns) != nil
		}
	}
	return false
}
