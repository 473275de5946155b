package tiering

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/assaydb/assay/ingest/lifecycle"
	"github.com/assaydb/assay/raft/audit"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// maxRetired bounds one command. It ends between two periods, so that a query sees each whole or not at all.
const maxRetired = 10_000

// retirer retires expired periods while this node leads.
type retirer struct {
	*Tiering
	done      doneTables
	expiredAt time.Time // see expireQuestions
}

func (r *retirer) round(ctx context.Context, view *catalog.Snapshot) (planning time.Duration, failed error) {
	if !r.cfg.IsLeader() {
		return 0, nil
	}
	failed = r.expireQuestions(ctx, view, time.Now())
	r.done.forgetUnruled(view)
	for _, t := range view.Tables() {
		rule, err := lifecycle.Of(view, t.ID)
		if err != nil {
			failed = errors.Join(failed, err)
			continue
		}
		stored := lifecycle.Stored(view, t.ID)
		idle := rule.KeepPeriods == nil && len(view.Steps(t.ID)) == 0
		if idle || stored == "" || rule.Unconfirmed != nil || t.Reference {
			continue
		}
		began := time.Now()
		state, afresh := r.done[t.ID].survey(view, t.ID, rule, stored)
		if !afresh {
			r.done[t.ID] = state
			continue
		}

		horizons := state.horizons
		if due, err := r.bringBack(ctx, view, t, rule, horizons); due {
			failed = errors.Join(failed, err)
			continue
		}

		if r.cfg.ClockInDoubt != nil && r.cfg.ClockInDoubt() && horizons.Kept.After(rule.KeptFrom) {
			horizons.Kept = rule.KeptFrom
		}
		rule.Keep(horizons.Kept, view.Index())
		cmd := &catalog.RetirePeriods{Table: t.ID, Expect: stored, Rule: rule.Body(), At: began.UnixMicro()}
		entry := chooseExpired(view, horizons, cmd)
		planning += time.Since(began)

		if len(cmd.Deliveries) == 0 && cmd.Rule == stored {
			err := r.rejectHeld(ctx, view, t, horizons)
			if failed = errors.Join(failed, err); err == nil {
				r.done[t.ID] = state
			}
		} else if err := r.retire(ctx, t, cmd, entry); !errs.Is(err, errs.Conflict) {
			failed = errors.Join(failed, err)
		}
	}
	return planning, failed
}

// bringBack undoes one step's retirement of the periods that are within the limit again, and reports whether one is.
func (r *retirer) bringBack(
	ctx context.Context, view *catalog.Snapshot, t *schema.Table, rule lifecycle.Rule, h lifecycle.Horizons,
) (due bool, err error) {
	for step, deliveries := range rule.Retained(view, t.ID) {
		periods := map[string]bool{}
		entry := audit.Entry{Action: "bring back periods", Tables: []string{t.Name}}
		for _, d := range deliveries {
			if !h.IsExpired(d.Period) {
				periods[d.Period] = true
				entry.Rows += d.Accepted
			}
		}
		if len(periods) == 0 {
			continue
		}

		cmd := &catalog.Undo{
			Table: t.ID, Step: step.Index, Periods: slices.Sorted(maps.Keys(periods)), At: time.Now().UnixMicro(),
		}
		if _, err := r.cfg.Catalog.Propose(ctx, cmd); err != nil {
			return true, fmt.Errorf("bring periods of table %q back: %w", t.Name, err)
		}
		entry.Detail = strings.Join(cmd.Periods, ",")
		r.cfg.Audit.Record(ctx, entry, nil)
		r.cfg.Logger.Info("retired periods are back", "table", t.Name, "periods", entry.Detail, "rows", entry.Rows)
		return true, nil
	}
	return false, nil
}

// chooseExpired fills in the deliveries of cmd, and describes them for the audit log.
func chooseExpired(view *catalog.Snapshot, h lifecycle.Horizons, cmd *catalog.RetirePeriods) audit.Entry {
	entry, periods := audit.Entry{Action: "retire periods"}, []string(nil)
	for period, tally := range view.Periods(cmd.Table) {
		if tally.Live.Deliveries == 0 || !h.IsExpired(period) || len(cmd.Deliveries) >= maxRetired {
			continue
		}
		periods = append(periods, period)
		for d := range view.DeliveriesIn(cmd.Table, period) {
			if d.Removed == 0 {
				cmd.Deliveries = append(cmd.Deliveries, d.ID)
				entry.Rows += d.Accepted
			}
		}
	}
	entry.Detail = strings.Join(periods, ",")
	return entry
}

func (r *retirer) retire(ctx context.Context, t *schema.Table, cmd *catalog.RetirePeriods, entry audit.Entry) error {
	if _, err := r.cfg.Catalog.Propose(ctx, cmd); err != nil {
		return fmt.Errorf("table %q: %w", t.Name, err)
	}
	if len(cmd.Deliveries) > 0 {
		entry.Tables = []string{t.Name}
		r.cfg.Audit.Record(ctx, entry, nil)
		r.cfg.Logger.Info("periods are retired", "table", t.Name, "periods", entry.Detail, "rows", entry.Rows)
	}
	return nil
}

// rejectHeld rejects the files of expired periods that await approval.
func (r *retirer) rejectHeld(ctx context.Context, view *catalog.Snapshot, t *schema.Table, h lifecycle.Horizons) error {
	for _, held := range view.HeldOf(t.ID) {
		if held.Rejected || !h.IsExpired(held.Delivery.Period) {
			continue
		}
		_, err := r.cfg.Catalog.Propose(ctx, &catalog.DecideDelivery{
			Delivery: held.Delivery.ID, Reason: "the table no longer keeps its period", By: "retention",
			At: time.Now().UnixMicro(),
		})
		if err != nil {
			return fmt.Errorf("table %q: %w", t.Name, err)
		}
	}
	return nil
}
