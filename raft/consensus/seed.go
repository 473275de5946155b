package consensus

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/logstore"
	"github.com/assaydb/assay/storage/errs"
	"github.com/hashicorp/raft"
)

// seedName is the file that Seed leaves for the first Open.
const seedName = "restored.catalog"

// Seed writes a restored catalog to a directory that has none; the first Open then starts a single-node cluster from
// it. The catalog enters a new epoch. m must not be used afterwards.
func Seed(dir string, m *catalog.Machine) error {
	if _, err := os.Stat(logPath(dir)); !errors.Is(err, os.ErrNotExist) {
		return errs.New(errs.Conflict, "not-empty", "restore into %s: it already contains a catalog", dir).
			WithHint("restore into a new directory")
	}
	m.BumpEpoch()
	return writeSeed(dir, m)
}

// Rebuild is like Seed but replaces a corrupt catalog, whose files it moves to damaged/. A crash leaves either the
// corruption, which is detected again, or the rebuilt catalog.
func Rebuild(dir string, m *catalog.Machine) error {
	m.BumpEpoch()
	if err := writeSeed(dir, m); err != nil {
		return err
	}

	// Move the log last. Snapshots without a log would pass for an older state, whereas the log alone fails to start.
	target := filepath.Join(dir, "damaged", time.Now().UTC().Format("20060102T150405.000000000"))
	if err := os.MkdirAll(target, 0o750); err != nil {
		return fmt.Errorf("quarantine the damaged catalog: %w", err)
	}

	for _, name := range []string{"snapshots", filepath.Base(logPath(dir))} {
		if err := os.Rename(filepath.Join(dir, name), filepath.Join(target, name)); err != nil &&
			!errors.Is(err, os.ErrNotExist) {
			return fmt.Errorf("quarantine the damaged catalog: %w", err)
		}
		if err := errors.Join(logstore.SyncDir(target), logstore.SyncDir(dir)); err != nil {
			return err
		}
	}
	return nil
}

// AmendSeed changes a restored catalog that has never been opened. It does nothing to any other.
func AmendSeed(dir string, amend func(*catalog.Machine) error) error {
	if _, err := os.Stat(logPath(dir)); err == nil || !hasSeed(dir) {
		return nil
	}
	m, err := readSeed(dir)
	if err == nil {
		err = amend(m)
	}
	if err != nil {
		return err
	}
	return writeSeed(dir, m)
}

func readSeed(dir string) (*catalog.Machine, error) {
	f, err := os.Open(filepath.Join(dir, seedName))
	if err != nil {
		return nil, err
	}
	defer f.Close()

	m := catalog.New()
	if err := m.Load(f); err != nil {
		return nil, fmt.Errorf("load %s: %w", f.Name(), err)
	}
	return m, nil
}

func writeSeed(dir string, m *catalog.Machine) error {
	if err := os.MkdirAll(dir, 0o750); err != nil {
		return err
	}

	path := filepath.Join(dir, seedName)
	f, err := os.Create(path + ".new")
	if err != nil {
		return err
	}
	if err := errors.Join(m.Save(f), f.Sync(), f.Close()); err != nil {
		return fmt.Errorf("write %s: %w", path, err)
	}
	if err := os.Rename(path+".new", path); err != nil {
		return err
	}
	return logstore.SyncDir(dir)
}

func hasSeed(dir string) bool {
	_, err := os.Stat(filepath.Join(dir, seedName))
	return err == nil
}

func dropSeed(dir string) error {
	if err := os.Remove(filepath.Join(dir, seedName)); err != nil && !errors.Is(err, os.ErrNotExist) {
		return err
	}
	return nil
}

// installSeed turns the seed into the first snapshot of a single-node cluster. After a crash, the next start either
// finds no snapshot and repeats this, or finds a complete one and deletes the seed.
func (l *Log) installSeed(snaps *raft.FileSnapshotStore, self raft.Configuration) error {
	m, err := readSeed(l.conf.Dir)
	if err != nil {
		return err
	}

	// The index cannot be 1. The log will start with an anchor at this index, and Raft assumes that a log with entry 1
	// is complete, so joining nodes would never be sent the snapshot.
	const index, term = 2, 1
	sink, err := snaps.Create(raft.SnapshotVersionMax, index, term, self, index, l.transport)
	if err != nil {
		return fmt.Errorf("write the restored catalog in %s: %w", l.conf.Dir, err)
	}
	if err := (&fsmSnapshot{m.Snapshot(), index, term}).Persist(sink); err != nil {
		return fmt.Errorf("write the restored catalog in %s: %w", l.conf.Dir, err)
	}

	l.conf.Logger.Info("starting from a restored catalog", "index", m.Snapshot().Index(), "epoch", m.Snapshot().Epoch(),
		"at", time.Now().UTC())
	return dropSeed(l.conf.Dir)
}
