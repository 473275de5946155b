package certs

import (
	"crypto/x509"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"github.com/assaydb/assay/storage/errs"
)

// Status describes one certificate.
type Status struct {
	Name   string    `json:"name"` // node id or authority name
	Kind   string    `json:"kind"` // node or authority
	Hosts  []string  `json:"hosts,omitempty"`
	Until  time.Time `json:"until"`
	State  string    `json:"state"`  // ok, renew, expired or broken
	Advice string    `json:"advice"` // what to do, one sentence
	File   string    `json:"file"`
}

// Inspect describes the certificates in a node's directory, or in an authority's including all its nodes.
func Inspect(dir string) ([]Status, error) {
	a, err := OpenAuthority(dir)
	if errs.Is(err, errs.NotFound) {
		if _, serr := os.Stat(filepath.Join(dir, CertFile)); errors.Is(serr, fs.ErrNotExist) {
			return nil, errs.New(errs.NotFound, "no-certificates",
				"%s is neither the folder of an authority nor that of a node", dir).
				WithHint("assay cert new --out DIR NODE... makes both")
		}
		return []Status{
			inspectNode(dir, time.Now(),
				"on the machine that has the authority, run assay cert renew, then copy the files here"),
		}, nil
	}

	if err != nil {
		return nil, err
	}

	all := []Status{a.inspect()}
	nodes, err := a.Nodes()
	if err != nil {
		return nil, err
	}

	for _, id := range nodes {
		all = append(all, inspectNode(a.path(id), a.now(),
			fmt.Sprintf("run assay cert renew %s %s, then copy %s to the node", dir, id, a.path(id))))
	}
	return all, nil
}

func (a *Authority) inspect() Status {
	s := Status{Name: a.signer.Subject.CommonName, Kind: "authority", File: a.path(authorityDir, CAFile)}
	s.checkExpiry(a.signer, a.now(), "run assay cert rotate-authority "+a.dir)
	if len(a.bundle) > 1 && s.State == "ok" {
		s.Advice = "authorities are being rotated: once the files are on all nodes, run assay cert rotate-authority " +
			a.dir
	}
	return s
}

func (s *Status) checkExpiry(c *x509.Certificate, now time.Time, remedy string) {
	s.Until = c.NotAfter.UTC()
	switch {
	case now.After(c.NotAfter):
		s.State, s.Advice = "expired", remedy
	case now.After(c.NotAfter.Add(-renewAhead)):
		s.State, s.Advice = "renew", remedy
	default:
		s.State, s.Advice = "ok", "nothing to do before "+c.NotAfter.Add(-renewAhead).UTC().Format(time.DateOnly)
	}
}

func inspectNode(dir string, now time.Time, remedy string) Status {
	s := Status{Name: filepath.Base(dir), Kind: "node", File: filepath.Join(dir, CertFile)}
	l, err := loadCredentials(dir)
	if err != nil {
		s.State, s.Advice = "broken", err.Error()+"; "+remedy
		return s
	}

	s.Name, s.Hosts = l.node, hostsOf(l.pair.Leaf)
	s.checkExpiry(l.pair.Leaf, now, remedy)
	if s.State != "ok" {
		return s
	}
	if err := l.validate(now); err != nil {
		s.State, s.Advice = "broken", err.Error()+"; "+remedy
	}
	return s
}
