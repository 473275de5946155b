package node

import (
	"context"
	"time"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/expr"
)

// If all nodes are lost, a lost load is listed and can be sent again. A lost DELETE or REVOKE would silently bring rows
// or rights back. So those wait for the mirror, or warn.
const (
	removalWait        = 8 * time.Second // outlasts a change of leaders
	removalWaitFailing = 250 * time.Millisecond
)

// awaitRemoval is the catalog's AfterPropose. Background work has nobody to warn, and repeats itself after a restore.
func (n *Node) awaitRemoval(ctx context.Context, c catalog.Command, before *catalog.Snapshot, index uint64) {
	warnings, m := expr.WarningsOf(ctx), n.offsiteMirror.Load()
	if warnings == nil || m == nil {
		return
	}
	commit, isCommit := c.(*catalog.CommitDelivery)
	hidesPatients := isCommit && n.isUrgentID(commit.Delivery.Table) // such a load has not waited before its commit
	if !hidesPatients && !before.MayWithdraw(c) {
		return
	}

	limit, wait := removalWait, m.WaitLog
	if m.removalsLate.Load() {
		limit = removalWaitFailing
	}
	switch catalog.Unwrap(c).(type) {
	case *catalog.ChangeRows, *catalog.ChangeSegments, *catalog.Assemble, *catalog.ReloadDelivery,
		*catalog.CommitDelivery, *catalog.ReplaceTable, *catalog.RefreshSummary:
		// A restore undoes those whose files it lacks.
		wait = m.WaitCommand
	}
	waiting, cancel := context.WithTimeout(ctx, limit)
	defer cancel()

	err := wait(waiting, index)
	if ctx.Err() == nil {
		m.removalsLate.Store(err != nil && (limit == removalWait || m.Status().Error != ""))
	}
	if err != nil {
		warnings.Add(expr.Warning{
			Code:    "mirror-late",
			Message: "the change is in effect, but the mirror has not confirmed it",
			Hint: "if all nodes are lost before assay cluster status shows a complete mirror, " +
				"repeat it after the restore",
		})
	}
}
