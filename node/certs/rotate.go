package certs

import (
	"crypto/x509"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"slices"
)

// Step is a phase of a rotation. If the files reach every node between steps, all nodes accept each other throughout
// and there is no downtime.
type Step int

// The steps, each the result of one call.
const (
	Introduced Step = iota + 1 // the new one is accepted everywhere, the old one still in use
	Switched                   // the new one is in use, the old one still accepted
	Finished                   // the old one is gone
)

// RotateGossipKey advances the gossip key rotation by one step and updates every node's directory.
func (a *Authority) RotateGossipKey() (Step, error) {
	step, err := a.nextGossip()
	if err != nil {
		return 0, err
	}
	if err := a.saveAll(a.saveGossip); err != nil {
		return 0, fmt.Errorf("rotate the gossip key: %w", err)
	}
	return step, nil
}

func (a *Authority) nextGossip() (Step, error) {
	if len(a.gossip) == 1 {
		key, err := newGossipKey(a.now())
		a.gossip = append(a.gossip, key)
		return Introduced, err
	}

	newest := 0
	for i, k := range a.gossip {
		if !k.created.Before(a.gossip[newest].created) {
			newest = i
		}
	}

	if newest == 0 {
		a.gossip = a.gossip[:1]
		return Finished, nil
	}

	k := a.gossip[newest] // before Delete clears it
	if k.created.IsZero() {
		k.created = a.now() // the next step must find out which was new
	}
	a.gossip = slices.Insert(slices.Delete(a.gossip, newest, newest+1), 0, k)
	return Switched, nil
}

// RotateAuthority takes the next step in replacing the authority itself. Switching renews the certificates of all
// nodes.
func (a *Authority) RotateAuthority() (Step, error) {
	step, err := a.nextAuthority()
	if err != nil {
		return 0, fmt.Errorf("rotate the authority: %w", err)
	}
	return step, nil
}

func (a *Authority) nextAuthority() (Step, error) {
	if len(a.bundle) == 1 {
		cert, key, err := newAuthority(a.now())
		if err != nil {
			return 0, err
		}
		a.bundle = append(a.bundle, cert)
		return Introduced, errors.Join(a.saveKey(nextKey, key), a.saveAll(a.saveBundle))
	}

	err := os.Rename(a.path(authorityDir, nextKey), a.path(authorityDir, authorityKey))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return 0, err
	}

	next, err := OpenAuthority(a.dir)
	if err != nil {
		return 0, err
	}

	next.now = a.now
	*a = *next
	// A crash in the previous step can leave certificates signed by the old authority.
	stale, err := a.staleNodes()
	if err != nil {
		return 0, err
	}
	if len(stale) > 0 {
		_, err := a.Renew(stale...)
		return Switched, err
	}
	a.bundle = []*x509.Certificate{a.signer}
	return Finished, a.saveAll(a.saveBundle)
}

// staleNodes lists the nodes whose certificates were not signed by the current authority.
func (a *Authority) staleNodes() ([]string, error) {
	nodes, err := a.Nodes()
	if err != nil {
		return nil, err
	}

	var stale []string
	for _, id := range nodes {
		cert, err := readCerts(a.path(id, CertFile))
		if err != nil {
			return nil, err
		}
		if cert[0].CheckSignatureFrom(a.signer) != nil {
			stale = append(stale, id)
		}
	}
	return stale, nil
}

// saveAll calls save for each node's directory. The authority's goes last, because it determines the next step.
func (a *Authority) saveAll(save func(dir string) error) error {
	nodes, err := a.Nodes()
	if err != nil {
		return err
	}
	for _, dir := range append(nodes, authorityDir) {
		if err := save(dir); err != nil {
			return err
		}
	}
	return nil
}
