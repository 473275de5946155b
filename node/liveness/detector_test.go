package liveness_test

import (
	"context"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/assaydb/assay/node/liveness"
	"github.com/assaydb/assay/storage/errs"
)

// network has the peers "old", which lacks the ping route, "dead", and "n", whose responses take a minute to complete.
type network struct{ hung atomic.Bool }

func (n *network) Call(ctx context.Context, node string, r *http.Request) (*http.Response, error) {
	switch {
	case node == "old":
		return nil, errs.New(errs.NotFound, "no-route", "unknown route")
	case node == "dead":
		return nil, errs.New(errs.Unavailable, "node-unreachable", "connection refused")
	case n.hung.Load():
		<-ctx.Done()
		return nil, ctx.Err()
	}

	body, w := io.Pipe()
	time.AfterFunc(time.Minute, func() { w.Close() })
	context.AfterFunc(ctx, func() { w.CloseWithError(ctx.Err()) })
	return &http.Response{Body: body}, nil
}

func TestAbortsCallsToAHungPeerOnly(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		defer time.Sleep(time.Minute)
		net := &network{}
		d := liveness.New(net)
		call := func() (time.Duration, error) {
			began := time.Now()
			resp, err := d.Call(t.Context(), "n", httptest.NewRequest(http.MethodGet, "/work", nil))
			if err == nil {
				defer resp.Body.Close()
				_, err = io.ReadAll(resp.Body)
			}
			return time.Since(began), err
		}

		if _, err := call(); err != nil {
			t.Fatalf("a slow call to a responsive peer: %v", err)
		}

		time.AfterFunc(time.Second, func() { net.hung.Store(true) })
		if took, err := call(); !errs.Is(err, errs.Unavailable) || took > 2500*time.Millisecond {
			t.Fatalf("a peer that hangs after 1 s: %v after %v", err, took)
		}
		for range 20 {
			if took, err := call(); !errs.Is(err, errs.Unavailable) || took > 0 {
				t.Fatalf("a suspected peer: %v after %v", err, took)
			}
			time.Sleep(time.Second)
		}

		net.hung.Store(false)
		time.Sleep(5 * time.Second)
		if _, err := call(); err != nil {
			t.Fatalf("a peer that is back: %v", err)
		}
	})
}

func TestReach(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		net := &network{}
		net.hung.Store(true)
		d, nodes, began := liveness.New(net), []string{"n", "old", "dead"}, time.Now()

		if _, ok := d.Reach(t.Context(), nodes, 1); !ok || time.Since(began) > 0 {
			t.Errorf("one of three: %v after %v", ok, time.Since(began))
		}
		silent, ok := d.Reach(t.Context(), nodes, 2)
		if ok || !slices.Equal(silent, []string{"n", "dead"}) || time.Since(began) >= time.Second {
			t.Errorf("two of three: %v, %v after %v", silent, ok, time.Since(began))
		}
	})
}
