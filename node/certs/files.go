package certs

import (
	"crypto/ecdsa"
	"crypto/x509"
	"encoding/pem"
	"os"
	"path/filepath"
	"runtime"

	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/vfs"
)

// File names in the node and authority directories.
const (
	CAFile     = "ca.crt"
	CertFile   = "node.crt"
	KeyFile    = "node.key"
	GossipFile = "gossip.key"

	authorityDir = "ca"
	authorityKey = "ca.key"
	nextKey      = "next.key" // the incoming authority's key during a rotation
)

const (
	secretMode = 0o600
	publicMode = 0o644
)

// writeAtomic replaces a file atomically and durably.
func writeAtomic(name string, text []byte, mode os.FileMode) error {
	dir := filepath.Dir(name)
	f, err := os.CreateTemp(dir, ".new-*") // with mode 0600
	if err != nil {
		return err
	}
	defer os.Remove(f.Name())

	_, err = f.Write(text)
	if err == nil {
		err = f.Chmod(mode)
	}
	if err == nil {
		err = f.Sync()
	}
	if cerr := f.Close(); err == nil {
		err = cerr
	}

	if err != nil {
		return err
	}
	if err := os.Rename(f.Name(), name); err != nil {
		return err
	}
	if runtime.GOOS == "windows" { // it cannot sync a directory
		return nil
	}
	return vfs.OS{}.SyncDir(dir)
}

func keyPEM(key *ecdsa.PrivateKey) ([]byte, error) {
	der, err := x509.MarshalPKCS8PrivateKey(key)
	if err != nil {
		return nil, err
	}
	return pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: der}), nil
}

func certPEM(all ...*x509.Certificate) []byte {
	var text []byte
	for _, c := range all {
		text = append(text, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: c.Raw})...)
	}
	return text
}

// parseCerts parses all certificates in PEM text and skips other blocks.
func parseCerts(name string, text []byte) ([]*x509.Certificate, error) {
	var all []*x509.Certificate
	for {
		var block *pem.Block
		if block, text = pem.Decode(text); block == nil {
			break
		}
		if block.Type != "CERTIFICATE" {
			continue
		}
		c, err := x509.ParseCertificate(block.Bytes)
		if err != nil {
			return nil, errs.New(errs.Invalid, "bad-certificate", "%s: certificate %d: %w", name, len(all)+1, err)
		}
		all = append(all, c)
	}

	if len(all) == 0 {
		return nil, errs.New(errs.Invalid, "bad-certificate", "%s holds no certificate in PEM", name)
	}
	return all, nil
}

func readCerts(name string) ([]*x509.Certificate, error) {
	text, err := os.ReadFile(name)
	if err != nil {
		return nil, err
	}
	return parseCerts(name, text)
}

func readKey(name string) (*ecdsa.PrivateKey, error) {
	text, err := os.ReadFile(name)
	if err != nil {
		return nil, err
	}

	block, _ := pem.Decode(text)
	if block == nil {
		return nil, errs.New(errs.Invalid, "bad-key", "%s holds no key in PEM", name)
	}

	key, err := x509.ParsePKCS8PrivateKey(block.Bytes)
	if err != nil {
		return nil, errs.New(errs.Invalid, "bad-key", "%s: %w", name, err)
	}

	ec, ok := key.(*ecdsa.PrivateKey)
	if !ok {
		return nil, errs.New(errs.Invalid, "bad-key", "%s does not contain an ECDSA key", name)
	}
	return ec, nil
}
