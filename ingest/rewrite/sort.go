package rewrite

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"

	"github.com/assaydb/assay/ingest/extsort"
	"github.com/assaydb/assay/ingest/sink"
	"github.com/assaydb/assay/raft/access/permit"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/pieces"
	"github.com/assaydb/assay/storage"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/bytesize"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// A new sort key applies to later loads. The job here patches the earlier segments one by one. Each keeps its rows and
// its place in the catalog, so keys, reverts, receipts and erasures see no difference.

// Sorted is the result of a job that sorts a table's segments.
type Sorted struct {
	Rewritten int `json:"rewritten"` // since the job last began
}

// CheckSort refuses to sort the stored segments by the key of t, which may be a definition that is not committed yet.
func (rw *Rewriter) CheckSort(t *schema.Table) error {
	if err := cmp.Or(t.CheckNotAttached("they cannot be sorted"), catalog.CheckNotSummary(t)); err != nil {
		return err
	}
	if len(t.SortBy) == 0 {
		return errs.New(errs.Meaning, "bad-sort-key", "table %q has no sort key", t.Name).
			WithHint("run ALTER TABLE ... ORDER BY (column, ...)")
	}
	if t.Protected && slices.ContainsFunc(t.SortBy, t.Identifies) {
		return errs.New(errs.Meaning, "bad-sort-key",
			"sorted by its subject, table %q would show readers of pseudonyms the order of the patients' numbers",
			t.Name).WithHint("sort by the test and the time; each segment has a filter that finds a patient")
	}
	return rw.checkRoomToSort(t)
}

// maxReplacedBytes allows for the old files that a node keeps for a few minutes after they were replaced.
const maxReplacedBytes = 16 << 30

// checkRoomToSort checks this node's disk. Sorting by test parts the rows of a sample, which repeat their patient and
// time, so a segment may grow to two and a half times its size.
func (rw *Rewriter) checkRoomToSort(t *schema.Table) error {
	if rw.cfg.Disk == nil {
		return nil
	}
	var unsorted int64
	for seg := range rw.writer.Snapshot().Segments(t.ID) {
		if catalog.PredatesSortKey(t, seg) && rw.cfg.Disk.HasReplica(storage.SegmentReplica(seg)) {
			unsorted += seg.Bytes
		}
	}

	growth := unsorted * 3 / 2
	needed := growth + min(unsorted, maxReplacedBytes)
	if spare, known := rw.cfg.Disk.SpareBytes(); known && needed > max(spare, 0) {
		return errs.New(errs.DiskFull, "disk-full", "sorting table %q may need %s on node %s, which has %s to spare",
			t.Name, bytesize.Format(needed), rw.cfg.Pieces.Self(), bytesize.Format(max(spare, 0))).
			WithHint("free space, enlarge the disks or let old periods go cold")
	}
	return nil
}

// checkRoomOnAllNodes has each live node that stores segments check its own disk.
func (rw *Rewriter) checkRoomOnAllNodes(ctx context.Context, t *schema.Table) error {
	var checks []pieces.Piece[catalog.TableText]
	for _, node := range rw.cfg.Pieces.Workers() {
		checks = append(checks, pieces.Piece[catalog.TableText]{
			Input: catalog.TableText{Def: t}, Key: node, Node: node, Fresh: true,
		})
	}
	return rw.steps.sortRoom.Each(ctx, "checking free space", checks, func(_ int, _ struct{}, err error) error {
		if errs.Is(err, errs.Unavailable) { // a node that has just failed gets no new segments
			return nil
		}
		return err
	})
}

func (rw *Rewriter) sortRoomPiece(_ context.Context, t catalog.TableText) (struct{}, error) {
	return struct{}{}, rw.checkRoomToSort(t.Def)
}

// SortSpec returns the job that sorts a table's segments, whose input is the table's ID. The caller must manage t.
func (rw *Rewriter) SortSpec(ctx context.Context, t *schema.Table) (pieces.Spec, error) {
	spec := pieces.Spec{
		Kind: SortJob, Subject: map[string]string{"table": t.Name}, Key: fmt.Sprint(SortJob, t.ID),
		Owner: permit.OwnerOf(ctx),
	}
	return spec, rw.CheckSort(t)
}

func (rw *Rewriter) driveSort(ctx context.Context, input json.RawMessage) (any, error) {
	table, err := claimForPatches(ctx, input)
	if err != nil {
		return nil, err
	}

	// The first pass looks into every segment. A revert may bring an unsorted one back meanwhile, and the key may
	// change again, so passes follow until nothing is left.
	var out Sorted
	var checkedKey []uint32
	for pass := 1; ; pass++ {
		snap := rw.writer.Snapshot()
		t, ok := snap.TableByID(table)
		if !ok {
			return out, errs.New(errs.NotFound, "unknown-table", "the table was dropped")
		}
		var segments []schema.Segment
		for seg := range snap.Segments(table) {
			if !slices.Equal(t.SortBy, checkedKey) || catalog.PredatesSortKey(t, seg) {
				segments = append(segments, *seg)
			}
		}
		if len(segments) == 0 || len(t.SortBy) == 0 {
			return out, nil
		}

		rewritten, err := rw.sortSegments(ctx, t, segments)
		out.Rewritten += rewritten
		if err == nil {
			checkedKey = t.SortBy
		} else if !errs.Is(err, errs.Conflict) {
			return out, err
		}
		if pass == maxSortPasses {
			return out, err
		}
	}
}

// claimForPatches claims the table whose ID is the input of a job.
func claimForPatches(ctx context.Context, input json.RawMessage) (table uint32, _ error) {
	if err := json.Unmarshal(input, &table); err != nil {
		return 0, err
	}
	return table, pieces.Of(ctx).Claim(func(c *catalog.Claim) { c.Table, c.Patches = table, true })
}

// maxSortPasses ends a job that other changes keep overtaking. What it leaves shows in the table's sort status.
const maxSortPasses = 32

func (rw *Rewriter) sortSegments(ctx context.Context, t *schema.Table, segments []schema.Segment) (int, error) {
	if err := rw.CheckSort(t); err != nil {
		return 0, err
	}
	if err := rw.checkRoomOnAllNodes(ctx, t); err != nil {
		return 0, err
	}
	purpose := NewPatching(nil, "", t)
	purpose.Sorts = true
	return rw.patchAndSettle(ctx, purpose, segments)
}

// patchAndSettle patches segments and then their side files. A damaged segment fails it only at the end.
func (rw *Rewriter) patchAndSettle(ctx context.Context, purpose Patching, segments []schema.Segment) (int, error) {
	rewritten, damaged, err := rw.PatchSegments(ctx, purpose, segments)
	if err == nil {
		err = rw.PatchSideFiles(ctx, purpose, Unsettled(rw.writer.Snapshot(), purpose.Definitions[0].Def.ID))
	}
	return rewritten, cmp.Or(err, cmp.Or(slices.Collect(maps.Values(damaged))...))
}

// withSortKeyOf gives the result of tableAsStored the table's whole sort key. A column that the file lacks is NULL.
func withSortKeyOf(current, asStored *schema.Table) *schema.Table {
	t := *asStored
	t.SortBy = current.SortBy
	for _, id := range t.SortBy {
		if t.ColumnByID(id) < 0 {
			t.Columns = append(slices.Clip(t.Columns), current.Columns[current.ColumnByID(id)])
		}
	}
	return &t
}

// isSorted reports whether the rows of a segment are in the order of the sort key. It reads only the key's columns, and
// sorts them with each row's position in place of its line. The sort is stable, so it moves no row of a sorted segment.
func (rw *Rewriter) isSorted(ctx context.Context, t *schema.Table, seg schema.Segment) (sorted bool, _ error) {
	keys := &schema.Table{ID: t.ID, Name: t.Name, SortBy: t.SortBy}
	for _, id := range t.SortBy {
		keys.Columns = append(keys.Columns, t.Columns[t.ColumnByID(id)])
	}

	checkPositions := func(rows storage.Stream) error {
		for next := int64(0); ; {
			b, err := rows(ctx)
			if b == nil || err != nil {
				sorted = err == nil
				return err
			}
			for _, position := range b.Cols[len(b.Cols)-1].Flatten().I[:b.Len] {
				if position != next {
					return nil
				}
				next++
			}
		}
	}
	columns := slices.Concat(t.SortBy, []uint32{schema.VirtualDeliveryID, schema.RowPositionID})
	err := rw.writer.Rows().Stream(ctx, keys, columns, []schema.Segment{seg}, func(rows storage.Stream) error {
		return sink.SortStored(ctx, rw.writer.Sort, keys, copied(rows), checkPositions)
	})
	return sorted, err
}

// copied lets a consumer retain the batches of a scan.
func copied(rows storage.Stream) storage.Stream {
	var copier extsort.Copier
	return func(ctx context.Context) (*batch.Batch, error) {
		b, err := rows(ctx)
		if b == nil || err != nil {
			return nil, err
		}
		return copier.Batch(b), nil
	}
}
