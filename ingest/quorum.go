package ingest

import (
	"context"
	"time"

	"github.com/assaydb/assay/ingest/txn"
	"github.com/assaydb/assay/storage/errcode"
	"github.com/assaydb/assay/storage/loop"
	"github.com/assaydb/assay/storage/panics"
)

// A load is abandoned if the quorum disappears during its first quorumWatch, so that the sender can turn to another
// node. An older load has too much work to lose, and waits for the partition to end.
const (
	quorumWatch    = 10 * time.Second
	quorumInterval = time.Second
)

// runWithQuorum runs the load unless this node is cut off from the cluster.
func (ld *load) runWithQuorum(ctx context.Context) (*Receipt, error) {
	check := ld.loader.cfg.CheckQuorum
	if check == nil || ld.req.Rehearse {
		return ld.run(ctx)
	}
	if err := check(ctx); err != nil {
		return nil, err
	}

	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	go func() {
		for range quorumWatch / quorumInterval {
			if !loop.Sleep(ctx, quorumInterval) {
				return
			}
			if err := panics.Catch(func() error { return check(ctx) }); err != nil {
				cancel(err)
			}
		}
	}()

	r, err := ld.run(ctx)
	if err == nil || errcode.Is(err, errcode.OutcomeUnknown, "mirror-late") {
		return r, err
	}
	if txn.IsCutOff(ctx) {
		err = context.Cause(ctx)
	}
	return r, err
}
