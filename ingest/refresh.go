package ingest

import (
	"cmp"
	"context"
	"time"

	"github.com/assaydb/assay/ingest/infer"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/pieces"
	"github.com/assaydb/assay/storage"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/schema"
	"golang.org/x/sync/errgroup"
)

// SummaryParts yields the new rows of a materialized view, one part after the other. Calls never overlap.
type SummaryParts interface {
	// NextPart advances to the next part, and reports false at the end.
	NextPart(ctx context.Context) (catalog.Slot, bool, error)
	// Rows returns the next batch of the current part, or nil.
	Rows(ctx context.Context) (*batch.Batch, error)
}

// maxSealingParts bounds the parts that are being synced and replicated. They are small, so that is most of their cost.
const maxSealingParts = 16

// Refresh stores each part as a delivery, adds them to cmd, commits it and returns the catalog index. The planner has
// authorized it. It needs no care for lost replies, since the catalog says whether the view is still behind.
func (l *Loader) Refresh(ctx context.Context, cmd *catalog.RefreshSummary, parts SummaryParts) (_ uint64, err error) {
	started := time.Now()
	commits, err := l.storeParts(ctx, &cmd.Table, parts)
	return l.commitRefresh(ctx, cmd, commits, started, err)
}

// commitRefresh commits the parts, unless writing them has failed.
func (l *Loader) commitRefresh(
	ctx context.Context, cmd *catalog.RefreshSummary, commits []*catalog.CommitDelivery, started time.Time,
	failed error,
) (_ uint64, err error) {
	defer func() {
		for _, c := range commits {
			l.discardOverQuota(err, cmd.Table.ID, c.Delivery.ID)
		}
	}()
	if failed != nil {
		return 0, classify(ctx, failed)
	}

	for _, c := range commits {
		c.StartedAt = l.cfg.Catalog.Snapshot().StartTime(time.Now(), pieces.Of(ctx).Unclaimed(started))
		cmd.Parts = append(cmd.Parts, *c)
	}
	cmd.At = time.Now().UnixMicro()
	res, err := l.cfg.Catalog.Propose(ctx, cmd)
	return res.Index, classify(ctx, err)
}

// storeParts begins a part as soon as the one before has taken its last row.
func (l *Loader) storeParts(
	ctx context.Context, t *schema.Table, parts SummaryParts,
) (commits []*catalog.CommitDelivery, _ error) {
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(maxSealingParts)
	for {
		slot, ok, err := parts.NextPart(ctx)
		if err != nil || !ok {
			return commits, cmp.Or(group.Wait(), err)
		}

		commit := new(catalog.CommitDelivery)
		commits = append(commits, commit)
		rows, drained := signalEnd(parts.Rows)
		group.Go(func() error { return l.storePart(ctx, t, slot, rows, commit) })
		select {
		case <-drained:
		case <-ctx.Done():
			return commits, cmp.Or(group.Wait(), ctx.Err())
		}
	}
}

// signalEnd returns a stream that closes the channel at the end of rows, and then leaves rows alone.
func signalEnd(rows storage.Stream) (storage.Stream, <-chan struct{}) {
	ended := make(chan struct{})
	return func(ctx context.Context) (*batch.Batch, error) {
		select {
		case <-ended:
			return nil, nil
		default:
		}

		b, err := rows(ctx)
		if b == nil && err == nil {
			close(ended)
		}
		return b, err
	}, ended
}

func (l *Loader) storePart(
	ctx context.Context, t *schema.Table, slot catalog.Slot, rows storage.Stream, out *catalog.CommitDelivery,
) error {
	ld, err := l.newStatement(t.Name, slot.Source, slot.Period)
	if err != nil {
		return err
	}
	ld.inserts = t
	ld.sha = new(Statement).identity(ld.id)

	target := &infer.Target{Table: t}
	sealed, r, err := ld.storeRows(ctx, target, rows, func(*Receipt, *storage.Draft) error { return nil })
	if err != nil {
		return err
	}
	out.Delivery, out.Segments = ld.delivery(target, r), sealed.Segments
	out.Delivery.Append = false
	describeFiles(&out.Delivery, t, sealed)
	return nil
}
