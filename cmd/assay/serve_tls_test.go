package main

import (
	"bytes"
	"log/slog"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/assaydb/assay/node/certs"
)

// The server picks up a new certificate without a restart, and uses the old one while the new files do not match.
func TestRenewedCertificate(t *testing.T) {
	dir := t.TempDir()
	authority, _, err := certs.NewAuthority(dir)
	if err != nil {
		t.Fatal(err)
	}
	if err := authority.Add([]certs.Node{{ID: "n1"}}); err != nil {
		t.Fatal(err)
	}

	r := &reloadingCert{
		cert: filepath.Join(dir, "n1", certs.CertFile), key: filepath.Join(dir, "n1", certs.KeyFile),
		log: slog.New(slog.DiscardHandler),
	}
	if err := r.reload(); err != nil {
		t.Fatal(err)
	}

	later := func() []byte {
		r.checked = time.Time{}
		pair, err := r.get(nil)
		if err != nil {
			t.Fatal(err)
		}
		return pair.Certificate[0]
	}
	old := later()
	oldKey, err := os.ReadFile(r.key)
	if err != nil {
		t.Fatal(err)
	}

	if _, err := authority.Renew("n1"); err != nil {
		t.Fatal(err)
	}

	newKey, err := os.ReadFile(r.key)
	if err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(r.key, oldKey, 0o600); err != nil {
		t.Fatal(err)
	}
	if !bytes.Equal(later(), old) {
		t.Error("half of the new files took the old certificate away")
	}

	if err := os.WriteFile(r.key, newKey, 0o600); err != nil {
		t.Fatal(err)
	}
	if bytes.Equal(later(), old) {
		t.Error("the new certificate is not taken")
	}
}
