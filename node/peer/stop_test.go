package peer_test

import (
	"context"
	"net/http"
	"sync/atomic"
	"testing"

	"github.com/assaydb/assay/storage/errs"
)

// TestShutdown checks that running calls finish and new ones are refused.
func TestShutdown(t *testing.T) {
	c := newCluster(t)
	a, b := c.node("n1"), c.node("n2")
	begun, finish := make(chan struct{}), make(chan struct{})
	b.Handle("GET /work", func(http.ResponseWriter, *http.Request) error { close(begun); <-finish; return nil })
	call := func() error {
		resp, err := a.Call(t.Context(), "n2", get(t, "/work"))
		if err == nil {
			resp.Body.Close()
		}
		return err
	}
	first, stopped := make(chan error, 1), make(chan error, 1)
	go func() { first <- call() }()

	<-begun
	go func() { stopped <- b.Shutdown(t.Context()) }()
	eventually(t, "a call is refused", func() bool {
		_, err := a.Call(t.Context(), "n2", get(t, "/other"))
		return errs.Is(err, errs.Unavailable)
	})
	close(finish)
	if err := <-first; err != nil {
		t.Errorf("the call that ran: %v", err)
	}

	if err := <-stopped; err != nil {
		t.Error(err)
	}
}

// TestCloseWaits checks that no handler outlives Close, so its resources can be closed next.
func TestCloseWaits(t *testing.T) {
	c := newCluster(t)
	a, b := c.node("n1"), c.node("n2")
	begun := make(chan struct{})
	var inside atomic.Bool
	b.Handle("GET /work", func(_ http.ResponseWriter, r *http.Request) error {
		inside.Store(true)
		defer inside.Store(false)
		close(begun)
		<-r.Context().Done()
		return r.Context().Err()
	})
	result := make(chan error, 1)
	go func() { _, err := a.Call(t.Context(), "n2", get(t, "/work")); result <- err }()

	<-begun
	if err := b.Close(); err != nil || inside.Load() {
		t.Errorf("Close: %v; a handler still runs: %t", err, inside.Load())
	}
	if err := <-result; err == nil {
		t.Error("the call succeeded")
	}
}

// TestDrop aborts the calls to a hung node.
func TestDrop(t *testing.T) {
	c := newCluster(t)
	a, b := c.node("n1"), c.node("n2")
	begun, release := make(chan struct{}), make(chan struct{})
	b.Handle("GET /hang", func(http.ResponseWriter, *http.Request) error { begun <- struct{}{}; <-release; return nil })
	result := make(chan error, 1)
	go func() { _, err := a.Call(context.Background(), "n2", get(t, "/hang")); result <- err }()

	<-begun
	a.Drop("n3")
	a.Drop("n2")
	if err := <-result; !errs.Is(err, errs.Unavailable) {
		t.Errorf("got %v", err)
	}
	close(release)
}
