package objecttest

import (
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/assaydb/assay/storage/object"
	"github.com/assaydb/assay/storage/object/s3"
)

func TestBucketCountsTraffic(t *testing.T) {
	t.Setenv("AWS_ACCESS_KEY_ID", AccessKey)
	t.Setenv("AWS_SECRET_ACCESS_KEY", SecretKey)
	ctx, b := t.Context(), NewBucket(t, Limits{PageKeys: 2})
	served, err := object.Open(ctx, b.Serve(t, "p"), s3.Open)
	must(t, err)

	for _, s := range []object.Store{served, b.Store(t, "q")} {
		for _, key := range []string{"a", "b", "c", "d", "e"} {
			must(t, s.Put(ctx, key, strings.NewReader("0123456789")))
		}
		must(t, object.Each(ctx, s, "", func(object.Info) error { return nil }))
		body, err := s.GetRange(ctx, "a", 2, 3)
		must(t, err)
		_, err = io.Copy(io.Discard, body)
		must(t, err)
		must(t, body.Close())

		want := Counts{Requests: 9, Puts: 5, Lists: 3, Ranges: 1, BytesWritten: 50, BytesRead: 3}
		if got := b.TakeCounts(); got != want {
			t.Errorf("%s: got %+v, want %+v", s, got, want)
		}
	}
}

func TestBucketThrottles(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := NewBucket(t, Limits{})
		for rate, want := range map[float64]int64{0: 0, 1: 15, 2: 10} {
			b.SetLimits(Limits{Latency: 250 * time.Millisecond, Rate: rate})
			for range 20 {
				b.ServeHTTP(httptest.NewRecorder(), httptest.NewRequest(http.MethodHead, "/"+testBucket+"/k", nil))
			}
			if got := b.TakeCounts().Throttled; got != want {
				t.Errorf("at %v a second, %d of 20 were throttled, want %d", rate, got, want)
			}
		}
	})
}
