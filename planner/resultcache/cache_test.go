package resultcache_test

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/assaydb/assay/planner/resultcache"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/schema"
)

type fill = resultcache.Fill[int]

func texts(rows, length int) *batch.Batch {
	column := batch.NewConst(schema.TextValue(strings.Repeat("x", length)), rows)
	return &batch.Batch{Len: rows, Cols: []*batch.Vector{column}}
}

func TestMemoryIsBounded(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const capacity = 100_000
		c := resultcache.New[int](capacity)
		ask := func(key byte, rows int) (hit bool) {
			e, f, _ := c.Get(resultcache.Key{key})
			if e != nil {
				c.Release(e)
				return true
			}
			f.Add(texts(rows, 100))
			f.Store(0, 10)
			return false
		}

		ask(0, 100)
		ask(1, 100)
		held, _, _ := c.Get(resultcache.Key{1})
		for key := range byte(50) {
			if ask(2+key, 100) || !ask(0, 100) || c.Bytes() > capacity {
				t.Fatalf("after %d results, %d bytes are in use or the wrong one was evicted", key, c.Bytes())
			}
		}
		if ask(2, 100) || ask(99, 200) || ask(99, 200) {
			t.Error("an old or a large result was kept")
		}

		time.Sleep(25 * time.Hour)
		if n := c.Bytes(); n < 10_000 || n > 12_000 || held.Batches[0].Len != 100 {
			t.Errorf("%d bytes are in use while one evicted result is being read", n)
		}
		c.Release(held)
		if n := c.Bytes(); n != 0 {
			t.Errorf("%d bytes have not expired", n)
		}
	})
}

func TestWaitersFollowTheFirstQuery(t *testing.T) {
	for name, c := range map[string]struct {
		end        func(*fill)
		retry, hit bool
	}{
		"complete":    {func(f *fill) { f.Store(0, 1) }, true, true},
		"canceled":    {(*fill).Close, true, false},
		"failed":      {(*fill).Abandon, false, false},
		"too large":   {func(f *fill) { f.Add(texts(8192, 1<<20)) }, false, false},
		"slow client": {(*fill).Pause, true, false},
	} {
		synctest.Test(t, func(t *testing.T) {
			cache := resultcache.New[int](1 << 20)
			_, first, _ := cache.Get(resultcache.Key{})
			_, running, own := cache.Get(resultcache.Key{})
			time.AfterFunc(time.Minute, func() { c.end(first) })

			retry, err := running.Await(t.Context())
			e, _, takesOver := cache.Get(resultcache.Key{})
			if own || err != nil || retry != c.retry || (e != nil) != c.hit || takesOver == c.hit {
				t.Errorf("%s: retry %t, entry %v, takes over %t, %v", name, retry, e, takesOver, err)
			}
		})
	}
}
