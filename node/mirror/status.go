package mirror

import (
	"context"
	"time"
)

// Status describes the mirror's backlog. Its JSON form is part of the peer protocol.
type Status struct {
	Index       uint64    `json:"index"`             // mirrored up to here, except for Damaged and Unreachable
	Objects     int       `json:"objects"`           // files left to copy, move or delete after the last pass
	Bytes       int64     `json:"bytes"`             // bytes left to copy
	Oldest      time.Time `json:"oldest,omitzero"`   // load time of the oldest unmirrored delivery, if any
	LogBehind   int       `json:"log_behind"`        // catalog commands not shipped
	Damaged     []string  `json:"damaged,omitempty"` // files not mirrored because no intact copy exists
	Unreachable int       `json:"away,omitempty"`    // deliveries with files only on unreachable nodes
	Error       string    `json:"error,omitempty"`   // error of the last pass, if any
	Passes      int64     `json:"passes"`

	Notes []string `json:"notes,omitempty"` // properties of the store, such as versioning

	IcebergIndex uint64 `json:"iceberg_index,omitempty"` // catalog index that the Iceberg view has reached
	IcebergError string `json:"iceberg_error,omitempty"`
}

// Status returns the mirror's backlog. A follower returns the leader's status as of a few seconds ago.
func (m *Mirror) Status() Status {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.cfg.Cluster != nil && !m.active {
		return m.leaderStatus
	}
	s := m.status
	s.Notes = m.ownership.storeNotes()
	s.IcebergIndex, s.IcebergError = m.iceberg.Status()
	s.Index, s.LogBehind = m.mirroredIndex, len(m.pending)
	return s
}

// WaitIndex waits until the mirror has the catalog log up to index, and every segment and side file of the live
// deliveries.
func (m *Mirror) WaitIndex(ctx context.Context, index uint64) error {
	if m.cfg.Cluster != nil {
		return m.waitClustered(ctx, index)
	}
	return m.waitLocal(ctx, index)
}

func (m *Mirror) waitLocal(ctx context.Context, index uint64) error {
	for {
		m.mu.Lock()
		done, changed := m.mirroredIndex, m.changed
		m.mu.Unlock()
		if done >= index {
			return nil
		}
		m.notify()
		select {
		case <-ctx.Done():
			return context.Cause(ctx)
		case <-changed:
		}
	}
}

// finishPass publishes the result of a pass and wakes waiters.
func (m *Mirror) finishPass(s Status, done uint64) {
	m.mu.Lock()
	defer m.mu.Unlock()
	s.Passes = m.status.Passes + 1
	s.Unreachable = len(m.unreachable)
	for _, f := range m.damaged {
		s.Damaged = append(s.Damaged, f.name)
	}
	m.status = s
	m.mirroredIndex = max(m.mirroredIndex, done)
	close(m.changed)
	m.changed = make(chan struct{})
}
