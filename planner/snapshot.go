package planner

import (
	"github.com/assaydb/assay/planner/bind"
	"github.com/assaydb/assay/planner/physical"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/errs"
)

// pinSnapshot selects the snapshot of the whole statement, and the rights with which it is read.
func (s *execution) pinSnapshot() (err error) {
	s.pinNewest()
	if s.req.MinIndex > 0 {
		if err := s.awaitIndex(s.req.MinIndex); err != nil {
			return err
		}
		s.pinNewest()
	}

	if s.req.readsPast() {
		s.guard = s.guard.InPast()
	}
	switch {
	case s.req.Moment != 0:
		s.snap, err = s.atStoredIndex(s.snap, s.req.Moment)
		s.guard = s.guard.At(s.req.Moment)
	case s.req.At != 0:
		s.snap, err = s.atIndex(s.req.At)
	case !s.req.AtTime.IsZero():
		s.snap, err = s.atTime(s.req.AtTime.UnixMicro())
	}
	if err == nil && s.req.readsPast() {
		s.guard = s.guard.At(s.snap.Index())
	}
	return err
}

func (s *execution) pinNewest() {
	s.snap = s.catalog.Snapshot()
	s.footprint.today = s.snap
	policy := s.policies.Policy(s.snap)
	rights := policy.For(s.principal)
	if !s.session.ChoseAllRoles() {
		rights = rights.InDatabase(s.req.CurrentDatabase())
	}
	s.guard, s.footprint.PolicyVersion = s.newGuard(rights), policy.Version()
	s.footprint.read.rules = s.guard.Rights().Stamp()
	s.findPayer()
	s.footprint.guard = s.guard
}

// awaitIndex waits until this node has applied an index. Whoever is not told indexes cannot name that of a write, and
// waits for all that was acknowledged.
func (s *execution) awaitIndex(index uint64) error {
	if !s.guard.SeesIndex() {
		return s.catalog.Barrier(s.ctx)
	}
	return s.catalog.WaitIndex(s.ctx, index)
}

// atIndex returns the snapshot at an index that the caller chose. Whoever is not told indexes must not find them by
// trying.
func (s *execution) atIndex(index uint64) (*catalog.Snapshot, error) {
	if !s.guard.SeesIndex() {
		return nil, errs.New(errs.Denied, "access-denied",
			"reading at a catalog index needs the right to read every row of every table").
			WithHint("give a time: at=2025-03-01T09:30:00Z, or FOR TIMESTAMP AS OF '2025-03-01 09:30:00'")
	}
	return s.snap.At(index)
}

// atTime returns the snapshot at a time. History outlasts retention until somebody's data is purged, which only those
// who are told indexes may notice.
func (s *execution) atTime(micros int64) (*catalog.Snapshot, error) {
	if !s.guard.SeesIndex() && micros < s.now().UnixMicro()-s.snap.Retention() {
		return nil, s.snap.ErrExpired()
	}
	return s.snap.AtTime(micros)
}

// atStoredIndex returns the snapshot at an index that a view or a transaction holds. Its errors name no index to those
// who may not learn one.
func (s *execution) atStoredIndex(from *catalog.Snapshot, index uint64) (*catalog.Snapshot, error) {
	snap, err := from.At(index)
	if err != nil && !s.guard.SeesIndex() {
		return nil, errs.New(errs.Gone, "history-expired", "that version of the tables is past retention").
			WithHint("begin a new transaction, or have the view name a newer version")
	}
	return snap, err
}

// tablesAsOf resolves FOR VERSION AS OF and FOR TIMESTAMP AS OF.
func (s *execution) tablesAsOf(at bind.AsOf) (_ bind.Tables, index uint64, err error) {
	var snap *catalog.Snapshot
	switch {
	case at.ByTime:
		s.footprint.read.volatile = true // the time may be yet to come, or may fall out of retention
		snap, err = s.atTime(at.Value)
	case at.InView:
		snap, err = s.atStoredIndex(s.snap, uint64(at.Value))
	default:
		snap, err = s.atIndex(uint64(at.Value))
	}
	if err != nil {
		return nil, 0, err
	}
	s.footprint.exposure.asOf = append(s.footprint.exposure.asOf, versionText(at))
	return trackedTables{snap, s.footprint}, snap.Index(), nil
}

// snapshotAt returns the snapshot for an AS OF scan or a policy's list. Binding has already validated the index.
func (s *execution) snapshotAt(index uint64) physical.Snapshot {
	snap, err := s.guard.Today().At(index)
	if err != nil { // a transaction from a node that was ahead
		snap, err = s.snap.At(index)
	}
	if err != nil {
		return s.snap
	}
	return snap
}
