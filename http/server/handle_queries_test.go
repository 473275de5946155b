package server_test

import (
	"context"
	"encoding/json"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/assaydb/assay/http/server"
	"github.com/assaydb/assay/planner"
)

// brokenEngine has a bug.
type brokenEngine struct{ server.Engine }

func (brokenEngine) Query(context.Context, *planner.Request) (*planner.Result, error) {
	panic("a patient")
}

// A panic fails the query, not the node, and its value is never revealed.
func TestBugInABackgroundQuery(t *testing.T) {
	r := start(t, setup{engine: func(e server.Engine) server.Engine { return brokenEngine{e} }})
	if a := r.send(t, "POST", "/v1/sql", "SELECT 1"); a.status != 500 || a.code() != "internal" {
		t.Errorf("%d %s", a.status, a.body)
	}

	a := r.send(t, "POST", "/v1/queries", "SELECT 1")
	eventually(t, "the query's end", func() bool {
		now := r.send(t, "GET", a.header.Get("Location"), "")
		var q struct {
			State string
			Error struct{ Code string }
		}
		return json.Unmarshal([]byte(now.body), &q) == nil && q.State == "FAILED" && q.Error.Code == "internal"
	})
	if log := r.log.String(); strings.Contains(log, "a patient") || !strings.Contains(log, "brokenEngine") {
		t.Errorf("the log has the value, or not the place: %s", log)
	}
}

// Concurrent requests for a new format re-encode the result only a bounded number of times.
func TestConcurrentResultEncoding(t *testing.T) {
	r := start(t, setup{})
	r.load(t, "t", numbers(manyRows))
	at := r.send(t, "POST", "/v1/queries", "SELECT n, s, n AS m, s AS r FROM t").header.Get("Location")
	eventually(t, "the result", func() bool { return strings.Contains(r.send(t, "GET", at, "").body, "SUCCEEDED") })
	var asking sync.WaitGroup
	for range 20 {
		asking.Go(func() {
			if a := r.send(t, "GET", at+"/results?format=parquet", ""); a.status != 200 ||
				!strings.HasPrefix(a.body, "PAR1") {
				t.Errorf("%d, %d bytes %s", a.status, len(a.body), a.body[:min(300, len(a.body))])
			}
		})
	}

	done := make(chan struct{})
	go func() { asking.Wait(); close(done) }()
	for limit := 0; ; {
		made, err := filepath.Glob(filepath.Join(r.dir, "*", "result.parquet.*.tmp"))
		if limit = max(limit, len(made)); err != nil || limit > 2 {
			t.Errorf("%d are made at once: %v", limit, err)
			break
		}
		select {
		case <-done:
			return
		default:
		}
	}
	<-done
}

// A stored multi-batch result has the same rows as a streamed one.
func TestLargeStoredResult(t *testing.T) {
	r := start(t, setup{})
	r.load(t, "t", numbers(manyRows))
	const sql = "SELECT n, s FROM t"
	sorted := func(text string) []string { return slices.Sorted(strings.Lines(text)) }
	want := r.send(t, "POST", "/v1/sql?format=csv", sql)
	at := r.send(t, "POST", "/v1/queries", sql).header.Get("Location")
	eventually(t, "the result", func() bool { return strings.Contains(r.send(t, "GET", at, "").body, "SUCCEEDED") })
	if got := r.send(t, "GET", at+"/results?format=csv", ""); got.status != 200 ||
		!slices.Equal(sorted(got.body), sorted(want.body)) {
		t.Errorf("%d, %d bytes, want %d: %.300s", got.status, len(got.body), len(want.body), got.body)
	}
}
