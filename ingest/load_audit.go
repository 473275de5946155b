package ingest

import (
	"context"

	"github.com/assaydb/assay/raft/audit"
)

// Load reads an upload and commits it. On any error except "outcome-unknown", nothing was committed.
func (l *Loader) Load(ctx context.Context, req *Request) (r *Receipt, err error) {
	entry := audit.Entry{Action: "load", Tables: []string{req.Table}, Object: req.Source}
	if req.Rehearse {
		entry.Action = "rehearse load"
	}

	action := l.cfg.AuditLog.Begin(ctx, entry)
	if err = action.Wait(ctx); err == nil {
		r, err = l.runLoad(ctx, req)
	}

	if action != nil && r != nil {
		action.Rows, action.Bytes, action.Detail = r.Accepted, r.BytesIn, r.State
		if r.Duplicate {
			action.Rows, action.Detail = 0, "duplicate"
		}
		if !r.Rehearsal {
			action.Deliveries = []string{r.DeliveryID.String()}
		}
	}
	action.End(err)
	return r, err
}
