package rangecache

import (
	"container/list"
	"errors"
	"io/fs"
	"os"
	"sync"
	"sync/atomic"
	"time"
)

const (
	// diskBlockBytes is the unit in which files occupy the disk.
	diskBlockBytes = 4096
	// maxFileRecords bounds the reads that load one index. A file with more starts over.
	maxFileRecords = 4096
	// touchInterval is how exactly modification times carry the order of eviction over a restart.
	touchInterval = 10 * time.Minute
)

var errFragmented = errors.New("too many records")

// file is the cached part of one segment. Its lock is taken before the Cache's.
type file struct {
	key     Key
	touched atomic.Int64 // the modification time, in Unix seconds

	mu      sync.RWMutex // held during I/O on the file, but never during a fetch
	removed bool         // so that a fetch under way does not bring back what was erased
	bytes   int64        // changed under both locks

	// The Cache's lock guards these.
	readers          int
	index            index
	inLRU, inIndexed *list.Element
}

func diskBytes(bytes int64) int64 {
	return (bytes + diskBlockBytes - 1) / diskBlockBytes * diskBlockBytes
}

// read fills the cached beginning and end of p, and returns the span between them.
func (c *Cache) read(f *file, p []byte, offset int64) (missing span, _ error) {
	want := span{offset, offset + int64(len(p))}
	f.mu.RLock()
	defer f.mu.RUnlock()
	if f.removed || f.bytes == 0 {
		return want, nil
	}
	h, err := os.Open(c.path(f.key))
	if err != nil {
		return want, err
	}
	defer h.Close()

	x := c.indexOf(f, h)
	if gaps := x.gaps(want); len(gaps) > 0 {
		missing = span{gaps[0].from, gaps[len(gaps)-1].to}
	}
	for _, r := range x.overlapping(want) {
		if missing.from <= r.from && r.to <= missing.to {
			continue
		}
		from, to := max(r.from, want.from), min(r.to, want.to)
		if err := r.read(h, f.key, p[from-offset:to-offset], from); err != nil {
			return want, err
		}
	}

	if now := time.Now(); now.Sub(time.Unix(f.touched.Load(), 0)) > touchInterval {
		f.touched.Store(now.Unix())
		_ = os.Chtimes(h.Name(), now, now) // only the order of eviction depends on it
	}
	return missing, nil
}

// write appends the parts of a span that the file lacks by now. After an error the file must be removed.
func (c *Cache) write(f *file, s span, data []byte) (err error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.removed {
		return nil
	}
	if err := os.MkdirAll(c.dir, 0o750); err != nil {
		return err
	}
	h, err := os.OpenFile(c.path(f.key), os.O_RDWR|os.O_CREATE, 0o640)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, h.Close()) }()

	x := c.indexOf(f, h)
	if len(x.records) >= maxFileRecords {
		return errFragmented
	}
	if x.end < f.bytes {
		if err := h.Truncate(x.end); err != nil {
			return err
		}
	}

	// add shifts the records in place, so even a failed write must publish the index.
	defer func() {
		c.setIndex(f, x)
		c.setSize(f, x.end)
	}()
	for _, gap := range x.gaps(s) {
		r := record{gap, x.end}
		x.add(r)
		if err := r.write(h, f.key, data[gap.from-s.from:gap.to-s.from]); err != nil {
			return err
		}
	}
	f.touched.Store(time.Now().Unix())
	return nil
}

func (c *Cache) setSize(f *file, bytes int64) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.used += diskBytes(bytes) - diskBytes(f.bytes)
	f.bytes = bytes
}

// remove deletes a file. If that fails, the file is no longer read but stays listed, so that it is tried again.
func (c *Cache) remove(f *file) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	c.mu.Lock()
	listed := f.inLRU != nil
	f.removed = true
	f.readers++ // keeps it listed, so that no successor takes its name before it is deleted
	c.mu.Unlock()
	if !listed {
		return nil
	}

	err := os.Remove(c.path(f.key))
	c.mu.Lock()
	defer c.mu.Unlock()
	f.readers--
	if err != nil && !errors.Is(err, fs.ErrNotExist) && f.bytes > 0 {
		c.lru.MoveToBack(f.inLRU)
		return err
	}
	c.unlistLocked(f)
	return nil
}
