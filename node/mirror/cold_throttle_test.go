package mirror_test

import (
	"context"
	"errors"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/assaydb/assay/node/mirror"
	"github.com/assaydb/assay/storage"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/object/objecttest"
	"github.com/assaydb/assay/storage/scan"
)

// coldReader returns a reader of a cold segment in a bucket.
func coldReader(t *testing.T, bucket *objecttest.Bucket) storage.RangeReader {
	c := newCluster(t)
	m, stop := c.run(mirror.Config{Objects: bucket.Store(t, "m"), Owner: "me"})
	defer stop()
	return m.Reader().Ranges(c.loadCold(m))
}

// readLikeScans reads 640 ranges, 64 at a time, and stops at the first error.
func readLikeScans(ctx context.Context, read storage.RangeReader) error {
	reads, ctx := errgroup.WithContext(ctx)
	reads.SetLimit(64)
	for range 640 {
		reads.Go(func() error {
			magic := make([]byte, 4)
			err := read(ctx, magic, 0)
			if err == nil && string(magic) != "PAR1" {
				return errors.New("wrong bytes")
			}
			return err
		})
	}
	return reads.Wait()
}

func TestThrottledStoreFailsNoRead(t *testing.T) {
	for rate, maxThrottled := range map[float64]int64{55: 200, 2: 2000} {
		synctest.Test(t, func(t *testing.T) {
			bucket := objecttest.NewBucket(t, objecttest.Limits{})
			read := coldReader(t, bucket)
			bucket.SetLimits(objecttest.Limits{Latency: 100 * time.Millisecond, Rate: rate})

			var work errgroup.Group
			work.Go(func() error { return readLikeScans(t.Context(), read) })
			loads := bucket.Store(t, "m")
			for range 10 {
				work.Go(func() error { return loads.Put(t.Context(), "staged", strings.NewReader("rows")) })
			}
			err := work.Wait()
			if n := bucket.TakeCounts().Throttled; err != nil || n == 0 || n > maxThrottled {
				t.Errorf("at %v requests a second, %d were throttled: %v", rate, n, err)
			}
		})
	}
}

// Not every store asks to slow down. This one works through its queue, even if a request's sender has left.
func TestQueueingStoreFailsNoRead(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var ranges atomic.Int64
		disk := make(chan struct{}, 1)
		queue := func(w http.ResponseWriter, r *http.Request, next http.Handler) {
			if r.Header.Get("Range") != "" {
				ranges.Add(1)
				disk <- struct{}{}
				time.Sleep(200 * time.Millisecond)
				<-disk
			}
			next.ServeHTTP(w, r)
		}
		read := coldReader(t, objecttest.NewBucket(t, objecttest.Limits{}, queue))
		ranges.Store(0)
		if err := readLikeScans(t.Context(), read); err != nil || ranges.Load() != 640 {
			t.Errorf("%d requests: %v", ranges.Load(), err)
		}
	})
}

// The store throttles at first, so that most reads are queued when it changes.
func TestThrottlingIsToldFromOutage(t *testing.T) {
	refuse := func(code string) http.HandlerFunc {
		return func(w http.ResponseWriter, _ *http.Request) {
			objecttest.WriteError(w, http.StatusServiceUnavailable, code)
		}
	}
	for name, c := range map[string]struct {
		respond http.HandlerFunc
		isDown  bool
	}{
		"throttles all": {refuse("SlowDown"), false},
		"unavailable":   {refuse("ServiceUnavailable"), true},
		"no quorum":     {refuse("SlowDownRead"), true},
		"silent":        {func(_ http.ResponseWriter, r *http.Request) { <-r.Context().Done() }, true},
	} {
		synctest.Test(t, func(t *testing.T) {
			var changed atomic.Bool
			quirk := func(w http.ResponseWriter, r *http.Request, next http.Handler) {
				if changed.Load() {
					next = c.respond
				}
				next.ServeHTTP(w, r)
			}
			bucket := objecttest.NewBucket(t, objecttest.Limits{}, quirk)
			read := coldReader(t, bucket)
			bucket.SetLimits(objecttest.Limits{Latency: 100 * time.Millisecond, Rate: 5})
			time.AfterFunc(5*time.Second, func() {
				bucket.SetLimits(objecttest.Limits{})
				changed.Store(true)
			})

			timeout := 10 * time.Minute
			if c.isDown {
				timeout = 25 * time.Second
			}
			ctx, cancel := context.WithTimeout(t.Context(), timeout)
			defer cancel()
			err := readLikeScans(ctx, read)
			reported := errs.As(err) != nil && errs.As(err).Code == scan.CodeColdUnavailable
			if reported != c.isDown || errors.Is(err, context.DeadlineExceeded) == c.isDown {
				t.Errorf("%s: %v", name, err)
			}
		})
	}
}
