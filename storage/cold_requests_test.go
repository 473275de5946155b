package storage_test

import (
	"context"
	"errors"
	"math/rand/v2"
	"os"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/assaydb/assay/storage"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/prefetch"
	"github.com/assaydb/assay/storage/scan"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/segment"
	"github.com/assaydb/assay/storage/storagetest"
)

// The columns of a farSegment.
const (
	testColumn    = iota + 1 // the sort key, with rowsPerTest rows of each value
	patientColumn            // soughtPatient has a row every soughtEvery
	valueColumn
	wardColumn // even numbers
	timeColumn
	orderColumn
)

const (
	storeLatency  = 100 * time.Millisecond
	fullRows      = storage.DefaultRollRows
	rowsPerTest   = 3000
	soughtPatient = 777
	soughtEvery   = fullRows / 8
)

// farSegment is a ColdStore with one segment of full size. Its clock is that of a synctest bubble.
type farSegment struct {
	table           *schema.Table
	segment         schema.Segment
	data            []byte
	requests, bytes atomic.Int64
}

func (*farSegment) IsCold(*schema.Segment) bool { return true }

func (f *farSegment) Ranges(*schema.Segment) storage.RangeReader {
	return func(ctx context.Context, p []byte, offset int64) error {
		f.requests.Add(1)
		f.bytes.Add(int64(copy(p, f.data[offset:])))
		select {
		case <-time.After(storeLatency):
		case <-ctx.Done():
		}
		return ctx.Err()
	}
}

func newFarSegment(t *testing.T) *farSegment {
	// No codec: zstd pools channels, which must not pass from one bubble to the next.
	table := &schema.Table{ID: 1, Name: "labs", Version: 1, Codec: schema.CodecNone, SortBy: []uint32{testColumn}}
	rows := &batch.Batch{Len: fullRows}
	for i, name := range []string{"test", "patient", "value", "ward", "time", "order"} {
		table.Columns = append(table.Columns, schema.Column{ID: uint32(i + 1), Name: name, Type: schema.TypeInt64})
		rows.Cols = append(rows.Cols, &batch.Vector{Type: schema.TypeInt64, Len: fullRows, I: make([]int64, fullRows)})
	}
	rng := rand.New(rand.NewPCG(1, 2))
	for row := range int64(fullRows) {
		patient := 2 * rng.Int64N(200_000)
		if row%soughtEvery == 100_000 {
			patient = soughtPatient
		}
		for i, v := range []int64{
			row / rowsPerTest, patient, rng.Int64N(10_000), 2 * rng.Int64N(50),
			rng.Int64N(1 << 21), rng.Int64N(1 << 30),
		} {
			rows.Cols[i].I[row] = v
		}
	}

	s := open(t, storage.Config{})
	draft, err := s.Begin(t.Context(), schema.NewID(), table, storage.DraftOptions{Source: "H1", Period: "2025-01"})
	if err != nil {
		t.Fatal(err)
	}
	written := draft.Write(t.Context(), nil, storagetest.Source(rows))
	sealed, err := draft.Seal(t.Context())
	if err := errors.Join(written, err); err != nil {
		t.Fatal(err)
	}
	f := &farSegment{table: table, segment: sealed.Segments[0]}
	if f.data, err = os.ReadFile(s.SegmentPath(&f.segment)); err != nil || f.segment.Rows != fullRows {
		t.Fatal(f.segment.Rows, err)
	}
	return f
}

// coldCost is the outcome of a scan.
type coldCost struct{ rows, roundTrips, requests, fetched, scanned int64 }

// scan reads the segment so many times in one scan, with four readers and nothing in the caches at its start.
func (f *farSegment) scan(t *testing.T, req scan.Request, times int) (cost coldCost) {
	req.Table = f.table
	for range times {
		req.Segments = append(req.Segments, f.segment)
	}
	synctest.Test(t, func(t *testing.T) {
		s := open(t, storage.Config{PageCacheBytes: 2 << 30, IndexCacheBytes: 1, Scan: scan.Options{NoHot: true}})
		s.SetColdStore(f)
		sc, err := s.Scan(t.Context(), &req)
		if err != nil {
			t.Fatal(err)
		}

		began := time.Now()
		var rows, waited, elapsed atomic.Int64
		ctx := prefetch.CountingWaits(t.Context(), &waited)
		var readers sync.WaitGroup
		for range 4 {
			readers.Go(func() {
				defer func() { elapsed.Add(int64(time.Since(began))) }()
				r := sc.Reader()
				b, err := r.Next(ctx)
				for ; b != nil; b, err = r.Next(ctx) {
					rows.Add(int64(b.NumSelected()))
				}
				if err != nil {
					t.Error(err)
				}
			})
		}
		readers.Wait()
		if waited.Load() != elapsed.Load() { // on this clock, work takes no time
			t.Errorf("%d ns of %d count as waiting for the store", waited.Load(), elapsed.Load())
		}
		cost = coldCost{
			rows.Load(), int64(time.Since(began) / storeLatency), f.requests.Swap(0), f.bytes.Swap(0),
			sc.Stats().BytesScanned,
		}
		if err := errors.Join(sc.Close(), s.Close(t.Context())); err != nil {
			t.Error(err)
		}
	})
	return cost
}

func TestColdSegmentCostsFewRequests(t *testing.T) {
	f := newFarSegment(t)
	where := func(op string, value int64, columns ...uint32) scan.Request {
		filter, err := expr.NewCall(op, &expr.Column{Typ: schema.TypeInt64},
			&expr.Literal{Value: schema.IntValue(schema.TypeInt64, value)})
		if err != nil {
			t.Fatal(err)
		}
		return scan.Request{Columns: columns, Output: len(columns), Filter: filter}
	}
	counting := func(req scan.Request) scan.Request {
		req.PreAggregation.ByValue = true
		return req
	}
	apart := []uint32{patientColumn, wardColumn, orderColumn}
	rareTest := where("=", 500, testColumn, patientColumn, valueColumn)

	// Ordered by row group, three columns took a request for each of their chunks, and one to open the file.
	const groups = fullRows / segment.DefaultRowGroupRows
	const anEighth = (1 + 3*groups) / 8
	for _, c := range []struct {
		name                       string
		request                    scan.Request
		segments                   int
		rows, roundTrips, requests int64
	}{
		{"three columns", scan.Request{Columns: apart, Output: 3}, 1, fullRows, 2, anEighth},
		{"a filter that most rows pass", where("<>", soughtPatient, apart...), 1, fullRows - 8, 3, anEighth},
		{"one rare test", rareTest, 1, rowsPerTest, 3, 7},
		{"one rare test in many segments", rareTest, 30, 30 * rowsPerTest, 5, 30 * 7},
		{"one patient", where("=", soughtPatient, apart...), 1, 8, 4, 2 + 8*4},
		{"stored counts", counting(where("=", 51, wardColumn, schema.RowWeightID)), 1, 0, 2, 2 + groups},
		{"counts from pages", counting(where("<", 1, valueColumn, schema.RowWeightID)), 1, groups, 2, 2 + groups},
	} {
		got := f.scan(t, c.request, c.segments)
		t.Logf("%s: %+v", c.name, got)
		indexes := int64(c.segments) * segment.RemoteTailBytes(f.segment.Bytes)
		if got.rows != c.rows || got.roundTrips > c.roundTrips || got.requests > c.requests {
			t.Errorf("want %d rows in %d round trips and %d requests", c.rows, c.roundTrips, c.requests)
		}
		if got.fetched-indexes > got.scanned*3/2 {
			t.Error("it has fetched much that it does not need")
		}
	}
}
