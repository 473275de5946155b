package rangecache_test

import (
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"testing"
	"time"

	"github.com/assaydb/assay/storage/rangecache"
	"github.com/assaydb/assay/storage/schema"
)

func (f *fixture) files() []string {
	names, _ := filepath.Glob(filepath.Join(f.dir, "*"))
	return names
}

func TestSurvivesRestart(t *testing.T) {
	f := newFixture(t, 1<<20)
	for from := segmentBytes - 1000; from >= 0; from -= 1000 {
		f.read(0, from, from+1000)
	}
	f.read(1, 0, segmentBytes)
	os.WriteFile(filepath.Join(f.dir, "17"), []byte("a range of release 0.4"), 0o600)

	f.restart()
	if _, records := f.InMemory(); records > 0 || len(f.files()) != 2 {
		t.Errorf("the start has read %d records, and left %q", records, f.files())
	}
	if n := f.read(0, 1, segmentBytes) + f.read(1, 5, 100_000); n > 0 {
		t.Errorf("%d bytes were fetched again", n)
	}
	f.checkSize()
}

func TestOrderOfEvictionSurvivesRestart(t *testing.T) {
	f := newFixture(t, 2*4096)
	for segment := range 2 {
		f.read(segment, 0, 100)
		then := time.Now().Add(time.Duration(segment-2) * time.Hour)
		os.Chtimes(f.files()[segment], then, then)
	}
	f.restart()
	f.read(0, 0, 100)

	f.restart()
	f.read(2, 0, 100)
	if f.read(0, 0, 100) > 0 {
		t.Error("the segment that was read last is evicted first")
	}
}

// A kill cuts a file anywhere. A power cut may also leave zeros or old blocks in it.
func TestDamageIsFetchedAgain(t *testing.T) {
	f := newFixture(t, 1<<20)
	var intact [2][]byte
	for segment := range intact {
		f.read(segment, 20, 40)
		f.read(segment, 0, 20)
		intact[segment], _ = os.ReadFile(f.files()[segment])
	}

	name, own := f.files()[0], intact[0]
	for at := range own {
		for kind, rest := range map[string][]byte{
			"cut":      nil,
			"zeroed":   make([]byte, len(own)-at),
			"flipped":  append([]byte{own[at] ^ 0x80}, own[at+1:]...),
			"foreign":  intact[1][at:],
			"repeated": own,
		} {
			os.WriteFile(name, slices.Concat(own[:at], rest), 0o600)
			f.restart()
			if n := f.read(0, 0, 40); kind == "cut" && at >= len(own)/2 && n != 20 {
				t.Errorf("cut at %d: %d bytes were fetched, though the first record is whole", at, n)
			}
			f.checkSize()
			if f.restart(); f.read(0, 0, 40) > 0 {
				t.Errorf("%s at %d: the cache has not healed", kind, at)
			}
		}
	}
}

func TestDamageInAnyBlock(t *testing.T) {
	f := newFixture(t, 1<<20)
	for at := 1000; at < segmentBytes; at += 20_000 {
		f.read(0, 0, segmentBytes)
		data, _ := os.ReadFile(f.files()[0])
		data[at]++
		os.WriteFile(f.files()[0], data, 0o600)
		if f.read(0, 10, segmentBytes-10) == 0 {
			t.Errorf("damage at %d went unnoticed", at)
		}
		f.Drop(keyOf(0).Delivery)
	}
}

func TestRemovalReachesFilesOfAnEarlierProcess(t *testing.T) {
	f := newFixture(t, 1<<20)
	for segment := range f.segments {
		f.read(segment, 0, 100)
	}
	f.restart()
	if f.Drop(keyOf(0).Delivery); len(f.files()) != 2 {
		t.Errorf("after Drop: %q", f.files())
	}

	err := f.Retain(func(schema.ID) map[schema.ID]bool { return map[schema.ID]bool{keyOf(3).Segment: true} })
	if err != nil || len(f.files()) != 1 || f.read(3, 0, 100) > 0 {
		t.Errorf("after Retain: %q, %v", f.files(), err)
	}
}

func TestRetainReportsWhatItCannotDelete(t *testing.T) {
	f := newFixture(t, 1<<20)
	f.read(0, 0, 100)
	name := f.files()[0]
	os.Remove(name)
	os.MkdirAll(filepath.Join(name, "obstacle"), 0o700)

	none := func(schema.ID) map[schema.ID]bool { return nil }
	if f.Drop(keyOf(0).Delivery); f.Retain(none) == nil || f.read(0, 0, 100) != 100 {
		t.Error("the failure is not reported, or the file is still read")
	}
	os.Remove(filepath.Join(name, "obstacle"))
	if err := f.Retain(none); err != nil || len(f.files()) > 0 {
		t.Errorf("the second attempt leaves %q: %v", f.files(), err)
	}
}

// BenchmarkOpen starts with one node's share of 7 million segments. Their sizes make no difference.
func BenchmarkOpen(b *testing.B) {
	const segments = 70_000
	dir, limit := b.TempDir(), func(int64) int64 { return 500e9 }
	c, _ := rangecache.Open(dir, limit)
	for range segments {
		key := rangecache.Key{Delivery: schema.NewID(), Segment: schema.NewID()}
		c.ReadAt(key, []byte{0}, 0, func([]byte, int64) error { return nil })
	}
	for b.Loop() {
		c, _ = rangecache.Open(dir, limit)
	}

	var memory runtime.MemStats
	runtime.GC()
	runtime.ReadMemStats(&memory)
	files, _ := c.InMemory()
	b.ReportMetric(float64(memory.HeapAlloc)/float64(files), "heap-B/file")
}
