package covering

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/catalog/catalogtest"
	"github.com/assaydb/assay/storage"
	"github.com/assaydb/assay/storage/schema"
)

// history is a catalog with one table, whose deliveries have records but no files.
type history struct {
	*testing.T
	log   *catalogtest.Log
	table *schema.Table
}

func newHistory(t *testing.T) *history {
	h := &history{T: t, log: catalogtest.New()}
	_, err := h.log.Propose(t.Context(), &catalog.PutTable{Table: schema.Table{
		Name: "labs", Codec: schema.CodecZstd, Columns: []schema.Column{{ID: 1, Name: "test", Type: schema.TypeVarchar}},
		SortBy: []uint32{1}, NextColumn: 2,
	}})
	if err != nil {
		t.Fatal(err)
	}
	h.table, _ = h.log.Snapshot().Table("labs")
	return h
}

func (h *history) load(source, month int, rows int64) schema.ID {
	id := schema.NewID()
	sealed := &storage.Sealed{Delivery: id, Rows: rows, Bytes: rows, Segments: []schema.Segment{
		{ID: schema.NewID(), Table: h.table.ID, Delivery: id, Rows: rows, Bytes: rows},
	}}
	_, err := h.log.Commit(h.Context(), h.table, fmt.Sprint("H", source), fmt.Sprintf("2025-%02d", month), sealed)
	if err != nil {
		h.Fatal(err)
	}
	return id
}

// runJob returns the view after its next job, and the rows that the job has written.
func runJob(v *view) (*view, int64) {
	j := nextJob(v, func(*file) bool { return false })
	if j == nil {
		return v, 0
	}
	f := &file{
		ID: schema.NewID(), Table: v.table.ID, Layout: v.layout, Epoch: v.snap.Epoch(), Index: v.snap.Index(),
		Rows: j.rows, Parts: j.parts,
	}
	return v.withFiles(func(f *file) bool { return slices.Contains(j.merged, f) }, []*file{f}), j.rows
}

// readThrough returns the rows of each delivery that a scan finds in the files and in the other segments.
func readThrough(v *view, snap *catalog.Snapshot) map[schema.ID]int64 {
	segments := slices.Collect(v.OtherSegments(snap, v.table.ID, func(*catalog.GroupStats) bool { return true }))
	for _, f := range v.Files {
		segments = append(segments, f.Segment)
	}
	return liveRows(segments)
}

func liveRows(segments []*schema.Segment) map[schema.ID]int64 {
	rows := map[schema.ID]int64{}
	for _, seg := range segments {
		for _, p := range seg.Parts {
			if p.Live {
				rows[p.Delivery] += p.Rows
			}
		}
	}
	return rows
}

func TestIndexViewHasEachLiveRowOnceInEverySnapshot(t *testing.T) {
	for seed := range uint64(10) {
		h, rng := newHistory(t), rand.New(rand.NewPCG(seed, 1))
		v := newView(h.log.Snapshot(), h.table)
		var snapshots []*catalog.Snapshot
		var views []*view
		var latest schema.ID
		for range 200 {
			switch rng.IntN(8) {
			case 0:
				_, _ = h.log.Propose(t.Context(), &catalog.RevertDelivery{Delivery: latest}) // it may be reverted already
			case 1:
				v, _ = runJob(v.at(h.log.Snapshot()))
			default:
				latest = h.load(rng.IntN(25), 1+rng.IntN(2), 1+rng.Int64N(55_000))
			}
			snapshots, views = append(snapshots, h.log.Snapshot()), append(views, v)

			snap := snapshots[rng.IntN(len(snapshots))]
			if rng.IntN(2) == 0 {
				snap, _ = h.log.Snapshot().At(snap.Index())
			}
			seen := views[rng.IntN(len(views))].at(snap)
			if seen == nil || !maps.Equal(readThrough(seen, snap), liveRows(slices.Collect(snap.Segments(h.table.ID)))) {
				t.Fatalf("seed %d: a view has other rows than the catalog at %d", seed, snap.Index())
			}
		}
		if len(v.files) == 0 {
			t.Errorf("seed %d has built no index", seed)
		}
	}
}

func TestIndexOfYearsHasFewFilesAndRewritesLittle(t *testing.T) {
	const hospitals, months, rows = 50, 12, 30_000
	h := newHistory(t)
	v := newView(h.log.Snapshot(), h.table)
	var written int64
	for month := range months {
		for source := range hospitals {
			h.load(source, 1+month, rows)
			next, more := runJob(v.at(h.log.Snapshot()))
			if v, written = next, written+more; len(v.files) > 10 {
				t.Fatalf("the index has %d files", len(v.files))
			}
		}
	}
	if times := written / (hospitals * months * rows); times > 8 || len(v.Others) > 0 {
		t.Errorf("each row was written %d times, and %d deliveries are left", times, len(v.Others))
	}
}
