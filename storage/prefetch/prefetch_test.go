package prefetch_test

import (
	"bytes"
	"context"
	"errors"
	"io"
	"math/rand/v2"
	"os"
	"path/filepath"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/assaydb/assay/storage/prefetch"
)

const latency = 30 * time.Millisecond

// bucket serves one object. Its clock is that of a synctest bubble.
type bucket struct {
	data     []byte
	requests atomic.Int64
	failing  atomic.Bool
}

func newBucket(size int) *bucket {
	b := &bucket{data: make([]byte, size)}
	rand.NewChaCha8([32]byte{}).Read(b.data)
	return b
}

func (b *bucket) object(pool *prefetch.Pool) *prefetch.Object {
	return &prefetch.Object{Pool: pool, Fetch: func(ctx context.Context, p []byte, offset int64) (int, error) {
		b.requests.Add(1)
		fails := b.failing.Load()
		select {
		case <-time.After(latency):
		case <-ctx.Done():
			return 0, ctx.Err()
		}
		if fails {
			return 0, errors.New("no answer")
		}
		return bytes.NewReader(b.data).ReadAt(p, offset)
	}}
}

func (b *bucket) expect(t *testing.T, r io.ReaderAt, offset, size int64) {
	t.Helper()
	got, want := make([]byte, size), b.data[offset:min(offset+size, int64(len(b.data)))]
	n, err := r.ReadAt(got, offset)
	if !bytes.Equal(got[:n], want) || (err != nil) != (len(want) < len(got)) {
		t.Errorf("%d bytes at %d: got %d, %v", size, offset, n, err)
	}
}

func TestReadsAreThoseOfTheFile(t *testing.T) {
	b, name := newBucket(24<<20), filepath.Join(t.TempDir(), "file")
	if err := os.WriteFile(name, b.data, 0o600); err != nil {
		t.Fatal(err)
	}
	file, err := os.Open(name)
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()

	synctest.Test(t, func(t *testing.T) {
		rng, pool := rand.New(rand.NewPCG(1, 2)), prefetch.NewPool(16<<20)
		draw := func() prefetch.Range {
			return prefetch.Range{Offset: rng.Int64N(24 << 20), Bytes: rng.Int64N(1 << rng.IntN(25))}
		}
		for round := range 30 {
			r := prefetch.New(t.Context(), []io.ReaderAt{b.object(pool), b.object(pool), pool.Local(file)}[round%3])
			for range 3 {
				b.failing.Store(rng.IntN(4) == 0)
				r.Start([]prefetch.Range{draw(), draw(), draw()})
				synctest.Wait()
				b.failing.Store(false)
				for range 8 {
					at := draw()
					b.expect(t, r, at.Offset, 1+at.Bytes/8)
				}
			}
			r.Stop()
		}
	})
}

func TestWaitsOverlap(t *testing.T) {
	b := newBucket(40 << 20)
	synctest.Test(t, func(t *testing.T) {
		r, begin := prefetch.New(t.Context(), b.object(prefetch.NewPool(1<<30))), time.Now()
		var ranges []prefetch.Range
		for i := range int64(20) { // in pairs that are close enough to share a request
			ranges = append(ranges, prefetch.Range{Offset: i/2<<20 + i%2*20_000, Bytes: 10_000})
		}
		r.Start(append([]prefetch.Range{}, ranges...))
		for _, c := range ranges {
			b.expect(t, r, c.Offset, c.Bytes)
		}
		if waits := time.Since(begin) / latency; waits != 1 || b.requests.Load() != 10 {
			t.Errorf("%d waits for %d requests", waits, b.requests.Load())
		}
	})
}

func TestGapsDoNotMultiplyTheBytes(t *testing.T) {
	b := newBucket(4 << 20)
	r := prefetch.New(t.Context(), b.object(prefetch.NewPool(1<<30)))
	defer r.Stop()
	var pages []prefetch.Range
	for i := range int64(20) {
		pages = append(pages, prefetch.Range{Offset: i * 100_000, Bytes: 10_000})
	}
	r.Start(append([]prefetch.Range{}, pages...))
	for _, c := range pages {
		b.expect(t, r, c.Offset, c.Bytes)
	}
	if n := b.requests.Load(); n != 20 {
		t.Errorf("%d requests for 20 pages with nine times as much between them", n)
	}
}

// A long range passes through a pool of half its size, and every way of ending returns the memory.
func TestMemoryIsBoundedAndReturned(t *testing.T) {
	b := newBucket(40 << 20)
	synctest.Test(t, func(t *testing.T) {
		pool := prefetch.NewPool(20 << 20)
		for round := range 4 {
			ctx, cancel := context.WithCancel(t.Context())
			r := prefetch.New(ctx, b.object(pool))
			b.requests.Store(0)
			r.Start([]prefetch.Range{{Bytes: 40 << 20}})
			for at := int64(0); at < 40<<20; at += 1 << 20 {
				b.expect(t, r, at, 1<<20)
			}
			if n := b.requests.Load(); n != 10 {
				t.Errorf("round %d: %d requests for 10 spans", round, n)
			}

			if round%2 == 0 {
				r.Stop()
			}
			cancel()
			synctest.Wait()
		}
	})
}
