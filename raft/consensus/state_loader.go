package consensus

import (
	"errors"
	"fmt"
	"log/slog"
	"path/filepath"

	"github.com/assaydb/assay/raft/logstore"
	"github.com/assaydb/assay/storage/errs"
	"github.com/hashicorp/raft"
)

// stateLoader rebuilds the state machine from a directory while Raft is not running.
type stateLoader struct {
	dir    string
	logger *slog.Logger
	disk   *logstore.Store
	fsm    *fsm
}

// loadNewest loads the newest readable snapshot and checks that the log continues it without a gap. It lists the
// directories itself because Raft's list omits unreadable snapshots.
func (s *stateLoader) loadNewest(snaps *raft.FileSnapshotStore) (newest logPosition, err error) {
	found, err := listSnapshots(s.dir)
	if err != nil {
		return logPosition{}, err
	}

	var need uint64 // the log must reach this far
	var damaged []error
	for _, snap := range found {
		err := s.load(snaps, snap)
		if err == nil {
			return logPosition{snap.index, snap.term}, s.checkCoverage(snap.index, need, damaged)
		}
		need = max(need, snap.index)
		damaged = append(damaged, fmt.Errorf("%s: %w", filepath.Join(s.dir, "snapshots", snap.name), err))
		s.logger.Error("quarantining damaged catalog snapshot",
			"snapshot", filepath.Join(s.dir, "snapshots", snap.name), "error", err)
		if err := quarantine(s.dir, snap.name); err != nil {
			return logPosition{}, err
		}
	}
	return logPosition{}, s.checkCoverage(0, need, damaged)
}

func (s *stateLoader) load(snaps *raft.FileSnapshotStore, snap snapshotDir) error {
	meta, rc, err := snaps.Open(snap.name)
	if err != nil {
		return err
	}
	defer rc.Close()

	if meta.ID != snap.name || meta.Term != snap.term || meta.Index != snap.index {
		return errs.New(errs.Corrupt, "corrupt-snapshot", "its meta.json does not agree with its name")
	}
	if err := s.fsm.Restore(rc); err != nil {
		return err
	}
	if s.fsm.raftLast > meta.Index {
		return errs.New(errs.Corrupt, "corrupt-snapshot", "its meta.json says index %d, it holds entry %d",
			meta.Index, s.fsm.raftLast)
	}
	return nil
}

// checkCoverage verifies that the log has every entry after the snapshot, at least up to need.
func (s *stateLoader) checkCoverage(snapshot, need uint64, damaged []error) error {
	first, err := s.disk.FirstIndex()
	if err != nil {
		return err
	}

	last, err := s.disk.LastIndex()
	if err != nil {
		return err
	}
	if last < need || first > snapshot+1 {
		return errs.New(errs.Corrupt, "catalog-incomplete",
			"%s: the log holds entries %d to %d, which do not continue from snapshot %d: %w",
			s.dir, first, last, snapshot, errors.Join(damaged...)).
			WithHint("move the directory away, then restore this node from the mirror (assay restore) or rejoin " +
				"the cluster")
	}

	if len(damaged) > 0 && snapshot == 0 {
		s.fsm.reset()
	}
	return nil
}

func (s *stateLoader) replayAll() (*OfflineCatalog, error) {
	name, _, err := readOwner(s.disk, s.dir)
	if err != nil && !errors.Is(err, logstore.ErrNotFound) {
		return nil, err
	}

	snaps, err := raft.NewFileSnapshotStoreWithLogger(s.dir, retainedSnapshots, newRaftLogger(s.logger))
	if err != nil {
		return nil, fmt.Errorf("open the snapshots in %s: %w", s.dir, err)
	}

	newest, err := s.loadNewest(snaps)
	if err != nil {
		return nil, err
	}

	last, err := s.disk.LastIndex()
	if err != nil {
		return nil, err
	}

	out := &OfflineCatalog{Node: name}
	for index := newest.index + 1; index <= last; index++ {
		var entry raft.Log
		if err := s.disk.GetLog(index, &entry); err != nil {
			return nil, err
		}
		s.fsm.Apply(&entry)
		if isCommand(&entry) {
			out.Newest = entry.AppendedAt
		}
	}
	out.Machine = s.fsm.catalog
	return out, out.Machine.Halted()
}
