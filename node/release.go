package node

import (
	"context"
	"log/slog"
	"slices"
	"strconv"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/consensus"
	"github.com/assaydb/assay/storage/errs"
)

// commandVersionHeader accompanies consensus requests with the latest command version that the sender can apply.
// Releases that omit it predate catalog.RetypeVersion.
const commandVersionHeader = "Assay-Command-Version"

// checkRelease refuses a node that would skip commands in this catalog, and then serve wrong rows or ignore
// permissions. A new node fails at its join request, and a returning one at the barrier that precedes serving.
func checkRelease(snap *catalog.Snapshot, node, header string) error {
	version, _ := strconv.Atoi(header)
	var feature string
	switch {
	case version < catalog.RecordsVersion && snap.HasRecords():
		feature = "users and permissions"
	case version < catalog.RetypeVersion && hasRetypes(snap):
		feature = "retyped columns"
	default:
		return nil
	}
	return errs.New(errs.Conflict, "release-too-old", "node %s runs a release too old for this cluster, which uses %s",
		node, feature).WithHint("install the release that the other nodes run")
}

// guardDowngrade marks the data directory once older releases would misread its catalog. That also stops a downgraded
// node that has no leader to refuse it. It checks once more when ctx is done.
func guardDowngrade(ctx context.Context, c *consensus.Log, log *slog.Logger) {
	var checked uint64
	for last := false; !last; sleep(ctx, retryInterval) {
		last = ctx.Err() != nil
		snap := c.Snapshot()
		if snap.Index() != checked && (snap.HasRecords() || hasRetypes(snap)) {
			err := c.ForbidDowngrade()
			if err == nil {
				return
			}
			log.Warn("could not protect the catalog against older releases", "error", err)
		}
		checked = snap.Index()
	}
}

func hasRetypes(snap *catalog.Snapshot) bool {
	isRetype := func(c catalog.Change) bool { return c.Kind == catalog.RetypeKind }
	for _, t := range snap.Tables() {
		if slices.ContainsFunc(snap.Changes(t.ID), isRetype) {
			return true
		}
	}
	return false
}
