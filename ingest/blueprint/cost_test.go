package blueprint_test

import (
	"fmt"
	"math/rand/v2"
	"runtime"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/assaydb/assay/ingest/check"
	"github.com/assaydb/assay/ingest/ingesttest"
	"github.com/assaydb/assay/ingest/receipt"
	"github.com/assaydb/assay/storage/testtier"
	"github.com/assaydb/assay/storage/vfs"
)

// countingFS counts what a store asks of its disk.
type countingFS struct {
	vfs.OS
	syncs, written, receipts atomic.Int64
}

func (c *countingFS) Create(name string) (vfs.File, error) {
	f, err := c.OS.Create(name)
	return countingFile{f, c}, err
}

func (c *countingFS) Open(name string) (vfs.File, error) {
	if strings.HasSuffix(name, receipt.FileName) {
		c.receipts.Add(1)
	}
	return c.OS.Open(name)
}

func (c *countingFS) SyncDir(path string) error {
	c.syncs.Add(1)
	return c.OS.SyncDir(path)
}

type countingFile struct {
	vfs.File
	fs *countingFS
}

func (f countingFile) Write(p []byte) (int, error) {
	f.fs.written.Add(int64(len(p)))
	return f.File.Write(p)
}

func (f countingFile) Sync() error {
	f.fs.syncs.Add(1)
	return f.File.Sync()
}

// smallMonth returns 3,000 results of a long tail of tests, and amends thirty of the month before.
func smallMonth(month int) string {
	const samples, testsPerSample, amendEvery = 500, 6, 100
	var file strings.Builder
	file.WriteString("result_id,patient,taken,test,value,unit\n")
	for m := max(month-1, 0); m <= month; m++ {
		random := rand.New(rand.NewPCG(1, uint64(m)))
		for n := range samples {
			patient, panel := 7000+random.IntN(900), random.IntN(1+random.IntN(1+random.IntN(100)))
			taken := startOf(m).Add(time.Duration(n) * startOf(m+1).Sub(startOf(m)) / samples).Format(time.DateTime)
			for k := 0; k < testsPerSample && (m == month || n%amendEvery == 0); k++ {
				fmt.Fprintf(&file, "R%02d%03d%d,P%d,%s,T%d,%d.%d,mg/dL\n",
					m, n, k, patient, taken, panel*testsPerSample+k, 50+(n+k)%9, 1+month%9)
			}
		}
	}
	return file.String()
}

func startOf(month int) time.Time {
	return time.Date(2020, time.Month(1+month), 1, 0, 0, 0, 0, time.UTC)
}

// cost is what one load has used.
type cost struct{ syncs, written, receipts, records, allocated, allocations int64 }

// meteredPlatform has opt-outs of the same patients' numbers from several hospitals.
type meteredPlatform struct {
	*platform
	fs *countingFS
}

func newMeteredPlatform(t *testing.T, hospitals int) meteredPlatform {
	fs := &countingFS{}
	p := setUpAt(t, ingesttest.NewOn(t, fs), propose(t, smallMonth(0)))
	var list []byte
	for hospital := range hospitals {
		for patient := 7000; patient < 7900; patient += 100 {
			list = fmt.Appendf(list, "H%d,P%d\n", hospital, patient)
		}
	}
	p.optOut(string(list))
	return meteredPlatform{p, fs}
}

func (p meteredPlatform) used() cost {
	var m runtime.MemStats
	runtime.ReadMemStats(&m)
	return cost{
		p.fs.syncs.Load(), p.fs.written.Load(), p.fs.receipts.Load(), p.Log.Snapshot().Decoded(),
		int64(m.TotalAlloc), int64(m.Mallocs),
	}
}

func (p meteredPlatform) load(month int) cost {
	file, before := smallMonth(month), p.used()
	r := p.send(file, "source=H0&period="+startOf(month).Format("2006-01"), "")
	after := p.used()
	if month > 0 && r.Results.Amended != 30 {
		p.t.Fatalf("month %d: %+v", month, r.Results)
	}
	return cost{
		after.syncs - before.syncs, after.written - before.written, after.receipts - before.receipts,
		after.records - before.records, after.allocated - before.allocated, after.allocations - before.allocations,
	}
}

// cheapest loads some months. It returns the one that has allocated least, since a collection may empty the pools.
func (p meteredPlatform) cheapest(first, end int) cost {
	least := p.load(first)
	for month := first + 1; month < end; month++ {
		if c := p.load(month); c.allocated < least.allocated {
			least = c
		}
	}
	return least
}

func TestASmallFileIsCheapInTheFifthYear(t *testing.T) {
	p := newMeteredPlatform(t, 20)
	p.load(0)
	cached := p.Store.PageCacheBytes() // the opt-outs
	early := p.cheapest(1, 6)
	p.cheapest(6, 55)
	late := p.cheapest(55, 60)
	t.Logf("early: %+v, late: %+v", early, late)

	// Three segments, their statistics and two receipts, and then five directory entries.
	const maxSyncs = 8 + 5
	if late.syncs > maxSyncs || early.syncs > maxSyncs {
		t.Errorf("%d syncs, and later %d", early.syncs, late.syncs)
	}
	if late.written > early.written*11/10 {
		t.Errorf("%d bytes were written, and later %d", early.written, late.written)
	}
	// The latest receipt is also read for the source's habits, its columns and its next version.
	if late.receipts > check.MaxPeriodsBack+4 {
		t.Errorf("%d receipts were read", late.receipts)
	}
	if late.records > 6*60 {
		t.Errorf("%d records of the catalog were decoded for 60 months", late.records)
	}
	if limit := int64(10 << 20); late.allocated > limit && !testtier.Race {
		t.Errorf("%d bytes were allocated, want at most %d", late.allocated, limit)
	}
	if grown := p.Store.PageCacheBytes() - cached; grown > 0 {
		t.Errorf("the loads have left %d bytes in the page cache", grown)
	}
}

func TestALoadDoesNotPayForOtherHospitalsOptOuts(t *testing.T) {
	allocations := func(hospitals int) int64 {
		p := newMeteredPlatform(t, hospitals)
		p.load(0)
		return p.cheapest(1, 4).allocations
	}
	if few, many := allocations(20), allocations(2000); many > few*12/10 {
		t.Errorf("%d allocations with 20 hospitals on the list, and %d with 2,000", few, many)
	}
}
