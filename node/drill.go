package node

import (
	"context"
	"time"

	"github.com/assaydb/assay/node/config"
	"github.com/assaydb/assay/node/mirror"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/loop"
	"github.com/assaydb/assay/storage/object"
	"github.com/assaydb/assay/storage/object/s3"
)

// A restored node has the schedules of its original. While that runs, both would write the same files and send the same
// notices, so the copy holds its schedules until the original's heartbeat has ended. It holds its inboxes too.

// originRetry is the pause after the original's mirror could not be read.
const originRetry = time.Minute

// mayBeDrill reports whether the cluster that this node was restored from may still run.
func (r *restoration) mayBeDrill() bool {
	return r != nil && r.From != "" && !r.Alone
}

// checkSchedulesRun returns why this node runs no schedules, or nil.
func (n *Node) checkSchedulesRun() error {
	if n.isCopyInDrill() {
		return errs.New(errs.Conflict, "schedules-held", "this node runs no schedules, because it may be a copy").
			WithHint("if it is none, start it with its mirror")
	}
	if n.drill.Load() {
		return errs.New(errs.Conflict, "schedules-held",
			"this node runs no schedules, because the cluster that it was restored from may still run them").
			WithHint("if this node replaces that cluster, stop the cluster and restart this node")
	}
	return n.Stopped()
}

// watchOrigin releases the schedules once the original is silent. If it is seen to live, they stay held until the next
// start, so that a drill does not step in while the original restarts.
func (n *Node) watchOrigin(ctx context.Context) {
	defer n.failures.Report(ctx, loop.Origin, nil)
	r := n.restored
	for ; ctx.Err() == nil; loop.Sleep(ctx, originRetry) {
		objects, err := object.OpenReadOnly(ctx, r.From, s3.Open)
		if err == nil {
			err = mirror.AwaitSilence(ctx, objects, r.Seen, func(time.Duration) {})
		}
		unreadable := err != nil && !errs.Is(err, errs.Conflict) && ctx.Err() == nil
		if err == nil || errs.Is(err, errs.NotFound) || unreadable && r.Seen.HasEnded() {
			alone := *r
			alone.Alone = true
			err = alone.write(n.settings.Data)
		}

		switch {
		case err == nil:
			n.drill.Store(false)
			return
		case errs.Is(err, errs.Conflict):
			n.log.Warn("the cluster that this node was restored from is running, so this node runs no schedules")
			return
		case ctx.Err() == nil:
			n.failures.Report(ctx, loop.Origin, err)
			n.log.Warn("schedules are held until it is known that the cluster that this node was restored from has "+
				"stopped", "mirror", config.MaskURL(r.From), "error", err)
		}
	}
}
