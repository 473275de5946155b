package consensus

import (
	"crypto/rand"
	"encoding/hex"
	"errors"
	"sync"
	"sync/atomic"

	"github.com/assaydb/assay/raft/logstore"
	"github.com/assaydb/assay/storage/errs"
)

// clusterID prevents nodes with unrelated logs from mixing them, whatever their IDs and addresses. The first node
// generates it and joining nodes adopt it. A restored catalog gets a new one.
type clusterID [16]byte

// Keys of the identity in the stable store.
var (
	nodeKey    = []byte("assay-node")
	clusterKey = []byte("assay-cluster")
)

// identity binds a directory to one node and one cluster. It cannot detect a copy of the directory running under the
// same node ID; certificates and the operator must prevent that.
type identity struct {
	disk      *logstore.Store
	dir, node string

	level   atomic.Uint32 // see markedLevel
	marking sync.Mutex
}

// checkOwner verifies that the directory belongs to this node and that this release supports its level. Directories
// from releases that stored no owner pass.
func (i *identity) checkOwner() error {
	name, level, err := readOwner(i.disk, i.dir)
	i.level.Store(uint32(level))
	if errors.Is(err, logstore.ErrNotFound) || err == nil && name == i.node {
		return nil
	}
	if err != nil {
		return err
	}
	return i.errWrongNode(name)
}

func (i *identity) errWrongNode(owner string) error {
	return errs.New(errs.Invalid, "wrong-node-id", "directory %s belongs to node %q, but this node's ID is %q",
		i.dir, owner, i.node).
		WithHint("start it with --node-id %s; a copied directory cannot become another node", owner)
}

// cluster returns the directory's cluster, or nil if it has none.
func (i *identity) cluster() (*clusterID, error) {
	b, err := i.disk.Get(clusterKey)
	if errors.Is(err, logstore.ErrNotFound) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	if len(b) != len(clusterID{}) {
		return nil, i.disk.Corruptf("the cluster's id has %d bytes", len(b))
	}
	id := clusterID(b)
	return &id, nil
}

// initIdentity records the directory's owner and, unless the node has yet to join, its cluster.
func (l *Log) initIdentity() error {
	if _, err := l.disk.Get(nodeKey); err != nil {
		if err := l.disk.Set(nodeKey, []byte(l.conf.NodeID)); err != nil {
			return err
		}
	}

	id, err := l.identity.cluster()
	if err != nil {
		return err
	}
	if id == nil && !l.isBlank() {
		id = new(clusterID)
		_, _ = rand.Read(id[:])
	}
	return l.adoptCluster(id)
}

// adoptCluster persists the cluster ID and starts accepting its streams.
func (l *Log) adoptCluster(id *clusterID) error {
	if id == nil {
		return nil
	}
	if known, err := l.identity.cluster(); err != nil {
		return err
	} else if known == nil {
		if err := l.disk.Set(clusterKey, id[:]); err != nil {
			return err
		}
	}

	if l.streams != nil {
		l.streams.cluster.Store(id)
	}
	return nil
}

// HasJoined reports whether this node belongs to a cluster and has part of its log.
func (l *Log) HasJoined() bool {
	id, err := l.identity.cluster()
	return err == nil && id != nil && !l.isBlank()
}

// isBlank reports whether this node has neither log entries nor a snapshot.
func (l *Log) isBlank() bool { return l.raft.LastIndex() == 0 }

// ClusterID names this node's cluster, or is empty until it has joined one. A restore or recovery starts another.
func (l *Log) ClusterID() (string, error) {
	id, err := l.identity.cluster()
	if id == nil {
		return "", err
	}
	return hex.EncodeToString(id[:]), nil
}
