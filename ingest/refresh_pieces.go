package ingest

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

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

type refreshed struct {
	Commits [][]byte       `json:"commits"` // encoded
	Reading pieces.Reading `json:"reading"`
}

// Public implements pieces.Confidential.
func (r refreshed) Public() any {
	r.Reading.Warnings = nil
	return r
}

// RefreshPeriods is Refresh with a piece for each period.
func (l *Loader) RefreshPeriods(
	ctx context.Context, cmd *catalog.RefreshSummary, q *pieces.Query,
) (index uint64, _ error) {
	started, spec := time.Now(), statementJob(ctx, &cmd.Table)
	spec.Kind, spec.Claim.Table = RefreshJob, 0
	spec.Key = fmt.Sprint("refresh ", cmd.Table.ID, " after ", cmd.After)
	if caller, _ := access.PrincipalFrom(ctx); caller.Delegate { // the scheduler, for which nobody waits
		spec.Owner, spec.Urgent = permit.Owner{}, false
	}

	all := make([]pieces.Piece[refreshTask], len(q.Periods))
	for i, period := range q.Periods {
		all[i].Input.Table.Def = &cmd.Table
		all[i].Input.Erased = l.cfg.Catalog.Snapshot().Records(catalog.ErasedKind).Version()
		all[i].Prepare = func(task *refreshTask) (err error) {
			task.Plan, err = q.Plan(pieces.Selection{Period: period})
			return err
		}
	}

	err := l.cfg.Pieces.Do(ctx, spec, func(ctx context.Context) (err error) {
		if q.Restricted {
			pieces.Of(ctx).Withhold()
		}
		byPeriod := make([][]*catalog.CommitDelivery, len(all))
		err = l.steps.refresh.Each(ctx, "refreshing", all, func(i int, out refreshed, failed error) error {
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
		index, err = l.commitRefresh(ctx, cmd, slices.Concat(byPeriod...), started, err)
		return err
	})
	return index, err
}

func (l *Loader) refreshPiece(ctx context.Context, task refreshTask) (out refreshed, err error) {
	t := task.Table.Def
	out.Reading, err = l.cfg.RunPlan(ctx, task.Plan, func(rows storage.Stream) error {
		commits, err := l.storeParts(ctx, t, l.cfg.CutParts(rows, len(t.Columns)))
		for _, c := range commits {
			l.discardOverQuota(err, t.ID, c.Delivery.ID)
			if c.Segments = catalog.ListSegments(t, c.Segments); err == nil {
				out.Commits = append(out.Commits, catalog.Encode(c))
			}
		}
		return err
	})
	return out, classify(ctx, err)
}
