package node

import (
	"context"

	"github.com/assaydb/assay/ingest/txn"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/consensus"
)

// Catalog is the node's replica of the catalog, for the parts that may change tables. Parts that only write records or
// move files, such as the audit log and compaction, use the log itself.
type Catalog struct {
	*consensus.Log
	committer *txn.Committer
}

// Propose commits a command as a transaction. If the command changes a table with a key, that may rewrite segments.
func (c Catalog) Propose(ctx context.Context, cmd catalog.Command) (catalog.Result, error) {
	return c.committer.Propose(ctx, cmd)
}

// Catalog returns this node's replica of the catalog. While the node starts, it is available after openLoader.
func (n *Node) Catalog() Catalog { return Catalog{Log: n.catalog, committer: n.loader.Committer()} }
