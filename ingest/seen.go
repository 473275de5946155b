package ingest

import (
	"context"
	"encoding/json"
	"fmt"
	"time"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// Seen records that a steward has looked at a delivery's breaches or notation, and found nothing to do.
type Seen struct {
	By string    `json:"by,omitempty"`
	At time.Time `json:"at"`
}

func seenOf(snap *catalog.Snapshot, d *catalog.Delivery) (seen *Seen) {
	doc, ok := snap.Document(catalog.SeenKind, d.Table, d.ID.String())
	if !ok || json.Unmarshal([]byte(doc.Body), &seen) != nil {
		return nil
	}
	return seen
}

// MarkSeen ends the mark "unusual" of a live delivery. Its receipt keeps the warnings.
func (l *Loader) MarkSeen(ctx context.Context, delivery schema.ID, by string) (*Receipt, error) {
	if err := l.caller(ctx).Decide(delivery); err != nil {
		return nil, err
	}
	d, held, err := l.lookup(delivery)
	switch {
	case err != nil:
		return nil, err
	case held != nil || d.Removed != 0:
		return nil, errs.New(errs.Conflict, "not-live", "delivery %s is not live", delivery).
			WithHint("mark the delivery that is live for its source and period; approve or reject a held one")
	case seenOf(l.cfg.Catalog.Snapshot(), d) != nil:
		return l.Receipt(ctx, delivery)
	}

	now := time.Now().UTC()
	body, err := json.Marshal(Seen{by, now.Truncate(time.Second)})
	if err != nil {
		return nil, err
	}
	doc := catalog.Document{Kind: catalog.SeenKind, Table: d.Table, Name: d.ID.String(), Body: string(body)}
	if _, err := l.cfg.Catalog.Propose(ctx, &catalog.PutDocument{Document: doc, At: now.UnixMicro()}); err != nil {
		return nil, fmt.Errorf("mark delivery %s as seen: %w", delivery, err)
	}
	return l.Receipt(ctx, delivery)
}
