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
		s.snap, err = h.past(s.snap, s.req.At)
	case !s.req.AtTime.IsZero():
		s.snap, err = h.past(s.snap, s.snap.IndexAt(s.req.AtTime.UnixMicro()))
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

// past is Snapshot.At, with errors that name no index to those who may not learn one.
func (h snapshotHandler) past(from *catalog.Snapshot, index uint64) (*catalog.Snapshot, error) {
	snap, err := from.At(index)
	e := errs.As(err)
	switch {
	case e == nil || h.exec.guard.SeesIndex():
		return snap, err
	case e.Kind == errs.Gone:
		return nil, errs.New(e.Kind, e.Code, "that version of the tables is past retention")
	}
	return nil, errs.New(e.Kind, e.Code, "this node has not reached that catalog index").
		WithHint("wait for it with min_index")
}

// tablesAsOf resolves FOR VERSION AS OF and FOR TIMESTAMP AS OF.
func (h snapshotHandler) tablesAsOf(at int64, byTime bool) (bind.Tables, uint64, error) {
	s := h.exec
	index := uint64(at)
	if byTime {
		index = s.snap.IndexAt(at)
	}
	snap, err := h.past(s.snap, index)
	return snap, index, err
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
