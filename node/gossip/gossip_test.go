package gossip_test

import (
	"crypto/tls"
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/assaydb/assay/node/certs"
	"github.com/assaydb/assay/node/gossip"
	"github.com/assaydb/assay/node/peer"
	"go.uber.org/goleak"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

const pace = 50 * time.Millisecond

// keyFiles makes the gossip.key of an authority and one copy for each node.
func keyFiles(t testing.TB, nodes ...string) (a *certs.Authority, original string, files map[string]string) {
	t.Helper()
	dir := t.TempDir()
	a, _, err := certs.NewAuthority(dir)
	if err != nil {
		t.Fatal(err)
	}
	original, files = filepath.Join(dir, "ca", certs.GossipFile), map[string]string{}
	for _, id := range nodes {
		files[id] = filepath.Join(t.TempDir(), id+".key")
		copyFile(t, original, files[id])
	}
	return a, original, files
}

func copyFile(t testing.TB, from, to string) {
	t.Helper()
	text, err := os.ReadFile(from)
	if err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(to, text, 0o600); err != nil {
		t.Fatal(err)
	}
}

func start(t testing.TB, id, keys string, change ...func(*gossip.Config)) *gossip.Gossip {
	t.Helper()
	cfg := gossip.Config{
		Node: id, Bind: "127.0.0.1:0", Keys: keys,
		Meta: gossip.Meta{Peer: "10.0.0.1:7950", Role: "all", Version: "1", Note: id + "'s"}, ProbeInterval: pace,
		Logger: slog.New(slog.NewTextHandler(t.Output(), &slog.HandlerOptions{Level: slog.LevelInfo})),
	}
	for _, f := range change {
		f(&cfg)
	}

	g, err := gossip.Open(cfg)
	if err != nil {
		t.Fatal(err)
	}
	return g
}

func join(addresses ...string) func(*gossip.Config) {
	return func(c *gossip.Config) { c.Join = addresses }
}

func ids(g *gossip.Gossip) string {
	var all []string
	for _, m := range g.Members() {
		all = append(all, m.ID)
	}
	return strings.Join(all, " ")
}

// until waits for changes until the node sees these members.
func until(t testing.TB, g *gossip.Gossip, want string) {
	t.Helper()
	limit := time.After(time.Minute)
	for {
		changed := g.Changed()
		if ids(g) == want {
			return
		}
		select {
		case <-changed:
		case <-limit:
			t.Fatalf("in a minute the members did not become %q, they are %q", want, ids(g))
		}
	}
}

func closing(t testing.TB, g *gossip.Gossip) {
	t.Helper()
	if err := g.Close(); err != nil {
		t.Error(err)
	}
}

func TestJoinAndLeave(t *testing.T) {
	_, _, keys := keyFiles(t, "n1", "n2", "n3")
	n1 := start(t, "n1", keys["n1"])
	defer closing(t, n1)

	list := filepath.Join(t.TempDir(), "members")
	n2 := start(t, "n2", keys["n2"], join("@"+list)) // which comes later
	if err := os.WriteFile(list, []byte("# our nodes\n"+n1.Address()+" # the first\n"), 0o600); err != nil {
		t.Fatal(err)
	}

	until(t, n2, "n1 n2")
	n3 := start(t, "n3", keys["n3"], join(n1.Address()))
	defer closing(t, n3)

	for _, g := range []*gossip.Gossip{n1, n2, n3} {
		until(t, g, "n1 n2 n3")
	}

	i := slices.IndexFunc(n3.Members(), func(s gossip.Member) bool { return s.ID == "n2" })
	if got := n3.Members()[i]; got.Peer != "10.0.0.1:7950" || got.Role != "all" || got.Version != "1" ||
		got.Note != "n2's" || got.Gossip != n2.Address() {
		t.Errorf("n3 knows about n2: %+v", got)
	}
	if err := n2.SetMeta(gossip.Meta{Peer: "10.0.0.2:7950"}); err != nil {
		t.Error(err)
	}

	for changed := n3.Changed(); n3.Members()[i].Peer != "10.0.0.2:7950"; changed = n3.Changed() {
		select {
		case <-changed:
		case <-time.After(pace):
		}
	}

	closing(t, n2)
	until(t, n1, "n1 n3")
	if n1.Alive("n2") || !n1.Alive("n3") || !n1.Alive("n1") {
		t.Error("Alive and Members differ")
	}
}

// TestPartitionHeals partitions two nodes with mismatched keys until memberlist forgets them, then checks that they
// rejoin.
func TestPartitionHeals(t *testing.T) {
	_, original, keys := keyFiles(t, "n1", "n2")
	_, other, _ := keyFiles(t)
	n1 := start(t, "n1", keys["n1"])
	defer closing(t, n1)

	n2 := start(t, "n2", keys["n2"], join(n1.Address()))
	defer closing(t, n2)
	until(t, n1, "n1 n2")
	copyFile(t, other, keys["n2"])
	until(t, n1, "n1")
	until(t, n2, "n2")
	time.Sleep(40 * pace) // the length of the cut; dead nodes are forgotten after 30
	copyFile(t, original, keys["n2"])
	until(t, n1, "n1 n2")
	until(t, n2, "n1 n2")
}

// TestRestart checks that a node without seeds rejoins from its address file, skipping former members.
func TestRestart(t *testing.T) {
	_, _, keys := keyFiles(t, "n1", "n2")
	// so that it does not look for n2
	n1 := start(t, "n1", keys["n1"], func(c *gossip.Config) { c.Member = func(string) bool { return false } })
	defer closing(t, n1)
	file := filepath.Join(t.TempDir(), "seen")
	n2 := start(t, "n2", keys["n2"], join(n1.Address()), func(c *gossip.Config) { c.AddressFile = file })
	until(t, n2, "n1 n2")
	closing(t, n2)
	until(t, n1, "n1")
	n2 = start(t, "n2", keys["n2"], func(c *gossip.Config) { c.AddressFile = file })
	defer closing(t, n2)
	until(t, n2, "n1 n2")
}

// TestKeyRotation rotates keys one node at a time. No node may appear dead meanwhile.
func TestKeyRotation(t *testing.T) {
	a, original, keys := keyFiles(t, "n1", "n2")
	log := &lines{}
	// Four times as patient as other tests: a busy machine alone must not make a node seem gone.
	watched := func(c *gossip.Config) { c.Logger, c.ProbeInterval = slog.New(slog.NewTextHandler(log, nil)), 4*pace }
	n1 := start(t, "n1", keys["n1"], watched)
	defer closing(t, n1)

	n2 := start(t, "n2", keys["n2"], join(n1.Address()), watched)
	defer closing(t, n2)
	until(t, n1, "n1 n2")
	until(t, n2, "n1 n2")
	taken := 0
	for _, want := range []certs.Step{certs.Introduced, certs.Switched, certs.Finished} {
		if step, err := a.RotateGossipKey(); err != nil || step != want {
			t.Fatalf("step %d, %v; want %d", step, err, want)
		}
		for _, file := range keys {
			copyFile(t, original, file)
			taken++
			log.wait(t, "loaded new gossip keys", taken)
		}
	}

	if log.count("node is down") > 0 {
		t.Errorf("a node lost sight of the other:\n%s", log)
	}

	// The new key alone is enough to meet.
	n3 := start(t, "n3", original, join(n1.Address()))
	defer closing(t, n3)
	until(t, n3, "n1 n2 n3")
}

// TestKeyWithoutCertificate checks that a stolen gossip key reveals addresses but grants no other access.
func TestKeyWithoutCertificate(t *testing.T) {
	a, original, keys := keyFiles(t, "n1")
	if err := a.Add([]certs.Node{{ID: "n1"}}); err != nil {
		t.Fatal(err)
	}
	id, err := certs.Open(filepath.Join(filepath.Dir(filepath.Dir(original)), "n1"), slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	defer id.Close()
	port, err := peer.Listen(peer.Config{
		Listen: "127.0.0.1:0", Identity: id,
		// as a node that is about to join
		Known: func(string) bool { return true }, Address: func(string) (string, bool) { return "", false },
	})
	if err != nil {
		t.Fatal(err)
	}
	defer port.Close()
	n1 := start(t, "n1", keys["n1"], func(c *gossip.Config) { c.Meta.Peer = port.Addr().String() })
	defer closing(t, n1)
	thief := start(t, "thief", original, join(n1.Address()))
	defer closing(t, thief)
	until(t, thief, "n1 thief")
	conn, err := tls.Dial("tcp", thief.Members()[0].Peer, &tls.Config{InsecureSkipVerify: true})
	if err != nil {
		return // refused already
	}
	defer conn.Close()
	io.WriteString(conn, "GET /peer/known?node=n1 HTTP/1.1\r\nHost: x\r\n\r\n")
	if heard, err := io.ReadAll(conn); len(heard) > 0 || err == nil {
		t.Errorf("without a certificate it hears %q, %v", heard, err)
	}

	// Without the key, even the addresses stay hidden.
	_, foreign, _ := keyFiles(t)
	log := &lines{}
	stranger := start(t, "stranger", foreign, join(n1.Address()), func(c *gossip.Config) {
		c.Logger = slog.New(slog.NewTextHandler(log, &slog.HandlerOptions{Level: slog.LevelDebug}))
	})
	defer closing(t, stranger)
	log.wait(t, "cannot reach a node by gossip", 2)
	if n1.Alive("stranger") || stranger.Alive("n1") {
		t.Error("nodes with different keys have met")
	}
}

func TestBadConfig(t *testing.T) {
	_, _, keys := keyFiles(t, "n1")
	for name, change := range map[string]func(*gossip.Config){
		"bad address": func(c *gossip.Config) { c.Bind = "127.0.0.1:x" },
		"no key":      func(c *gossip.Config) { c.Keys += ".none" },
		"long meta":   func(c *gossip.Config) { c.Meta.Note = strings.Repeat("x", 600) },
	} {
		cfg := gossip.Config{Node: "n1", Bind: "127.0.0.1:0", Keys: keys["n1"]}
		change(&cfg)
		if g, err := gossip.Open(cfg); err == nil {
			g.Close()
			t.Errorf("%s: no error", name)
		}
	}
}
