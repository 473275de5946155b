package node

import (
	"github.com/assaydb/assay/node/share"
	"github.com/assaydb/assay/raft/access"
)

// NewAccessStore returns a store for the cluster's users and their rights.
func (n *Node) NewAccessStore() *access.Store {
	if n.peers == nil {
		return access.NewStore(n.audit.Watched(), nil)
	}
	return access.NewStore(n.audit.Watched(), share.NewClient(n.peers.self, n.peers.port, n.peers.storageMembers))
}
