package protection

import (
	"cmp"
	"math"
	"slices"

	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/erasure"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/subject"
)

// CopiedAt says when the oldest rows of a copy were stored: at which catalog index, and by which time (in Unix
// microseconds) their statement was running. at is the version of the copy, or 0. The index is 0 if it has no rows.
func CopiedAt(snap *catalog.Snapshot, t *schema.Table, at uint64) (index uint64, began int64) {
	if past, err := snap.At(at); at != 0 && err == nil {
		snap = past
	}
	began = math.MaxInt64
	if t.Summary {
		return snap.LastRefresh(t.ID).Read, began
	}
	_, exists := snap.TableByID(t.ID)
	for d := range snap.Deliveries(t.ID) {
		if (d.Removed == 0 || !exists) && d.Rows > 0 {
			first := snap.FirstVersion(d)
			index = min(cmp.Or(index, first.Added), first.Added)
			began = min(began, first.ID.UnixMicro())
		}
	}
	return index, began
}

// CheckOpen refuses a copy with unnamed patients, one of whom may have opted out or been erased. It does not look at
// who: the table cannot tell, and its closing must not either. at is the version that is read, or 0.
func CheckOpen(snap *catalog.Snapshot, policy *access.Policy, t *schema.Table, at uint64) error {
	index, began := CopiedAt(snap, t, at)
	if index == 0 {
		return nil
	}
	closed := func(hint string) error {
		return errs.New(errs.Denied, "copy-closed", "table %q is closed: it may have rows about a patient who has "+
			"opted out or was erased, and cannot leave them out", t.Name).WithHint("%s", hint)
	}

	switch {
	case t.Summary: // an erasure refreshes it
		if hasOptOutsSince(snap, index, began) {
			return closed("wait for its refresh, or run REFRESH MATERIALIZED VIEW")
		}
	case wasMadeByKeeper(policy, t) && hasOptOutsSince(snap, 0, 0):
		return closed("its maker reads those who have opted out; share a view or a materialized view instead")
	case erasure.ChangedAt(snap) > index, hasOptOutsSince(snap, index, began):
		return closed("drop the table and make it again")
	}
	return nil
}

// hasOptOutsSince reports whether the platform's list may have gained an entry since an index or a time.
func hasOptOutsSince(snap *catalog.Snapshot, index uint64, micros int64) bool {
	list, ok := snap.OptOutList()
	if !ok {
		return true
	}
	for d := range snap.Deliveries(list.ID) {
		if d.Removed != 0 || d.Rows == 0 {
			continue
		}
		if d = beforeDeletes(snap, d); d.Added > index || d.ID.UnixMicro() > micros {
			return true
		}
	}
	return false
}

// beforeDeletes returns the latest version of a delivery that may have brought new rows.
func beforeDeletes(snap *catalog.Snapshot, d *catalog.Delivery) *catalog.Delivery {
	for {
		change, _ := snap.Change(d.Changed)
		if change.Kind != "delete" || d.Added != change.Index { // a later index means that a revert has restored it
			return d
		}
		original, ok := snap.Delivery(d.Replaced[0])
		if !ok {
			return d
		}
		d = original
	}
}

// wasMadeByKeeper reports whether a copy may have been made by somebody from whom opt-outs hide nothing.
func wasMadeByKeeper(policy *access.Policy, t *schema.Table) bool {
	isMask := func(label string) bool { return label != subject.CarriedLabel && label != subject.KeyLabel }
	isOfStudy := policy.StudyOf(t.Database) != nil && !t.Private
	if !t.Protected && (isOfStudy || slices.ContainsFunc(t.Subject.HashLabels(), isMask)) {
		return false
	}
	owner, ok := policy.UserByID(t.Owner)
	if !ok || t.Protected {
		return true
	}
	rights := policy.For(owner.Principal())
	return rights.Can(access.Manage) == nil || len(owner.Attributes[access.SourceAttribute]) > 0
}
