package certs_test

import (
	"bytes"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"io"
	"log/slog"
	"math/big"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/assaydb/assay/node/certs"
	"github.com/assaydb/assay/storage/errs"
	"go.uber.org/goleak"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

func authority(t testing.TB, nodes ...string) (*certs.Authority, string) {
	t.Helper()
	dir := t.TempDir()
	a, made, err := certs.NewAuthority(dir)
	if err != nil || !made {
		t.Fatal(made, err)
	}
	for _, id := range nodes {
		if err := a.Add([]certs.Node{{ID: id}}); err != nil {
			t.Fatal(err)
		}
	}
	return a, dir
}

func open(t testing.TB, dir string, log io.Writer) *certs.Identity {
	t.Helper()
	i, err := certs.Open(dir, slog.New(slog.NewTextHandler(log, nil)))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(i.Close)
	return i
}

// meet has a connect to b, which should be the node want, and returns what each of them says about the other.
func meet(t testing.TB, a, b *certs.Identity, want string) (client, server error) {
	t.Helper()
	near, far := net.Pipe()
	defer near.Close()

	result := make(chan error, 1)
	go func() {
		defer far.Close()
		c := tls.Server(far, b.Server())
		err := c.Handshake()
		if err == nil {
			_, err = c.Write([]byte("x"))
		}
		result <- err
	}()

	c := tls.Client(near, a.Client(want))
	_, client = io.ReadFull(c, make([]byte, 1))
	near.Close()
	return client, <-result
}

func TestHandshake(t *testing.T) {
	_, dir := authority(t, "n1", "n2")
	_, other := authority(t, "n1")
	n1, n2, stranger := open(t, filepath.Join(dir, "n1"), t.Output()), open(t, filepath.Join(dir, "n2"), t.Output()),
		open(t, filepath.Join(other, "n1"), t.Output())
	if n1.Node() != "n1" || time.Until(n1.Until()) < 364*24*time.Hour {
		t.Errorf("the identity is of %s until %s", n1.Node(), n1.Until())
	}
	if c, s := meet(t, n1, n2, "n2"); c != nil || s != nil {
		t.Errorf("n1 and n2: %v, %v", c, s)
	}

	if c, _ := meet(t, n1, n2, "n3"); errs.As(c) == nil || errs.As(c).Code != "wrong-node" {
		t.Errorf("n1 looks for n3 and finds n2: %v", c)
	}
	if c, _ := meet(t, n1, stranger, ""); !errs.Is(c, errs.Unauthed) {
		t.Errorf("n1 meets a server of another authority: %v", c)
	}

	// A client whose server is fooled, as one that checks nothing would be.
	if c, s := meet(t, stranger, n2, ""); c == nil || s == nil {
		t.Errorf("a client of another authority meets n2: %v, %v", c, s)
	}
}

// TestReload replaces the files of a running node by good and by broken ones.
func TestReload(t *testing.T) {
	a, dir := authority(t, "n1", "n2")
	var log bytes.Buffer
	folder := filepath.Join(dir, "n1")
	n1, n2 := open(t, folder, &log), open(t, filepath.Join(dir, "n2"), t.Output())
	before := n1.Until()
	keep := map[string][]byte{}
	for _, name := range []string{certs.CertFile, certs.KeyFile, certs.CAFile} {
		keep[name], _ = os.ReadFile(filepath.Join(folder, name))
	}

	put := func(name string, text []byte) {
		t.Helper()
		if err := os.WriteFile(filepath.Join(folder, name), text, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	of := func(node, name string) []byte {
		text, err := os.ReadFile(filepath.Join(dir, node, name))
		if err != nil {
			t.Fatal(err)
		}
		return text
	}
	for name, spoil := range map[string]func(){
		"key of another certificate": func() { put(certs.KeyFile, of("n2", certs.KeyFile)) },
		"cut":                        func() { put(certs.CertFile, keep[certs.CertFile][:200]) },
		"empty authorities":          func() { put(certs.CAFile, nil) },
		"gone":                       func() { os.Remove(filepath.Join(folder, certs.KeyFile)) },
		"of another node": func() {
			put(certs.KeyFile, of("n2", certs.KeyFile))
			put(certs.CertFile, of("n2", certs.CertFile))
		},
	} {
		log.Reset()
		spoil()
		for range 2 {
			if n1.Reload() == nil {
				t.Errorf("%s: the files are taken", name)
			}
		}

		if n := strings.Count(log.String(), "were rejected"); n != 1 {
			t.Errorf("%s: logged %d times, want once", name, n)
		}
		if c, s := meet(t, n1, n2, "n2"); c != nil || s != nil {
			t.Errorf("%s: the old files are not in use any more: %v, %v", name, c, s)
		}

		for file, text := range keep {
			put(file, text)
		}

		if err := n1.Reload(); err != nil {
			t.Errorf("the good files again: %v", err)
		}
	}

	if _, err := a.Renew("n1"); err != nil {
		t.Fatal(err)
	}
	if err := n1.Reload(); err != nil || n1.Until().Before(before) {
		t.Errorf("renewed: %v, until %s", err, n1.Until())
	}
	if c, s := meet(t, n2, n1, "n1"); c != nil || s != nil {
		t.Errorf("renewed: %v, %v", c, s)
	}
}

// TestRotateAuthority takes every step on one node after the other: all of them must understand one another at any
// time.
func TestRotateAuthority(t *testing.T) {
	a, dir := authority(t, "n1", "n2")
	live := t.TempDir()
	copyTo := func(node string) {
		if err := os.CopyFS(filepath.Join(live, node), os.DirFS(filepath.Join(dir, node))); err != nil {
			t.Fatal(err)
		}
	}
	copyTo("n1")
	copyTo("n2")
	n1, n2 := open(t, filepath.Join(live, "n1"), t.Output()), open(t, filepath.Join(live, "n2"), t.Output())
	old, _ := os.ReadFile(filepath.Join(dir, "n1", certs.CAFile))
	for _, want := range []certs.Step{certs.Introduced, certs.Switched, certs.Finished} {
		if step, err := a.RotateAuthority(); err != nil || step != want {
			t.Fatalf("step %d, %v; want %d", step, err, want)
		}

		for node, i := range map[string]*certs.Identity{"n1": n1, "n2": n2} {
			os.RemoveAll(filepath.Join(live, node))
			copyTo(node)
			if err := i.Reload(); err != nil {
				t.Fatal(err)
			}
			for _, pair := range [][2]*certs.Identity{{n1, n2}, {n2, n1}} {
				if c, s := meet(t, pair[0], pair[1], ""); c != nil || s != nil {
					t.Errorf("step %d has reached %s: %v, %v", want, node, c, s)
				}
			}
		}

		// A reopened authority continues with the next step.
		var err error
		if a, err = certs.OpenAuthority(dir); err != nil {
			t.Fatal(err)
		}
	}

	if now, _ := os.ReadFile(filepath.Join(dir, "n1", certs.CAFile)); bytes.Equal(now, old) ||
		bytes.Count(now, []byte("BEGIN")) != 1 {
		t.Error("the old authority is still trusted")
	}
}

// TestForeignCertificates uses those of an authority with an intermediate one, which know the node by its common name
// alone.
func TestForeignCertificates(t *testing.T) {
	key := func() *ecdsa.PrivateKey {
		k, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
		if err != nil {
			t.Fatal(err)
		}
		return k
	}
	issue := func(
		name string, ca bool, usage []x509.ExtKeyUsage, by *x509.Certificate, k, byKey *ecdsa.PrivateKey,
	) *x509.Certificate {
		template := &x509.Certificate{
			SerialNumber: big.NewInt(time.Now().UnixNano()), Subject: pkix.Name{CommonName: name},
			NotBefore: time.Now().Add(-time.Hour), NotAfter: time.Now().Add(time.Hour),
			IsCA: ca, BasicConstraintsValid: true, KeyUsage: x509.KeyUsageCertSign | x509.KeyUsageDigitalSignature,
			ExtKeyUsage: usage,
		}
		if by == nil {
			by = template
		}

		der, err := x509.CreateCertificate(rand.Reader, template, by, &k.PublicKey, byKey)
		if err != nil {
			t.Fatal(err)
		}
		c, _ := x509.ParseCertificate(der)
		return c
	}
	both := []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth, x509.ExtKeyUsageClientAuth}
	rootKey, midKey := key(), key()
	root := issue("root", true, nil, nil, rootKey, rootKey)
	mid := issue("issuer", true, nil, root, midKey, rootKey)
	dir := func(name string, usage []x509.ExtKeyUsage) string {
		dir, k := t.TempDir(), key()
		der, _ := x509.MarshalPKCS8PrivateKey(k)
		text := func(kind string, all ...[]byte) (out []byte) {
			for _, b := range all {
				out = append(out, pem.EncodeToMemory(&pem.Block{Type: kind, Bytes: b})...)
			}
			return out
		}
		os.WriteFile(filepath.Join(dir, certs.CAFile), text("CERTIFICATE", root.Raw), 0o600)
		os.WriteFile(filepath.Join(dir, certs.CertFile),
			text("CERTIFICATE", issue(name, false, usage, mid, k, midKey).Raw, mid.Raw), 0o600)
		os.WriteFile(filepath.Join(dir, certs.KeyFile), text("PRIVATE KEY", der), 0o600)
		return dir
	}
	a, b := open(t, dir("n1", both), t.Output()), open(t, dir("n2", both), t.Output())
	if c, s := meet(t, a, b, "n2"); c != nil || s != nil {
		t.Errorf("%v, %v", c, s)
	}

	for name, dir := range map[string]string{
		"of a server alone": dir("n1", both[:1]), "without a node": dir("db server 1", both),
	} {
		if i, err := certs.Open(dir, slog.New(slog.DiscardHandler)); err == nil {
			i.Close()
			t.Errorf("a certificate %s is taken", name)
		}
	}
}

func TestSecretsAreSecret(t *testing.T) {
	_, dir := authority(t, "n1")
	for _, name := range []string{"ca/ca.key", "ca/gossip.key", "n1/node.key", "n1/gossip.key"} {
		if st, err := os.Stat(filepath.Join(dir, name)); err != nil || st.Mode().Perm() != 0o600 {
			t.Errorf("%s: %v, %v", name, st.Mode(), err)
		}
	}
}

func FuzzParseGossipKeys(f *testing.F) {
	_, dir := authority(f, "n1")
	text, err := os.ReadFile(filepath.Join(dir, "n1", certs.GossipFile))
	if err != nil {
		f.Fatal(err)
	}

	f.Add(text)
	f.Add([]byte("# nothing"))
	f.Add(append(text, text...))
	f.Fuzz(func(t *testing.T, text []byte) {
		keys, err := certs.ParseGossipKeys(text)
		if (err == nil) != (len(keys) > 0) {
			t.Errorf("%d keys, %v", len(keys), err)
		}
		for _, k := range keys {
			if len(k) != 32 {
				t.Errorf("a key of %d bytes", len(k))
			}
		}
	})
}
