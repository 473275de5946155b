package storage

import (
	"errors"
	"io/fs"
	"path/filepath"
)

// recover creates the subdirectories durably and cleans up after a crash.
func (s *Store) recover() error {
	for _, dir := range []string{segmentsDir, draftsDir, quarantineDir} {
		if err := s.fs.MkdirAll(s.dir.path(dir)); err != nil {
			return diskError("create directory", s.dir.path(dir), err)
		}
	}
	if err := s.dir.syncDir(s.cfg.Dir); err != nil {
		return err
	}
	if err := s.removeDrafts(); err != nil {
		return err
	}
	return s.logQuarantined()
}

// removeDrafts empties the drafts directory. Nothing in it has been acknowledged.
func (s *Store) removeDrafts() error {
	entries, err := s.fs.ReadDir(s.dir.path(draftsDir))
	if err != nil {
		return diskError("read directory", s.dir.path(draftsDir), err)
	}
	for _, e := range entries {
		s.log.Info("removing a draft that a crash left unfinished", "draft", e.Name())
		if err := s.fs.RemoveAll(s.dir.path(draftsDir, e.Name())); err != nil {
			return diskError("remove draft", e.Name(), err)
		}
	}
	return nil
}

func (s *Store) logQuarantined() error {
	names, err := s.Quarantined()
	if err != nil {
		return err
	}
	if len(names) > 0 {
		s.log.Warn("damaged files are in quarantine; delete them after inspection",
			"folder", s.dir.path(quarantineDir), "files", len(names), "first", names[0])
	}
	return nil
}

// Quarantined returns the names of the quarantined files.
func (s *Store) Quarantined() ([]string, error) {
	entries, err := s.fs.ReadDir(s.dir.path(quarantineDir))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, diskError("read directory", s.dir.path(quarantineDir), err)
	}
	names := make([]string, len(entries))
	for i, e := range entries {
		names[i] = filepath.Base(e.Name())
	}
	return names, nil
}
