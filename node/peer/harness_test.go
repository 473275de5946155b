package peer_test

import (
	"log/slog"
	"net/http"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/assaydb/assay/node/certs"
	"github.com/assaydb/assay/node/peer"
	"go.uber.org/goleak"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// cluster is what the nodes of a test share: an authority, and one catalog and address book for all.
type cluster struct {
	t         testing.TB
	dir       string
	authority *certs.Authority

	mu        sync.Mutex
	members   map[string]bool
	addresses map[string]string
	logs      strings.Builder
}

func newCluster(t testing.TB) *cluster {
	t.Helper()
	c := &cluster{t: t, dir: t.TempDir(), members: map[string]bool{}, addresses: map[string]string{}}
	var err error
	if c.authority, _, err = certs.NewAuthority(c.dir); err != nil {
		t.Fatal(err)
	}
	return c
}

// Write takes the log lines of all nodes.
func (c *cluster) Write(b []byte) (int, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.logs.Write(b)
}

func (c *cluster) log() string {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.logs.String()
}

func (c *cluster) known(id string) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.members[id]
}

func (c *cluster) setMember(id string, is bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.members[id] = is
}

func (c *cluster) address(id string) (string, bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	a, ok := c.addresses[id]
	return a, ok
}

func (c *cluster) setAddress(id, address string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.addresses[id] = address
}

func (c *cluster) identity(folder string) *certs.Identity {
	c.t.Helper()
	id, err := certs.Open(folder, slog.New(slog.NewTextHandler(c, nil)))
	if err != nil {
		c.t.Fatal(err)
	}
	c.t.Cleanup(id.Close)
	return id
}

// node makes a certificate and starts a member with it.
func (c *cluster) node(id string, change ...func(*peer.Config)) *peer.Network {
	c.t.Helper()
	if err := c.authority.Add([]certs.Node{{ID: id}}); err != nil {
		c.t.Fatal(err)
	}
	c.setMember(id, true)
	return c.start(filepath.Join(c.dir, id), change...)
}

// start runs a node with the certificates in a directory.
func (c *cluster) start(folder string, change ...func(*peer.Config)) *peer.Network {
	c.t.Helper()
	cfg := peer.Config{
		Listen: "127.0.0.1:0", Identity: c.identity(folder),
		Logger: slog.New(slog.NewTextHandler(c, &slog.HandlerOptions{Level: slog.LevelDebug})),
		Known:  c.known, Address: c.address,
	}
	for _, f := range change {
		f(&cfg)
	}

	n, err := peer.Listen(cfg)
	if err != nil {
		c.t.Fatal(err)
	}

	n.Ready()
	c.setAddress(cfg.Identity.Node(), n.Addr().String())
	c.t.Cleanup(func() {
		if err := n.Close(); err != nil {
			c.t.Error(err)
		}
	})
	return n
}

func get(t testing.TB, path string) *http.Request {
	t.Helper()
	r, err := http.NewRequest(http.MethodGet, path, nil)
	if err != nil {
		t.Fatal(err)
	}
	return r
}

// eventually waits until a condition holds.
func eventually(t testing.TB, what string, holds func() bool) {
	t.Helper()
	for deadline := time.Now().Add(30 * time.Second); !holds(); time.Sleep(5 * time.Millisecond) {
		if time.Now().After(deadline) {
			t.Fatalf("half a minute passed without: %s", what)
		}
	}
}
