package certs

import (
	"bytes"
	"crypto/sha256"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/assaydb/assay/storage/errs"
)

// credentials is a parsed snapshot of a node's certificate directory.
type credentials struct {
	digest [sha256.Size]byte
	pair   tls.Certificate
	roots  *x509.CertPool
	node   string
}

// readIdentityFiles returns the three files that make up an identity and a digest of them.
func readIdentityFiles(dir string) (files [3][]byte, digest [sha256.Size]byte, err error) {
	for i, name := range []string{CAFile, CertFile, KeyFile} {
		if files[i], err = os.ReadFile(filepath.Join(dir, name)); err != nil {
			return files, digest,
				errs.New(errs.Invalid, "no-certificate", "read the certificates of this node: %w", err).
					WithHint("assay cert new makes %s, %s, %s and %s", CAFile, CertFile, KeyFile, GossipFile)
		}
	}
	return files, sha256.Sum256(bytes.Join(files[:], []byte{0})), nil
}

func loadCredentials(dir string) (*credentials, error) {
	files, digest, err := readIdentityFiles(dir)
	if err != nil {
		return nil, err
	}
	f, err := parseCredentials(files)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", dir, err)
	}
	f.digest = digest
	return f, nil
}

func parseCredentials(files [3][]byte) (*credentials, error) {
	trusted, err := parseCerts(CAFile, files[0])
	if err != nil {
		return nil, err
	}

	f := &credentials{roots: x509.NewCertPool()}
	for _, c := range trusted {
		f.roots.AddCert(c)
	}

	if f.pair, err = tls.X509KeyPair(files[1], files[2]); err != nil {
		return nil, errs.New(errs.Invalid, "bad-certificate", "%s and %s: %w", CertFile, KeyFile, err)
	}
	if f.pair.Leaf == nil {
		if f.pair.Leaf, err = x509.ParseCertificate(f.pair.Certificate[0]); err != nil {
			return nil, errs.New(errs.Invalid, "bad-certificate", "%s: %w", CertFile, err)
		}
	}
	if f.node, err = NodeOf(f.pair.Leaf); err != nil {
		return nil, fmt.Errorf("%s: %w", CertFile, err)
	}
	return f, nil
}

// verifyChain checks that chain leads to a trusted root and allows usage.
func (f *credentials) verifyChain(chain []*x509.Certificate, usage x509.ExtKeyUsage, now time.Time) error {
	intermediates := x509.NewCertPool()
	for _, c := range chain[1:] {
		intermediates.AddCert(c)
	}
	_, err := chain[0].Verify(x509.VerifyOptions{
		Roots:         f.roots,
		Intermediates: intermediates,
		CurrentTime:   now,
		KeyUsages:     []x509.ExtKeyUsage{usage},
	})
	return err
}

// validate checks that peers with the same roots would accept this certificate as both client and server.
func (f *credentials) validate(now time.Time) error {
	chain := []*x509.Certificate{f.pair.Leaf}
	for _, der := range f.pair.Certificate[1:] {
		c, err := x509.ParseCertificate(der)
		if err != nil {
			return err
		}
		chain = append(chain, c)
	}

	for _, usage := range []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth, x509.ExtKeyUsageClientAuth} {
		if err := f.verifyChain(chain, usage, now); err != nil {
			return fmt.Errorf("other nodes would reject it: %w", err)
		}
	}
	return nil
}
