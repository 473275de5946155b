package ingest

import (
	"context"

	"github.com/assaydb/assay/ingest/keys"
	"github.com/assaydb/assay/ingest/receipt"
	"github.com/assaydb/assay/raft/catalog"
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
	if h, held := l.cfg.Catalog.Snapshot().Held(delivery); held && l.writer.Caller(ctx).Receipt(delivery) == nil {
		if loaded, isAnswered := h.LoadedAs(); isAnswered {
			delivery = loaded
		}
	}
	r, err := l.writer.Receipts().ForCaller(ctx, l.writer.Caller(ctx), l.AfterMoves(ctx, delivery))
	if err == nil && r.Question != nil && r.State == receipt.StateHeld {
		// Whoever may not read the file's lines gets the question without examples.
		if shown, err := l.Answer(ctx, r.DeliveryID, Answer{OnlyShow: true}); err == nil {
			return shown, nil
		}
	}
	return r, err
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
