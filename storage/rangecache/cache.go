package rangecache

import (
	"container/list"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"sort"
	"strconv"
	"sync"
	"sync/atomic"

	"github.com/assaydb/assay/storage/schema"
)

// blockBytes is the least that a file occupies.
const blockBytes = 4096

// Key names a segment.
type Key struct{ Delivery, Segment schema.ID }

// Cache evicts the least recently used ranges.
type Cache struct {
	dir    string
	limit  func(used int64) int64
	serial atomic.Int64

	mu      sync.Mutex
	extents map[schema.ID]map[schema.ID][]*extent // by delivery and segment; in order, and never overlapping
	lru     list.List                             // *extent, least recently used first
	used    int64
}

// extent is the cached range [from, to) of a segment.
type extent struct {
	key      Key
	from, to int64
	path     string
	place    *list.Element
}

func (e *extent) diskBytes() int64 { return (e.to - e.from + blockBytes - 1) / blockBytes * blockBytes }

// Open empties dir and returns a cache in it. limit returns how many bytes it may use, given how many it does.
func Open(dir string, limit func(used int64) int64) (*Cache, error) {
	if err := os.RemoveAll(dir); err != nil {
		return nil, fmt.Errorf("empty the cache: %w", err)
	}
	return &Cache{dir: dir, limit: limit, extents: map[schema.ID]map[schema.ID][]*extent{}}, nil
}

// ReadAt fills p from an offset of a segment. It calls fetch at most once, for what lies between the cached beginning
// and the cached end. A failure of the cache's own disk only costs a fetch.
func (c *Cache) ReadAt(key Key, p []byte, offset int64, fetch func(p []byte, offset int64) error) error {
	from, to := offset, offset+int64(len(p))
	for from < to {
		e := c.find(key, from)
		if e == nil || !c.read(e, p[from-offset:min(to, e.to)-offset], from) {
			break
		}
		from = e.to
	}
	for from < to {
		e := c.find(key, to-1)
		if e == nil || e.from <= from || !c.read(e, p[e.from-offset:to-offset], e.from) {
			break
		}
		to = e.from
	}
	if from >= to {
		return nil
	}

	missing := p[from-offset : to-offset]
	if err := fetch(missing, from); err != nil {
		return err
	}
	c.store(&extent{key: key, from: from, to: to}, missing)
	return nil
}

// find returns the extent that contains an offset, or nil.
func (c *Cache) find(key Key, offset int64) *extent {
	c.mu.Lock()
	defer c.mu.Unlock()
	all := c.extents[key.Delivery][key.Segment]
	i := firstEndingAfter(all, offset)
	if i == len(all) || all[i].from > offset {
		return nil
	}
	c.lru.MoveToBack(all[i].place)
	return all[i]
}

func firstEndingAfter(all []*extent, offset int64) int {
	return sort.Search(len(all), func(i int) bool { return all[i].to > offset })
}

func (c *Cache) read(e *extent, p []byte, offset int64) bool {
	f, err := os.Open(e.path)
	if err == nil {
		_, err = f.ReadAt(p, offset-e.from)
		f.Close()
	}
	if err != nil { // usually evicted meanwhile
		c.change(func() []*extent { return c.unlink(e) })
	}
	return err == nil
}

// store adds an extent in place of those that it overlaps.
func (c *Cache) store(e *extent, data []byte) {
	limit := c.limit(c.Bytes())
	if e.diskBytes() > limit {
		return
	}

	e.path = filepath.Join(c.dir, strconv.FormatInt(c.serial.Add(1), 10))
	if os.MkdirAll(c.dir, 0o750) != nil || os.WriteFile(e.path, data, 0o640) != nil {
		os.Remove(e.path)
		return
	}
	c.change(func() (removed []*extent) {
		all := c.extents[e.key.Delivery][e.key.Segment]
		at := firstEndingAfter(all, e.from)
		end := at + sort.Search(len(all)-at, func(i int) bool { return all[at+i].from >= e.to })
		removed = c.unlink(slices.Clone(all[at:end])...)

		if c.extents[e.key.Delivery] == nil {
			c.extents[e.key.Delivery] = map[schema.ID][]*extent{}
		}
		segments := c.extents[e.key.Delivery]
		segments[e.key.Segment] = slices.Insert(segments[e.key.Segment], at, e)
		e.place = c.lru.PushBack(e)
		c.used += e.diskBytes()
		return append(removed, c.evict(limit)...)
	})
}

// change runs edit under the lock, and then deletes the files of the extents that it has unlinked.
func (c *Cache) change(edit func() (removed []*extent)) {
	c.mu.Lock()
	removed := edit()
	c.mu.Unlock()
	for _, e := range removed {
		os.Remove(e.path)
	}
}

// unlink returns those of the extents that were still in the cache. mu is held.
func (c *Cache) unlink(extents ...*extent) (removed []*extent) {
	for _, e := range extents {
		segments := c.extents[e.key.Delivery]
		all := segments[e.key.Segment]
		i := firstEndingAfter(all, e.from)
		if i == len(all) || all[i] != e {
			continue
		}

		if segments[e.key.Segment] = slices.Delete(all, i, i+1); len(all) == 1 {
			delete(segments, e.key.Segment)
		}
		if len(segments) == 0 {
			delete(c.extents, e.key.Delivery)
		}
		c.lru.Remove(e.place)
		c.used -= e.diskBytes()
		removed = append(removed, e)
	}
	return removed
}

func (c *Cache) evict(limit int64) (removed []*extent) {
	for c.used > max(limit, 0) {
		removed = append(removed, c.unlink(c.lru.Front().Value.(*extent))...)
	}
	return removed
}

// Trim evicts what exceeds the limit, which may have fallen.
func (c *Cache) Trim() {
	limit := c.limit(c.Bytes())
	c.change(func() []*extent { return c.evict(limit) })
}

// Drop removes the ranges of all segments of a delivery or compaction.
func (c *Cache) Drop(delivery schema.ID) {
	c.change(func() []*extent {
		var all []*extent
		for _, extents := range c.extents[delivery] {
			all = append(all, extents...)
		}
		return c.unlink(all...)
	})
}

// Bytes returns the disk space in use.
func (c *Cache) Bytes() int64 {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.used
}
