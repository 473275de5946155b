package mirror

import (
	"cmp"
	"context"
	"time"
)

// statusPause is short until the leader has been seen to write, because it may yet find that the cluster is a copy.
func (m *Mirror) statusPause() time.Duration {
	if m.cfg.Writer != "" && m.Status().Index == 0 {
		return leaderPollInterval
	}
	return statusPollInterval
}

// learnFromLeader takes over what the mirror has shown the leader about their cluster.
func (m *Mirror) learnFromLeader(ctx context.Context, s Status) {
	store := m.cfg.Objects.String()
	switch {
	case s.Replaced && (s.Store == "" || s.Store == store):
		_ = m.giveUp(cmp.Or(s.Reason, reasonTakenOver))
	case s.Replaced: // the leader may have been given the wrong store
		_ = m.Claim(ctx)
	case s.Index > 0 || s.Pulse != nil:
		m.ownership.ousted.Store(false)
		_ = m.cfg.Directory.confirm(store, m.cfg.Location) // the next poll tries again
	}
}
