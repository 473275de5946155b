package supersede

import (
	"github.com/assaydb/assay/storage/schema"
)

// maxKnown bounds Comparison.Known.
const maxKnown = 1 << 14

// count classifies a file's last line with a key.
func (c *Comparison) count(versions []version) {
	line := find(versions, func(v *version) bool { return v.role == arriving })
	if line == nil {
		c.countReleased(versions)
		return
	}
	before := find(versions, func(v *version) bool { return v.role != arriving && v.shelf != schema.Overruled })
	stays := find(versions, func(v *version) bool { return v.role == staying && v.ruled != schema.Overruled })
	if stays != nil && stays.shelf == schema.Current && len(c.Known) < maxKnown {
		c.Known = append(c.Known, line.position-line.first)
	}
	isLate := stays != nil && stays.rank > line.rank
	if isLate && stays.delivery.KeepsDeletions() {
		c.Outranked++
		c.OutrankedBy = stays.delivery
	}

	switch {
	case isLate && line.values != stays.values && line.values != stays.original:
		c.Outdated++
	case isLate && isDeleted(stays.shelf), !isLate && line.ruled == schema.Suppressed:
		c.Unchanged++
		c.StillDeleted++
	case isLate:
		c.Unchanged++
	case line.ruled == schema.Overruled:
		c.Unchanged++
		c.StillUpdated++
	case line.withdraws && before != nil && before.withdraws:
		c.Unchanged++
	case line.withdraws:
		c.Withdrawn++
	case before == nil || before.ruled == schema.Suppressed && before.shelf == schema.Superseded:
		c.New++
	case isDeleted(before.shelf):
		c.New++
		c.Undeleted++
	case line.values == before.values && before.shelf != schema.Updated:
		c.Unchanged++
	default:
		c.Amended++
	}

	now := find(versions, func(v *version) bool { return v.counts })
	wasUpdated := before != nil && before.original != 0 && !isDeleted(before.shelf)
	if wasUpdated && now != nil && (now.values != before.values || before.shelf == schema.Updated) {
		c.Overwritten++
	}
}

// countReleased notes an updated row that leaves with its file, so that a repeat of its old cells counts in its place.
func (c *Comparison) countReleased(versions []version) {
	if find(versions, func(v *version) bool { return v.counts && v.shelf == schema.Overruled }) != nil {
		c.Overwritten++
	}
}

// countUndeleted notes a repeat of a deleted row that came while the table had no key.
func (c *Comparison) countUndeleted(versions []version) {
	top := &versions[0]
	isRepeated := func(v *version) bool { return isDeleted(v.shelf) && v.values == top.values }
	if top.counts && !top.delivery.Reinstates && find(versions, isRepeated) != nil {
		c.Undeleted++
	}
}

// countInserted notes a result that begins to count beside a row of another source, one of the two being inserted.
func (c *Comparison) countInserted(versions, others []version) {
	if len(others) == 0 {
		return
	}
	now := find(versions, func(v *version) bool { return v.counts })
	counted := find(versions, func(v *version) bool { return v.role != arriving && v.shelf == schema.Current })
	if now == nil || counted != nil && c.req.Cause != Load { // but each file with the result reminds of it
		return
	}
	isSame := func(o *version) bool {
		return o.patient == now.patient || !c.req.ForeignIsHidden && !areOthers(o.patient, now.patient)
	}
	if find(others, isSame) != nil {
		c.AlsoInserted++
	}
}
