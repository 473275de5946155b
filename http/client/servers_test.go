package client_test

import (
	"io"
	"net/http"
	"net/http/httptest"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/assaydb/assay/http/client"
)

// A client fails over to the next node and retries only requests that are safe to repeat.
func TestNextServer(t *testing.T) {
	var posts, asked atomic.Int32
	draining := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		asked.Add(1)
		w.WriteHeader(http.StatusServiceUnavailable)
		io.WriteString(w, `{"code":"draining","detail":"going"}`)
	}))
	defer draining.Close()
	cuts := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodPost {
			posts.Add(1)
		}
		panic(http.ErrAbortHandler)
	}))
	defer cuts.Close()
	fine := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		io.WriteString(w, strconv.Quote(r.Method+" "+r.URL.String()+" "+string(body)))
	}))
	defer fine.Close()
	gone := httptest.NewServer(nil)
	gone.Close()

	call := func(bases []string, method string, in any) (string, error) {
		c, err := client.New(strings.Join(bases, ","), "")
		if err != nil {
			t.Fatal(err)
		}
		defer c.Close()
		var out string
		err = c.Call(t.Context(), method, "/x?y=1", in, &out)
		return out, err
	}
	if got, err := call([]string{gone.URL, draining.URL, fine.URL}, http.MethodPost, "in"); err != nil ||
		got != `POST /x?y=1 "in"` {
		t.Errorf("POST that never arrived: %q, %v", got, err)
	}
	if got, err := call([]string{cuts.URL, fine.URL}, http.MethodGet, nil); err != nil || got != "GET /x?y=1 " {
		t.Errorf("GET that was cut: %q, %v", got, err)
	}
	if got, err := call([]string{cuts.URL, fine.URL}, http.MethodPost, nil); err == nil || posts.Load() != 1 {
		t.Errorf("POST that was cut: %q after %d attempts", got, posts.Load())
	}
	if _, err := call([]string{gone.URL, gone.URL}, http.MethodGet, nil); err == nil {
		t.Error("no error although all servers are down")
	}
	c, err := client.New(draining.URL+","+fine.URL, "")
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	before := asked.Load()
	for range 3 {
		if err := c.Call(t.Context(), http.MethodGet, "/", nil, nil); err != nil {
			t.Error(err)
		}
	}
	if n := asked.Load() - before; n != 1 {
		t.Errorf("a server that left was asked %d times", n)
	}
	for _, bad := range []string{"", "localhost:8080", "http://a,b"} {
		if _, err := client.New(bad, ""); err == nil {
			t.Errorf("%q was taken", bad)
		}
	}
}
