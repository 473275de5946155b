package ingest

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/assaydb/assay/ingest/receipt"
	"github.com/assaydb/assay/ingest/stored"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/pieces"
	"github.com/assaydb/assay/storage"
	"github.com/assaydb/assay/storage/schema"
)

// version is the next version of a delivery, while it is written.
type version struct {
	of      *catalog.Delivery
	rewrite rewrite
	basis   catalog.Basis

	// The new rows come from one of these.
	query *pieces.Query
	rows  pieceRows

	shares  bool // it keeps segments of its original
	inParts bool // its receipt needs a piece of its own
	written
}

func (v *version) addTo(cmd *catalog.ChangeSegments) {
	v.basis.Cold = v.Cold
	cmd.Bases = append(cmd.Bases, v.basis)
	cmd.Rows.Rewrites = append(cmd.Rows.Rewrites, catalog.Rewrite{
		Original: v.of.ID, ID: v.ID, Deleted: v.rewrite.Change.Gone,
		ColumnBytes: v.ColumnBytes, Files: v.Files, Segments: v.Segments,
	})
}

// minCutBytes is the size below which the rows that a version replaces stay together.
const minCutBytes = 256 << 10

// writeVersions writes, seals and replicates the rows of versions, on the nodes that hold the segments which they
// replace. describeVersions completes them.
func (l *Loader) writeVersions(
	ctx context.Context, snap *catalog.Snapshot, t *schema.Table, versions []*version,
) error {
	replaced := make([][]schema.Segment, len(versions))
	var total int64
	for i, v := range versions {
		var shared []schema.Segment
		replaced[i], shared = v.basis.Split(snap.RowsOf(v.of.ID))
		v.shares = len(shared) > 0
		total += pieces.BytesOf(replaced[i])
	}

	size := l.cfg.Pieces.SizeFor(ctx, "rewrites", total)
	var all []pieces.Piece[writeTask]
	var owners []*version
	for i, v := range versions {
		for _, p := range l.cutVersion(ctx, snap, t, v, replaced[i], size) {
			if v.rows.open == nil {
				all, owners = append(all, p), append(owners, v)
				continue
			}
			out, err := l.writePiece(ctx, p.Input)
			if err != nil {
				return fmt.Errorf("rewrite delivery %s: %w", v.of.ID, err)
			}
			v.add(out)
		}
	}

	results := make([]written, len(all))
	err := l.steps.write.Each(ctx, "rewriting", all, func(i int, out written, err error) error {
		if results[i] = out; owners[i].query != nil {
			owners[i].query.Account(out.Reading)
		}
		return err
	})
	if err != nil {
		return err
	}
	for i, out := range results {
		owners[i].add(out)
	}
	return nil
}

func (l *Loader) cutVersion(
	ctx context.Context, snap *catalog.Snapshot, t *schema.Table, v *version, replaced []schema.Segment, size int64,
) (all []pieces.Piece[writeTask]) {
	batches := l.cfg.Pieces.Cut(snap, replaced, size)
	divisible := snap.Level() >= catalog.LevelKinds && (v.query != nil || v.rows.Retype != nil)
	whole := (pieces.Batch{Segments: replaced, Bytes: pieces.BytesOf(replaced)})
	if !divisible || whole.Bytes < minCutBytes {
		if len(batches) > 0 {
			whole.Near = batches[0].Near
		}
		batches = []pieces.Batch{whole}
	}
	shelved := stored.HasShelves(snap, v.of)
	if shelved {
		batches = byShelf(batches)
	}
	v.inParts = v.shares || len(batches) > 1 || shelved || t.HasKey()

	for _, b := range batches {
		task := writeTask{Table: catalog.TableText{Def: t}, Rows: v.rows, Rewrite: new(v.rewrite)}
		task.Rewrite.Cold = l.staysCold(snap, b.Segments...)
		if task.Erased = v.of.Patched; v.rewrite.Screens {
			task.Erased = max(task.Erased, snap.Records(catalog.ErasedKind).Version())
		}
		if len(b.Segments) > 0 {
			task.Shelf = b.Segments[0].Shelf()
		}
		part := pieces.Selection{Delivery: v.of.ID}
		if v.inParts {
			task.Into, part.Segments = pieces.Of(ctx).DeriveID(v.of.ID.String()), b.IDs()
		}

		p := pieces.Piece[writeTask]{Input: task, Bytes: b.Bytes, Near: b.Near}
		if v.query != nil {
			p.Prepare = planFor(v.query, part)
		} else if v.rows.Retype != nil {
			p.Input.Rows.Retype = new(*v.rows.Retype)
			p.Input.Rows.Retype.Segments = part.Segments
			p.Key = p.Input.Rows.Retype.key()
		}
		all = append(all, p)
	}
	return all
}

// byShelf divides batches so that each has the rows of one shelf.
func byShelf(batches []pieces.Batch) (all []pieces.Batch) {
	for _, b := range batches {
		var shelves [schema.NumShelves][]schema.Segment
		for _, s := range b.Segments {
			shelves[s.Shelf()] = append(shelves[s.Shelf()], s)
		}
		for _, segments := range shelves {
			if len(segments) > 0 {
				all = append(all, pieces.Batch{Segments: segments, Bytes: pieces.BytesOf(segments), Near: b.Near})
			}
		}
	}
	return all
}

func planFor(q *pieces.Query, part pieces.Selection) func(*writeTask) error {
	return func(task *writeTask) (err error) {
		task.Rows.Plan, err = q.Plan(part)
		return err
	}
}

// describeTask writes the receipt and the rejects of a version whose segments are written.
type describeTask struct {
	Table   catalog.TableText   `json:"table"`
	Rewrite rewrite             `json:"rewrite"`
	Into    schema.ID           `json:"into"`
	New     catalog.SegmentList `json:"new"`
	Shared  []schema.ID         `json:"shared"`
	Patched uint64              `json:"patched"`
}

func (l *Loader) describeVersions(ctx context.Context, t *schema.Table, versions []*version) error {
	versions = slices.DeleteFunc(slices.Clone(versions), func(v *version) bool { return !v.inParts })
	all := make([]pieces.Piece[describeTask], len(versions))
	for i, v := range versions {
		_, shared := v.basis.Split(l.cfg.Catalog.Snapshot().RowsOf(v.of.ID))
		all[i].Near = v.of.ID
		all[i].Input = describeTask{
			Table: catalog.TableText{Def: t}, Rewrite: v.rewrite, Into: v.ID, Patched: v.of.Patched,
			New: v.Segments, Shared: pieces.Batch{Segments: shared}.IDs(),
		}
	}
	return l.steps.describe.Each(ctx, "writing receipts", all, func(i int, out written, err error) error {
		versions[i].add(out)
		return err
	})
}

func (l *Loader) describeVersion(ctx context.Context, task describeTask) (out written, _ error) {
	t, rw := task.Table.Def, &task.Rewrite
	old, err := stored.Find(l.cfg.Catalog.Snapshot(), rw.Delivery)
	if err != nil {
		return out, err
	}
	original, err := l.receipts().ReadOrSummary(ctx, old)
	if err != nil {
		return out, err
	}
	shared, err := l.selectRows(old.ID, task.Shared)
	if err != nil {
		return out, err
	}
	ld, err := l.newVersion(t, old, rw)
	if err != nil {
		return out, err
	}

	ld.id = task.Into
	r, sizes, err := ld.loader.receipts().Measure(ctx, ld.identity(), t, append(shared, task.New...))
	if err != nil {
		return out, err
	}
	if len(shared) > 0 {
		r.Segments = nil // see followSegments
	}
	r.KeepCodes(original)
	rw.describe(r, original, old, t)

	sealed, err := ld.join(ctx, task.Into, t, nil, func(draft *storage.Draft) error {
		return cmp.Or(draft.File(receipt.FileName, r.Encode), l.copyRejects(ctx, old, draft))
	})
	if err != nil {
		return out, err
	}
	sealed.ColumnBytes = sizes
	return writtenOf(t, sealed), ld.stageFinal(ctx, rw.Change.Kind, sealed)
}

// selectRows returns some of the segments that have a delivery's rows now.
func (l *Loader) selectRows(delivery schema.ID, ids []schema.ID) ([]schema.Segment, error) {
	found := slices.DeleteFunc(l.cfg.Catalog.Snapshot().RowsOf(delivery), func(s schema.Segment) bool {
		return !slices.Contains(ids, s.ID)
	})
	if len(found) < len(ids) {
		return nil, catalog.ErrSegmentsChanged(delivery)
	}
	return found, nil
}
