package objecttest

import (
	"io"
	"net/http"
	"net/http/httptest"
	"strconv"
	"sync"
	"testing"
	"time"

	"golang.org/x/time/rate"

	"github.com/assaydb/assay/storage/object"
	"github.com/assaydb/assay/storage/object/s3"
)

// Limits make a Bucket as slow as a real one. The zero value limits nothing.
type Limits struct {
	Latency  time.Duration // precedes every response
	Rate     float64       // requests a second; the others get 503 SlowDown
	PageKeys int           // the most keys in a page of a listing; S3 has 1,000
}

// Counts is the traffic that a Bucket has had. The counts by kind leave out throttled requests.
type Counts struct {
	Requests, Throttled int64

	Gets, Ranges, Heads, Lists int64 // Gets are reads of whole objects
	Puts, Copies               int64
	Deletes, BatchDeletes      int64

	BytesRead, BytesWritten int64 // contents of objects, as the clients see it
}

// Bucket is an in-memory S3 bucket with latency, a rate limit and paged listings, which counts its traffic. It is safe
// for concurrent use.
type Bucket struct {
	handler http.Handler

	mu      sync.Mutex
	limits  Limits
	limiter *rate.Limiter // nil without a rate
	counts  Counts
}

// NewBucket returns an empty bucket. The quirks see the requests that pass the rate limit.
func NewBucket(t *testing.T, limits Limits, quirks ...Quirk) *Bucket {
	t.Helper()
	b := &Bucket{handler: mockHandler(t, quirks)}
	b.SetLimits(limits)
	return b
}

// SetLimits changes the limits for the requests that arrive from now on.
func (b *Bucket) SetLimits(limits Limits) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.limits = limits
	b.limiter = nil
	if limits.Rate > 0 {
		burst := max(1, int(limits.Rate/10))
		b.limiter = rate.NewLimiter(rate.Limit(limits.Rate), burst)
	}
}

// TakeCounts returns the traffic since the previous call.
func (b *Bucket) TakeCounts() Counts {
	b.mu.Lock()
	defer b.mu.Unlock()
	counts := b.counts
	b.counts = Counts{}
	return counts
}

// Serve listens on loopback until the test ends, and returns the URL of a prefix in the bucket, as --mirror takes it.
// The client needs credentials in its environment, but any will do.
func (b *Bucket) Serve(t *testing.T, prefix string) string {
	server := httptest.NewServer(b)
	t.Cleanup(server.Close)
	return "s3://" + testBucket + "/" + prefix + "?region=us-east-1&endpoint=" + server.URL
}

// Store returns a client of a prefix in the bucket. It opens no connection, so it also works under testing/synctest.
func (b *Bucket) Store(t *testing.T, prefix string) object.Store {
	t.Helper()
	s, err := s3.Open(t.Context(), object.S3Config{
		Bucket: testBucket, Prefix: prefix, Endpoint: "http://localhost", Transport: b,
		AccessKey: AccessKey, SecretKey: SecretKey, Region: "us-east-1",
	})
	must(t, err)
	return s
}

// RoundTrip implements http.RoundTripper.
func (b *Bucket) RoundTrip(sent *http.Request) (*http.Response, error) {
	r := sent.Clone(sent.Context())
	r.Header.Set("Content-Length", strconv.FormatInt(r.ContentLength, 10))
	if r.Body == nil {
		r.Body = http.NoBody
	}
	defer r.Body.Close()

	w := httptest.NewRecorder()
	b.ServeHTTP(w, r)
	if err := r.Context().Err(); err != nil {
		return nil, err
	}
	if r.Method == http.MethodHead {
		w.Body.Reset()
	}
	return w.Result(), nil
}

// ServeHTTP implements http.Handler.
func (b *Bucket) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	limits, admitted := b.admit(r)
	select {
	case <-time.After(limits.Latency):
	case <-r.Context().Done():
		return
	}
	if !admitted {
		io.Copy(io.Discard, r.Body) // or the client would see a broken connection
		WriteError(w, http.StatusServiceUnavailable, "SlowDown")
		return
	}

	query := r.URL.Query()
	isListing := query.Has("list-type")
	if isListing && limits.PageKeys > 0 {
		query.Set("max-keys", strconv.Itoa(limits.PageKeys))
		r.URL.RawQuery = query.Encode()
	}
	if r.Method == http.MethodGet && !isListing {
		w = &readCounter{ResponseWriter: w, bucket: b}
	}
	b.handler.ServeHTTP(w, r)
}

// admit counts a request, and reports whether it is within the rate.
func (b *Bucket) admit(r *http.Request) (Limits, bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	c := &b.counts
	c.Requests++
	if b.limiter != nil && !b.limiter.Allow() {
		c.Throttled++
		return b.limits, false
	}

	switch query := r.URL.Query(); {
	case query.Has("list-type"):
		c.Lists++
	case query.Has("delete"):
		c.BatchDeletes++
	case r.Method == http.MethodDelete:
		c.Deletes++
	case r.Method == http.MethodHead:
		c.Heads++
	case r.Header.Get("Range") != "":
		c.Ranges++
	case r.Method == http.MethodGet:
		c.Gets++
	case r.Header.Get("X-Amz-Copy-Source") != "":
		c.Copies++
	case r.Method == http.MethodPut:
		c.Puts++
		c.BytesWritten += max(0, r.ContentLength)
	}
	return b.limits, true
}

// readCounter counts the body of a successful response.
type readCounter struct {
	http.ResponseWriter
	bucket *Bucket
	failed bool
}

func (w *readCounter) WriteHeader(status int) {
	w.failed = status >= http.StatusMultipleChoices
	w.ResponseWriter.WriteHeader(status)
}

func (w *readCounter) Write(p []byte) (int, error) {
	if !w.failed {
		w.bucket.mu.Lock()
		w.bucket.counts.BytesRead += int64(len(p))
		w.bucket.mu.Unlock()
	}
	return w.ResponseWriter.Write(p)
}
