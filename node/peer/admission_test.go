package peer_test

import (
	"bufio"
	"context"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"fmt"
	"io"
	"math/big"
	"net"
	"net/http"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/assaydb/assay/node/certs"
	"github.com/assaydb/assay/node/peer"
	"github.com/assaydb/assay/storage/errs"
)

// certificate signs a certificate with the authority in a directory.
func certificate(t testing.TB, dir, name string, until time.Time) *tls.Certificate {
	t.Helper()
	pair, err := tls.LoadX509KeyPair(filepath.Join(dir, "ca", "ca.crt"), filepath.Join(dir, "ca", "ca.key"))
	if err != nil {
		t.Fatal(err)
	}

	key, _ := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	template := &x509.Certificate{
		SerialNumber: big.NewInt(7), Subject: pkix.Name{CommonName: name}, NotBefore: until.Add(-48 * time.Hour),
		NotAfter:    until,
		ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth, x509.ExtKeyUsageClientAuth},
	}
	der, err := x509.CreateCertificate(rand.Reader, template, pair.Leaf, &key.PublicKey, pair.PrivateKey)
	if err != nil {
		t.Fatal(err)
	}
	return &tls.Certificate{Certificate: [][]byte{der}, PrivateKey: key}
}

// speak connects without verifying the server, sends raw bytes and returns the whole response. With end it half-closes
// the connection after sending.
func speak(t testing.TB, address string, cert *tls.Certificate, say string, end ...bool) (string, error) {
	t.Helper()
	c := &tls.Config{InsecureSkipVerify: true}
	if cert != nil {
		c.Certificates = []tls.Certificate{*cert}
	}

	conn, err := tls.Dial("tcp", address, c)
	if err != nil {
		return "", err
	}
	defer conn.Close()

	conn.SetDeadline(time.Now().Add(time.Minute))
	io.WriteString(conn, say)
	if len(end) > 0 {
		conn.CloseWrite()
	}
	heard, err := io.ReadAll(conn)
	return string(heard), err
}

const openCall = "GET /open HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n"

// TestInvalidCertificates checks that even open routes require a valid certificate from the cluster's authority.
func TestInvalidCertificates(t *testing.T) {
	c := newCluster(t)
	n := c.node("n1")
	n.HandleOpen("GET /open", func(w http.ResponseWriter, _ *http.Request) error {
		_, err := io.WriteString(w, "secret")
		return err
	})
	other := t.TempDir()
	if _, _, err := certs.NewAuthority(other); err != nil {
		t.Fatal(err)
	}

	future := time.Now().Add(time.Hour)
	for _, test := range []struct {
		name string
		cert *tls.Certificate
		in   bool
	}{
		{"good", certificate(t, c.dir, "n9", future), true},
		{"none", nil, false},
		{"other authority", certificate(t, other, "n1", future), false},
		{"expired", certificate(t, c.dir, "n1", time.Now().Add(-time.Minute)), false},
		{"no node", certificate(t, c.dir, "some server", future), false},
	} {
		heard, err := speak(t, n.Addr().String(), test.cert, openCall)
		if in := strings.Contains(heard, "secret"); in != test.in {
			t.Errorf("%s: heard %q, %v", test.name, heard, err)
		}
		if !test.in && (err == nil || heard != "") {
			t.Errorf("%s: not refused by TLS: %q, %v", test.name, heard, err)
		}
	}

	if plain, err := net.Dial("tcp", n.Addr().String()); err == nil {
		io.WriteString(plain, openCall)
		if heard, _ := io.ReadAll(plain); strings.Contains(string(heard), "HTTP") {
			t.Errorf("without TLS: heard %q", heard)
		}
		plain.Close()
	}
}

// TestExpiredServer checks that a caller rejects an expired certificate too.
func TestExpiredServer(t *testing.T) {
	c := newCluster(t)
	a := c.node("n1")
	l, err := tls.Listen("tcp", "127.0.0.1:0", &tls.Config{
		Certificates: []tls.Certificate{*certificate(t, c.dir, "n2", time.Now().Add(-time.Minute))},
	})
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()

	go func() {
		if conn, err := l.Accept(); err == nil {
			conn.(*tls.Conn).Handshake()
			conn.Close()
		}
	}()

	c.setAddress("n2", l.Addr().String())
	if _, err := a.Call(t.Context(), "n2", get(t, "/x")); err == nil || !strings.Contains(err.Error(), "expired") {
		t.Errorf("got %v", err)
	}
}

func TestMembersOnly(t *testing.T) {
	c := newCluster(t)
	a, b := c.node("n1"), c.node("n2")
	say := func(w http.ResponseWriter, r *http.Request) error {
		_, err := io.WriteString(w, peer.From(r))
		return err
	}
	b.Handle("GET /closed", say)
	b.HandleOpen("GET /open", say)
	ask := func(path string) error {
		resp, err := a.Call(t.Context(), "n2", get(t, path))
		if err == nil {
			resp.Body.Close()
		}
		return err
	}
	c.setMember("n1", false)
	if err := ask("/open"); err != nil {
		t.Errorf("open: %v", err)
	}

	if err := ask("/closed"); !errs.Is(err, errs.Denied) {
		t.Errorf("closed: %v, want a refusal", err)
	}

	c.setMember("n1", true)
	if err := ask("/closed"); err != nil {
		t.Errorf("closed, as a member: %v", err)
	}

	c.setMember("n1", false)
	if err := ask("/closed"); !errs.Is(err, errs.Denied) {
		t.Errorf("a connection outlived the membership: %v", err)
	}
}

// TestOldCatalog checks that a node with a stale catalog admits a new member that another vouches for.
func TestOldCatalog(t *testing.T) {
	c := newCluster(t)
	old := c.node("n1", func(cfg *peer.Config) {
		cfg.Known = func(id string) bool { return id == "n1" || id == "n2" }
		cfg.Members = func() []string { return []string{"n1", "n2"} }
	})
	c.node("n2")
	leader := c.node("n3")
	accepted := make(chan net.Conn, 1)
	go func() {
		if conn, err := old.Raft().Accept(); err == nil {
			accepted <- conn
		}
	}()
	stream, err := leader.Raft().Dial(t.Context(), "n1", old.Addr().String())
	if err != nil {
		t.Fatalf("the new leader cannot bring the old member up to date: %v", err)
	}
	stream.Close()
	(<-accepted).Close()

	c.node("n4")
	c.setMember("n4", false)
	stranger := c.start(filepath.Join(c.dir, "n4"))
	if _, err := stranger.Raft().Dial(t.Context(), "n1", old.Addr().String()); err == nil {
		t.Error("a node that no member knows has a stream")
	}
}

// TestEmptyCatalogVouchesForNobody checks that a joining node admits any caller but vouches for none.
func TestEmptyCatalogVouchesForNobody(t *testing.T) {
	c := newCluster(t)
	a := c.node("n1", func(cfg *peer.Config) { cfg.Members = func() []string { return []string{"n2"} } })
	a.Handle("GET /patients", func(http.ResponseWriter, *http.Request) error { return nil })
	c.node("n2", func(cfg *peer.Config) {
		cfg.Known = func(string) bool { return true }
		cfg.Vouches = func(string) bool { return false }
	})
	removed := c.node("n3")
	c.setMember("n3", false)
	if _, err := removed.Call(t.Context(), "n1", get(t, "/patients")); !errs.Is(err, errs.Denied) {
		t.Errorf("%v, want a refusal", err)
	}
}

func TestRaftStreams(t *testing.T) {
	c := newCluster(t)
	a, b := c.node("n1"), c.node("n2")
	go func() {
		conn, err := b.Raft().Accept()
		if err != nil {
			t.Error(err)
			return
		}
		io.Copy(conn, conn)
		conn.Close()
	}()
	// The nodes have swapped their addresses. No catalog can record that before Raft has elected a leader.
	c.setAddress("n1", b.Addr().String())
	c.setAddress("n2", a.Addr().String())
	conn, err := a.Raft().Dial(t.Context(), "n2", b.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	fmt.Fprintln(conn, "hello")
	if line, err := bufio.NewReader(conn).ReadString('\n'); line != "hello\n" {
		t.Errorf("%q, %v", line, err)
	}
	conn.Close()

	// The address of a member must not lead to another one: its votes and acknowledgements would count twice.
	c.setMember("n3", true)
	if _, err := a.Raft().Dial(t.Context(), "n3", b.Addr().String()); !errs.Is(err, errs.Unavailable) ||
		errs.As(err).Code != "wrong-node" {
		t.Errorf("another member answers at the address: %v", err)
	}
	b.Raft().Close()
	if _, err := b.Raft().Accept(); err == nil {
		t.Error("Accept after Close")
	}
	ctx, cancel := context.WithTimeout(t.Context(), 10*time.Second)
	defer cancel()
	if _, err := a.Raft().Dial(ctx, "n2", b.Addr().String()); err == nil {
		t.Error("a stream to a node that runs no Raft")
	}
}

// TestGarbage sends what is neither HTTP nor Raft, from a member.
func TestGarbage(t *testing.T) {
	c := newCluster(t)
	n := c.node("n1", func(cfg *peer.Config) {
		cfg.Limits.Handshake, cfg.Limits.Idle = 300*time.Millisecond, 300*time.Millisecond
	})
	c.setMember("n9", true)
	cert := certificate(t, c.dir, "n9", time.Now().Add(time.Hour))
	for _, say := range []string{
		"", "R", "RAF2", "RAF1", "\x00\x00\x00\x00", strings.Repeat("x", 1<<17), "GET / HTTP/1.1\r\nHost:",
		"POST / HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\nzz",
		"GET / HTTP/1.1\r\nHost: x\r\nX: " + strings.Repeat("x", 1<<18), "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n",
	} {
		heard, _ := speak(t, n.Addr().String(), cert, say) // it must end
		if strings.Contains(heard, "HTTP/1.1 2") {
			t.Errorf("%.20q: heard %q", say, heard)
		}
	}
	eventually(t, "all connections are closed", func() bool { return n.Stats()["n9"].Open == 0 })
}

func TestTooManyConnections(t *testing.T) {
	c := newCluster(t)
	a := c.node("n1")
	b := c.node("n2", func(cfg *peer.Config) { cfg.Limits.PerNode = 2 })
	begun, done := make(chan struct{}), make(chan struct{})
	b.Handle("GET /wait", func(http.ResponseWriter, *http.Request) error { begun <- struct{}{}; <-done; return nil })
	results := make(chan error, 3)
	call := func() {
		resp, err := a.Call(t.Context(), "n2", get(t, "/wait"))
		if err == nil {
			resp.Body.Close()
		}
		results <- err
	}
	go call()

	go call()
	<-begun
	<-begun
	call()
	if err := <-results; !errs.Is(err, errs.Busy) {
		t.Errorf("the third connection: %v, want busy", err)
	}

	close(done)
	for range 2 {
		if err := <-results; err != nil {
			t.Error(err)
		}
	}
}

// TestRenewal renews certificates and replaces the authority while calls run. None may fail.
func TestRenewal(t *testing.T) {
	c := newCluster(t)
	// so that certificates are shown again and again
	young := func(cfg *peer.Config) { cfg.Limits.Age = 20 * time.Millisecond }
	if err := c.authority.Add([]certs.Node{{ID: "n1"}, {ID: "n2"}}); err != nil {
		t.Fatal(err)
	}

	c.setMember("n1", true)
	c.setMember("n2", true)
	ids := map[string]*certs.Identity{}
	start := func(id string) *peer.Network {
		return c.start(filepath.Join(c.dir, id), young, func(cfg *peer.Config) { ids[id] = cfg.Identity })
	}
	a, b := start("n1"), start("n2")
	b.Handle("POST /count", func(w http.ResponseWriter, r *http.Request) error {
		n, err := io.Copy(io.Discard, r.Body)
		fmt.Fprint(w, n)
		return err
	})
	stop, failures := make(chan struct{}), make(chan error, 4)
	calls := func() int64 { return a.Stats()["n2"].Calls }
	for range cap(failures) {
		go func() {
			for {
				select {
				case <-stop:
					failures <- nil
					return
				default:
				}

				// without GetBody
				r, _ := http.NewRequest(http.MethodPost,
					"/count", io.MultiReader(strings.NewReader("not to be sent twice")))
				resp, err := a.Call(t.Context(), "n2", r)
				if err == nil {
					_, err = io.ReadAll(resp.Body)
					resp.Body.Close()
				}
				if err != nil {
					failures <- err
					return
				}
			}
		}()
	}

	steps := []func() error{
		func() error { _, err := c.authority.Renew(); return err },
		func() error { _, err := c.authority.RotateAuthority(); return err },
		func() error { _, err := c.authority.RotateAuthority(); return err },
		func() error { _, err := c.authority.RotateAuthority(); return err },
	}
	for _, step := range steps {
		if err := step(); err != nil {
			t.Fatal(err)
		}
		for _, id := range ids {
			if err := id.Reload(); err != nil {
				t.Fatal(err)
			}
			then := calls()
			eventually(t, "more calls", func() bool { return calls() > then+20 || len(failures) > 0 })
		}
	}

	close(stop)
	for range cap(failures) {
		if err := <-failures; err != nil {
			t.Errorf("a call failed: %v", err)
		}
	}
}

// FuzzWire checks that the port survives arbitrary bytes from a member.
func FuzzWire(f *testing.F) {
	c := newCluster(f)
	n := c.node("n1", func(cfg *peer.Config) {
		cfg.Limits.Handshake, cfg.Limits.Idle = 50*time.Millisecond, 50*time.Millisecond
	})
	n.HandleOpen("GET /open", func(w http.ResponseWriter, _ *http.Request) error {
		_, err := io.WriteString(w, "here")
		return err
	})
	c.setMember("n9", true)
	cert := certificate(f, c.dir, "n9", time.Now().Add(time.Hour))
	for _, seed := range []string{
		openCall, "RAF1", "RAF1" + openCall, "POST /open HTTP/1.1\r\nHost: x\r\nContent-Length: 5\r\n\r\nab",
	} {
		f.Add(seed)
	}

	f.Fuzz(func(t *testing.T, say string) {
		speak(t, n.Addr().String(), cert, say, true)
		eventually(t, "an answer of the port", func() bool {
			heard, _ := speak(t, n.Addr().String(), cert, openCall)
			return strings.Contains(heard, "here")
		})
	})
}
