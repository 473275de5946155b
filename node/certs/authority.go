package certs

import (
	"crypto/ecdsa"
	"crypto/x509"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/assaydb/assay/storage/errs"
)

// Authority issues a cluster's certificates and gossip keys from a directory on an operator's machine. Only one process
// may use it at a time.
type Authority struct {
	dir    string
	now    func() time.Time
	bundle []*x509.Certificate // trusted roots
	signer *x509.Certificate   // the root that matches key
	key    *ecdsa.PrivateKey
	gossip []gossipKey
}

// Node is the subject of a node certificate.
type Node struct {
	ID    string
	Hosts []string // DNS names and IP addresses, for HTTPS; default localhost
}

// OpenAuthority opens the authority in dir. It returns a NotFound error if there is none.
func OpenAuthority(dir string) (*Authority, error) {
	a := &Authority{dir: dir, now: time.Now}
	var err error
	if a.bundle, err = readCerts(a.path(authorityDir, CAFile)); err != nil {
		if errors.Is(err, fs.ErrNotExist) {
			return nil, errs.New(errs.NotFound, "no-authority", "there is no certificate authority in %s", dir).
				WithHint("assay cert new --out %s NODE... makes one", dir)
		}
		return nil, fmt.Errorf("open the authority: %w", err)
	}
	if a.key, err = readKey(a.path(authorityDir, authorityKey)); err != nil {
		return nil, fmt.Errorf("open the authority: %w", err)
	}

	signer := slices.IndexFunc(a.bundle, func(c *x509.Certificate) bool { return a.key.PublicKey.Equal(c.PublicKey) })
	if signer < 0 {
		return nil, errs.New(errs.Invalid, "bad-authority", "in %s, %s is not the key of a certificate of %s",
			a.path(authorityDir), authorityKey, CAFile)
	}

	a.signer = a.bundle[signer]
	text, err := os.ReadFile(a.path(authorityDir, GossipFile))
	if err != nil {
		return nil, fmt.Errorf("open the authority: %w", err)
	}
	if a.gossip, err = parseGossip(text); err != nil {
		return nil, fmt.Errorf("%s: %w", a.path(authorityDir, GossipFile), err)
	}
	return a, nil
}

// NewAuthority opens the authority in dir, creating it if necessary, and reports whether it did so.
func NewAuthority(dir string) (a *Authority, made bool, err error) {
	a, err = OpenAuthority(dir)
	if !errs.Is(err, errs.NotFound) {
		return a, false, err
	}
	a = &Authority{dir: dir, now: time.Now}
	if err := a.create(); err != nil {
		return nil, false, fmt.Errorf("create an authority: %w", err)
	}
	return a, true, nil
}

// create writes the certificate last, so an interrupted attempt leaves no authority and the next starts over.
func (a *Authority) create() error {
	now := a.now()
	cert, key, err := newAuthority(now)
	if err != nil {
		return err
	}

	gossip, err := newGossipKey(now)
	if err != nil {
		return err
	}

	a.bundle, a.signer, a.key, a.gossip = []*x509.Certificate{cert}, cert, key, []gossipKey{gossip}
	if err := os.MkdirAll(a.path(authorityDir), 0o700); err != nil {
		return err
	}
	return errors.Join(a.saveKey(authorityKey, key), a.saveGossip(authorityDir), a.saveBundle(authorityDir))
}

func (a *Authority) path(parts ...string) string {
	return filepath.Join(append([]string{a.dir}, parts...)...)
}

func (a *Authority) saveKey(name string, key *ecdsa.PrivateKey) error {
	text, err := keyPEM(key)
	if err != nil {
		return err
	}
	return writeAtomic(a.path(authorityDir, name), text, secretMode)
}

func (a *Authority) saveGossip(dir string) error {
	return writeAtomic(a.path(dir, GossipFile), formatGossip(a.gossip), secretMode)
}

func (a *Authority) saveBundle(dir string) error {
	return writeAtomic(a.path(dir, CAFile), certPEM(a.bundle...), publicMode)
}

// Nodes returns the sorted ids of the nodes that have a certificate.
func (a *Authority) Nodes() ([]string, error) {
	found, err := filepath.Glob(a.path("*", CertFile))
	if err != nil {
		return nil, err
	}
	nodes := make([]string, len(found))
	for i, f := range found {
		nodes[i] = filepath.Base(filepath.Dir(f))
	}
	slices.Sort(nodes)
	return nodes, nil
}

// Add issues certificates for new nodes. If any of them already has one, nothing is issued.
func (a *Authority) Add(nodes []Node) error {
	have, err := a.Nodes()
	if err != nil {
		return err
	}

	for _, n := range nodes {
		if err := CheckID(n.ID); err != nil {
			return err
		}
		if n.ID == authorityDir {
			return errs.New(errs.Invalid, "bad-node-id",
				"a node cannot be called %q here: it is the name of the authority's directory", n.ID)
		}
		if slices.Contains(have, n.ID) {
			return errs.New(errs.Conflict, "node-exists", "node %s has a certificate already, in %s",
				n.ID, a.path(n.ID)).
				WithHint("add --if-missing to keep it, or make a new one with assay cert renew %s %s", a.dir, n.ID)
		}
		have = append(have, n.ID)
	}

	for _, n := range nodes {
		if err := a.issue(n); err != nil {
			return fmt.Errorf("issue the certificate of node %s: %w", n.ID, err)
		}
	}
	return nil
}

// Renew issues new keys and certificates, with unchanged hosts, to the named nodes or by default to all.
func (a *Authority) Renew(nodes ...string) ([]string, error) {
	have, err := a.Nodes()
	if err != nil {
		return nil, err
	}
	if len(nodes) == 0 {
		nodes = have
	}

	for _, id := range nodes {
		if !slices.Contains(have, id) {
			return nil, errs.New(errs.NotFound, "no-such-node", "node %s has no certificate in %s", id, a.dir).
				WithHint("assay cert new --out %s %s makes one", a.dir, id)
		}
	}

	for _, id := range nodes {
		old, err := readCerts(a.path(id, CertFile))
		if err != nil {
			return nil, fmt.Errorf("renew the certificate of node %s: %w", id, err)
		}
		if err := a.issue(Node{id, hostsOf(old[0])}); err != nil {
			return nil, fmt.Errorf("renew the certificate of node %s: %w", id, err)
		}
	}
	return nodes, nil
}

// issue writes a node's four files. The certificate goes last and marks the directory as complete.
func (a *Authority) issue(n Node) error {
	if len(n.Hosts) == 0 {
		n.Hosts = []string{"localhost", "127.0.0.1", "::1"}
	}

	cert, key, err := newNode(n.ID, n.Hosts, a.signer, a.key, a.now())
	if err != nil {
		return err
	}

	text, err := keyPEM(key)
	if err != nil {
		return err
	}
	if err := os.MkdirAll(a.path(n.ID), 0o700); err != nil {
		return err
	}
	if err := errors.Join(a.saveBundle(n.ID), a.saveGossip(n.ID),
		writeAtomic(a.path(n.ID, KeyFile), text, secretMode)); err != nil {
		return err
	}
	return writeAtomic(a.path(n.ID, CertFile), certPEM(cert), publicMode)
}
