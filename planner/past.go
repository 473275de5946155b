package planner

import (
	"github.com/assaydb/assay/planner/bind"
	"github.com/assaydb/assay/planner/physical"
)

// past gives the tables as they were, for FOR VERSION AS OF and FOR TIMESTAMP AS OF.
func (s *session) past(at int64, byTime bool) (bind.Tables, uint64, error) {
	index := uint64(at)
	if byTime {
		index = s.snap.IndexAt(at)
	}
	snap, err := s.snap.At(index)
	return snap, index, err
}

// version is the snapshot of a scan that reads the past, which binding has asked for before.
func (s *session) version(index uint64) physical.Snapshot {
	snap, err := s.snap.At(index)
	if err != nil {
		return s.snap
	}
	return snap
}
