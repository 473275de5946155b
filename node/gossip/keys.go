package gossip

import (
	"bytes"
	"log/slog"
	"slices"

	"github.com/assaydb/assay/node/certs"
	"github.com/hashicorp/memberlist"
)

// keyFile keeps memberlist's keyring in sync with a file.
type keyFile struct {
	file    string
	log     *slog.Logger
	ring    *memberlist.Keyring
	lastErr string
}

func openKeyFile(file string, log *slog.Logger) (*keyFile, error) {
	all, err := certs.ReadGossipKeys(file)
	if err != nil {
		return nil, err
	}
	ring, err := memberlist.NewKeyring(all, all[0])
	if err != nil {
		return nil, err
	}
	return &keyFile{file: file, log: log, ring: ring}, nil
}

// reload installs the keys in the file, or keeps the old ones if it is unreadable.
func (k *keyFile) reload() error {
	all, err := certs.ReadGossipKeys(k.file)
	if err != nil {
		if text := err.Error(); text != k.lastErr {
			k.lastErr = text
			k.log.Warn("cannot reload the gossip keys; keeping the old ones", "error", err)
		}
		return err
	}

	k.lastErr = ""
	if have := k.ring.GetKeys(); bytes.Equal(have[0], all[0]) && len(have) == len(all) &&
		!slices.ContainsFunc(have, notIn(all)) {
		return nil
	}
	if err := k.install(all); err != nil {
		k.log.Error("cannot install the gossip keys", "error", err)
		return err
	}
	k.log.Info("loaded new gossip keys", "keys", len(all))
	return nil
}

// install replaces the keyring's contents. Removing a key from the middle would shift a slice that memberlist may be
// reading, so obsolete keys are moved to the end first.
func (k *keyFile) install(all [][]byte) error {
	for _, key := range all {
		if err := k.ring.AddKey(key); err != nil {
			return err
		}
	}

	gone := slices.ContainsFunc(k.ring.GetKeys(), notIn(all))
	for i, key := range slices.Backward(all) {
		if i > 0 && !gone {
			continue
		}
		if err := k.ring.UseKey(key); err != nil {
			return err
		}
	}

	for _, key := range slices.Backward(k.ring.GetKeys()) {
		if notIn(all)(key) {
			if err := k.ring.RemoveKey(key); err != nil {
				return err
			}
		}
	}
	return nil
}

func notIn(all [][]byte) func(key []byte) bool {
	return func(key []byte) bool {
		return !slices.ContainsFunc(all, func(k []byte) bool { return bytes.Equal(k, key) })
	}
}
