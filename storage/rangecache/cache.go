package rangecache

import (
	"cmp"
	"container/list"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"slices"
	"sync"

	"github.com/assaydb/assay/storage/durable"
	"github.com/assaydb/assay/storage/schema"
)

// These bound the memory and the time to start, whatever the size of the cache. One of 100 nodes is the home of 70,000
// of 7 million segments. A file takes about 300 bytes of memory, and a loaded record 24.
const (
	maxFiles         = 1 << 18
	maxLoadedRecords = 1 << 20
)

// Key names a segment.
type Key struct{ Delivery, Segment schema.ID }

// Cache evicts the least recently used segments.
type Cache struct {
	dir                  string
	limit                func(used int64) int64
	maxFiles, maxRecords int

	mu       sync.Mutex
	files    map[schema.ID][]*file // by delivery, and sorted by segment
	lru      list.List             // all files, least recently used first
	indexed  list.List             // the files whose index is in memory, in the same order
	records  int                   // in those indexes
	used     int64
	reserved int64 // for writes under way
}

// Open returns the cache in dir. limit returns how many bytes it may use, given how many it does. It deletes all
// other entries of dir but the spared ones.
func Open(dir string, limit func(used int64) int64, spared ...string) (*Cache, error) {
	c := &Cache{dir: dir, limit: limit, maxFiles: maxFiles, maxRecords: maxLoadedRecords}
	c.files = map[schema.ID][]*file{}
	if err := c.adoptFiles(spared); err != nil {
		return nil, fmt.Errorf("open the cache: %w", err)
	}
	return c, nil
}

// ReadAt fills p from an offset of a segment. It calls fetch at most once, for what lies between the cached beginning
// and the cached end. A failure of the cache's own disk only costs a fetch. No read waits for another's fetch, so a
// hedged request can overtake a slow one.
func (c *Cache) ReadAt(key Key, p []byte, offset int64, fetch func(p []byte, offset int64) error) error {
	return c.readAt(key, p, offset, fetch, false)
}

// ReadBulkAt is ReadAt for a large scan. It stores a range only in free space, and does not count as a use of the
// segment. So it evicts nothing, and the segments that only such scans have read are evicted first.
func (c *Cache) ReadBulkAt(key Key, p []byte, offset int64, fetch func(p []byte, offset int64) error) error {
	return c.readAt(key, p, offset, fetch, true)
}

func (c *Cache) readAt(key Key, p []byte, offset int64, fetch func(p []byte, offset int64) error, isBulk bool) error {
	f := c.acquire(key, isBulk)
	missing, err := c.read(f, p, offset)
	if err != nil {
		_ = c.remove(f) // eviction tries again
		c.release(f)
		f = c.acquire(key, isBulk)
	}
	defer c.release(f)
	if missing.length() == 0 {
		return nil
	}

	data := p[missing.from-offset : missing.to-offset]
	if err := fetch(data, missing.from); err != nil {
		return err
	}
	c.store(f, missing, data, !isBulk)
	return nil
}

// acquire returns a segment's file, which need not be on the disk yet.
func (c *Cache) acquire(key Key, isBulk bool) *file {
	c.mu.Lock()
	defer c.mu.Unlock()
	i, found := c.searchLocked(key)
	if !found {
		f := &file{key: key}
		f.inLRU = c.lru.PushFront(f)
		c.files[key.Delivery] = slices.Insert(c.files[key.Delivery], i, f)
	}

	f := c.files[key.Delivery][i]
	f.readers++
	if !isBulk {
		c.lru.MoveToBack(f.inLRU)
	}
	return f
}

func (c *Cache) searchLocked(key Key) (int, bool) {
	return slices.BinarySearchFunc(c.files[key.Delivery], key.Segment, func(f *file, id schema.ID) int {
		return slices.Compare(f.key.Segment[:], id[:])
	})
}

func (c *Cache) release(f *file) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if f.readers--; f.readers == 0 && f.bytes == 0 {
		c.unlistLocked(f)
	}
}

func (c *Cache) unlistLocked(f *file) {
	if f.inLRU == nil {
		return
	}
	c.unloadIndexLocked(f)
	c.lru.Remove(f.inLRU)
	f.inLRU = nil
	c.used -= diskBytes(f.bytes)

	i, _ := c.searchLocked(f.key)
	if rest := slices.Delete(c.files[f.key.Delivery], i, i+1); len(rest) > 0 {
		c.files[f.key.Delivery] = rest
	} else {
		delete(c.files, f.key.Delivery)
	}
}

func (c *Cache) store(f *file, s span, data []byte, mayEvict bool) {
	room := diskBytes(s.recordBytes())
	if !c.reserve(room, mayEvict) {
		return
	}
	if c.write(f, s, data) != nil {
		_ = c.remove(f) // eviction tries again
	}

	c.mu.Lock()
	defer c.mu.Unlock()
	c.reserved -= room
}

// reserve reports whether some more bytes fit, if need be after evicting files.
func (c *Cache) reserve(bytes int64, mayEvict bool) bool {
	return c.reserveWithin(c.Limit(), bytes, mayEvict)
}

func (c *Cache) reserveWithin(limit, bytes int64, mayEvict bool) bool {
	for {
		c.mu.Lock()
		room := limit - c.reserved - bytes
		if room < 0 { // no eviction would help
			c.mu.Unlock()
			return false
		}
		if c.used <= room && c.lru.Len() <= c.maxFiles {
			c.reserved += bytes
			c.mu.Unlock()
			return true
		}
		oldest := c.lru.Front().Value.(*file)
		c.mu.Unlock()

		if !mayEvict || c.remove(oldest) != nil {
			return false
		}
	}
}

// Trim evicts what exceeds the limit, which may have fallen.
func (c *Cache) Trim() { c.reserve(0, true) }

// Evict frees at least the given number of bytes, or nothing if the cache holds fewer.
func (c *Cache) Evict(bytes int64) { c.reserveWithin(c.Bytes()-bytes, 0, true) }

// Limit returns the disk space that the cache may use now.
func (c *Cache) Limit() int64 { return max(c.limit(c.Bytes()), 0) }

// Drop removes the ranges of all segments of a delivery or compaction.
func (c *Cache) Drop(delivery schema.ID) {
	_ = c.dropExcept(delivery, nil) // Retain tries again, and reports it
}

// Retain durably removes all segments but those that known returns for their delivery. It finds what was purged or
// erased while the node was down.
func (c *Cache) Retain(known func(delivery schema.ID) map[schema.ID]bool) (failed error) {
	c.mu.Lock()
	deliveries := slices.Collect(maps.Keys(c.files))
	c.mu.Unlock()

	for _, delivery := range deliveries {
		failed = cmp.Or(failed, c.dropExcept(delivery, known(delivery)))
	}
	if err := durable.SyncDir(c.dir); !errors.Is(err, fs.ErrNotExist) {
		failed = cmp.Or(failed, err)
	}
	return failed
}

func (c *Cache) dropExcept(delivery schema.ID, segments map[schema.ID]bool) (failed error) {
	c.mu.Lock()
	files := slices.Clone(c.files[delivery])
	c.mu.Unlock()

	for _, f := range files {
		if !segments[f.key.Segment] {
			failed = cmp.Or(failed, c.remove(f))
		}
	}
	return failed
}

// Bytes returns the disk space in use.
func (c *Cache) Bytes() int64 {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.used
}
