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
	"strings"
	"sync/atomic"
	"time"

	"github.com/assaydb/assay/storage/schema"
)

// bucket is versitygw behind a proxy that counts requests, and can delay reads as a distant store does.
type bucket struct {
	server *exec.Cmd
	proxy  *httptest.Server
	env    []string // for its clients

	requests, bytes atomic.Int64 // for data; the catalog and heartbeats do not count
	delay           atomic.Int64 // nanoseconds
}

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

	b.proxy = httptest.NewServer(&httputil.ReverseProxy{
		Rewrite: func(r *httputil.ProxyRequest) {
			r.SetURL(&url.URL{Scheme: "http", Host: address})
			r.Out.Host = r.In.Host // which the signature covers
		},
		ModifyResponse: b.observe,
		ErrorHandler: func(w http.ResponseWriter, _ *http.Request, _ error) {
			w.WriteHeader(http.StatusServiceUnavailable)
		},
		ErrorLog: slog.NewLogLogger(slog.DiscardHandler, slog.LevelError),
	})
	return b, nil
}

func (b *bucket) observe(resp *http.Response) error {
	r := resp.Request
	if strings.Contains(r.URL.Path, "/catalog/") || r.Method == http.MethodDelete { // deletes are free
		return nil
	}
	b.requests.Add(1)
	if b.bytes.Add(max(r.ContentLength, 0)); r.Method == http.MethodGet {
		b.bytes.Add(max(resp.ContentLength, 0))
		time.Sleep(time.Duration(b.delay.Load()))
	}
	return nil
}

func (b *bucket) location() string { return "s3://trial/mirror?endpoint=" + b.proxy.URL }

func (b *bucket) close() {
	_ = b.server.Process.Kill() // its files are scratch
	_ = b.server.Wait()
	b.proxy.Close()
}
