package supersede

import (
	"slices"

	"github.com/assaydb/assay/storage/schema"
)

// A statement outlasts the exports that merely repeat what it has changed. If January has 8.4 and a steward deletes it,
// February's 8.4 is suppressed; if the steward updates it, February's is overruled. March's 4.8 is news, and counts.

// ruling is what statements have decided about the repeats of a result.
type ruling struct {
	shelf  schema.Shelf // where they go
	values []int64      // hashes of cells and, for a stub, of its patient
	by     *version     // nil if there is no ruling

	// resumes says that the change lets the ruling reach rows that stay: its own row returns, or a version that had
	// ended it leaves.
	resumes bool
}

func (r *ruling) extend(shelf schema.Shelf, by *version) {
	if r.shelf != shelf {
		r.values = nil
	}
	r.shelf, r.by = shelf, by
	if by.stub {
		r.values = append(r.values, by.patient)
	}
	if r.values = append(r.values, by.original); shelf == schema.Suppressed {
		r.values = append(append(r.values, by.values), by.deletedLines...)
	}
}

func (r *ruling) covers(v *version) bool {
	repeatsStub := v.patient != 0 && slices.Contains(r.values, v.patient)
	return !v.withdraws && (repeatsStub || slices.Contains(r.values, v.values))
}

func isRuled(s schema.Shelf) bool { return s == schema.Overruled || s == schema.Suppressed }

func isDeleted(s schema.Shelf) bool { return s == schema.Deleted || s == schema.Suppressed }

// isOutOfPlay reports whether a shelf's rows count under no key at all.
func isOutOfPlay(s schema.Shelf) bool { return s.IsTombstone() || s == schema.Suppressed }

// counterpart returns the same row in another version of its delivery, as when a statement is undone, or nil.
func counterpart(versions []version, i int) *version {
	neighbors := versions[max(i-1, 0):min(i+2, len(versions))]
	return find(neighbors, func(o *version) bool { return o.rank == versions[i].rank && o.role != versions[i].role })
}

// applyRulings sets version.ruled, from the lowest version up.
func (c *Comparison) applyRulings(versions []version) {
	c.suppressOrphans(versions)
	undeletes := handOverDeletions(versions)

	var r ruling
	changedBelow := false
	for i := range slices.Backward(versions) {
		v, other := &versions[i], counterpart(versions, i)
		changedBelow = changedBelow || v.role != staying
		if v.role == leaving {
			switch {
			case other != nil || v.delivery.KeepsDeletions():
			case isDeleted(v.shelf) || isDeleted(v.ruled): // for the file that replaces it
				r.extend(schema.Suppressed, v)
			case v.delivery.Reinstates && c.req.Cause == Load:
				r = ruling{}
			case !isRuled(v.shelf):
				r.resumes = r.by != nil
			}
			continue
		}

		was := v.shelf
		if other != nil && was == schema.Current && isRuled(other.shelf) { // its lost files are healed
			was = other.shelf
		}
		switch {
		case was.IsTombstone() || isRuled(v.ruled):
		case was == schema.Suppressed && !undeletes && !hasReturned(versions, v):
			v.ruled = was
		case was == schema.Overruled && !changedBelow:
			v.ruled = was
		case isRuled(was), other == nil && c.isSubjectTo(v, &r) && !wasReinstated(versions, v):
			v.ruled = r.shelf
		}

		switch {
		case v.shelf == schema.Deleted || v.ruled == schema.Suppressed:
			r.extend(schema.Suppressed, v)
		case v.ruled == schema.Overruled && r.by != nil: // whoever finds one of the two must find the other
			c.link(v.delivery, r.by.delivery)
			c.link(r.by.delivery, v.delivery)
		case v.original != 0:
			r.extend(schema.Overruled, v)
			r.resumes = r.resumes || v.role == arriving && (other == nil || other.original == 0)
		default:
			r = ruling{}
		}
	}
}

// isSubjectTo reports whether a ruling takes a row that is not on its shelf yet. A new key deletes nothing.
func (c *Comparison) isSubjectTo(v *version, r *ruling) bool {
	applies := c.req.Cause == Load || c.req.Cause == Exchange || r.shelf == schema.Overruled
	reaches := v.role == arriving || r.resumes && r.shelf == schema.Overruled
	return applies && reaches && v.original == 0 && !v.delivery.Reinstates && r.covers(v)
}

// wasReinstated reports whether v takes the place of an equal row that no ruling had taken.
func wasReinstated(versions []version, v *version) bool {
	return slices.ContainsFunc(versions, func(o version) bool {
		isFree := o.shelf == schema.Current || o.shelf == schema.Superseded
		return o.role == leaving && isFree && o.values == v.values && o.delivery.Period == v.delivery.Period
	})
}

// hasReturned reports whether a deletion was undone while a suppressed row was held or replaced.
func hasReturned(versions []version, v *version) bool {
	return v.role == arriving && slices.ContainsFunc(versions, func(o version) bool {
		return o.role != arriving && o.shelf == schema.Current && (o.values == v.values || o.original == v.values)
	})
}

// handOverDeletions suppresses the versions below a deleted one that leaves with its file, so that none of them
// returns. It reports whether one leaves because its DELETE is undone.
func handOverDeletions(versions []version) (undeletes bool) {
	for i, v := range versions {
		if v.role != leaving || !isDeleted(v.shelf) {
			continue
		}
		if other := counterpart(versions, i); other != nil {
			undeletes = undeletes || v.shelf == schema.Deleted && other.shelf != schema.Deleted
			continue
		}
		if v.delivery.KeepsDeletions() {
			undeletes = true
			continue
		}

		// What lies between a tombstone and a repeat of it has amended the result.
		below := versions[i+1:]
		remains := func(o *version) bool { return o.role != leaving && isDeleted(o.shelf) }
		if v.shelf == schema.Deleted || find(below, remains) == nil {
			suppress(below)
		}
	}
	return undeletes
}

func suppress(versions []version) {
	for i, v := range versions {
		countsAnyway := v.role == staying && v.shelf == schema.Current
		if !v.withdraws && !v.shelf.IsTombstone() && !countsAnyway {
			versions[i].ruled = schema.Suppressed
		}
	}
}
