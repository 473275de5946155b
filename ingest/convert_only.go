package ingest

import (
	"context"

	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// Convert reads an upload as Load would for a declared table with these columns, but stores nothing and needs no right.
// consume gets the accepted rows, which are valid only during the call; after an error it must discard them all.
func (l *Loader) Convert(
	ctx context.Context, t *schema.Table, req *Request, consume func(*batch.Batch) error,
) (*Receipt, error) {
	if req.named() || req.Mode == ModeReplace || req.Reference || !req.Amends.IsZero() || req.Rehearse {
		return nil, errs.New(errs.Invalid, "bad-option", "table %q has no deliveries, so source, period, mode, "+
			"reference, amends and rehearse do not apply", t.Name)
	}

	st := &TableState{Table: schema.Table{Name: t.Name, Columns: t.Columns, Codec: schema.CodecNone}}
	cfg := Config{
		TempDir: l.cfg.TempDir, MemoryBytes: l.cfg.MemoryBytes, Limits: l.cfg.Limits, Text: l.cfg.Text,
		Logger: l.cfg.Logger, Reserve: l.cfg.Reserve,
	}
	r := *req
	r.consume = consume
	return rehearseOffline(access.WithPrincipal(ctx, access.Unrestricted("")), cfg, st, r)
}
