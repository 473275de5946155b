package scan_test

import (
	"bytes"
	"context"
	"errors"
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/prefetch"
	"github.com/assaydb/assay/storage/scan"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/segment"
)

const (
	roundTrip                   = 30 * time.Millisecond
	distantFiles, distantGroups = 24, 4
	distantRows                 = 8000 // per row group, in 8 pages
)

// distantTable is a table whose every read takes a round trip on the clock of a synctest bubble. Column id counts the
// rows; a and b are scattered.
type distantTable struct {
	table    *schema.Table
	segments []schema.Segment
	files    map[schema.ID][]byte
	pool     *prefetch.Pool
	fetched  atomic.Int64 // bytes, apart from opening
	open     atomic.Int64
}

func newDistantTable(t *testing.T) *distantTable {
	// No codec: zstd pools channels, which must not pass from one bubble to the next.
	table := &schema.Table{ID: 3, Name: "far", Version: 1, Codec: schema.CodecNone}
	d := &distantTable{files: map[schema.ID][]byte{}, table: table}
	for i, name := range []string{"id", "a", "b"} {
		d.table.Columns = append(d.table.Columns, schema.Column{ID: uint32(i + 1), Name: name, Type: schema.TypeInt64})
	}

	const rows = distantGroups * distantRows
	for file := range distantFiles {
		b, id := &batch.Batch{Len: rows}, schema.ID{byte(file + 1)}
		for _, factor := range []int64{1, 0x1e3779b97f4a7c15, 0x3c6ef372fe94f82b} {
			v := &batch.Vector{Type: schema.TypeInt64, Len: rows}
			for row := range rows {
				x := int64(file*rows+row) * factor
				v.I = append(v.I, x^x>>29)
			}
			b.Cols = append(b.Cols, v)
		}

		var buf bytes.Buffer
		w := segment.NewWriter(&buf, segment.Options{Table: d.table, ID: id, RowGroupRows: distantRows, PageRows: 1000})
		written := w.Write(b)
		info, err := w.Close()
		if err := errors.Join(written, err); err != nil {
			t.Fatal(err)
		}
		d.files[id] = buf.Bytes()
		d.segments = append(d.segments, schema.Segment{ID: id, Table: d.table.ID, Rows: info.Rows, Bytes: info.Bytes})
	}
	return d
}

func (d *distantTable) OpenSegment(ctx context.Context, s *schema.Segment) (*segment.File, func(), error) {
	data, opened := d.files[s.ID], false
	if data == nil {
		return nil, nil, errors.New("the file is gone")
	}
	object := &prefetch.Object{Pool: d.pool, Fetch: func(ctx context.Context, p []byte, offset int64) (int, error) {
		select {
		case <-time.After(roundTrip):
		case <-ctx.Done():
			return 0, ctx.Err()
		}
		if opened {
			d.fetched.Add(int64(len(p)))
		}
		return bytes.NewReader(data).ReadAt(p, offset)
	}}

	f, err := segment.Open(ctx, object, int64(len(data)), s.ID.String())
	if opened = true; err != nil {
		return nil, nil, err
	}
	d.open.Add(1)
	return f, func() { d.open.Add(-1) }, nil
}

// distantScan is the outcome of reading with one reader.
type distantScan struct {
	ids        []int64
	stats      scan.Stats
	roundTrips int
	fetched    int64
	err        error
}

func (d *distantTable) scan(t *testing.T, filter expr.Expr, limit int, opt scan.Options) (out distantScan) {
	synctest.Test(t, func(t *testing.T) {
		d.pool = prefetch.NewPool(64 << 20)
		d.fetched.Store(0)
		sc, err := scan.New(d, &scan.Request{
			Table: d.table, Columns: []uint32{1, 2, 3}, Output: 3, Filter: filter, Segments: d.segments,
			Limited: limit < distantRows,
		}, opt)
		if err != nil {
			t.Fatal(err)
		}

		begin, r := time.Now(), sc.Reader()
		for len(out.ids) < limit {
			var b *batch.Batch
			if b, out.err = r.Next(t.Context()); b == nil {
				break
			}
			out.ids = append(out.ids, b.Compact().Cols[0].Flatten().I[:b.NumSelected()]...)
		}
		out.roundTrips = int(time.Since(begin) / roundTrip)
		if err := sc.Close(); err != nil || d.open.Load() != 0 {
			t.Fatalf("%d files are still open: %v", d.open.Load(), err)
		}
		out.stats, out.fetched = sc.Stats(), d.fetched.Load()
	})
	return out
}

func TestReadAhead(t *testing.T) {
	const all = distantFiles * distantGroups * distantRows
	d := newDistantTable(t)
	both := func(t *testing.T, filter expr.Expr, limit int) (ahead, onDemand distantScan) {
		ahead = d.scan(t, filter, limit, scan.Options{})
		onDemand = d.scan(t, filter, limit, scan.Options{NoReadAhead: true})
		if !slices.Equal(ahead.ids, onDemand.ids) || ahead.stats != onDemand.stats ||
			(ahead.err == nil) != (onDemand.err == nil) {
			t.Fatalf("ahead: %d rows, %+v, %v\non demand: %d rows, %+v, %v",
				len(ahead.ids), ahead.stats, ahead.err, len(onDemand.ids), onDemand.stats, onDemand.err)
		}
		t.Logf("%d round trips for %d bytes; on demand %d for %d",
			ahead.roundTrips, ahead.fetched, onDemand.roundTrips, onDemand.fetched)
		return ahead, onDemand
	}

	t.Run("a full scan waits a few times", func(t *testing.T) {
		ahead, onDemand := both(t, nil, all)
		if len(ahead.ids) != all || ahead.roundTrips > 30 || ahead.fetched > onDemand.fetched*3/2 {
			t.Errorf("%d rows", len(ahead.ids))
		}
	})
	t.Run("a filter that no row passes reads no other column", func(t *testing.T) {
		column := &expr.Column{Index: 2, Typ: schema.TypeInt64}
		never := &expr.Call{Name: "<>", Operands: []expr.Expr{column, column}, Typ: schema.TypeBoolean}
		if ahead, onDemand := both(t, never, all); ahead.roundTrips > 30 || ahead.fetched > onDemand.fetched*11/10 {
			t.Error("too much was read")
		}
	})
	t.Run("the first rows cost one page", func(t *testing.T) {
		if ahead, _ := both(t, nil, 10); ahead.roundTrips > 3 || ahead.fetched > d.segments[0].Bytes/distantGroups {
			t.Error("too much was read")
		}
	})
	t.Run("a lost file fails only a scan that gets to it", func(t *testing.T) {
		delete(d.files, d.segments[4].ID)
		const before = 4 * distantGroups * distantRows
		if ahead, _ := both(t, nil, before); ahead.err != nil {
			t.Error(ahead.err)
		}
		if ahead, _ := both(t, nil, all); ahead.err == nil || len(ahead.ids) != before {
			t.Errorf("%d rows, %v", len(ahead.ids), ahead.err)
		}
	})
}

func TestReadAheadSkipsPrunedPages(t *testing.T) {
	id := &expr.Column{Name: "id", Typ: schema.TypeInt64}
	firstPages, err := expr.NewCall("<", id, &expr.Literal{Value: schema.IntValue(schema.TypeInt64, 3000)})
	if err != nil {
		t.Fatal(err)
	}
	got := newDistantTable(t).scan(t, firstPages, distantRows, scan.Options{})
	if got.err != nil || len(got.ids) != 3000 || got.fetched > got.stats.BytesScanned*3/2 {
		t.Errorf("%d rows, %d bytes fetched for %+v, %v", len(got.ids), got.fetched, got.stats, got.err)
	}
}
