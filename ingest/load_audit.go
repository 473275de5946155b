package ingest

import (
	"context"
	"fmt"
	"strings"

	"github.com/assaydb/assay/raft/audit"
	"github.com/assaydb/assay/storage/calendar"
	"github.com/assaydb/assay/storage/schema"
)

// Load reads an upload and commits it. On any error except "outcome-unknown", nothing was committed, unless the file
// has several months and the error names those that were.
func (l *Loader) Load(ctx context.Context, req *Request) (*Receipt, error) {
	if l.takesMonthsFromDates(ctx, req) {
		return l.loadParts(ctx, req, &SplitOptions{Unit: calendar.Month})
	}
	return l.audited(ctx, req, func() (*Receipt, error) {
		if !l.isRolling(ctx, req) {
			r, err := l.runLoad(ctx, req)
			if err == nil && r.List != nil {
				for _, w := range l.rewriter.FollowOptOuts(ctx, r.DeliveryID) {
					r.Warnings = append(r.Warnings, w.Message)
				}
			}
			return r, err
		}
		r, _, err := l.loadRolling(ctx, req, &SplitOptions{Unit: calendar.Month})
		return r, err
	})
}

func (l *Loader) audited(ctx context.Context, req *Request, load func() (*Receipt, error)) (r *Receipt, err error) {
	before, _ := l.writerFor(req).Snapshot().Table(req.Table)
	action := l.cfg.AuditLog.Begin(ctx, req.auditEntry())
	if err = action.Wait(ctx); err == nil {
		r, err = load()
	}

	if action != nil && r != nil {
		action.Rows, action.Bytes = r.Accepted, r.BytesIn
		action.Source, action.Detail = r.Source, auditDetail(r, before)
		if r.Duplicate {
			action.Rows, action.Detail = 0, "duplicate"
		}
		if !r.Rehearsal {
			action.Deliveries = []string{r.DeliveryID.String()}
			for _, m := range r.Months {
				if m.DeliveryID != r.DeliveryID {
					action.Deliveries = append(action.Deliveries, m.DeliveryID.String())
				}
			}
		}
	}
	action.End(err)
	return r, err
}

func (r *Request) auditEntry() audit.Entry {
	action := r.tense("load", "rehearse load")
	return audit.Entry{Action: action, Tables: []string{r.Table}, Object: r.Source, Source: r.Source}
}

// auditDetail gives the state of a load and what it changes about the table, which is nil if the load made it.
func auditDetail(r *Receipt, before *schema.Table) string {
	if before == nil {
		return r.State
	}

	facts := []string{r.State}
	for _, c := range r.Columns {
		if i := before.Column(c.Name); i < 0 {
			facts = append(facts, fmt.Sprintf("added %s %s", c.Name, c.Type))
		} else if old := before.Columns[i].Type; old != c.Type {
			facts = append(facts, fmt.Sprintf("widened %s from %s to %s", c.Name, old, c.Type))
		}
	}
	return strings.TrimPrefix(strings.Join(facts, "; "), "; ")
}
