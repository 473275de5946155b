package prefetch_test

import (
	"context"
	"math/rand/v2"
	"os"
	"path/filepath"
	"sync"
	"testing"
	"testing/synctest"

	"golang.org/x/sys/unix"

	"github.com/assaydb/assay/storage/prefetch"
)

// diskDir returns a temporary directory outside tmpfs, whose files never leave the kernel's cache.
func diskDir(t *testing.T) string {
	t.Helper()
	var fs unix.Statfs_t
	if err := unix.Statfs(os.TempDir(), &fs); err != nil || fs.Type != unix.TMPFS_MAGIC {
		return t.TempDir()
	}
	dir, err := os.MkdirTemp("/var/tmp", "assay-")
	if err != nil {
		return t.TempDir()
	}
	t.Cleanup(func() { os.RemoveAll(dir) })
	return dir
}

// coldFile returns a file with the bucket's data, none of which the kernel has cached.
func coldFile(t *testing.T, b *bucket) *os.File {
	t.Helper()
	file, err := os.Create(filepath.Join(diskDir(t), "file"))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { file.Close() })
	if _, err := file.Write(b.data); err != nil {
		t.Fatal(err)
	}
	if err := file.Sync(); err != nil {
		t.Fatal(err)
	}
	evict(t, file)
	return file
}

func evict(t *testing.T, file *os.File) {
	t.Helper()
	if err := unix.Fadvise(int(file.Fd()), 0, 0, unix.FADV_DONTNEED); err != nil {
		t.Fatal(err)
	}
}

func cachedBytes(t *testing.T, file *os.File) int {
	t.Helper()
	var stat unix.Cachestat_t
	if err := unix.Cachestat(uint(file.Fd()), &unix.CachestatRange{}, &stat, 0); err != nil {
		t.Skip("the kernel does not say what it has cached:", err)
	}
	return int(stat.Cache) * os.Getpagesize()
}

// Ranges begin and end anywhere, also beyond the file, and buffers are recycled under the readers' hands.
func TestColdReadsAreThoseOfTheFile(t *testing.T) {
	const size = 14<<20 + 1234
	b, pool, rng := newBucket(size), prefetch.NewPool(16<<20), rand.New(rand.NewPCG(3, 4))
	file := coldFile(t, b)
	for range 20 {
		evict(t, file)
		r := prefetch.New(t.Context(), pool.Local(file))
		var readers sync.WaitGroup
		for range 3 {
			c := prefetch.Range{Offset: rng.Int64N(size), Bytes: 1 + rng.Int64N(1<<(16+rng.IntN(9)))}
			step := 1 + rng.Int64N(200_000)
			readers.Go(func() {
				r.Start([]prefetch.Range{c})
				for at := c.Offset; at < min(c.Offset+c.Bytes, size); at += step {
					b.expect(t, r, at, step)
				}
				r.Stop()
			})
		}
		readers.Wait()
	}
}

func TestKernelCachesWhatIsReadAgain(t *testing.T) {
	const offset, size = 100_001, 1 << 20
	b := newBucket(2 << 20)
	file := coldFile(t, b)
	direct, err := os.OpenFile(file.Name(), os.O_RDONLY|unix.O_DIRECT, 0)
	if err != nil || direct.Close() != nil || cachedBytes(t, file) > 0 {
		t.Skip("the file system cannot do without its cache")
	}

	// The name leads to other bytes from here on.
	if err := os.Remove(file.Name()); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(file.Name(), make([]byte, len(b.data)), 0o600); err != nil {
		t.Fatal(err)
	}

	local := prefetch.NewPool(16 << 20).Local(file)
	read := func() int {
		r := prefetch.New(t.Context(), local)
		defer r.Stop()
		r.Start([]prefetch.Range{{Offset: offset, Bytes: size}})
		b.expect(t, r, offset, size)
		return cachedBytes(t, file)
	}
	if n := read(); n > 0 {
		t.Errorf("the first read left %d bytes in the kernel's cache", n)
	}
	if err := unix.Fadvise(int(file.Fd()), 0, 4096, unix.FADV_WILLNEED); err != nil {
		t.Fatal(err)
	}
	if cachedBytes(t, file) == 0 {
		t.Skip("the file system keeps its cache elsewhere")
	}
	if n := read(); n < size {
		t.Errorf("the second read left only %d bytes there", n)
	}
}

func TestSilentBucketHoldsUpNoDisk(t *testing.T) {
	b := newBucket(1 << 20)
	file := coldFile(t, b)
	synctest.Test(t, func(t *testing.T) {
		pool := prefetch.NewPool(16 << 20)
		silent := &prefetch.Object{Pool: pool, Fetch: func(ctx context.Context, _ []byte, _ int64) (int, error) {
			<-ctx.Done()
			return 0, ctx.Err()
		}}
		for range 100 {
			prefetch.New(t.Context(), silent).Start([]prefetch.Range{{Bytes: 10}})
		}
		synctest.Wait()

		r := prefetch.New(t.Context(), pool.Local(file))
		r.Start([]prefetch.Range{{Bytes: 1 << 20}})
		b.expect(t, r, 0, 1<<20) // waiting for the bucket would be a deadlock, which fails the test
	})
}
