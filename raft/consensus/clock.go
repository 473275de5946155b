package consensus

import (
	"slices"
	"time"

	"github.com/hashicorp/raft"
)

// clockMaxAge is how long a node's reported clock stays usable, in state intervals.
const clockMaxAge = 5

// SafeNow returns the earlier of the local time and the cluster's median time. Expiry must use it, so that one clock
// jumping ahead cannot delete history.
func (l *Log) SafeNow() time.Time {
	now := time.Now()
	if median := l.monitor.medianClock(); !median.IsZero() && median.Before(now) {
		return median
	}
	return now
}

// medianClock returns the lower median of the nodes' clocks, or zero if it is unknown.
func (m *monitor) medianClock() time.Time {
	maxAge := clockMaxAge * m.conf.StateInterval
	if m.conf.Network == nil {
		return time.Time{}
	}
	if m.raft.State() != raft.Leader {
		state, at := m.view.latest()
		return extrapolate(state.Clock, at, maxAge)
	}

	clocks := []time.Time{time.Now()}
	for _, s := range m.raft.GetConfiguration().Configuration().Servers {
		if h, ok := m.peers.lastReport(string(s.ID)); ok {
			if t := extrapolate(h.state.Clock, h.at, maxAge); !t.IsZero() {
				clocks = append(clocks, t)
			}
		}
	}
	slices.SortFunc(clocks, time.Time.Compare)
	return clocks[(len(clocks)-1)/2]
}

// extrapolate advances a remote clock reading, received at local time at, to now. It returns zero if the reading is
// stale.
func extrapolate(clock int64, at time.Time, maxAge time.Duration) time.Time {
	passed := time.Since(at)
	if clock == 0 || passed > maxAge {
		return time.Time{}
	}
	return time.UnixMicro(clock).Add(passed)
}
