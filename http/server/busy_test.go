package server_test

import (
	"context"
	"encoding/json"
	"io"
	"testing"
	"time"

	"github.com/assaydb/assay/http/server"
	"github.com/assaydb/assay/ingest"
)

// shortIdle is the idle limit in these tests; busyFor is how long the server stalls.
const (
	shortIdle = 500 * time.Millisecond
	busyFor   = 3 * shortIdle
)

// busyLoader pauses after its first read.
type busyLoader struct{ server.Loader }

func (l busyLoader) Load(ctx context.Context, req *ingest.Request) (*ingest.Receipt, error) {
	req.Body = &busyReader{Reader: req.Body}
	return l.Loader.Load(ctx, req)
}

type busyReader struct {
	io.Reader
	reads int
}

func (b *busyReader) Read(p []byte) (int, error) {
	if b.reads++; b.reads == 2 {
		time.Sleep(busyFor)
	}
	return b.Reader.Read(p)
}

// Idle limits must not fire while the server itself is busy, on HTTP/1 or HTTP/2.
func TestBusyServer(t *testing.T) {
	for _, proto := range []int{1, 2} {
		with := setup{loader: func(l server.Loader) server.Loader { return busyLoader{l} }}
		with.cfg.IdleRead, with.cfg.IdleWrite = shortIdle, shortIdle
		if proto == 2 {
			with.tls = serverTLS(t)
		}

		r := start(t, with)
		if a := r.send(t, "PUT", "/v1/tables/t/load", numbers(500_000)); a.status != 201 || a.proto != proto {
			t.Errorf("a load over HTTP/%d: %d %s", a.proto, a.status, a.body)
		}

		a := r.send(t, "POST", "/v1/verify", "")
		var job struct{ ID string }
		if err := json.Unmarshal([]byte(a.body), &job); err != nil {
			t.Fatalf("%v: %s", err, a.body)
		}

		canceled := make(chan struct{})
		time.AfterFunc(busyFor, func() {
			defer close(canceled)
			r.send(t, "DELETE", "/v1/jobs/"+job.ID, "")
		})
		if all := r.events(t, "/v1/jobs/"+job.ID+"/events", "", nil); len(all) == 0 || all[len(all)-1].name != "end" {
			t.Errorf("events over HTTP/%d that were silent for a while: %+v", proto, all)
		}
		<-canceled // the stream can end before the response to DELETE arrives
	}
}
