package ingest

import (
	"cmp"
	"context"

	"github.com/assaydb/assay/ingest/attach"
	"github.com/assaydb/assay/storage/errs"
)

// Attach creates or refreshes a table over external Parquet files. See attach.Attach.
func (l *Loader) Attach(ctx context.Context, req *attach.Request) (*attach.Result, error) {
	caller := l.caller(ctx)
	if err := cmp.Or(caller.Import(), caller.Define(req.Table)); err != nil {
		return nil, err
	}

	if l.cfg.Files == nil {
		return nil, errs.New(errs.Denied, "attach-not-allowed", "external files cannot be attached on this node")
	}
	for attempt := 1; ; attempt++ {
		result, err := attach.Attach(ctx, l.cfg.Catalog, l.cfg.Files, req)
		if attempt == maxAttempts || !tableChanged(err) {
			return result, err
		}
	}
}
