package mirror

import (
	"context"
	"time"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/loop"
)

// maxPending limits the unshipped log entries buffered in memory. The rest wait in the catalog's log. One write
// ships them all in about 200 ms, so this carries 5,000 commands a second, however many nodes propose them.
const maxPending = 1000

// follow tails the catalog log from the end of the mirrored log.
func (m *Mirror) follow(ctx context.Context) {
	m.mu.Lock()
	opened := m.opened
	m.mu.Unlock()
	select {
	case <-opened:
	case <-ctx.Done():
		return
	}
	for {
		err := m.cfg.Catalog.Applied(ctx, m.followFrom(), func(index uint64, command []byte) error {
			return m.enqueue(ctx, index, command)
		})
		switch {
		case ctx.Err() != nil:
			return
		case errs.Is(err, errs.Gone):
			m.skipLog()
			continue
		}

		m.log.Warn("the mirror cannot follow the catalog and will try again", "error", err)
		m.cfg.Failures.ReportItem(ctx, loop.MirrorUpkeep, "log", err)
		if !loop.Sleep(ctx, jitter(m.cfg.MaxBackoff)) {
			return
		}
		m.cfg.Failures.ReportItem(ctx, loop.MirrorUpkeep, "log", nil) // Applied does not return while it succeeds
	}
}

func (m *Mirror) followFrom() uint64 {
	m.mu.Lock()
	defer m.mu.Unlock()
	return max(m.shipped.tail, m.markedIndex)
}

// skipLog skips entries lost to log compaction. It schedules a snapshot to replace them and, since their effects are
// unknown, a full pass.
func (m *Mirror) skipLog() {
	newest := m.cfg.Catalog.Snapshot().Index()
	m.mu.Lock()
	m.pending, m.needSnapshot, m.full, m.markedIndex = nil, true, true, newest
	m.mu.Unlock()
	m.notify()
}

// enqueue queues a command for shipping. It blocks while the queue is full.
func (m *Mirror) enqueue(ctx context.Context, index uint64, command []byte) error {
	m.mu.Lock()
	for len(m.pending) >= maxPending {
		dequeued := m.dequeued
		m.mu.Unlock()
		select {
		case <-dequeued:
		case <-ctx.Done():
			return ctx.Err()
		}
		m.mu.Lock()
	}

	m.pending = append(m.pending, logEntry{index, command})
	m.markedIndex = index
	c, _ := catalog.Decode(command) // nil makes it compare everything
	m.markDirtyLocked(catalog.Unwrap(c))
	m.recordArrivalLocked(index, catalog.Cause(c))
	urgent := m.full || len(m.dirty) > 0 || index <= m.awaitedIndex || len(m.pending) >= maxPending/2
	if !urgent && !m.lingering {
		m.lingering = true
		time.AfterFunc(linger, m.endLinger)
	}
	m.mu.Unlock()

	if urgent {
		m.notify()
	}
	return nil
}

// linger is how long commands without files, such as audit entries, collect into a batch. A waiter cuts it short.
const linger = 250 * time.Millisecond

func (m *Mirror) endLinger() {
	m.mu.Lock()
	m.lingering = false
	m.mu.Unlock()
	m.notify()
}

// markDirtyLocked marks the deliveries that a command may affect.
func (m *Mirror) markDirtyLocked(c catalog.Command) {
	if m.full {
		return
	}

	switch c := c.(type) {
	case *catalog.CommitDelivery:
		m.dirty[c.Delivery.ID] = true
	case *catalog.HoldDelivery:
		m.dirty[c.Commit.Delivery.ID] = true
	case *catalog.RevertDelivery:
		m.dirty[c.Delivery] = true
	case *catalog.ChangeRows:
		for i := range c.Rewrites {
			m.dirty[c.Rewrites[i].ID] = true
		}
	case *catalog.ChangeSegments:
		m.markDirtyLocked(&c.Rows)
		m.full = c.Retype != nil
	case *catalog.Supersede:
		m.markDirtyLocked(&c.Moves)
		for _, inner := range c.Commands {
			m.markDirtyLocked(catalog.Unwrap(inner))
			if _, reverts := inner.(*catalog.RevertDelivery); reverts { // it may retire a later version than it names
				m.full = true
			}
		}
	case *catalog.ReloadDelivery:
		m.markDirtyLocked(&c.Rows)
	case *catalog.RefreshSummary:
		m.full = c.Table.Version != c.Expect
		for _, id := range c.Touched() {
			m.dirty[id] = true
		}
	case *catalog.Compact:
		m.dirty[c.ID] = true
	case *catalog.PutRollups:
		for i := range c.Changes {
			m.dirty[c.Changes[i].Entry] = true
		}
	case *catalog.RetirePeriods:
		for _, id := range c.Deliveries {
			m.dirty[id] = true
		}
	case *catalog.PutDocument, *catalog.PutMember, *catalog.RemoveMember, *catalog.SetReplicas, *catalog.SetIdentity,
		*catalog.WriteRecords:
	default:
		m.full = true
	}
}
