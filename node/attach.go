package node

import (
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
