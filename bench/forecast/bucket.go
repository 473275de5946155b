package forecast

import (
	"context"
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/assaydb/assay/storage/loop"
	"github.com/assaydb/assay/storage/schema"
)

// bucket is versitygw behind a proxy that records requests, and can delay and throttle reads as a distant store does.
type bucket struct {
	server *exec.Cmd
	proxy  *httptest.Server
	env    []string // for its clients

	mu       sync.Mutex
	requests []request // for data; the catalog and heartbeats do not count
	latency  time.Duration
	rate     float64   // of reads, per second; 0 is no limit
	freeAt   time.Time // when the reads so far are within the rate
}

// request is one that the store has served.
type request struct {
	key             string
	isRange         bool // of a segment
	bytes           int64
	arrived, served time.Time
}

// burst is the time whose reads a throttled bucket admits at once.
const burst = 500 * time.Millisecond

func startBucket(ctx context.Context, program, dir string) (*bucket, error) {
	objects := filepath.Join(dir, "objects")
	if err := os.MkdirAll(filepath.Join(objects, "trial"), 0o700); err != nil {
		return nil, err
	}
	free := httptest.NewUnstartedServer(nil)
	address, secret := free.Listener.Addr().String(), schema.NewID().String()
	free.Close()

	b := &bucket{server: exec.CommandContext(ctx, program, "--quiet", "--port", address, "posix", objects)}
	b.server.Env = append(os.Environ(), "ROOT_ACCESS_KEY=trial", "ROOT_SECRET_KEY="+secret)
	b.env = []string{
		"AWS_ACCESS_KEY_ID=trial", "AWS_SECRET_ACCESS_KEY=" + secret, "AWS_REGION=us-east-1",
		"AWS_EC2_METADATA_DISABLED=true",
	}
	if err := b.server.Start(); err != nil {
		return nil, fmt.Errorf("start the S3 server: %w", err)
	}

	b.proxy = httptest.NewServer(b.inFrontOf(address))
	return b, nil
}

func (b *bucket) inFrontOf(address string) http.Handler {
	proxy := httputil.ReverseProxy{
		Rewrite: func(r *httputil.ProxyRequest) {
			r.SetURL(&url.URL{Scheme: "http", Host: address})
			r.Out.Host = r.In.Host // which the signature covers
		},
		Transport: &http.Transport{MaxIdleConnsPerHost: 1024, IdleConnTimeout: 5 * time.Second},
		ErrorHandler: func(w http.ResponseWriter, _ *http.Request, _ error) {
			w.WriteHeader(http.StatusServiceUnavailable)
		},
		ErrorLog: slog.NewLogLogger(slog.DiscardHandler, slog.LevelError),
	}
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if strings.Contains(r.URL.Path, "/catalog/") || r.Method == http.MethodDelete { // deletes are free
			proxy.ServeHTTP(w, r)
			return
		}
		if r.URL.Query().Has("list-type") && b.isSlow() { // each new leader would list the bucket beside a timed query
			<-r.Context().Done()
			return
		}
		seen := request{key: r.URL.Path, arrived: time.Now()}
		seen.isRange = r.Header.Get("Range") != "" && strings.HasSuffix(seen.key, ".parquet")
		latency, admitted := b.admit(seen)
		if !admitted {
			http.Error(w, "<Error><Code>SlowDown</Code></Error>", http.StatusServiceUnavailable)
			return
		}

		recording := proxy
		recording.ModifyResponse = func(resp *http.Response) error {
			loop.Sleep(r.Context(), latency-time.Since(seen.arrived))
			seen.served, seen.bytes = time.Now(), max(r.ContentLength, 0)
			if r.Method == http.MethodGet {
				seen.bytes = max(resp.ContentLength, 0)
			}
			b.mu.Lock()
			defer b.mu.Unlock()
			b.requests = append(b.requests, seen)
			return nil
		}
		recording.ServeHTTP(w, r)
	})
}

// admit slows down only the reads of ranges, which are those of queries.
func (b *bucket) admit(r request) (latency time.Duration, admitted bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if !r.isRange {
		return 0, true
	}
	if b.rate > 0 {
		backlog := max(b.freeAt.Sub(r.arrived), 0)
		if backlog >= burst {
			return 0, false
		}
		b.freeAt = r.arrived.Add(backlog + time.Duration(float64(time.Second)/b.rate))
	}
	return b.latency, true
}

func (b *bucket) isSlow() bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.latency > 0
}

func (b *bucket) slowDown(latency time.Duration, rate float64) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.latency, b.rate = latency, rate
}

// since returns the requests that arrived after a time, in the order in which they were served.
func (b *bucket) since(began time.Time) []request {
	b.mu.Lock()
	defer b.mu.Unlock()
	return slices.DeleteFunc(slices.Clone(b.requests), func(r request) bool { return r.arrived.Before(began) })
}

func (b *bucket) location() string { return "s3://trial/mirror?endpoint=" + b.proxy.URL }

func (b *bucket) close() {
	_ = b.server.Process.Kill() // its files are scratch
	_ = b.server.Wait()
	b.proxy.Close()
}
