package server_test

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"net/url"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/assaydb/assay/storage/errs"
)

// fakeNetwork connects test servers like the peer port, where a non-2xx status is an error.
type fakeNetwork struct {
	mu    sync.Mutex
	nodes map[string]*httptest.Server
	calls int
}

// endpoint is one node's view of a fakeNetwork.
type endpoint struct {
	*fakeNetwork
	self string
}

func (e endpoint) PeerIDs() []string {
	e.mu.Lock()
	defer e.mu.Unlock()
	return slices.DeleteFunc(slices.Sorted(maps.Keys(e.nodes)), func(id string) bool { return id == e.self })
}

func (e endpoint) Timeout(string) time.Duration { return 10 * time.Second }

func (e endpoint) Call(ctx context.Context, node string, r *http.Request) (*http.Response, error) {
	e.mu.Lock()
	e.calls++
	at := e.nodes[node]
	e.mu.Unlock()
	base, err := url.Parse(at.URL)
	if err != nil {
		return nil, err
	}

	r = r.Clone(ctx)
	r.URL.Scheme, r.URL.Host = base.Scheme, base.Host
	resp, err := at.Client().Transport.RoundTrip(r)
	if err != nil {
		return nil, errs.New(errs.Unavailable, "unreachable", "node %s: %w", node, err)
	}
	if resp.StatusCode/100 != 2 {
		resp.Body.Close()
		return nil, errs.New(errs.Internal, "status", "status %d", resp.StatusCode)
	}
	return resp, nil
}

// cluster starts servers n1, n2, ... that know each other.
func cluster(t *testing.T, size int, with setup) (*fakeNetwork, []*testServer) {
	t.Helper()
	w, rigs := &fakeNetwork{nodes: map[string]*httptest.Server{}}, make([]*testServer, size)
	for i := range rigs {
		id := fmt.Sprintf("n%d", i+1)
		with.peers, with.cfg.Node = endpoint{w, id}, id
		rigs[i] = start(t, with)
		port := httptest.NewServer(http.HandlerFunc(func(out http.ResponseWriter, r *http.Request) {
			if err := rigs[i].srv.ServePeer(out, r); err != nil {
				out.WriteHeader(http.StatusInternalServerError)
			}
		}))
		t.Cleanup(port.Close)
		w.mu.Lock()
		w.nodes[id] = port
		w.mu.Unlock()
	}
	return w, rigs
}

func (w *fakeNetwork) count() int {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.calls
}

// TestJobThroughAnyNode starts a job on one node, and follows and cancels it through another.
func TestJobThroughAnyNode(t *testing.T) {
	w, n := cluster(t, 3, setup{tokens: singleToken("secret-secret-secret")})
	const name, token = "Authorization", "Bearer secret-secret-secret"
	a := n[0].send(t, "POST", "/v1/verify", "", name, token)
	var j struct{ ID string }
	if err := json.Unmarshal([]byte(a.body), &j); err != nil || a.status != http.StatusAccepted {
		t.Fatalf("start: %d %s", a.status, a.body)
	}

	path := "/v1/jobs/" + j.ID
	if a := n[1].send(t, "GET", path, ""); a.status != http.StatusUnauthorized {
		t.Errorf("without a token: %d %s", a.status, a.body)
	}
	if a := n[1].send(t, "GET", path, "", name, token); a.status != http.StatusOK ||
		!strings.Contains(a.body, `"RUNNING"`) {
		t.Errorf("through n2: %d %s", a.status, a.body)
	}
	if a := n[1].send(t, "HEAD", path, "", name, token); a.status != http.StatusOK || a.body != "" {
		t.Errorf("HEAD through n2: %d %s", a.status, a.body)
	}

	before := w.count()
	if a := n[1].send(t, "GET", path, "", name, token); a.status != http.StatusOK || w.count() != before+1 {
		t.Errorf("the owner is not remembered: %d calls", w.count()-before)
	}
	if a := n[2].send(t, "GET", "/v1/jobs?kind=verify", "", name, token); !strings.Contains(a.body,
		`{"items":[{"node":"n1","id":"`+j.ID) {
		t.Errorf("list of n3: %s", a.body)
	}
	if a := n[2].send(t, "DELETE", path, "", name, token); a.status != http.StatusAccepted {
		t.Errorf("cancel through n3: %d %s", a.status, a.body)
	}

	if a := n[2].send(t, "GET", "/v1/jobs/01a20516-7796-720c-b38f-72fd1bcabb3f", "", name,
		token); a.status != http.StatusNotFound || a.code() != "unknown-job" {
		t.Errorf("unknown job: %d %s", a.status, a.body)
	}
}

// Forwarded events arrive while the job is still running.
func TestEventsThroughAnyNode(t *testing.T) {
	_, n := cluster(t, 2, setup{})
	var j struct{ ID string }
	if err := json.Unmarshal([]byte(n[0].send(t, "POST", "/v1/verify", "").body), &j); err != nil {
		t.Fatal(err)
	}

	all := n[1].events(t, "/v1/jobs/"+j.ID+"/events", "", func(e event) bool {
		if e.name != "end" {
			n[1].send(t, "DELETE", "/v1/jobs/"+j.ID, "")
		}
		return false
	})
	if len(all) < 2 || all[len(all)-1].name != "end" {
		t.Errorf("events: %+v", all)
	}
}

// A forwarded event stream does not delay shutdown.
func TestRelayedEventsEndWithTheServer(t *testing.T) {
	_, n := cluster(t, 2, setup{})
	var j struct{ ID string }
	if err := json.Unmarshal([]byte(n[0].send(t, "POST", "/v1/verify", "").body), &j); err != nil {
		t.Fatal(err)
	}
	all := n[1].events(t, "/v1/jobs/"+j.ID+"/events", "", func(event) bool { n[1].srv.Drain(); return false })
	if len(all) == 0 || all[len(all)-1].name == "end" {
		t.Errorf("events: %+v", all)
	}
}

// The chunks of one upload can be sent to different nodes.
func TestUploadThroughAnyNode(t *testing.T) {
	_, n := cluster(t, 3, setup{})
	body := numbers(20_000)
	tus := func(r *testServer, method, path, body string, header ...string) response {
		return r.send(t, method, path, body,
			append(header, "Tus-Resumable", "1.0.0", "Content-Type", "application/offset+octet-stream")...)
	}
	a := tus(n[0], "POST", "/v1/uploads", "", "Upload-Length", fmt.Sprint(len(body)))
	path := a.header.Get("Location")
	if a.status != http.StatusCreated || path == "" {
		t.Fatalf("create: %d %s", a.status, a.body)
	}

	half := len(body) / 2
	if a = tus(n[1], "PATCH", path, body[:half], "Upload-Offset", "0"); a.status != http.StatusNoContent ||
		a.header.Get("Upload-Offset") != fmt.Sprint(half) {
		t.Fatalf("first half: %d %v %s", a.status, a.header, a.body)
	}
	if a = tus(n[1], "PATCH", path, body[half:], "Upload-Offset", "7"); a.status != http.StatusConflict ||
		a.header.Get("Upload-Offset") != fmt.Sprint(half) {
		t.Errorf("a wrong offset: %d %v %s", a.status, a.header, a.body)
	}
	if a = tus(n[2], "PATCH", path, body[half:], "Upload-Offset", fmt.Sprint(half), "Upload-Checksum",
		"sha1 AAAAAAAAAAAAAAAAAAAAAAAAAAA="); a.status != 460 {
		t.Errorf("a wrong checksum: %d %s", a.status, a.body)
	}

	if a = tus(n[2], "PATCH", path, body[half:], "Upload-Offset", fmt.Sprint(half)); a.status != http.StatusNoContent {
		t.Fatalf("second half: %d %s", a.status, a.body)
	}
	if a = n[1].send(t, "GET", "/v1/uploads", ""); !strings.Contains(a.body, `"node":"n1"`) ||
		!strings.Contains(a.body, `"complete":true`) {
		t.Errorf("the list: %s", a.body)
	}

	a = n[1].send(t, "POST", path+"/commit?table=t", "", "Idempotency-Key", "k")
	if again := n[2].send(t, "POST", path+"/commit?table=t", "", "Idempotency-Key",
		"k"); a.status != http.StatusAccepted || again.header.Get("Idempotency-Replayed") != "true" {
		t.Fatalf("commit: %d %s, again %d %s", a.status, a.body, again.status, again.body)
	}

	eventually(t, "the load", func() bool {
		return strings.Contains(n[2].send(t, "GET", a.header.Get("Location"), "").body, `"SUCCEEDED"`)
	})
}

// Ranges, ETags and errors are forwarded unchanged.
func TestResultsThroughAnyNode(t *testing.T) {
	_, n := cluster(t, 2, setup{})
	n[0].load(t, "t", numbers(3))
	a := n[0].send(t, "POST", "/v1/queries", "SELECT n, s FROM t ORDER BY n")
	path := a.header.Get("Location")
	eventually(t, "the result", func() bool {
		return strings.Contains(n[1].send(t, "GET", path, "").body, `"SUCCEEDED"`)
	})
	whole := n[1].send(t, "GET", path+"/results?format=csv", "")
	if whole.status != http.StatusOK || whole.body != "n,s\n1,row 1\n2,row 2\n3,row 3\n" {
		t.Fatalf("results: %d %q", whole.status, whole.body)
	}

	if a = n[1].send(t, "GET", path+"/results?format=csv",
		"", "Range", "bytes=4-10"); a.status != http.StatusPartialContent || a.body != "1,row 1" {
		t.Errorf("a range: %d %q", a.status, a.body)
	}
	if a = n[1].send(t, "GET", path+"/results?format=csv", "", "If-None-Match",
		whole.header.Get("ETag")); a.status != http.StatusNotModified {
		t.Errorf("an ETag: %d %q", a.status, a.body)
	}
	if a = n[1].send(t, "GET", path+"/results?format=xml", ""); a.status != http.StatusBadRequest ||
		a.code() != "bad-format" {
		t.Errorf("a wrong format: %d %q", a.status, a.body)
	}

	if a = n[1].send(t, "DELETE", path, ""); a.status != http.StatusOK {
		t.Errorf("drop: %d %q", a.status, a.body)
	}
	if a = n[1].send(t, "GET", path+"/results", ""); a.status != http.StatusGone {
		t.Errorf("dropped: %d %q", a.status, a.body)
	}
}

// A resource that may be on an unreachable node is not reported as missing.
func TestUnreachableMember(t *testing.T) {
	w, n := cluster(t, 3, setup{})
	w.nodes["n3"].Close()
	a := n[0].send(t, "GET", "/v1/jobs/01a20516-7796-720c-b38f-72fd1bcabb3f", "")
	if a.status != http.StatusServiceUnavailable || a.code() != "node-unreachable" ||
		!strings.Contains(a.body, "node n3 did not respond") {
		t.Errorf("a job: %d %s", a.status, a.body)
	}
	if a = n[0].send(t, "GET", "/v1/jobs", ""); a.status != http.StatusOK ||
		!strings.Contains(a.body, `"unreachable_nodes":["n3"]`) {
		t.Errorf("the list: %d %s", a.status, a.body)
	}
}
