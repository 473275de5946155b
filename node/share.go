package node

import (
	"github.com/assaydb/assay/ingest"
	"github.com/assaydb/assay/node/share"
)

// shareUploads lets other nodes convert some of this one's large uploads.
func (n *Node) shareUploads(cfg *ingest.Config) {
	if n.peers != nil {
		client := share.NewClient(n.peers.self, n.peers.port, n.peers.holding)
		cfg.Workers, cfg.Cluster = client, client
	}
}

// helpOthers lets this node do the same for them.
func (n *Node) helpOthers() {
	if n.peers != nil {
		share.NewServer(n.loader, 0).Register(n.peers.port.Handle)
	}
}
