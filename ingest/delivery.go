package ingest

import (
	"context"
	"encoding/json"
	"fmt"
	"time"

	"github.com/assaydb/assay/ingest/keys"
	"github.com/assaydb/assay/ingest/receipt"
	"github.com/assaydb/assay/ingest/stored"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// FindCommitted returns the receipt of the first of the given deliveries (see Request.Intent) that was committed or is
// held, or nil. The local catalog must be up to date, as it is after startup.
func (l *Loader) FindCommitted(ctx context.Context, tried []schema.ID) (*Receipt, error) {
	snap := l.cfg.Catalog.Snapshot()
	for _, id := range tried {
		if snap.References(id) {
			return l.Receipt(ctx, id)
		}
	}
	return nil, nil
}

// Receipt returns the current receipt of a delivery.
func (l *Loader) Receipt(ctx context.Context, delivery schema.ID) (*Receipt, error) {
	delivery = l.AfterMoves(ctx, delivery)
	return l.writer.Receipts().ForCaller(ctx, l.writer.Caller(ctx), delivery)
}

// Audit checks a delivery's counts in the catalog against its files; see receipt.Reader.Audit.
func (l *Loader) Audit(ctx context.Context, d *catalog.Delivery) error {
	return l.writer.Receipts().Audit(ctx, d)
}

// AfterMoves returns the version that now stands for a delivery; see receipt.Reader.AfterMoves.
func (l *Loader) AfterMoves(ctx context.Context, id schema.ID) schema.ID {
	return l.writer.Receipts().AfterMoves(l.writer.Caller(ctx), id)
}

// Versions lists the rows that a table's live deliveries have of one result.
func (l *Loader) Versions(ctx context.Context, table string, of keys.VersionsRequest) (*keys.Versions, error) {
	return l.committer.Keys().Versions(ctx, table, of)
}

// MarkSeen ends the mark "unusual" of a live delivery. Its receipt keeps the warnings.
func (l *Loader) MarkSeen(ctx context.Context, delivery schema.ID, by string) (*Receipt, error) {
	if err := l.writer.Caller(ctx).Decide(delivery); err != nil {
		return nil, err
	}
	d, held, err := stored.Lookup(l.cfg.Catalog.Snapshot(), delivery)
	switch {
	case err != nil:
		return nil, err
	case held != nil || d.Removed != 0:
		return nil, errs.New(errs.Conflict, "not-live", "delivery %s is not live", delivery).
			WithHint("mark the delivery that is live for its source and period; approve or decline a held one")
	}
	if seen, err := receipt.SeenOf(l.writer.Snapshot(), d); err == nil && seen != nil { // a damaged mark is replaced
		return l.Receipt(ctx, delivery)
	}

	now := time.Now().UTC()
	body, err := json.Marshal(receipt.Seen{By: by, At: now.Truncate(time.Second)})
	if err != nil {
		return nil, err
	}
	doc := catalog.Document{Kind: catalog.SeenKind, Table: d.Table, Name: d.ID.String(), Body: string(body)}
	if _, err := l.committer.Propose(ctx, &catalog.PutDocument{Document: doc, At: now.UnixMicro()}); err != nil {
		return nil, fmt.Errorf("mark delivery %s as seen: %w", delivery, err)
	}
	return l.Receipt(ctx, delivery)
}
