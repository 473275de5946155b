package peer_test

import (
	"context"
	"io"
	"net/http"
	"testing"

	"github.com/assaydb/assay/storage/errs"
)

// TestCancel checks that cancellation reaches a handler in every state, even if it does no I/O.
func TestCancel(t *testing.T) {
	c := newCluster(t)
	a, b := c.node("n1"), c.node("n2")
	begun, ended := make(chan struct{}), make(chan struct{})
	work := func(w http.ResponseWriter, r *http.Request) error {
		if r.URL.Query().Get("answer") != "" {
			w.(http.Flusher).Flush()
		}
		begun <- struct{}{}
		<-r.Context().Done()
		ended <- struct{}{}
		return r.Context().Err()
	}
	b.Handle("/work", work)
	endless := func() io.Reader { return zeros{} }
	waiting := func() io.Reader { r, _ := io.Pipe(); return r }
	for _, test := range []struct {
		name, path string
		body       func() io.Reader
	}{
		{"no body", "/work", nil},
		{"body that comes on", "/work", endless}, // every buffer between the nodes is full
		{"body that pauses", "/work", waiting},
		{"answer has begun", "/work?answer=1", nil},
		{"answer has begun, body comes on", "/work?answer=1", endless},
	} {
		t.Run(test.name, func(t *testing.T) {
			ctx, cancel := context.WithCancel(t.Context())
			defer cancel()
			var body io.Reader
			if test.body != nil {
				body = test.body()
			}

			r, _ := http.NewRequest(http.MethodPost, test.path, body)
			result := make(chan error, 1)
			go func() {
				resp, err := a.Call(ctx, "n2", r)
				if err == nil {
					_, err = io.Copy(io.Discard, resp.Body)
					resp.Body.Close()
				}
				result <- err
			}()

			<-begun
			cancel()
			<-ended
			if err := <-result; !errs.Is(err, errs.Canceled) {
				t.Errorf("the caller got %v", err)
			}
		})
	}
}

// TestCloseEarly checks that closing a response body early stops the handler.
func TestCloseEarly(t *testing.T) {
	c := newCluster(t)
	a, b := c.node("n1"), c.node("n2")
	ended := make(chan error, 1)
	b.Handle("GET /endless", func(w http.ResponseWriter, _ *http.Request) error {
		_, err := io.Copy(w, zeros{})
		ended <- err
		return err
	})
	resp, err := a.Call(t.Context(), "n2", get(t, "/endless"))
	if err != nil {
		t.Fatal(err)
	}

	io.CopyN(io.Discard, resp.Body, 1<<20)
	resp.Body.Close()
	if err := <-ended; err == nil {
		t.Error("the handler wrote an endless answer to its end")
	}
}
