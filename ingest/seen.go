package ingest

import (
	"context"
	"encoding/json"
	"fmt"
	"time"

	"github.com/assaydb/assay/ingest/receipt"
	"github.com/assaydb/assay/ingest/stored"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// MarkSeen ends the mark "unusual" of a live delivery. Its receipt keeps the warnings.
func (l *Loader) MarkSeen(ctx context.Context, delivery schema.ID, by string) (*Receipt, error) {
	if err := l.caller(ctx).Decide(delivery); err != nil {
		return nil, err
	}
	d, held, err := stored.Lookup(l.cfg.Catalog.Snapshot(), delivery)
	switch {
	case err != nil:
		return nil, err
	case held != nil || d.Removed != 0:
		return nil, errs.New(errs.Conflict, "not-live", "delivery %s is not live", delivery).
			WithHint("mark the delivery that is live for its source and period; approve or reject a held one")
	case receipt.SeenOf(l.cfg.Catalog.Snapshot(), d) != nil:
		return l.Receipt(ctx, delivery)
	}

	now := time.Now().UTC()
	body, err := json.Marshal(receipt.Seen{By: by, At: now.Truncate(time.Second)})
	if err != nil {
		return nil, err
	}
	doc := catalog.Document{Kind: catalog.SeenKind, Table: d.Table, Name: d.ID.String(), Body: string(body)}
	if _, err := l.cfg.Catalog.Propose(ctx, &catalog.PutDocument{Document: doc, At: now.UnixMicro()}); err != nil {
		return nil, fmt.Errorf("mark delivery %s as seen: %w", delivery, err)
	}
	return l.Receipt(ctx, delivery)
}
