package admin_test

import (
	"context"
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"net/url"
	"slices"
	"strconv"
	"sync"
	"testing"

	"go.uber.org/goleak"

	"github.com/assaydb/assay/node/admin"
	"github.com/assaydb/assay/node/repair"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/consensus"
	"github.com/assaydb/assay/storage/errs"
)

func TestMain(m *testing.M) {
	// The SQL parser's logger starts this goroutine when it is imported.
	goleak.VerifyTestMain(m, goleak.IgnoreTopFunction("github.com/golang/glog.(*fileSink).flushDaemon"))
}

// world is what the nodes of one test share: one catalog, one vote, and ports through which they ask one another.
type world struct {
	mu      sync.Mutex
	catalog *catalog.Machine
	leader  string
	unsure  int // number of polls that report no leader
	voters  []string
	left    []repair.Amount // the result of each drain poll
	plan    repair.Plan
	ports   map[string]*httptest.Server
	clients http.Client
}

// Snapshot, Propose and Status are the catalog's.
func (w *world) Snapshot() *catalog.Snapshot { return w.catalog.Snapshot() }

func (w *world) Propose(_ context.Context, c catalog.Command) (catalog.Result, error) {
	return w.catalog.Apply(catalog.Encode(c))
}

func (w *world) RaiseLevel(ctx context.Context, to catalog.Level) error {
	_, err := w.Propose(ctx, catalog.RaiseLevel(to))
	return err
}

func (w *world) Status() consensus.Status {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.unsure > 0 {
		w.unsure--
		return consensus.Status{State: "Follower"}
	}
	return consensus.Status{State: "Follower", LeaderID: w.leader, Term: 3, Index: w.catalog.Snapshot().Index()}
}

// Voters, Transfer and Remove are the vote's.
func (w *world) Voters() []string {
	w.mu.Lock()
	defer w.mu.Unlock()
	return slices.Clone(w.voters)
}

func (w *world) Transfer(_ context.Context, to string) error {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, v := range w.voters {
		if to == v || to == "" && v != w.leader {
			w.leader, w.unsure = v, 2
			return nil
		}
	}
	return errs.New(errs.Conflict, "not-a-voter", "node %s does not vote", to)
}

func (w *world) Remove(_ context.Context, node string) error {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.voters = slices.DeleteFunc(w.voters, func(v string) bool { return v == node })
	return nil
}

// copies stands for the node's part in keeping files where they belong.
type copies struct{ *world }

func (c copies) Status() repair.Status { return repair.Status{} }

func (c copies) Remaining(context.Context, string, uint64) (*repair.Remaining, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if len(c.left) == 0 {
		return &repair.Remaining{}, nil
	}
	now := c.left[0]
	c.left = c.left[1:]
	return &repair.Remaining{Amount: now}, nil
}

func (c copies) Plan(string) *repair.Plan { return &c.plan }

// Call sends a request to a node's port.
func (w *world) Call(ctx context.Context, node string, r *http.Request) (*http.Response, error) {
	w.mu.Lock()
	port := w.ports[node]
	w.mu.Unlock()
	u, err := url.Parse(port.URL)
	if err != nil {
		return nil, err
	}

	r = r.Clone(ctx)
	r.URL.Scheme, r.URL.Host = u.Scheme, u.Host
	resp, err := w.clients.Do(r)
	if err != nil {
		return nil, errs.New(errs.Unavailable, "unreachable", "no connection")
	}
	if resp.StatusCode != http.StatusOK {
		defer resp.Body.Close()
		kind, _ := strconv.Atoi(resp.Header.Get("Kind"))
		return nil, errs.New(errs.Kind(kind), "refused", "%s", resp.Header.Get("Detail"))
	}
	return resp, nil
}

// newWorld starts nodes n1, n2, ...; n1 leads. change may alter each node's Config.
func newWorld(t *testing.T, size int, change func(id string, c *admin.Config)) (*world, []*admin.Admin) {
	t.Helper()
	w := &world{catalog: catalog.New(), leader: "n1", ports: map[string]*httptest.Server{}}
	t.Cleanup(w.clients.CloseIdleConnections)
	all := make([]*admin.Admin, size)
	for i := range all {
		id := "n" + strconv.Itoa(i+1)
		w.voters = append(w.voters, id)
		if _, err := w.Propose(t.Context(), &catalog.PutMember{
			Member: catalog.Member{ID: id, Address: id + ":7950", Role: catalog.RoleAll},
		}); err != nil {
			t.Fatal(err)
		}

		cfg := admin.Config{
			Node: id, Version: "v1", Catalog: w, Ready: func() error { return nil }, Voting: w, Call: w,
			Copies: copies{w},
		}
		if change != nil {
			change(id, &cfg)
		}
		all[i] = admin.New(cfg)
		w.ports[id] = serve(t, all[i])
	}
	return w, all
}

func serve(t *testing.T, a *admin.Admin) *httptest.Server {
	mux := http.NewServeMux()
	for pattern, h := range a.Handlers() {
		mux.HandleFunc(pattern, func(w http.ResponseWriter, r *http.Request) {
			if err := h(w, r); err != nil {
				w.Header().Set("Kind", strconv.Itoa(int(errs.KindOf(err))))
				w.Header().Set("Detail", err.Error())
				w.WriteHeader(http.StatusInternalServerError)
			}
		})
	}

	port := httptest.NewServer(mux)
	t.Cleanup(port.Close)
	return port
}

// shown is a view as clients see it.
func shown(t *testing.T, v any) map[string]any {
	t.Helper()
	raw, err := json.Marshal(v)
	if err != nil {
		t.Fatal(err)
	}
	out := map[string]any{}
	if err := json.Unmarshal(raw, &out); err != nil {
		t.Fatal(err)
	}
	return out
}
