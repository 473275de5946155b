package node

import (
	"context"

	"github.com/assaydb/assay/ingest"
	"github.com/assaydb/assay/ingest/rewrite"
	"github.com/assaydb/assay/ingest/txn"
	"github.com/assaydb/assay/planner"
	"github.com/assaydb/assay/planner/store"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/pieces"
	"github.com/assaydb/assay/storage/schema"
)

// writer routes SQL writes through ingest, so that their rows are accounted for like an upload's.
type writer struct {
	loader   *ingest.Loader
	rewriter *rewrite.Rewriter
	pieces   *pieces.Runner
}

// Writer returns the engine's write path.
func (n *Node) Writer() planner.Writer { return writer{n.loader, n.Rewriter(), n.pieces} }

func written(r *ingest.Receipt, err error) (*planner.Written, error) {
	if r == nil || err != nil {
		return nil, err
	}
	return &planner.Written{ID: r.DeliveryID, Rows: r.Accepted, Index: r.CatalogIndex}, nil
}

func (w writer) Repeated(ctx context.Context, table string, s *planner.Statement) (*planner.Written, error) {
	return written(w.rewriter.Repeated(ctx, table, (*rewrite.Statement)(s)))
}

func (w writer) Insert(ctx context.Context, in *planner.Insertion) (*planner.Written, error) {
	return written(w.rewriter.Insert(ctx, &rewrite.Insertion{
		Table:     in.Table,
		Expect:    in.Expect,
		Replaces:  in.Replaces,
		Rows:      in.Rows,
		Query:     in.Query,
		Listed:    in.Listed,
		Statement: rewrite.Statement(in.Statement),
	}))
}

func (w writer) Changed(s *planner.Statement) (*catalog.Change, error) {
	return w.rewriter.Changed((*rewrite.Statement)(s))
}

func (w writer) Change(ctx context.Context, a *planner.Alteration) (*catalog.Change, error) {
	out := &rewrite.Alteration{Table: a.Table, Kind: a.Kind, Rows: a.Rows, Statement: rewrite.Statement(a.Statement)}
	out.Query, out.Sets, out.SetsSubject = a.Query, a.Sets, a.SetsSubject
	out.Snapshot, out.ChangesKeys = a.Snapshot, a.ChangesKeys
	out.Renumbering, out.MixUp = a.Renumbering, a.MixUp
	for _, p := range a.Parts {
		out.Parts = append(out.Parts, rewrite.AlteredPart(p))
	}
	return w.rewriter.Change(ctx, out)
}

func (w writer) Refresh(ctx context.Context, cmd *catalog.RefreshSummary, parts *store.Parts) (uint64, error) {
	return w.rewriter.Refresh(ctx, cmd, parts)
}

func (w writer) Reattach(ctx context.Context, table string, dryRun bool) (*planner.Reattached, error) {
	if dryRun {
		_, err := w.loader.RefreshRequest(ctx, table)
		return nil, err
	}

	r, err := w.loader.Reattach(ctx, table, nil)
	if err != nil {
		return nil, err
	}
	out := &planner.Reattached{
		Version: r.Table.Held.Version, Files: int64(r.Files), Rows: r.Rows,
		Changed: !r.Unchanged, Index: r.CatalogIndex,
	}
	for _, warning := range r.Warnings {
		out.Warnings = append(out.Warnings, planner.Warning{Code: warning.Code, Message: warning.Message})
	}
	return out, nil
}

func (w writer) RefreshPeriods(ctx context.Context, cmd *catalog.RefreshSummary, q *pieces.Query) (uint64, error) {
	return w.rewriter.RefreshPeriods(ctx, cmd, q)
}

func (w writer) ApprovingReused() catalog.Writer {
	return w.loader.Committer().With(txn.Choices{ApproveReused: true})
}

func (w writer) PrepareSort(ctx context.Context, t *schema.Table, needsJob bool) (func() (schema.ID, error), error) {
	if !needsJob {
		return nil, w.rewriter.CheckSort(t)
	}
	spec, err := w.rewriter.SortSpec(ctx, t)
	return func() (schema.ID, error) {
		job, err := w.pieces.Start(ctx, spec, t.ID)
		return job.ID, err
	}, err
}
