package planner

import (
	"github.com/assaydb/assay/planner/bind"
	"github.com/assaydb/assay/planner/physical"
)

// tablesAsOf resolves FOR VERSION AS OF and FOR TIMESTAMP AS OF.
func (s *execution) tablesAsOf(at int64, byTime bool) (bind.Tables, uint64, error) {
	index := uint64(at)
	if byTime {
		index = s.snap.IndexAt(at)
	}
	snap, err := s.snap.At(index)
	return snap, index, err
}

// snapshotAt returns the snapshot for an AS OF scan. Binding has already validated the index.
func (s *execution) snapshotAt(index uint64) physical.Snapshot {
	snap, err := s.snap.At(index)
	if err != nil {
		return s.snap
	}
	return snap
}
