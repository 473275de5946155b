package mirror

import (
	"bytes"
	"context"
	"crypto/sha256"
	"fmt"
	"io"
	"slices"
	"sync"
	"time"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/object"
	"github.com/assaydb/assay/storage/schema"
)

// retainedSnapshots is the number of catalog snapshots retained, each with its log. The older ones are fallbacks in
// case the newest is unreadable.
const retainedSnapshots = 3

// shippedCatalog lists the catalog snapshots and log entries in the store.
type shippedCatalog struct {
	snapshots   []uint64 // ascending
	log         []uint64 // ascending
	tail        uint64   // highest restorable index, or 0
	bytes       int64    // of the newest snapshot
	damagedUpTo uint64   // highest damaged index; pruned once a newer snapshot exists
}

// maxBacklog returns the number of waiting entries at which a snapshot is the faster way to catch up. Entries go one at
// a time, and each takes about as long as a MiB of snapshot. With the audit log, every query adds some.
func (s *shippedCatalog) maxBacklog() int { return 32 + int(s.bytes>>20) }

func listShipped(ctx context.Context, s object.Store) (sh shippedCatalog, err error) {
	err = object.Each(ctx, s, snapshotsPrefix, func(i object.Info) error {
		if n, ok := indexOf(i.Key); ok {
			sh.snapshots, sh.bytes = append(sh.snapshots, n), i.Bytes
		}
		return nil
	})
	if err != nil {
		return sh, err
	}
	if sh.log, err = indexes(ctx, s, logPrefix); err != nil {
		return sh, err
	}
	if n := len(sh.snapshots); n > 0 {
		sh.tail = sh.snapshots[n-1]
		for _, i := range sh.log {
			if i == sh.tail+1 {
				sh.tail = i
			}
		}
	}
	return sh, nil
}

func indexes(ctx context.Context, s object.Store, prefix string) (list []uint64, err error) {
	err = object.Each(ctx, s, prefix, func(i object.Info) error {
		if n, ok := indexOf(i.Key); ok {
			list = append(list, n)
		}
		return nil
	})
	return list, err
}

// ship updates the mirrored catalog, with log entries while they are contiguous and otherwise with a snapshot.
func (m *Mirror) ship(ctx context.Context) error {
	for target := m.cfg.Catalog.Snapshot().Index(); ; {
		e, snapshot, done := m.nextEntry()
		var err error
		switch {
		case done, e.index > target: // a steady stream of commands must not starve the uploads
			return m.prune(ctx)
		case snapshot:
			if err = m.shipSnapshot(ctx, m.cfg.Catalog.Snapshot()); err == nil {
				return m.prune(ctx) // the snapshot includes target
			}
		default:
			err = m.shipEntry(ctx, e)
		}

		if err != nil {
			return err
		}
	}
}

// shipInterval is how often new commands are shipped while a pass uploads files.
const shipInterval = 50 * time.Millisecond

// shipConcurrently ships the log until stop is called, so that a restore can name the deliveries whose files were still
// in transit. It gives up on an error; the pass ships once more at its end and reports that outcome.
func (m *Mirror) shipConcurrently(ctx context.Context) (stop func()) {
	running, cancel := context.WithCancel(ctx)
	var shipper sync.WaitGroup
	shipper.Go(func() {
		for m.ship(ctx) == nil {
			if !sleep(running, shipInterval) {
				return
			}
		}
	})
	return func() { cancel(); shipper.Wait() }
}

// nextEntry returns the next entry to ship, or reports that a snapshot is due or nothing is left.
func (m *Mirror) nextEntry() (e logEntry, snapshot, done bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.dequeueShippedLocked()

	switch {
	case len(m.shipped.snapshots) == 0, m.needSnapshot, len(m.pending) > 0 && m.pending[0].index != m.shipped.tail+1:
		return e, true, false
	case m.shipped.sinceSnapshot() >= m.cfg.SnapshotEvery, len(m.pending) >= m.shipped.maxBacklog():
		return e, true, false
	case len(m.pending) == 0:
		return e, false, true
	}
	return m.pending[0], false, false
}

func (m *Mirror) dequeueShippedLocked() {
	for len(m.pending) > 0 && m.pending[0].index <= m.shipped.tail {
		m.pending = m.pending[1:]
	}
	close(m.dequeued)
	m.dequeued = make(chan struct{})
}

func (s *shippedCatalog) sinceSnapshot() int {
	return int(s.tail - s.snapshots[len(s.snapshots)-1])
}

func (m *Mirror) shipEntry(ctx context.Context, e logEntry) error {
	data := AppendEntry(nil, e.index, e.command)
	key := logKey(e.index)
	if err := m.uploader.putCatalogObject(ctx, key, bytes.NewReader(data), sha256.Sum256(data)); err != nil {
		return fmt.Errorf("mirror catalog entry %d: %w", e.index, err)
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	m.shipped.tail = e.index
	m.shipped.log = append(m.shipped.log, e.index)
	return nil
}

// shipSnapshot streams the whole catalog and reads it back.
func (m *Mirror) shipSnapshot(ctx context.Context, view *catalog.Snapshot) error {
	pr, pw := io.Pipe()
	sum, size := sha256.New(), new(byteCount)
	go func() { pw.CloseWithError(view.Save(io.MultiWriter(pw, sum, size))) }()

	key := snapshotKey(view.Index())
	err := m.cfg.Objects.Upload(ctx, key, pr)
	pr.CloseWithError(io.ErrClosedPipe) // unblocks Save if the upload failed
	if err != nil {
		return fmt.Errorf("mirror catalog snapshot %d: %w", view.Index(), err)
	}
	if err := m.uploader.verify(ctx, key, schema.Digest(sum.Sum(nil))); err != nil {
		return err
	}

	m.mu.Lock()
	defer m.mu.Unlock()
	m.shipped.tail, m.shipped.bytes, m.needSnapshot = view.Index(), int64(*size), false
	m.dequeueShippedLocked()
	m.shipped.snapshots = append(
		slices.DeleteFunc(m.shipped.snapshots, func(i uint64) bool { return i == view.Index() }), view.Index())
	return nil
}

type byteCount int64

func (n *byteCount) Write(p []byte) (int, error) { *n += byteCount(len(p)); return len(p), nil }

// prune removes old snapshots and the log that only they need. Loads wait for it, so it removes only a little more than
// one call of ship can add, and leaves the rest to the next pass.
func (m *Mirror) prune(ctx context.Context) error {
	m.mu.Lock()
	most := m.shipped.maxBacklog() + retainedSnapshots
	m.mu.Unlock()

	for range most {
		key, ok := m.nextObsolete()
		if !ok {
			return nil
		}
		if err := m.cfg.Objects.Delete(ctx, key); err != nil {
			return err
		}

		m.mu.Lock()
		gone := func(i uint64) bool { n, _ := indexOf(key); return i == n }
		if key[:len(logPrefix)] == logPrefix {
			m.shipped.log = slices.DeleteFunc(m.shipped.log, gone)
		} else {
			m.shipped.snapshots = slices.DeleteFunc(m.shipped.snapshots, gone)
		}
		m.mu.Unlock()
	}
	m.notify()
	return nil
}

// nextObsolete returns the key of a catalog object that is no longer needed.
func (m *Mirror) nextObsolete() (key string, ok bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	sh := &m.shipped
	if n := len(sh.snapshots); n > retainedSnapshots || n > 1 && sh.snapshots[0] <= sh.damagedUpTo && !m.needSnapshot {
		return snapshotKey(sh.snapshots[0]), true
	}
	if len(sh.log) > 0 && len(sh.snapshots) > 0 && sh.log[0] <= sh.snapshots[0] {
		return logKey(sh.log[0]), true
	}
	return "", false
}
