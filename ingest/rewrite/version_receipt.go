package rewrite

import (
	"cmp"
	"context"
	"slices"

	"github.com/assaydb/assay/ingest/receipt"
	"github.com/assaydb/assay/ingest/reject"
	"github.com/assaydb/assay/ingest/stored"
	"github.com/assaydb/assay/ingest/write"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/pieces"
	"github.com/assaydb/assay/storage/schema"
)

// describeTask writes the receipt and the rejects of a version whose segments are written.
type describeTask struct {
	Table   catalog.TableText   `json:"table"`
	Version versionSpec         `json:"rewrite"`
	Into    schema.ID           `json:"into"`
	New     catalog.SegmentList `json:"new"`
	Shared  []schema.ID         `json:"shared"`
	Patched uint64              `json:"patched"`
}

// describeVersions adds the receipt and the rejects to each version.
func (rw *Rewriter) describeVersions(ctx context.Context, t *schema.Table, versions []*version) error {
	all := make([]pieces.Piece[describeTask], len(versions))
	for i, v := range versions {
		_, shared := v.basis.Split(rw.writer.Snapshot().RowsOf(v.of.ID))
		all[i].Near = v.of.ID
		all[i].Input = describeTask{
			Table: catalog.TableText{Def: t}, Version: v.spec, Into: v.ID, Patched: v.of.Patched,
			New: v.Segments, Shared: pieces.Batch{Segments: shared}.IDs(),
		}
	}
	return rw.steps.describe.Each(ctx, "writing receipts", all, func(i int, out write.Output, err error) error {
		versions[i].Add(out)
		return err
	})
}

func (rw *Rewriter) describeVersion(ctx context.Context, task describeTask) (out write.Output, _ error) {
	t, spec := task.Table.Def, &task.Version
	old, err := stored.Find(rw.writer.Snapshot(), spec.Delivery)
	if err != nil {
		return out, err
	}
	original, err := rw.writer.Receipts().ReadOrSummary(ctx, old)
	if err != nil {
		return out, err
	}
	shared, err := rw.selectRows(old.ID, task.Shared)
	if err != nil {
		return out, err
	}

	r, sizes, err := rw.writer.Receipts().Measure(ctx, &catalog.Delivery{ID: task.Into}, t, append(shared, task.New...))
	if err != nil {
		return out, err
	}
	if len(shared) > 0 {
		r.Segments = nil // a reader takes them from the catalog; see Receipt.FollowSegments
	}
	r.KeepCodes(original)
	spec.describe(r, original, old, t)

	sealed, err := rw.writer.AddFiles(ctx, spec.files(t, old, task.Into), func(draft *write.Draft) error {
		return cmp.Or(draft.Files.File(receipt.FileName, r.Encode), rw.copyRejects(ctx, old, draft))
	})
	if err != nil {
		return out, err
	}
	sealed.ColumnBytes = sizes
	return write.OutputOf(t, sealed), nil
}

// describe turns r, the receipt of the new rows, into the receipt of the next version of old.
func (s *versionSpec) describe(r, original *receipt.Receipt, old *catalog.Delivery, table *schema.Table) {
	s.Change.At = r.LoadedAt
	r.Inherit(original, s.Change)
	if original.Record != nil {
		r.Record = new(original.RecordFor(old, table)) // its columns may have been renamed
	}
	for name, form := range s.Forms {
		r.Columns[table.Column(name)].Form = form
	}
}

// copyRejects copies a delivery's rejects file into the draft of its new version.
func (rw *Rewriter) copyRejects(ctx context.Context, old *catalog.Delivery, draft *write.Draft) error {
	if old.Rejected == 0 {
		return nil
	}
	return rw.writer.Receipts().CopyFile(ctx, old, reject.FileName, draft.Files)
}

// selectRows returns the given segments of a delivery, or fails if one of them no longer holds its rows.
func (rw *Rewriter) selectRows(delivery schema.ID, ids []schema.ID) ([]schema.Segment, error) {
	found := slices.DeleteFunc(rw.writer.Snapshot().RowsOf(delivery), func(s schema.Segment) bool {
		return !slices.Contains(ids, s.ID)
	})
	if len(found) < len(ids) {
		return nil, catalog.ErrSegmentsChanged(delivery)
	}
	return found, nil
}
