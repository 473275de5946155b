package consensus

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"sync/atomic"

	"github.com/hashicorp/raft"
)

// snapshotStore wraps Raft's file store to track snapshots sent by the leader and to quarantine corrupt ones. Left in
// place, a corrupt one would be the newest at the next start, with a log that does not reach it.
type snapshotStore struct {
	*raft.FileSnapshotStore
	dir   string
	log   *slog.Logger
	last  atomic.Uint64 // index of the newest
	bytes atomic.Int64  // its size

	installing atomic.Uint64 // index of the last one received
	installed  atomic.Pointer[logPosition]
	applied    func() uint64
}

func (s *snapshotStore) newest() uint64 { return s.last.Load() }

// Create begins a snapshot.
func (s *snapshotStore) Create(
	version raft.SnapshotVersion, index, term uint64, conf raft.Configuration, confIndex uint64, t raft.Transport,
) (raft.SnapshotSink, error) {
	if s.installing.CompareAndSwap(index, 0) {
		if index <= s.applied() {
			return nil, errStaleSnapshot
		}
		s.installed.Store(&logPosition{index, term})
	}
	sink, err := s.FileSnapshotStore.Create(version, index, term, conf, confIndex, t)
	if err != nil {
		return nil, err
	}
	return &snapshotSink{SnapshotSink: sink, store: s, index: index}, nil
}

type snapshotSink struct {
	raft.SnapshotSink
	store *snapshotStore
	index uint64
	bytes int64
}

func (n *snapshotSink) Write(p []byte) (int, error) {
	n.bytes += int64(len(p))
	return n.SnapshotSink.Write(p)
}

// Close makes the snapshot durable.
func (n *snapshotSink) Close() error {
	err := n.SnapshotSink.Close()
	if err == nil {
		n.store.last.Store(n.index)
		n.store.bytes.Store(n.bytes)
	}
	return err
}

// Open opens a snapshot for the state machine or another node.
func (s *snapshotStore) Open(id string) (*raft.SnapshotMeta, io.ReadCloser, error) {
	meta, rc, err := s.FileSnapshotStore.Open(id)
	if err != nil {
		return nil, nil, err
	}
	return meta, &snapshotReader{rc, s, id}, nil
}

type snapshotReader struct {
	io.ReadCloser
	store *snapshotStore
	id    string
}

// quarantineReceived quarantines the snapshot behind rc after the state machine failed to load it.
func quarantineReceived(rc io.ReadCloser, reason error) {
	w, ok := rc.(raft.ReadCloserWrapper)
	if !ok {
		return
	}
	if s, ok := w.WrappedReadCloser().(*snapshotReader); ok {
		s.store.log.Error("quarantining damaged catalog snapshot received from another node",
			"snapshot", s.id, "error", reason)
		if err := quarantine(s.store.dir, s.id); err != nil {
			s.store.log.Error("cannot quarantine the damaged snapshot", "error", err)
		}
	}
}

// retainedSnapshots allows for a fallback if the latest snapshot is unreadable.
const retainedSnapshots = 2

// errStaleSnapshot rejects a snapshot that became obsolete while it was queued.
var errStaleSnapshot = errors.New("this node has applied more than the snapshot holds")

// snapshotDir is a snapshot's directory name, parsed into term, index and time.
type snapshotDir struct {
	name               string
	term, index, milli uint64
}

// listSnapshots returns the snapshots, newest first.
func listSnapshots(dir string) ([]snapshotDir, error) {
	entries, err := os.ReadDir(filepath.Join(dir, "snapshots"))
	if err != nil {
		return nil, fmt.Errorf("list the snapshots in %s: %w", dir, err)
	}

	var found []snapshotDir
	for _, e := range entries {
		s := snapshotDir{name: e.Name()}
		if n, err := fmt.Sscanf(s.name, "%d-%d-%d", &s.term, &s.index, &s.milli); n == 3 && err == nil {
			found = append(found, s)
		}
	}

	slices.SortFunc(found, func(a, b snapshotDir) int {
		return -cmp.Or(cmp.Compare(a.term, b.term), cmp.Compare(a.index, b.index), cmp.Compare(a.milli, b.milli))
	})
	return found, nil
}

// quarantine moves a corrupt snapshot to damaged/ for inspection.
func quarantine(dir, id string) error {
	to := filepath.Join(dir, "damaged")
	if err := os.MkdirAll(to, 0o750); err != nil {
		return err
	}
	name := filepath.Join(dir, "snapshots", id)
	if err := os.Rename(name, filepath.Join(to, id)); err != nil {
		return fmt.Errorf("quarantine damaged snapshot %s: %w", name, err)
	}
	return nil
}

// removeTemporary deletes snapshots that a crash left unfinished.
func removeTemporary(dir string) error {
	old, err := filepath.Glob(filepath.Join(dir, "snapshots", "*.tmp"))
	if err != nil {
		return err
	}
	for _, path := range old {
		if err := os.RemoveAll(path); err != nil {
			return err
		}
	}
	return nil
}
