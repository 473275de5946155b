// Package rejoin decides how a node recovers from an unreadable catalog.
//
// A standalone node may rebuild the catalog from its mirror. In a cluster that would fork the catalog, so the node
// instead rejoins as a new member and keeps its files.
package rejoin

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/assaydb/assay/storage/errs"
)

// Facts is the input of Decide. None of it comes from the damaged catalog.
type Facts struct {
	Node   string
	Folder string // the catalog directory
	// Peers lists the peers known from gossip's saved list and from --join. It is empty if the node was always
	// standalone.
	Peers []string
	// Leader is the leader according to a peer, or "" if none responds or they have no quorum.
	Leader string
	// Complete is set if this node's mirror is known to contain every acknowledged commit.
	Complete bool
}

// Step is a recovery action.
type Step int

// The steps.
const (
	// Refuse to start. The error from Decide lists the operator's options.
	Refuse Step = iota
	// Rebuild the catalog from the mirror and continue standalone.
	Rebuild
	// Join the cluster without a catalog: call Quarantine, open the log with Join set, request admission. The node is
	// first removed as a voter, because it has lost its voting record. It keeps its segments.
	Join
)

// Decide chooses the recovery for a damaged or missing catalog. It returns an error only with Refuse.
func Decide(f Facts, cause error) (Step, error) {
	switch {
	case len(f.Peers) == 0 && f.Complete:
		return Rebuild, nil
	case len(f.Peers) == 0:
		return Refuse, errs.New(errs.Corrupt, "catalog-damaged",
			"the catalog in %s is damaged, and the mirror may lack this node's latest commits: %w", f.Folder, cause).
			WithHint("restore the directory from a backup, or continue from the mirror's state: assay restore")
	case f.Leader != "":
		return Join, nil
	}
	return Refuse, errs.New(errs.Unavailable, "catalog-damaged",
		"the catalog in %s is damaged, and the other nodes (%s) have no leader to readmit this one: %w",
		f.Folder, strings.Join(f.Peers, ", "), cause).
		WithHint("start the others, then this node; if they are lost for good, start a new cluster from the mirror: " +
			"assay restore")
}

// Quarantine renames a damaged catalog directory and returns the new path. It may contain commands that no other node
// has.
func Quarantine(folder string, now time.Time) (string, error) {
	moved := folder + ".damaged-" + now.UTC().Format("20060102T150405Z")
	if err := os.Rename(folder, moved); err != nil && !errors.Is(err, os.ErrNotExist) {
		return "", fmt.Errorf("quarantine the damaged catalog: %w", err)
	}
	parent, err := os.Open(filepath.Dir(folder))
	if err != nil {
		return "", fmt.Errorf("quarantine the damaged catalog: %w", err)
	}
	if err := errors.Join(parent.Sync(), parent.Close()); err != nil {
		return "", fmt.Errorf("quarantine the damaged catalog: %w", err)
	}
	return moved, nil
}
