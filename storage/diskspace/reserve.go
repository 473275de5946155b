package diskspace

import (
	"cmp"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"sync/atomic"
	"syscall"

	"github.com/assaydb/assay/storage/bytesize"
	"github.com/assaydb/assay/storage/errs"
)

// Usage is the size of a file system, in bytes.
type Usage struct{ Free, Total int64 }

const (
	defaultReserveBytes = 256 << 20 // or a quarter of a smaller disk
	ballastBytes        = 8 << 20   // or a sixteenth
	ballastFile         = "BALLAST"
	urgentFloorBytes    = 32 << 20 // what urgent writes leave free, beside the catalog's snapshots
)

// Reserve guards the file system of one directory.
type Reserve struct {
	dir     string
	setting int64
	catalog atomic.Int64
	evict   atomic.Pointer[func(bytes int64)]
	whole   *Reserve // set if this is its Urgent part
}

// NewReserve returns a reserve of the given size. 0 selects the default.
func NewReserve(dir string, bytes int64) *Reserve { return &Reserve{dir: dir, setting: bytes} }

// Urgent returns the part of the reserve that even urgent writes leave alone, such as a patient's opt-out.
func (r *Reserve) Urgent() *Reserve {
	if r == nil {
		return nil
	}
	return &Reserve{dir: r.dir, whole: r}
}

// size includes room for the catalog's snapshots: two are retained while a third is written.
func (r *Reserve) size(u Usage) int64 {
	if r.whole != nil {
		return min(r.whole.size(u)/2, urgentFloorBytes+3*r.whole.catalog.Load())
	}
	if r.setting > 0 {
		return r.setting
	}
	return min(defaultReserveBytes, u.Total/4) + min(3*r.catalog.Load(), u.Total/16)
}

// Spare returns the free bytes beyond the reserve, which are negative once it is in use, and false if that is unknown.
func (r *Reserve) Spare() (bytes int64, known bool) {
	if r == nil {
		return 0, false
	}
	u, known := UsageOf(r.dir)
	return u.Free - r.size(u), known
}

// SetEvict names the function that deletes the given number of bytes from a cache on this disk, if it holds as many.
func (r *Reserve) SetEvict(evict func(bytes int64)) {
	if r != nil {
		r.evict.Store(&evict)
	}
}

// Check fails with errs.DiskFull if writing n more bytes would use the reserve, even after evicting the cache.
func (r *Reserve) Check(n int64) error {
	spare, known := r.Spare()
	if !known || spare >= n {
		return nil
	}
	if evict := cmp.Or(r.whole, r).evict.Load(); evict != nil {
		(*evict)(n - spare)
		if spare, _ = r.Spare(); spare >= n {
			return nil
		}
	}

	u, _ := UsageOf(r.dir)
	return errs.New(errs.DiskFull, "disk-full", "the last %s of the data disk are reserved for the catalog: %w",
		bytesize.Format(r.size(u)), syscall.ENOSPC).
		WithHint("free space, enlarge the disk or let old periods go cold; DROP and DELETE free space only after " +
			"--retain-history. A load can need three times its CSV while it runs. " +
			"Send large loads and queries to another node meanwhile; no acknowledged data is lost")
}

// Reader returns a reader that fails once the reserve is reached, for input that is on its way to the disk.
func (r *Reserve) Reader(in io.Reader) io.Reader {
	if r == nil {
		return in
	}
	return &checkedReader{in: in, reserve: r, unchecked: checkEvery}
}

const checkEvery = 256 << 10

type checkedReader struct {
	in        io.Reader
	reserve   *Reserve
	unchecked int
}

func (c *checkedReader) Read(p []byte) (int, error) {
	if c.unchecked >= checkEvery {
		if err := c.reserve.Check(0); err != nil {
			return 0, err
		}
		c.unchecked = 0
	}
	n, err := c.in.Read(p)
	c.unchecked += n
	return n, err
}

// Balance releases the ballast on a disk that is nearly full, and allocates it where there is room. Call it at startup
// and every second, with the size of the catalog's newest snapshot.
func (r *Reserve) Balance(catalogBytes int64) error {
	r.catalog.Store(catalogBytes)
	u, known := UsageOf(r.dir)
	if !known {
		return nil
	}

	path, want := filepath.Join(r.dir, ballastFile), min(ballastBytes, u.Total/16)+2*catalogBytes
	if u.Free < want {
		return os.RemoveAll(path)
	}
	if missing := want - Allocated(path); missing <= 0 || u.Free < r.size(u)+2*missing {
		return nil
	}

	f, err := os.OpenFile(path, os.O_CREATE|os.O_WRONLY, 0o640)
	if err != nil {
		return fmt.Errorf("create the ballast: %w", err)
	}
	f.Close()
	_ = Preallocate(path, want) // not every file system can
	return nil
}
