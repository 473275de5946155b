package consensus

import (
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"time"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/logstore"
	"github.com/assaydb/assay/storage/errs"
)

// OfflineCatalog is the catalog of a stopped node.
type OfflineCatalog struct {
	Node    string // its owner; empty in a directory from the first release
	Machine *catalog.Machine
	Newest  time.Time // time of the last command in the log; zero if the snapshot covers all
}

// ReadOffline loads a stopped node's newest snapshot and replays its whole log. That includes entries not known to be
// committed, because some of them may have been acknowledged to clients.
func ReadOffline(dir string, log *slog.Logger) (*OfflineCatalog, error) {
	if _, err := os.Stat(logPath(dir)); errors.Is(err, os.ErrNotExist) {
		if hasSeed(dir) {
			return nil, errs.New(errs.Conflict, "not-begun",
				"the catalog in %s was restored or recovered and has not run yet", dir).WithHint("start the node")
		}
		return nil, errs.New(errs.NotFound, "no-catalog", "there is no catalog in %s", dir)
	}

	disk, err := logstore.Open(logPath(dir))
	if err != nil {
		return nil, err
	}

	loader := &stateLoader{dir: dir, logger: log, disk: disk, fsm: newFSM()}
	s, err := loader.replayAll()
	return s, errors.Join(err, disk.Close())
}

// Supersede moves dir to old and seeds a new dir with m. If it is interrupted, dir is either unchanged or missing; in
// the latter case FinishSupersede completes the job.
func Supersede(dir, old string, m *catalog.Machine) error {
	next := nextDir(dir)
	if err := os.RemoveAll(next); err != nil {
		return fmt.Errorf("clear %s: %w", next, err)
	}
	if err := Seed(next, m); err != nil {
		return err
	}
	if err := os.Rename(dir, old); err != nil {
		return fmt.Errorf("move the old catalog: %w", err)
	}
	_, err := FinishSupersede(dir)
	return err
}

// FinishSupersede completes an interrupted Supersede and reports whether there was one.
func FinishSupersede(dir string) (bool, error) {
	if _, err := os.Stat(dir); err == nil || !hasSeed(nextDir(dir)) {
		return false, nil
	}
	if err := os.Rename(nextDir(dir), dir); err != nil {
		return true, fmt.Errorf("put the new catalog in place: %w", err)
	}
	return true, logstore.SyncDir(filepath.Dir(dir))
}

func nextDir(dir string) string { return dir + ".next" }
