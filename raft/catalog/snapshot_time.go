package catalog

import "time"

// IndexAt returns the last index before any delivery was added or retired later than micros (Unix microseconds, by the
// proposers' clocks). It scans all deliveries.
func (s *Snapshot) IndexAt(micros int64) uint64 {
	next := s.index + 1
	for d := range s.AllDeliveries() {
		if d.LoadedAt > micros {
			next = min(next, d.Added)
		}
	}
	for k, at := range s.state.purgeQueue.All {
		if at > micros {
			next = min(next, k.index)
		}
	}
	return next - 1
}

// StartTime returns the StartedAt value, in Unix microseconds, for an operation of the given age. It is relative to the
// catalog's clock: otherwise one commit from a node that runs days ahead would make all other loads look stale.
func (s *Snapshot) StartTime(now time.Time, age time.Duration) int64 {
	return max(now.UnixMicro(), s.state.lastCommit) - age.Microseconds()
}
