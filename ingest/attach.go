package ingest

import (
	"cmp"
	"context"

	"github.com/assaydb/assay/ingest/attach"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/errs"
)

// Attach creates a table over external Parquet files, or replaces its files and options. See attach.Attach.
func (l *Loader) Attach(ctx context.Context, req *attach.Request) (*attach.Result, error) {
	if err := l.checkAttach(ctx, req.Table); err != nil {
		return nil, err
	}
	return l.attach(ctx, func() (*attach.Request, error) { return req, nil })
}

// Reattach refreshes an attached table from its location, with the options that it has. cond may be nil.
func (l *Loader) Reattach(ctx context.Context, table string, cond *catalog.Condition) (*attach.Result, error) {
	return l.attach(ctx, func() (*attach.Request, error) {
		req, err := l.RefreshRequest(ctx, table)
		if err != nil {
			return nil, err
		}
		req.If = cond
		return req, nil
	})
}

// RefreshRequest returns what Reattach would attach, if the caller may do that.
func (l *Loader) RefreshRequest(ctx context.Context, table string) (*attach.Request, error) {
	if err := l.checkAttach(ctx, table); err != nil {
		return nil, err
	}

	caller := l.writer.Caller(ctx)
	t, err := caller.Table(table)
	if err != nil {
		return nil, err
	}
	if !t.IsAttached() {
		return nil, errs.New(errs.Meaning, "not-attached", "%q is not an attached table", t.Name)
	}

	// The location was allowed when it was chosen, but may since have come to hold another table's files.
	return attach.RefreshOf(t), caller.ImportFrom(t.Attached.Location, nil)
}

func (l *Loader) checkAttach(ctx context.Context, table string) error {
	caller := l.writer.Caller(ctx)
	if err := cmp.Or(caller.Import(), caller.Define(table)); err != nil {
		return err
	}
	if l.cfg.Files == nil {
		return errs.New(errs.Denied, "attach-not-allowed", "external files cannot be attached on this node")
	}
	return nil
}

func (l *Loader) attach(ctx context.Context, request func() (*attach.Request, error)) (*attach.Result, error) {
	for attempt := 1; ; attempt++ {
		req, err := request()
		if err != nil {
			return nil, err
		}
		result, err := attach.Attach(ctx, l.committer, l.cfg.Files, req)
		if attempt == maxAttempts || !tableChanged(err) {
			return result, err
		}
	}
}
