package rangecache_test

import (
	"bytes"
	"errors"
	"io"
	"math/rand/v2"
	"os"
	"path/filepath"
	"sync"
	"testing"

	"github.com/assaydb/assay/storage/rangecache"
	"github.com/assaydb/assay/storage/schema"
)

const segmentBytes = 150_000

// fixture is a cache in front of four segments of two deliveries.
type fixture struct {
	*rangecache.Cache
	t        *testing.T
	dir      string
	limit    int64
	segments [4][segmentBytes]byte
}

func newFixture(t *testing.T, limit int64) *fixture {
	f := &fixture{t: t, dir: filepath.Join(t.TempDir(), "cache"), limit: limit}
	for i := range f.segments {
		rand.NewChaCha8([32]byte{byte(i)}).Read(f.segments[i][:])
	}
	f.restart()
	return f
}

// restart abandons the cache, as a killed process does.
func (f *fixture) restart() {
	var err error
	if f.Cache, err = rangecache.Open(f.dir, func(int64) int64 { return f.limit }); err != nil {
		f.t.Fatal(err)
	}
}

func keyOf(segment int) rangecache.Key {
	return rangecache.Key{Delivery: schema.ID{byte(segment / 2)}, Segment: schema.ID{byte(segment)}}
}

// read checks the bytes of a range, and returns how many of them were fetched.
func (f *fixture) read(segment, from, to int) (fetched int) {
	f.t.Helper()
	got, calls := make([]byte, to-from), 0
	err := f.ReadAt(keyOf(segment), got, int64(from), func(p []byte, offset int64) error {
		calls++
		fetched = copy(p, f.segments[segment][offset:])
		return nil
	})
	if err != nil || calls > 1 || !bytes.Equal(got, f.segments[segment][from:to]) {
		f.t.Errorf("segment %d, bytes %d to %d: wrong after %d fetches: %v", segment, from, to, calls, err)
	}
	return fetched
}

func (f *fixture) checkSize() {
	f.t.Helper()
	files, _ := os.ReadDir(f.dir)
	var onDisk int64
	for _, file := range files {
		if info, err := file.Info(); err == nil {
			onDisk += (info.Size() + 4095) / 4096 * 4096
		}
	}
	if onDisk != f.Bytes() || onDisk > f.limit {
		f.t.Errorf("%d bytes on disk, %d counted, and a limit of %d", onDisk, f.Bytes(), f.limit)
	}
}

func TestFetchesOnlyWhatIsMissing(t *testing.T) {
	f := newFixture(t, 3*4096)
	for i, c := range []struct{ segment, from, to, fetched int }{
		{0, 100, 200, 100},
		{0, 120, 180, 0},
		{0, 300, 400, 100},
		{0, 150, 350, 100}, // between two records
		{0, 100, 400, 0},
		{0, 50, 450, 400}, // one request, though the middle is cached
		{1, 100, 200, 100},
		{2, 100, 200, 100},
		{0, 50, 450, 0},
		{3, 100, 200, 100},     // evicts the least recently used
		{2, 0, 20_000, 20_000}, // too large to be cached, so it evicts nothing
		{0, 100, 400, 0},
		{1, 100, 200, 100},
	} {
		if got := f.read(c.segment, c.from, c.to); got != c.fetched {
			t.Errorf("read %d fetched %d bytes, want %d", i, got, c.fetched)
		}
	}
}

func TestRandomReads(t *testing.T) {
	for _, readers := range []uint64{1, 4} {
		f := newFixture(t, 400<<10)
		f.SetBounds(4, 8)
		var running sync.WaitGroup
		for seed := range readers {
			running.Go(func() {
				r := rand.New(rand.NewPCG(seed, readers))
				for range 600 / readers {
					segment, from := r.IntN(len(f.segments)), r.IntN(segmentBytes)
					f.read(segment, from, min(segmentBytes, from+r.IntN(90_000)))
					if r.IntN(50) == 0 {
						f.Drop(keyOf(segment).Delivery)
					}
					if used := f.Bytes(); used > f.limit {
						t.Errorf("%d bytes are in use", used)
					}
				}
			})
		}
		running.Wait()
		f.checkSize()

		f.limit = 0
		f.Trim()
		f.checkSize()
	}
}

func TestFailuresAreNotCached(t *testing.T) {
	f := newFixture(t, 1<<20)
	err := f.ReadAt(keyOf(0), make([]byte, 100), 0, func([]byte, int64) error { return io.ErrClosedPipe })
	if !errors.Is(err, io.ErrClosedPipe) || f.read(0, 0, 100) != 100 {
		t.Errorf("after a failed fetch: %v", err)
	}

	if err := os.RemoveAll(f.dir); err != nil {
		t.Fatal(err)
	}
	if f.read(0, 0, 100) != 100 || f.read(0, 0, 100) != 0 {
		t.Error("the cache does not recover from the loss of its directory")
	}
	f.checkSize()
}

func TestOverlappingFetchesAreStoredOnce(t *testing.T) {
	f := newFixture(t, 1<<20)
	f.ReadAt(keyOf(0), make([]byte, 100_000), 0, func(p []byte, _ int64) error {
		f.read(0, 10_000, 50_000)
		f.read(0, 60_000, 120_000)
		copy(p, f.segments[0][:])
		return nil
	})
	if f.read(0, 0, 120_000) > 0 || f.Bytes() > 125_000 {
		t.Errorf("a part is missing, or stored twice in %d bytes", f.Bytes())
	}
}

func TestDropOvertakesFetch(t *testing.T) {
	f := newFixture(t, 1<<20)
	f.ReadAt(keyOf(0), make([]byte, 100), 0, func([]byte, int64) error {
		f.Drop(keyOf(0).Delivery)
		return nil
	})
	if len(f.files()) > 0 {
		t.Error("the dropped delivery is back")
	}
}

func TestMemoryIsBounded(t *testing.T) {
	f := newFixture(t, 1<<20)
	f.SetBounds(3, 15)
	for segment := range f.segments {
		for from := range 10 {
			f.read(segment, from, from+1)
		}
	}
	fetched := f.read(1, 0, 10) + f.read(2, 0, 10) + f.read(3, 0, 10)
	if files, records := f.InMemory(); files != 3 || records > 15 || fetched > 0 {
		t.Errorf("%d files and %d records in memory, %d bytes fetched again", files, records, fetched)
	}
}

func TestEvictFreesTheOldestOrNothing(t *testing.T) {
	f := newFixture(t, 1<<20)
	for segment := range 3 {
		f.read(segment, 0, segmentBytes)
	}
	all := f.Bytes()
	if f.Evict(all + 1); f.Bytes() != all {
		t.Errorf("a request that the cache cannot meet left %d of %d bytes", f.Bytes(), all)
	}
	if f.Evict(all/3 + 1); f.Bytes() != all/3 || f.read(2, 0, segmentBytes) > 0 {
		t.Errorf("%d of %d bytes are left, want the newest of three segments", f.Bytes(), all)
	}
	f.checkSize()
}
