package planner

import (
	"github.com/assaydb/assay/planner/bind"
	"github.com/assaydb/assay/planner/guard"
	"github.com/assaydb/assay/planner/physical"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/errs"
)

// snapshotHandler finds the versions of the catalog that a statement reads.
type snapshotHandler struct{ exec *execution }

// pin selects the snapshot of the whole statement, and the rights with which it is read.
func (h snapshotHandler) pin() (err error) {
	s := h.exec
	h.pinNewest()
	if s.req.MinIndex > 0 {
		if err := h.awaitIndex(s.req.MinIndex); err != nil {
			return err
		}
		h.pinNewest()
	}

	switch {
	case s.req.At != 0:
		s.snap, err = h.atIndex(s.req.At)
	case !s.req.AtTime.IsZero():
		s.snap, err = h.atTime(s.req.AtTime.UnixMicro())
	}
	return err
}

func (h snapshotHandler) pinNewest() {
	s := h.exec
	s.snap = s.catalog.Snapshot()
	policy := s.policies.Policy(s.snap)
	s.guard, s.footprint.PolicyVersion = guard.New(policy.For(s.principal), s.snap), policy.Version()
}

// awaitIndex waits until this node has applied an index. Whoever is not told indexes cannot name that of a write, and
// waits for all that was acknowledged.
func (h snapshotHandler) awaitIndex(index uint64) error {
	s := h.exec
	if !s.guard.SeesIndex() {
		return s.catalog.Barrier(s.ctx)
	}
	return s.catalog.WaitIndex(s.ctx, index)
}

// atIndex returns the snapshot at an index that the caller chose. Whoever is not told indexes must not find them by
// trying.
func (h snapshotHandler) atIndex(index uint64) (*catalog.Snapshot, error) {
	if !h.exec.guard.SeesIndex() {
		return nil, errs.New(errs.Denied, "access-denied",
			"reading at a catalog index needs the right to read every row of every table").
			WithHint("give a time: at=2025-03-01T09:30:00Z, or FOR TIMESTAMP AS OF '2025-03-01 09:30:00'")
	}
	return h.exec.snap.At(index)
}

// atTime returns the snapshot at a time. History outlasts retention until somebody's data is purged, which only those
// who are told indexes may notice.
func (h snapshotHandler) atTime(micros int64) (*catalog.Snapshot, error) {
	s := h.exec
	if !s.guard.SeesIndex() && micros < s.now().UnixMicro()-s.snap.Retention() {
		return nil, catalog.ErrExpired(s.snap)
	}
	return s.snap.AtTime(micros)
}

// atStoredIndex returns the snapshot at an index that a view or a transaction holds. Its errors name no index to those
// who may not learn one.
func (h snapshotHandler) atStoredIndex(from *catalog.Snapshot, index uint64) (*catalog.Snapshot, error) {
	snap, err := from.At(index)
	if err != nil && !h.exec.guard.SeesIndex() {
		return nil, errs.New(errs.Gone, "history-expired", "that version of the tables is past retention").
			WithHint("begin a new transaction, or have the view name a newer version")
	}
	return snap, err
}

// tablesAsOf resolves FOR VERSION AS OF and FOR TIMESTAMP AS OF.
func (h snapshotHandler) tablesAsOf(at bind.AsOf) (_ bind.Tables, index uint64, err error) {
	var snap *catalog.Snapshot
	switch {
	case at.ByTime:
		snap, err = h.atTime(at.Value)
	case at.InView:
		snap, err = h.atStoredIndex(h.exec.snap, uint64(at.Value))
	default:
		snap, err = h.atIndex(uint64(at.Value))
	}
	if err != nil {
		return nil, 0, err
	}
	return snap, snap.Index(), nil
}

// snapshotAt returns the snapshot for an AS OF scan. Binding has already validated the index.
func (h snapshotHandler) snapshotAt(index uint64) physical.Snapshot {
	s := h.exec
	snap, err := s.snap.At(index)
	if err != nil {
		return s.snap
	}
	return snap
}
