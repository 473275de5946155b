package mirror

import (
	"cmp"
	"context"
	"slices"

	"github.com/assaydb/assay/storage/object"
)

// runLogUpkeep follows each pass with the work on the mirrored catalog that no load needs, until ctx ends. It writes
// large snapshots, and deletes obsolete notices and parts of the log.
func (m *Mirror) runLogUpkeep(ctx context.Context) {
	m.runUpkeep(ctx, m.logUpkeepDue, func() error {
		m.notices.sweep(ctx, m.cfg.Catalog.Snapshot().Epoch())
		err := cmp.Or(m.shipLargeSnapshot(ctx), m.prune(ctx))

		m.mu.Lock()
		defer m.mu.Unlock()
		m.cleanUpErr = err
		return err
	})
}

// shipLargeSnapshot writes a periodic snapshot while the log goes on without a gap.
func (m *Mirror) shipLargeSnapshot(ctx context.Context) error {
	m.mu.Lock()
	isDue := m.isSnapshotDueLocked() && m.shipped.bytes > smallSnapshotBytes
	m.mu.Unlock()
	if !isDue {
		return nil
	}
	return m.uploadSnapshot(ctx, m.cfg.Catalog.Snapshot())
}

// prune removes old snapshots, and then the log that only they need.
func (m *Mirror) prune(ctx context.Context) error {
	for {
		keys := m.nextObsolete()
		if len(keys) == 0 {
			return nil
		}

		failed, err := m.deleteFenced(ctx, keys)
		deleted := map[string]bool{}
		for _, key := range keys {
			deleted[key] = true
		}
		for _, key := range failed {
			delete(deleted, key)
		}
		m.forgetPruned(deleted, len(keys))
		if err != nil {
			return err
		}
	}
}

// nextObsolete returns the key of the oldest snapshot, or the keys of the oldest log objects, unless they are needed.
func (m *Mirror) nextObsolete() (keys []string) {
	m.mu.Lock()
	defer m.mu.Unlock()
	sh := &m.shipped
	if len(sh.snapshots) == 0 {
		return nil
	}

	oldest := sh.snapshots[0]
	isReplaced := len(sh.snapshots) > 1 && oldest <= sh.damagedUpTo && !m.needSnapshot
	if isReplaced || len(sh.snapshots) > retainedSnapshots {
		return []string{snapshotKey(oldest)}
	}
	for _, o := range sh.log[:min(len(sh.log), object.MaxBatchKeys)] {
		if o.last > oldest {
			break
		}
		keys = append(keys, o.key())
	}
	return keys
}

// isObsolete reports whether prune may have deleted a snapshot or a log object that ends at index. nextObsolete alone
// cannot tell, because it turns to the snapshots if one arrives while a batch of the log is being deleted.
func (m *Mirror) isObsolete(key string, index uint64) bool {
	if key == snapshotKey(index) {
		return slices.Contains(m.nextObsolete(), key)
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	return len(m.shipped.snapshots) > 0 && index <= m.shipped.snapshots[0]
}

// forgetPruned removes deleted objects from the shipped catalog. In the log, they are among the first n.
func (m *Mirror) forgetPruned(deleted map[string]bool, n int) {
	m.mu.Lock()
	defer m.mu.Unlock()
	sh := &m.shipped
	sh.snapshots = slices.DeleteFunc(sh.snapshots, func(index uint64) bool { return deleted[snapshotKey(index)] })

	n = min(n, len(sh.log))
	left := slices.DeleteFunc(slices.Clone(sh.log[:n]), func(o logObject) bool { return deleted[o.key()] })
	sh.log = append(left, sh.log[n:]...)
}
