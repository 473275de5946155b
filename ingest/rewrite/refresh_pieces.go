package rewrite

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/assaydb/assay/ingest/txn"
	"github.com/assaydb/assay/ingest/write"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/access/permit"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/pieces"
	"github.com/assaydb/assay/storage"
)

// refreshTask computes and stores one period of a materialized view.
type refreshTask struct {
	Table  catalog.TableText `json:"table"`
	Plan   []byte            `json:"plan"`
	Erased uint64            `json:"erased"` // as in writeTask
}

// refreshed is the result of a refreshTask.
type refreshed struct {
	Commits [][]byte       `json:"commits"` // an encoded catalog.CommitDelivery for each part
	Reading pieces.Reading `json:"reading"`
}

// Public implements pieces.Confidential.
func (r refreshed) Public() any {
	r.Reading.Warnings = nil
	return r
}

// RefreshPeriods is Refresh with a piece for each period.
func (rw *Rewriter) RefreshPeriods(
	ctx context.Context, cmd *catalog.RefreshSummary, q *pieces.Query,
) (index uint64, _ error) {
	started := time.Now()
	spec := txn.JobOfStatement(ctx, &cmd.Table)
	spec.Kind = RefreshJob
	spec.Claim.Table = 0
	spec.Key = fmt.Sprint("refresh ", cmd.Table.ID, " after ", cmd.After)
	if caller, _ := access.PrincipalFrom(ctx); caller.Delegate { // the scheduler, for which nobody waits
		spec.Owner, spec.Urgent = permit.Owner{}, false
	}

	all := make([]pieces.Piece[refreshTask], len(q.Periods))
	for i, period := range q.Periods {
		all[i].Input.Table.Def = &cmd.Table
		all[i].Input.Erased = rw.writer.Snapshot().Records(catalog.ErasedKind).Version()
		all[i].Prepare = func(task *refreshTask) (err error) {
			task.Plan, err = q.Plan(pieces.Selection{Period: period})
			return err
		}
	}

	err := rw.cfg.Pieces.Do(ctx, spec, func(ctx context.Context) (err error) {
		if q.Restricted {
			pieces.Of(ctx).Withhold()
		}
		byPeriod := make([][]*catalog.CommitDelivery, len(all))
		err = rw.steps.refresh.Each(ctx, "refreshing", all, func(i int, out refreshed, failed error) error {
			q.Account(out.Reading)
			for _, encoded := range out.Commits {
				decoded, err := catalog.Decode(encoded)
				if commit, ok := decoded.(*catalog.CommitDelivery); ok {
					byPeriod[i] = append(byPeriod[i], commit)
				}
				failed = cmp.Or(failed, err)
			}
			return failed
		})
		index, err = rw.commitRefresh(ctx, cmd, slices.Concat(byPeriod...), started, err)
		return err
	})
	return index, err
}

func (rw *Rewriter) refreshPiece(ctx context.Context, task refreshTask) (out refreshed, err error) {
	t := task.Table.Def
	out.Reading, err = rw.cfg.RunPlan(ctx, task.Plan, func(rows storage.Stream) error {
		commits, err := rw.storeParts(ctx, t, rw.cfg.CutParts(rows, len(t.Columns)))
		for _, c := range commits {
			rw.writer.DiscardOverQuota(err, t.ID, c.Delivery.ID)
			c.Segments = catalog.ListSegments(t, c.Segments)
			if err == nil {
				out.Commits = append(out.Commits, catalog.Encode(c))
			}
		}
		return err
	})
	return out, write.Classify(ctx, err)
}
