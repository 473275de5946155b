package ingesttest

import (
	"context"

	"github.com/assaydb/assay/ingest"
	"github.com/assaydb/assay/ingest/receipt"
	"github.com/assaydb/assay/ingest/txn"
)

// LoadApproved loads a file, and approves it if a finding holds it. It is for tests whose data is odd on purpose.
func LoadApproved(ctx context.Context, l *ingest.Loader, req *ingest.Request) (*ingest.Receipt, error) {
	r, err := l.Load(ctx, req)
	if err != nil || r.State != receipt.StateHeld || r.Rehearsal {
		return r, err
	}
	var choices txn.Choices
	if r.NeedsMode {
		choices.Mode = "replace"
	}
	return l.Approve(ctx, r.DeliveryID, "steward", choices)
}
