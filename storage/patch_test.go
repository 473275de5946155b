package storage_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/RoaringBitmap/roaring/v2"
	"github.com/parquet-go/parquet-go"
	"pgregory.net/rapid"

	"github.com/assaydb/assay/storage"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/scan"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/segment"
	"github.com/assaydb/assay/storage/storagetest"
)

const (
	patchGroupRows = 64
	commentAt      = 4
)

var firstHospital = []schema.Value{schema.TextValue("H1")}

// patchRig writes uncompressed segments of small row groups, whose comments identify patients.
type patchRig struct {
	t     *testing.T
	store *storage.Store
	table *schema.Table
}

func newPatchRig(t *testing.T, cfg storage.Config) *patchRig {
	cfg.RowGroupRows, cfg.PageRows = patchGroupRows, 16
	r := &patchRig{t: t, store: open(t, cfg), table: storagetest.Table()}
	r.table.Codec, r.table.Subject.Column = schema.CodecNone, r.table.Columns[commentAt].ID
	return r
}

func check[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func (r *patchRig) seal(fill func(context.Context, *storage.Draft) error) (*storage.Sealed, error) {
	ctx := r.t.Context()
	d, err := r.store.Begin(ctx, schema.NewID(), r.table, storage.DraftOptions{Source: "H1"})
	if err != nil {
		return nil, err
	}
	defer d.Abort()
	if err := fill(ctx, d); err != nil {
		return nil, err
	}
	return d.Seal(ctx)
}

func (r *patchRig) write(rows [][]schema.Value) *storage.Sealed {
	return check(r.seal(func(ctx context.Context, d *storage.Draft) error {
		return d.Write(ctx, firstHospital, storagetest.Source(batchOf(rows)))
	}))
}

func (r *patchRig) patch(p *storage.Patch) (*storage.Sealed, error) {
	return r.seal(func(ctx context.Context, d *storage.Draft) error { return d.Patch(ctx, p) })
}

func batchOf(rows [][]schema.Value) *batch.Batch {
	b := &batch.Batch{Len: len(rows)}
	for i, first := range rows[0] {
		column := batch.NewBuilder(first.Type, len(rows))
		for _, row := range rows {
			column.Value(row[i])
		}
		b.Cols = append(b.Cols, column.Finish())
	}
	return b
}

func valuesOf(b *batch.Batch) [][]schema.Value {
	rows := make([][]schema.Value, b.Len)
	for i := range rows {
		for _, v := range b.Cols {
			rows[i] = append(rows[i], v.Value(i))
		}
	}
	return rows
}

// read returns the rows of a delivery as text, in their stored order.
func (r *patchRig) read(got *storage.Sealed) (rows []string) {
	req := &scan.Request{Table: r.table, Segments: got.Segments, Output: len(r.table.Columns)}
	for _, c := range r.table.Columns {
		req.Columns = append(req.Columns, c.ID)
	}
	s := check(r.store.Scan(r.t.Context(), req))
	defer s.Close()
	reader := s.Reader()
	for b := check(reader.Next(r.t.Context())); b != nil; b = check(reader.Next(r.t.Context())) {
		for _, row := range valuesOf(b.Compact()) {
			rows = append(rows, fmt.Sprint(row))
		}
	}
	return rows
}

// statistics returns the hash and the number of NULLs of each column.
func (r *patchRig) statistics(got *storage.Sealed) (text string) {
	for _, c := range check(r.store.Stats(r.t.Context(), &got.Segments[0])).Segments[0].Info.Columns {
		text += fmt.Sprintln(c.Column, c.Hash, c.Nulls)
	}
	return text
}

// somePositions draws single rows and ranges, so that some row groups are untouched and others are covered.
func somePositions(t *rapid.T, rows int, label string) *roaring.Bitmap {
	positions := roaring.New()
	for range rapid.IntRange(0, 3).Draw(t, label) {
		first := rapid.IntRange(0, rows-1).Draw(t, "first")
		n := rapid.SampledFrom([]int{1, 1, 5, 2 * patchGroupRows}).Draw(t, "rows")
		positions.AddRange(uint64(first), uint64(min(first+n, rows)))
	}
	return positions
}

func TestPatchedSegmentsEqualRewrittenOnes(t *testing.T) {
	r := newPatchRig(t, storage.Config{})
	rapid.Check(t, func(rt *rapid.T) {
		n := rapid.IntRange(1, 5*patchGroupRows).Draw(rt, "rows")
		rows, others := valuesOf(storagetest.Rows("H1", 0, n)), valuesOf(storagetest.Rows("H1", 1003, n))
		removed, set := somePositions(rt, n, "removed"), somePositions(rt, n, "set")
		p := &storage.Patch{
			Copies:  []storage.Copy{storage.CopyWithout(r.write(rows).Segments[0], removed)},
			Columns: rapid.SliceOfNDistinct(rapid.IntRange(2, commentAt), 1, 3, rapid.ID).Draw(rt, "columns"),
		}

		var cells, want [][]schema.Value
		for i, row := range rows {
			if set.ContainsInt(i) {
				var changed []schema.Value
				for _, at := range p.Columns {
					row[at], changed = others[i][at], append(changed, others[i][at])
				}
				cells = append(cells, append(changed, schema.IntValue(schema.TypeInt64, int64(i))))
			}
			if !removed.ContainsInt(i) {
				want = append(want, row)
			}
		}
		var batches []*batch.Batch
		for part := range slices.Chunk(cells, rapid.IntRange(1, 100).Draw(rt, "batch")) {
			batches = append(batches, batchOf(part))
		}
		p.Cells = storagetest.Source(batches...)

		patched := check(r.patch(p))
		if patched.Rows != int64(len(want)) {
			rt.Fatalf("%d rows, want %d", patched.Rows, len(want))
		}
		if len(want) == 0 {
			return
		}
		rewritten := r.write(want)
		if got, want := r.read(patched), r.read(rewritten); !slices.Equal(got, want) {
			rt.Fatalf("the rows are\n%v\nwant\n%v", got, want)
		}
		if got, want := r.statistics(patched), r.statistics(rewritten); got != want {
			rt.Fatalf("the statistics are\n%v\nwant\n%v", got, want)
		}
		if got, want := patched.Segments[0].Bounds, rewritten.Segments[0].Bounds; fmt.Sprint(got) != fmt.Sprint(want) {
			rt.Fatalf("the bounds are\n%v\nwant\n%v", got, want)
		}
		verifyAll(t, r.store, patched, "patched")
		for i, row := range check(parquet.ReadFile[struct {
			Comment string `parquet:"comment,optional"`
		}](r.store.SegmentPath(&patched.Segments[0]))) {
			if row.Comment != want[i][commentAt].S {
				rt.Fatalf("parquet-go reads %q in row %d", row.Comment, i)
			}
		}
	})
}

func TestPatchKeepsNoTraceOfRemovedRows(t *testing.T) {
	r := newPatchRig(t, storage.Config{})
	rows := valuesOf(storagetest.Rows("H1", 0, 4*patchGroupRows))
	// The patients are the least, the greatest and a frequent value, so that each kind of statistic has one.
	erased := map[string][]uint32{"AAA-erased": {3}, "zzz-erased": {70}, "erased often": {71, 72, 73, 74, 75, 200}}
	removed := roaring.New()
	for patient, positions := range erased {
		removed.AddMany(positions)
		for _, at := range positions {
			rows[at][commentAt] = schema.TextValue(patient)
		}
	}
	original := r.write(rows)
	copies := []storage.Copy{storage.CopyWithout(original.Segments[0], removed)}
	patched := check(r.patch(&storage.Patch{Copies: copies}))

	for got, want := range map[*storage.Sealed]bool{original: true, patched: false} {
		seg := &got.Segments[0]
		stats := check(r.store.Stats(t.Context(), seg))
		stored := fmt.Sprintf("%s %+v %+v", read(t, r.store.SegmentPath(seg)), seg, stats)
		if strings.Contains(stored, "erased") != want {
			t.Errorf("a patient is stored: %v", !want)
		}
		file, release, err := r.store.OpenSegment(t.Context(), seg)
		if err != nil {
			t.Fatal(err)
		}
		for patient := range maps.Keys(erased) {
			if check(file.MayHoldSubjects(t.Context(), []uint64{segment.ProbeOf(schema.TextValue(patient))})) != want {
				t.Errorf("the filter admits %s: %v", patient, !want)
			}
		}
		release()
	}

	// The third row group had none of the patients.
	file, release, err := r.store.OpenSegment(t.Context(), &original.Segments[0])
	if err != nil {
		t.Fatal(err)
	}
	defer release()
	offset, size := file.ChunkRange(2, 3)
	chunk := read(t, r.store.SegmentPath(&original.Segments[0]))[offset:][:size]
	if size == 0 || !bytes.Contains(read(t, r.store.SegmentPath(&patched.Segments[0])), chunk) {
		t.Error("an untouched chunk has changed")
	}
}

// Each call to the file system fails once, by a full disk or a power cut. The original must stay, and the patch too if
// it was acknowledged.
func TestPatchFailsAtEveryCall(t *testing.T) {
	for _, failure := range []error{syscall.ENOSPC, storagetest.ErrPower} {
		for n, calls := 1, 1; n <= calls+1; n++ {
			disk := storagetest.NewDisk("/data")
			r := newPatchRig(t, storage.Config{Dir: "/data", FS: disk})
			original := r.write(valuesOf(storagetest.Rows("H1", 0, 2*patchGroupRows)))
			isCut := errors.Is(failure, storagetest.ErrPower)
			disk.FailAt(n, failure, isCut)
			copies := []storage.Copy{storage.CopyWithout(original.Segments[0], roaring.BitmapOf(5))}
			patched, err := r.patch(&storage.Patch{Copies: copies})
			calls = disk.Calls()

			when := fmt.Sprintf("%v at call %d", failure, n)
			if errs.Is(err, errs.Internal) && strings.Contains(err.Error(), "BUG") || err != nil && n > calls {
				t.Fatalf("%s: %v", when, err)
			}
			after := open(t, storage.Config{Dir: "/data", FS: disk.PowerCut(uint64(n))})
			if verifyAll(t, after, original, when); err == nil {
				verifyAll(t, after, patched, when)
			}
		}
	}
}
