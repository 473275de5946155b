package node

import (
	"slices"

	"github.com/assaydb/assay/ingest/inbox"
	"github.com/assaydb/assay/node/config"
	"github.com/assaydb/assay/storage"
)

// noAttach, given as the only root, disables attaching.
const noAttach = "none"

// attachPolicy returns the locations external files may be attached from. Attaching exposes any Parquet file the
// process can read. A caller on loopback usually has that access already; for remote callers the operator must list the
// roots.
func (n *Node) attachPolicy() storage.AttachPolicy {
	roots := n.settings.AttachRoot
	switch {
	case len(roots) == 0:
		return storage.AttachPolicy{Anywhere: config.Loopback(n.settings.HTTP)}
	case len(roots) == 1 && roots[0] == noAttach:
		return storage.AttachPolicy{}
	}
	return storage.AttachPolicy{Roots: roots}
}

// inboxRoots returns the locations that inboxes may read. Without s3 roots of their own, they use those for attaching.
func (n *Node) inboxRoots() []string {
	roots := slices.Clone(n.settings.InboxRoots)
	if slices.ContainsFunc(roots, inbox.IsBucketRoot) {
		return roots
	}

	for _, root := range n.settings.AttachRoot {
		if inbox.IsBucketRoot(root) {
			roots = append(roots, root)
		}
	}
	return roots
}
