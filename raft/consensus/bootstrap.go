package consensus

import (
	"fmt"

	"github.com/hashicorp/raft"

	"github.com/assaydb/assay/storage/errs"
)

// currentTermKey is where Raft stores its term.
var currentTermKey = []byte("CurrentTerm")

// IsUnaffiliated reports whether this node has neither created a cluster nor been admitted to one.
func (l *Log) IsUnaffiliated() bool {
	id, err := l.identity.cluster()
	return err == nil && id == nil && l.isBlank()
}

// Bootstrap makes a node that was opened with Config.Join the first member of a new cluster. It must not run
// concurrently with Join.
func (l *Log) Bootstrap() error {
	if !l.IsUnaffiliated() {
		return errs.New(errs.Conflict, "other-cluster", "node %q already belongs to a cluster", l.conf.NodeID)
	}

	// Raft writes the term before the first entry, and would refuse to try again after a crash between the two.
	if err := l.disk.SetUint64(currentTermKey, 0); err != nil {
		return err
	}
	self := raft.Server{ID: raft.ServerID(l.conf.NodeID), Address: l.transport.LocalAddr()}
	if err := l.raft.BootstrapCluster(raft.Configuration{Servers: []raft.Server{self}}).Error(); err != nil {
		return fmt.Errorf("bootstrap a cluster in %s: %w", l.conf.Dir, err)
	}
	if err := l.initIdentity(); err != nil {
		return err
	}

	l.hold.until.Store(1)
	return allowElections(l.raft, l.conf.raftConfig())
}
