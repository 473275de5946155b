package lookup

import (
	"fmt"
	"slices"
	"sync"

	"github.com/zeebo/xxh3"
	"golang.org/x/sync/singleflight"
)

const (
	maxCachedBytes  = 128 << 20
	maxCachedTables = 256
)

// Cache keeps one version of each table that was recently looked up. It is safe for concurrent use.
type Cache struct {
	reading singleflight.Group

	mu     sync.Mutex
	tables []cachedTable // the most recently used last
	bytes  int
}

type cachedTable struct {
	shape         xxh3.Uint128
	version, rows string
}

// get returns "" if read fails, which is not remembered.
func (c *Cache) get(shape xxh3.Uint128, version string, read func() (string, error)) string {
	rows, _, _ := c.reading.Do(fmt.Sprint(shape, version), func() (_ any, err error) {
		t, known := c.find(shape, version)
		if !known {
			if t.rows, err = read(); err != nil {
				return "", err
			}
		}
		c.store(t)
		return t.rows, nil
	})
	return rows.(string)
}

func (c *Cache) find(shape xxh3.Uint128, version string) (cachedTable, bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, t := range c.tables {
		if t.shape == shape && t.version == version {
			return t, true
		}
	}
	return cachedTable{shape: shape, version: version}, false
}

func (c *Cache) store(t cachedTable) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if at := slices.IndexFunc(c.tables, func(old cachedTable) bool { return old.shape == t.shape }); at >= 0 {
		c.remove(at)
	}
	c.tables = append(c.tables, t)
	c.bytes += len(t.rows)
	for c.bytes > maxCachedBytes || len(c.tables) > maxCachedTables {
		c.remove(0)
	}
}

func (c *Cache) remove(at int) {
	c.bytes -= len(c.tables[at].rows)
	c.tables = slices.Delete(c.tables, at, at+1)
}
